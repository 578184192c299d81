import assert from 'node:assert/strict';
import { test } from 'node:test';
import { completionBound, remutateAfterMs, unlabelledAction } from '../fleet/index.ts';
import { parseFleet } from './parse.ts';

const dayMs = 86_400_000;
const text = `
defaultBucket: everything
salt: "2026"
revisions:
  1-24-5: {retired: true, since: 2026-01-02}
  1-25-2:
    proxyImage: registry.example/istio/proxyv2:1.25.2
    discoveryAddress: istiod-1-25-2.istio-system.svc:15012
    remutateAfter: 0
buckets:
  ".*-staging": {mode: exact, remutateAfter: 36h}
exclude: ["sandbox-.*"]
remutateAfter: 10d
maxNodeLifetime: 336h
ownerLabel: team
clusters:
  eu-1: {rollouts: ./rollouts.eu-1.yml, exclude: ["legacy-.*"]}
kinds:
  - {apiVersion: apps.kruise.io, kind: CloneSet, template: /spec/template}
admission:
  unlabelled: {"web-.*": label}
lifecycle:
  hold: true
  preStop: {sleep: {seconds: 3}}
  lifecycleMode: replace
  terminationDrainDuration: 1m30s
  exitOnZero: requests
mutators:
  shutdown-guard: {buckets: [production], seconds: auto}
kubernetes: "1.29"
`;

test('fleet: all settings of fairway.yml', () => {
  const read = parseFleet(text);
  assert.ok(read.kind === 'valid', JSON.stringify(read.problems));
  const fleet = read.value;
  assert.equal(fleet.defaultBucket, 'everything');
  assert.deepEqual(fleet.revisions?.get('1-24-5'), { name: '1-24-5', retired: true, sinceMs: Date.UTC(2026, 0, 2) });
  assert.equal(remutateAfterMs(fleet, 'x', '1-25-2'), 0);
  assert.equal(remutateAfterMs(fleet, '.*-staging', '1-24-5'), 1.5 * dayMs);
  assert.equal(remutateAfterMs(fleet, 'x', '1-24-5'), 10 * dayMs);
  assert.deepEqual(['web-a', 'api'].map(unlabelledAction(fleet)), ['label', 'leave']);
  assert.equal(completionBound(fleet, [], 0).totalMs, 24 * dayMs);
  assert.equal(fleet.clusters?.get('eu-1')?.rollouts, 'rollouts.eu-1.yml');
  assert.ok(fleet.exclude[0]?.matches('sandbox-1'));
  assert.deepEqual(fleet.lifecycle, {
    hold: true,
    preStop: { sleep: { seconds: 3 } },
    lifecycleMode: 'replace',
    terminationDrainDurationMs: 90_000,
    exitOnZero: 'requests',
  });
  assert.deepEqual([fleet.shutdownGuard, fleet.kubernetesMinor], [{ buckets: ['production'], seconds: 'auto' }, 29]);
});

for (const [setting, exitOnZero] of [
  ['exitOnZero: off', 'off'],
  ['exitOnZero: connections', 'connections'],
  ['exitOnZeroActiveConnections: true', 'connections'],
  ['exitOnZeroActiveConnections: false', 'off'],
] as const)
  test(`fleet: ${setting}`, () => {
    const read = parseFleet(`lifecycle: {${setting}}\n`);
    assert.ok(read.kind === 'valid', JSON.stringify(read.problems));
    assert.deepEqual(read.value.lifecycle, { exitOnZero });
  });

test('fleet: a duration may be so long that it means never', () => {
  const read = parseFleet('remutateAfter: 999999d\n');
  assert.ok(read.kind === 'valid');
  assert.equal(remutateAfterMs(read.value, 'x', '1-24-5'), 999_999 * dayMs);
});

test('fleet: without maxNodeLifetime, the bound is 44 days', () => {
  const read = parseFleet('salt: ""\n');
  assert.ok(read.kind === 'valid');
  const bound = completionBound(read.value, [], 0);
  assert.deepEqual([bound.totalMs, bound.assumedLifetime], [44 * dayMs, true]);
});

const rows: readonly (readonly [text: string, ...problems: (readonly [at: string, holds: RegExp])[]])[] = [
  ['- a\n', ['1:1', /expected a map/]],
  ['revision: {}\n', ['1:1', /did you mean revisions/]],
  ['buckets:\n  a: {mod: exact}\n', ['2:7', /did you mean mode/]],
  ['buckets:\n  a: {mode: exakt}\n', ['2:13', /did you mean exact/]],
  [
    'remutateAfter: soon\nmaxNodeLifetime: -5h\n',
    ['1:16', /remutateAfter: "soon" .*: expected a duration such as 336h/],
    ['2:18', /maxNodeLifetime/],
  ],
  ['remutateAfter: 2000001d\nmaxNodeLifetime: 999999999h\n', ['1:16', /at most 2000000d/], ['2:18', /at most/]],
  ['remutateAfter: 14\n', ['1:16', /"14" is not valid: expected a duration such as 336h, 1h30m or 14d;/]],
  ['kinds: [{apiVersion: /v1, kind: Secret, template: /x}]\n', ['1:22', /expected GROUP/]],
  ['kinds: [{apiVersion: "*", kind: "A\\n", template: /x}]\n', ['1:22', /expected GROUP/], ['1:33', /name of a kind/]],
  ['salt: 2026\n', ['1:7', /quote the text/]],
  ['exclude: ["(a"]\n', ['1:11', /missing closing/]],
  ['admission: {unlabelled: maybe}\n', ['1:25', /label/]],
  ['admission: {unlabelled: {"*a": label}}\n', ['1:26', /regular expression/]],
  ['revisions: {Upper: {}}\n', ['1:13', /not a valid revision name/]],
  ['revisions: {1-2: {since: yesterday}}\n', ['1:26', /since/]],
  ['kinds: [{apiVersion: a/v1, kind: B, template: spec.template}]\n', ['1:47', /template/]],
  ['kinds: [{apiVersion: a/v1}]\n', ['1:9', /kind is missing/], ['1:9', /template is missing/]],
  ['salt:\n', ['1:6', /missing/]],
  ['lifecycle: {hould: true}\n', ['1:13', /did you mean hold/]],
  ['lifecycle: {preStop: {run: {}}}\n', ['1:23', /valid keys are exec, httpGet, sleep/]],
  [
    'lifecycle: {preStop: {httpGet: {port: 1, httpHeaders: [{name: a, value: b, vale: c}]}}}\n',
    ['1:76', /did you mean value/],
  ],
  ['lifecycle: {preStop: {exec: {command: [sleep, 30]}}}\n', ['1:47', /string/]],
  ['lifecycle: {preStop: {exec: {command: sleep 30}}}\n', ['1:39', /array/]],
  ['lifecycle: {preStop: {sleep: 30}}\n', ['1:30', /object/]],
  ['lifecycle: {preStop: {sleep: {seconds: 3}, exec: {command: [ls]}}}\n', ['1:22', /expected one of/]],
  ['lifecycle: {preStop: {sleep: {seconds: 0}}}\n', ['1:40', /seconds/]],
  ['lifecycle: {preStop: {}}\n', ['1:22', /expected one of/]],
  ['lifecycle: {preStop: {httpGet: {port: "15020"}}}\n', ['1:39', /port/]],
  ['lifecycle: {preStop: {httpGet: {port: 70000}}}\n', ['1:39', /port/]],
  ['lifecycle: {preStop: {httpGet: {port: 80, scheme: http}}}\n', ['1:51', /HTTP/]],
  ['lifecycle: {preStop: {httpGet: {port: status-port, path: /drain}}}\n'],
  ['lifecycle: {preStop: {sleep: {seconds: 3}}}\nkubernetes: "1.29"\n', ['1:30', /1\.29 has no sleep action/]],
  ['lifecycle: {preStop: {sleep: {seconds: 3}}}\nkubernetes: "1.30"\n'],
  ['lifecycle: {exitOnZero: request}\n', ['1:25', /did you mean requests/]],
  ['lifecycle: {exitOnZero: true}\n', ['1:25', /requests/]],
  ['lifecycle: {exitOnZero: off, exitOnZeroActiveConnections: true}\n', ['1:30', /keep exitOnZero/]],
  ['clusters: {eu: {rollouts: "a\\0.yml"}}\n', ['1:27', /expected a path relative to fairway\.yml/]],
  ['clusters: {eu: {rollouts: /a.yml}, us: {rollouts: "-"}}\n', ['1:27', /relative/], ['1:51', /relative/]],
  ['clusters: {eu: {rollouts: ../../etc/a.yml}}\n', ['1:27', /in its folder or below it/]],
  ['clusters: {eu: {rollouts: a/..}, us: {rollouts: a/../../b.yml}}\n', ['1:27', /below/], ['1:49', /below/]],
  ['clusters: {eu: {rollouts: "a\\n/../../b.yml"}}\n', ['1:27', /below/]],
  ['clusters: {eu: {rollouts: .git/config}}\n', ['1:27', /ends with \.yml or \.yaml/]],
  [
    'kinds:\n- {apiVersion: a, kind: K, template: /x}\n- {apiVersion: b, kind: K, template: /y}\n- {apiVersion: a, kind: K, template: /y}\n',
    ['4:3', /keep one of them/],
  ],
  ['mutators: {shutdown-gard: {}}\n', ['1:12', /did you mean shutdown-guard/]],
  ['mutators: {shutdown-guard: {seconds: 0}}\n', ['1:38', /seconds/]],
  ['kubernetes: 1.29\n', ['1:13', /quote the text/]],
  ['lifecycle: {terminationDrainDuration: 20}\n', ['1:39', /write a value such as 5s or 1m30s/]],
  ['kubernetes: "33"\n', ['1:13', /expected a version such as "1.33"/]],
  ['revisions: {1-2: {since: 2026-02-30}}\n', ['1:26', /there is no such day/]],
  ['lifecycle: {hold: yes}\n', ['1:19', /expected boolean.*write true or false/]],
];
for (const [file, ...expected] of rows) {
  test(`fleet: ${JSON.stringify(file)}`, () => {
    const { problems } = parseFleet(file);
    assert.equal(problems.length, expected.length, JSON.stringify(problems));
    for (const [index, [at, holds]] of expected.entries()) {
      const { line, column, message = '', hint = '' } = problems[index] ?? {};
      assert.match(`${message}; ${hint}`, holds);
      assert.equal(`${line}:${column}`, at, message);
    }
  });
}

for (const setting of [
  'exclude: [db-*]',
  'clusters: {eu: {exclude: [db-*]}}',
  'admission: {unlabelled: {db-*: label}}',
])
  test(`a pattern that looks like a glob is a warning: ${setting}`, () => {
    const { kind, problems } = parseFleet(setting);
    assert.deepEqual([kind, problems.map(({ hint }) => hint)], ['valid', ['did you mean db-.*?']]);
  });

test('a pattern that can match no namespace is a warning', () => {
  const { kind, problems } = parseFleet('exclude: [Sandbox-.*, team_a, Team, sandbox-.*, team]');
  assert.deepEqual([kind, problems.map(({ code }) => code)], ['valid', Array(3).fill('pattern-matches-nothing')]);
});

test('in admission.unlabelled, a plain name wins, and a tie does not depend on the order', () => {
  const rules = '{"team-.*": label, team-db: leave, ".*-prod": leave, "legacy-.*-old": leave, legacy-a-old: label}';
  const parsed = parseFleet(`admission: {unlabelled: ${rules}}`);
  assert.ok(parsed.kind === 'valid');
  const actions = ['team-a', 'team-db', 'team-prod', 'legacy-a-old'].map(unlabelledAction(parsed.value));
  assert.deepEqual(actions, ['label', 'leave', 'leave', 'label']);
});

for (const [name, codes] of [
  ['1-26-0', ['address-repeated']],
  ['prod', []],
] as const)
  test(`fleet: ${name} with the address of 1-25-2`, () => {
    const address = '{discoveryAddress: "istiod-1-25-2.istio-system.svc:15012"}';
    const { kind, problems } = parseFleet(`revisions: {1-25-2: ${address}, ${name}: ${address}}`);
    assert.deepEqual([kind, problems.map(({ code }) => code)], ['valid', codes]);
  });
