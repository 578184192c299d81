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
  if (error !== undefined)
    throw new UsageError(`cannot edit fairway.yml: ${error.message}`, {
      hint: `set revisions.${revision}.retired to true by hand, and run the command again`,
    });
  if (documents === 0) return markRetired(`${text.replace(/[^\n]$/, '$&\n')}revisions:\n`, revision, added);
  return Buffer.from(editedText(source, edits), 'latin1').toString();
}
