import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ArchiveEntry, entryCheck } from './entries.ts';

const file = (name: string, mode = 0o644): ArchiveEntry => ({ name, type: 'file', mode });
const folder = (name: string): ArchiveEntry => ({ name, type: 'directory', mode: 0o755 });
const link = (name: string, linkname: string): ArchiveEntry => ({ name, type: 'symlink', mode: 0o777, linkname });

/** The reason for the first refused entry; undefined if all are accepted. */
function refusal(entries: readonly ArchiveEntry[]): string | undefined {
  return entries.map(entryCheck()).find((because) => because !== undefined);
}

const rows: readonly (readonly [title: string, entries: readonly ArchiveEntry[], because: RegExp | undefined])[] = [
  ['files, folders and links', [folder('lib/'), file('lib/a.so.1'), link('lib/a.so', 'a.so.1'), file('x')], undefined],
  ['a folder after its file', [file('lib/a'), folder('lib'), folder('lib')], undefined],
  ['a link to a folder above, inside', [file('a'), link('b/c/d', '../../a')], undefined],
  ['an absolute path', [file('/etc/passwd')], /^"\/etc\/passwd" is an absolute path$/],
  ['a parent path', [file('../x')], /leads out of the folder/],
  ['a parent path after a name', [file('a/../../x')], /leads out of the folder/],
  ['an empty name', [file('')], /not a valid path/],
  ['the folder itself', [folder('./')], /not a valid path/],
  ['a line break', [file('a\nb')], /^"a\\nb" is not a valid path$/],
  ['a link to an absolute path', [link('a', '/etc')], /is a link to "\/etc"/],
  ['a link to the parent', [link('a', '..')], /is a link to "\.\."/],
  ['a link out of a deeper folder', [link('b/a', '../../x')], /is a link to/],
  ['a link that leaves through another link', [link('b/c', '..'), link('d', 'b/c/../..')], /"d" is a link to/],
  ['a link without a target', [link('a', '')], /is a link to ""/],
  ['a file behind a link', [link('a', 'b'), file('a/x')], /"a" is not a folder/],
  ['a folder in the place of a link', [link('a', 'b'), folder('a')], /"a" occurs twice/],
  ['a hard link', [{ name: 'a', type: 'link', mode: 0o644, linkname: 'b' }], /"a" is a link, but only/],
  ['a device', [{ name: 'a', type: 'character-device', mode: 0o644 }], /is a character-device/],
  ['setuid', [file('a', 0o4755)], /setuid/],
  ['setgid', [file('a', 0o2755)], /setgid/],
  ['the same name twice', [file('a'), file('a')], /"a" occurs twice/],
  [
    'names that differ only in case',
    [file('a/Envoy'), file('a/envoy')],
    /"a\/envoy" and "a\/Envoy" differ only in case/,
  ],
  ['folders that differ only in case', [file('Lib/a'), file('lib/b')], /"lib" and "Lib" differ only in case/],
  ['names that differ only in their Unicode form', [file('\u00e9'), file('e\u0301')], /differ only in case/],
];

for (const [title, entries, because] of rows)
  test(`an archive with ${title} is ${because === undefined ? 'accepted' : 'refused'}`, () => {
    const found = refusal(entries);
    if (because === undefined) assert.equal(found, undefined);
    else assert.match(found ?? '', because);
  });
