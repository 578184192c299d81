// Sets `retired: true` in the text of a fairway.yml. All other bytes stay as they are.
import { addChange, byteText, editedText, emptyChange, transformStream } from '../../core/formats/manifest/index.ts';
import { UsageError } from '../../core/std/errors.ts';

/** `added` are other revisions to list. @throws UsageError if the edit would change more, as with a shared anchor */
export function markRetired(text: string, revision: string, added: readonly string[]): string {
  const change = emptyChange();
  addChange(change, ['revisions', revision, 'retired'], { kind: 'set', value: true });
  for (const name of added) addChange(change, ['revisions', name], { kind: 'set', value: {} });
  const source = byteText(Buffer.from(text).toString('latin1'));
  const { edits, problems, documents } = transformStream(source, () => [{ root: 0, change }]);
  const error = problems.find(({ severity }) => severity === 'error');
  const hint = `set revisions.${revision}.retired to true by hand, and run the command again`;
  if (error !== undefined) throw new UsageError(`cannot edit fairway.yml: ${error.message}`, { hint });
  if (documents === 0) return markRetired(`${text.replace(/[^\n]$/, '$&\n')}revisions:\n`, revision, added);
  const edited = Buffer.from(editedText(source, edits), 'latin1').toString();
  // An alias is extended with a merge key, which fairway.yml does not allow.
  if (edited.split('<<').length === text.split('<<').length) return edited;
  throw new UsageError(`cannot edit fairway.yml: the entry of ${revision} is an alias`, { hint });
}
