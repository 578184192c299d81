// Checks that docs/how-to/drain.md proves its claims: each row names existing tests or measured cells, every cell is
// named, and docs/reference/drain-measured.md has a row without losses for each cell.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { allCells, cellName, profileOf, worstCells } from '../mesh/support/cells.ts';

const root = join(import.meta.dirname, '../..');
const guide = readFileSync(join(root, 'docs/how-to/drain.md'), 'utf8');
const measured = readFileSync(join(root, 'docs/reference/drain-measured.md'), 'utf8');
const cells = allCells.map(cellName);
/** Test titles from the sources. Template literals are included without their inserted values. */
const titles = globSync(['test/envoy/*.test.ts', 'src/core/sidecar/proxy/*.test.ts'], { cwd: root }).flatMap((file) =>
  readFileSync(join(root, file), 'utf8')
    .split('\n')
    .map((line) => line.trim().replace(/^(?:test|starts)\(/, ''))
    .filter((line) => /^['"`]/.test(line)),
);

/** The rows of all tables, without header rows. */
function rowsOf(page: string): readonly (readonly string[])[] {
  const lines = page.split('\n');
  return lines
    .filter((line, i) => line.startsWith('| ') && !(lines[i + 1] ?? '').startsWith('|---'))
    .map((line) =>
      line
        .split('|')
        .slice(1, -1)
        .map((each) => each.trim()),
    );
}

function proofsOf(row: readonly string[]): readonly string[] {
  return [...(row.at(-1) ?? '').matchAll(/`([^`]+)`/g)].map(([, proof = '']) => proof);
}

for (const row of rowsOf(guide))
  test(`claim has a proof: ${row[0]}`, () => {
    const proofs = proofsOf(row);
    assert.notEqual(proofs.length, 0, 'the row names no test or cell');
    const missing = proofs.filter((proof) => !cells.includes(proof) && !titles.some((title) => title.includes(proof)));
    assert.deepEqual(missing, []);
  });

test('the guide names every cell', () => {
  const named = new Set(rowsOf(guide).flatMap(proofsOf));
  assert.deepEqual(
    cells.filter((cell) => !named.has(cell)),
    [],
  );
});

test('the measurements have every cell, without losses', () => {
  const rows = rowsOf(measured);
  const expected = allCells.map((cell) => [
    `\`${cell.application}\`: ${profileOf(cell.application).description}`,
    cell.sidecar,
  ]);
  assert.deepEqual(
    rows.map((row) => row.slice(0, 2)),
    expected,
  );
  for (const row of rows) assert.match(row.at(-1) ?? '', /^0 of [1-9]\d{2,}$/, row.slice(0, 2).join(', '));
});

test('the worst cells were measured with many roll-outs, without losses', () => {
  for (const { application, sidecar } of worstCells) {
    const line = measured.split('\n').find((each) => each.startsWith(`- \`${application}\`, ${sidecar}: `)) ?? '';
    assert.match(line, /: 0 of [1-9]\d+ in [1-9]\d* roll-outs/);
  }
});
