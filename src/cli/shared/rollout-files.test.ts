// Every command reads the same files in the same way: for each set of flags they agree on the revision of a namespace.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { readRules } from '../../core/admission/review/index.ts';
import { capture } from '../testing/capture.ts';
import type { Io } from './io.ts';
import { readRuleFiles } from './rollout-files.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-agree-'));
after(() => rmSync(cwd, { recursive: true }));

const files = {
  'rollouts.yml': 'everything: {1-24-5: 50, 1-25-2: 50}\n',
  'rollouts.lock': 'fairway-lock 1\n\nbucket "everything"\n  slots 1-25-2*5000 1-24-5*5000\n',
  'eu.yml': 'everything: {1-26-0: 100}\n',
  'fairway.yml': 'defaultBucket: everything\nclusters: {eu: {rollouts: eu.yml}, us: {exclude: [web]}, ap: {}}\n',
  'web.yaml': 'apiVersion: v1\nkind: Pod\nmetadata: {name: web, namespace: web}\n',
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);

const run = async (args: string) => (await capture(args.split(' ').filter(Boolean), { cwd })).stdout;

interface Planned {
  readonly moves: readonly { readonly to?: string }[];
  readonly clusters?: { readonly ap: Planned };
}

async function revisions(flags: string): Promise<Readonly<Record<string, string | undefined>>> {
  const resolved = JSON.parse(await run(`resolve web -o json ${flags}`)) as { assignments: { revision?: string }[] };
  const explained = JSON.parse(await run(`explain web -o json ${flags}`)) as { assignment: { revision?: string } };
  const planned = JSON.parse(await run(`plan --from none --manifests web.yaml -o json ${flags}`)) as Planned;
  // Without --cluster, it plans all of them. ap has the files of the fleet.
  const { moves } = planned.clusters?.ap ?? planned;
  return {
    resolve: resolved.assignments[0]?.revision,
    explain: explained.assignment.revision,
    plan: moves[0]?.to,
    mutate: /istio\.io\/rev: "?([\w-]+)/.exec(await run(`mutate web.yaml ${flags}`))?.[1],
  };
}

const rows: readonly (readonly [flags: string, revision: string | undefined])[] = [
  ['', '1-25-2'],
  ['--no-lock', '1-24-5'],
  ['--cluster eu', '1-26-0'],
  ['--cluster us', undefined],
];
for (const [flags, revision] of rows)
  test(`resolve, explain, plan and mutate agree ${flags === '' ? 'without flags' : `with ${flags}`}`, async () => {
    const all = { resolve: revision, explain: revision, plan: revision, mutate: revision };
    assert.deepEqual(await revisions(flags), all);
  });

for (const [cluster, revision] of [
  [undefined, '1-25-2'],
  ['eu', '1-26-0'],
] as const)
  test(`the admission server agrees with the commands in cluster ${cluster}`, async () => {
    const { files: texts } = await readRuleFiles('.', cluster, { cwd, env: {} } as Io);
    const read = readRules(texts, cluster);
    assert.ok(read.kind === 'valid');
    const assignment = read.value.rules.assignmentOf('web');
    assert.equal(assignment.kind === 'assigned' && assignment.revision, revision);
  });

test('validate reads the same files as the other commands', async () => {
  const { stderr } = await capture(['validate', '--cluster', 'eu'], { cwd });
  assert.equal(stderr, 'eu.yml: 1 bucket, no problems\n');
});
