import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteText, toByteString } from '../../formats/manifest/index.ts';
import type { Mutator } from './mutator.ts';
import { type RevisionOf, revisionLabel } from './mutators/revision-label.ts';
import { mutatedText, mutateStream } from './stream.ts';

const revisionOf: RevisionOf = (namespace) =>
  namespace === undefined ? { kind: 'no-namespace' } : { kind: 'assigned', revision: '1-26-0' };
const label: Mutator = revisionLabel({ revisionOf });

function mutate(text: string, mutators: readonly Mutator[] = [label]) {
  const source = byteText(toByteString(text));
  const result = mutateStream(source, { mutators });
  return { ...result, text: mutatedText(source, result), codes: result.problems.map(({ code }) => code) };
}

const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', namespace: 'shop' } };
const labels = { 'istio.io/rev': '1-26-0' };
const made = { ...pod, metadata: { ...pod.metadata, labels } };
const styles: readonly (readonly [name: string, write: (value: unknown) => string])[] = [
  ['without blanks', (value) => JSON.stringify(value)],
  ['indented by two', (value) => JSON.stringify(value, null, 2)],
  ['indented by tabs', (value) => `${JSON.stringify(value, null, '\t')}\n`],
  ['with CRLF', (value) => JSON.stringify(value, null, 4).replaceAll('\n', '\r\n')],
];
for (const [name, write] of styles) {
  test(`JSON ${name} stays in its style`, () => {
    assert.equal(mutate(write(pod)).text, write(made));
    const empty = { ...pod, metadata: { ...pod.metadata, labels: {} } };
    assert.equal(mutate(write(empty)).text, write(made));
    const other = { ...pod, metadata: { ...pod.metadata, labels: { app: 'x' } } };
    const both = { ...pod, metadata: { ...pod.metadata, labels: { app: 'x', ...labels } } };
    assert.equal(mutate(write(other)).text, write(both));
    const none = { ...pod, metadata: { ...pod.metadata, labels: null } };
    assert.equal(mutate(write(none)).text, write(made));
    const [list, changed] = [pod, made].map((item) => write({ apiVersion: 'v1', kind: 'List', items: [item] }));
    assert.equal(mutate(list ?? '').text, changed);
  });
}

test('JSON on one line with blanks keeps its blanks', () => {
  const text = '{"apiVersion": "v1", "kind": "Pod", "metadata": {"namespace": "shop"}}';
  const expected = text.replace('"shop"', '"shop", "labels": {"istio.io/rev": "1-26-0"}');
  assert.equal(mutate(text).text, expected);
});

const head =
  'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a, namespace: shop}\nspec:\n  template:\n    metadata:\n';
const many = Array.from({ length: 20_000 }, (_, i) => `        l${i}: *x\n`).join('');
const merges = Array.from({ length: 19 }, (_, i) => `x${i + 1}: &x${i + 1} {<<: [${`*x${i}, `.repeat(4)}*x${i}]}\n`);
const levels = Array.from({ length: 6 }, (_, i) => `y${i + 1}: &y${i + 1} [${`*y${i}, `.repeat(8)}*y${i}]\n`);
const bomb = `y0: &y0 [a]\n${levels.join('')}${head}      labels: {}\n  selector: *y6\n`;
const invalid: readonly (readonly [name: string, text: string, code: string])[] = [
  ['NEL between key and value', `${head}      labels:\u0085        app: x\n`, 'hidden-line-break'],
  ['LS in a comment', `${head}      labels: # a\u2028b: c\n        app: x\n`, 'hidden-line-break'],
  ['two metadata', `${head}      labels: {}\nmetadata: {name: a, namespace: other}\n`, 'edit-refused'],
  ['two namespaces', `${head.replace('shop}', 'shop, namespace: other}')}      labels: {}\n`, 'edit-refused'],
  [
    'two kinds in JSON',
    '{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"shop"},"kind":"Job"}',
    'edit-refused',
  ],
  ['a list where labels should be', `${head}      labels:\n      - a\n`, 'edit-refused'],
  [
    'merges that double at each step',
    `x0: &x0 {a: b}\n${merges.join('')}${head}      labels:\n        <<: *x19\n`,
    'too-many-aliases',
  ],
  ...(
    [
      ['a chain of 4,000 merges', 4000, '{<<: *x, a: b}'],
      ['merges in values that double at each step', 40, '{a: {<<: *x}, b: {<<: *x}}'],
    ] as const
  ).map(([name, length, map]) => {
    const lines = Array.from({ length }, (_, i) => `x${i + 1}: &x${i + 1} ${map.replaceAll('*x', `*x${i}`)}\n`);
    return [name, `x0: &x0 {a: b}\n${lines.join('')}${head}      labels: {}\n`, 'too-many-aliases'] as const;
  }),
  ['twenty thousand aliases', `x: &x y\n${head}      labels:\n${many}`, 'too-many-aliases'],
  [
    'a label before a merge key that has it',
    `x: &x {istio.io/rev: a}\n${head}      labels: {istio.io/rev: b, <<: *x}\n`,
    'edit-refused',
  ],
  [
    'a label that would be inserted before such a merge key',
    `x: &x {istio.io/rev: a}\n${head}      labels:\n        <<:\n        - *x\n`,
    'edit-refused',
  ],
  ['a mapping that merges itself', `x: &x {a: {<<: *x}}\n${head}      labels: {}\n`, 'too-many-aliases'],
  ...['*x', '{<<: *x}'].map(
    (item) =>
      [
        `a long text in many copies of ${item}`,
        `x: &x {a: ${'b'.repeat(100_000)}}\n${head}      labels: {}\n  selector: [${`${item}, `.repeat(500)}]\n`,
        'too-many-aliases',
      ] as const,
  ),
  ['an empty namespace', head.replace('namespace: shop', "namespace: ''"), 'namespace-missing'],
];
for (const [name, text, code] of invalid) {
  test(`${name}: refused at once`, () => {
    const { codes, edits } = mutate(text);
    assert.deepEqual([codes, edits], [[code], []]);
  });
}

test('aliases that copy half a million values are an error of the stream, even if each document is small', () => {
  const { codes, steps } = mutate(`${bomb}---\n`.repeat(300));
  assert.deepEqual(codes, ['too-many-aliases']);
  assert.ok(steps < 100_000);
});

test('a placeholder as revision label is replaced with a warning', () => {
  const { remarks, edits } = mutate(`${head}      labels: {istio.io/rev: "\${REV}"}\n`);
  assert.deepEqual(
    remarks.map(({ severity, code }) => [severity, code]),
    [['warning', 'label-placeholder']],
  );
  assert.equal(edits.length, 1);
});

test('a label after a merge key that has it is changed', () => {
  for (const merged of ['{<<: *x, istio.io/rev: b}', '{<<: *x}']) {
    const { codes, edits } = mutate(`x: &x {istio.io/rev: a}\n${head}      labels: ${merged}\n`);
    assert.deepEqual([codes, edits.length], [[], 1]);
  }
});

test('NEL and LS inside quotes are text', () => {
  const text = `${head}      labels: {a: "x\u2028y", b: 'x\u0085y'}\n`;
  assert.deepEqual(mutate(text).codes, []);
});

test('documents that are not edited may hold what they like', () => {
  const text = `x: &x y\nz:\n${many}---\na: b\u0085c\n---\n${head}      labels: {a: b}\n`;
  assert.deepEqual(mutate(text).codes, []);
  assert.equal(mutate(text).edits.length, 1);
});

test('a merge that names one mapping often is searched once', () => {
  const text = `x: &x {a: b}\n${head}      labels:\n        <<: [${'*x, '.repeat(5_000)}*x]\n        b: c\n`;
  assert.deepEqual(mutate(text).codes, []);
});

test('a test of a patch that fails is the workload’s problem, with its place', () => {
  const careful: Mutator = {
    name: 'careful',
    target: 'template',
    scope: ['/metadata/labels'],
    applies: () => ({ kind: 'applies', remarks: [] }),
    mutate: () => [{ op: 'test', path: '/metadata/labels/app', value: 'y' }],
  };
  const { problems } = mutate(`${head}      labels: {app: x}\n`, [careful]);
  assert.deepEqual(
    problems.map(({ code, line }) => [code, line]),
    [['patch-test-failed', 1]],
  );
});

const template =
  'spec:\n  template:\n    metadata:\n      labels:\n        app: x\n    spec:\n      containers:\n        - name: a\n';
test('an unknown kind with a pod template: said once, with the line that makes it known', () => {
  const set = (name: string) =>
    `apiVersion: apps.kruise.io/v1beta1\nkind: CloneSet\nmetadata:\n  name: ${name}\n${template}`;
  const text = `${set('a')}---\n${set('b')}---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: c\n`;
  const { remarks, edits } = mutate(text);
  assert.deepEqual(edits, []);
  assert.deepEqual(
    remarks.map(({ code, severity, name }) => ({ code, severity, name })),
    [{ code: 'unknown-kind', severity: 'warning', name: 'a' }],
  );
  assert.match(
    remarks[0]?.hint ?? '',
    /kinds: \[\{apiVersion: apps.kruise.io, kind: CloneSet, template: \/spec\/template\}\]/,
  );
});

test('a workload in a Template of OpenShift is reported', () => {
  const objects = '[{kind: Deployment, spec: {template: {spec: {containers: [{name: a}]}}}}]';
  const { remarks } = mutate(`apiVersion: v1\nkind: Template\nmetadata: {name: a}\nobjects: ${objects}\n`);
  assert.deepEqual(
    remarks.map(({ code }) => code),
    ['unknown-kind'],
  );
});

test('an unknown kind that is called Job is reported too', () => {
  const text = `apiVersion: batch.volcano.sh/v1alpha1\nkind: Job\nmetadata:\n  name: a\n${template}`;
  const { remarks } = mutate(text.replace('app: x', 'istio.io/rev: old'));
  assert.deepEqual(
    remarks.map(({ code }) => code),
    ['unknown-kind'],
  );
});

test('the pattern of a Kyverno policy is not a pod template', () => {
  const spec = 'spec: {rules: [{validate: {pattern: {spec: {containers: [{name: "*"}]}}}}]}';
  assert.deepEqual(
    mutate(`apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: a}\n${spec}\n`).remarks,
    [],
  );
});

const podSpec = (members: string) => `{metadata: {labels: {${members}}}, spec: {containers: [{name: a}]}}`;
const unlisted: readonly (readonly [what: string, spec: string, hint: RegExp | undefined])[] = [
  ['a template elsewhere', `{worker: {template: ${podSpec('')}}}`, /template: \/spec\/worker\/template\}/],
  ['a template in a list', `{sets: [{template: ${podSpec('')}}]}`, /write the label istio.io\/rev into the template/],
  ['a template with the right label', `{sets: [{template: ${podSpec('istio.io/rev: 1-26-0')}}]}`, undefined],
  ['pods outside the mesh', `{template: ${podSpec('sidecar.istio.io/inject: "false"')}}`, undefined],
  ['a template without containers', '{pod: {metadata: {labels: {istio.io/rev: old}}}}', /template: \/spec\/pod\}/],
  ['old labels for pods', '{podMetadata: {labels: {istio.io/rev: old}}}', /change the label yourself/],
  ['right labels for pods', '{podLabels: {istio.io/rev: 1-26-0}}', undefined],
  ['labels for a Secret', '{target: {template: {metadata: {labels: {istio.io/rev: old}}}}}', undefined],
  ['a selector', '{podSelector: {matchLabels: {istio.io/rev: old}}}', undefined],
  ['containers outside of a template', '{containers: [{name: a}]}', undefined],
];
for (const [what, spec, hint] of unlisted) {
  test(`an unknown kind with ${what}: ${hint === undefined ? 'nothing to do' : 'a warning'}`, () => {
    const { remarks } = mutate(
      `apiVersion: x.dev/v1\nkind: Fleet\nmetadata: {name: a, namespace: shop}\nspec: ${spec}\n`,
    );
    assert.deepEqual(
      remarks.map(({ severity }) => severity),
      hint === undefined ? [] : ['warning'],
    );
    if (hint !== undefined) assert.match(remarks[0]?.hint ?? '', hint);
  });
}

test('a second pod template of a listed kind is a warning', () => {
  const spec = `{leaderTemplate: ${podSpec('')}, workerTemplate: ${podSpec('')}}`;
  const text = `apiVersion: x.dev/v1\nkind: Set\nmetadata: {name: a, namespace: shop}\nspec: ${spec}\n`;
  const kinds = [{ apiVersion: 'x.dev', kind: 'Set', template: '/spec/leaderTemplate' }];
  const { remarks, changed } = mutateStream(byteText(toByteString(text)), { mutators: [label], kinds });
  assert.equal(changed.length, 1);
  assert.deepEqual(
    remarks.map(({ message }) => message.split(' that ')[0]),
    ['Set has a pod template at /spec/workerTemplate'],
  );
});

const rendering: readonly (readonly [text: string, warns: boolean])[] = [
  ['commonLabels: {istio.io/rev: 1-25-2}\n', true],
  ['kind: Kustomization\npatches:\n- patch: |-\n    - path: /spec/template/metadata/labels/istio.io~1rev\n', true],
  ['apiVersion: x/v2\nkind: HelmRelease\nspec: {values: {podLabels: {istio.io/rev: 1-25-2}}}\n', true],
  ['# istio.io/rev: 1-25-2\nresources: [a.yaml] # istio.io/rev\n', false],
  ['apiVersion: v1\nkind: ConfigMap\ndata: {istio.io/rev: 1-25-2}\n', false],
];
for (const [text, warns] of rendering)
  test(`${warns ? 'a' : 'no'} warning of a label that is set later: ${JSON.stringify(text)}`, () => {
    const codes = mutate(text).remarks.map(({ code }) => code);
    assert.deepEqual(codes, warns ? ['rendered-label'] : []);
  });

const gateways: readonly (readonly [spec: string, labels: string, severity: string | undefined])[] = [
  ['gatewayClassName: istio', 'istio.io/rev: 1-25-2', 'warning'],
  ['gatewayClassName: istio-waypoint', 'istio.io/rev: 1-25-2', 'warning'],
  ['gatewayClassName: istio', 'istio.io/rev: 1-26-0', undefined],
  ['gatewayClassName: istio', 'istio.io/rev: prod', 'note'],
  ['gatewayClassName: istio', '', 'note'],
  ['gatewayClassName: nginx', 'istio.io/rev: 1-25-2', undefined],
];
for (const [spec, labelsOf, severity] of gateways)
  test(`a Gateway with ${spec} and the label "${labelsOf}" is not changed: ${severity ?? 'no remark'}`, () => {
    const text = `apiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nmetadata: {name: a, namespace: shop, labels: {${labelsOf}}}\nspec: {${spec}}\n`;
    const { edits, remarks } = mutateStream(byteText(toByteString(text)), { mutators: [label], revisionOf });
    assert.deepEqual(edits, []);
    assert.deepEqual(
      remarks.map((remark) => [remark.severity, remark.code]),
      severity === undefined ? [] : [[severity, 'gateway-revision']],
    );
  });

const sixty = Array.from({ length: 70 }, (_, i) => `l${i}: x`).join(', ');
const duplicates: readonly (readonly [labels: string, rest: string, key: string | undefined])[] = [
  ['app: x, app: y', '', 'app'],
  ['app: x, "app": y', '', 'app'],
  [`app: x, ${sixty}, app: y`, '', 'app'],
  [`app: x, ${sixty}`, '', undefined],
  ['istio.io/rev: 1-26-0, app: x', 'spec: {hostNetwork: false, hostNetwork: true}', 'hostNetwork'],
  ['app: x', 'spec: {containers: [{name: a}, {name: b}]}', undefined],
];
for (const [members, rest, key] of duplicates) {
  test(`a duplicate key is a warning with its line: ${members.slice(0, 20)} ${rest}`, () => {
    const { remarks, codes } = mutate(`${head}      labels: {${members}}\n    ${rest}\n`);
    assert.deepEqual(codes, []);
    const expected = key === undefined ? [] : [`the key "${key}" is duplicated`];
    assert.deepEqual(
      remarks.filter(({ code }) => code === 'duplicate-key').map(({ message }) => message),
      expected,
    );
  });
}

test('an object with a missing apiVersion or kind is a warning; files of other programs are not', () => {
  const glued = `# Source: a.yaml apiVersion: apps/v1\n${head.replace('apiVersion: apps/v1\n', '')}      labels: {}\n`;
  const text = `${glued}---\napiVersion: v1\nmetadata: {name: b}\n---\napiVersion: v2\nname: chart\n---\nmetadata: {a: b}\n`;
  const { remarks, counts } = mutate(text);
  assert.deepEqual(
    remarks.map(({ code, severity, document, name, message }) => [
      code,
      severity,
      document,
      name,
      message.split(' ')[0],
    ]),
    [
      ['incomplete-object', 'warning', 1, 'a', 'apiVersion'],
      ['incomplete-object', 'warning', 2, 'b', 'kind'],
    ],
  );
  assert.equal(counts.unknown, 4);
});

test('a duplicate revision label is an error at the second one, with a hint', () => {
  const { problems } = mutate(`${head}      labels:\n        istio.io/rev: a\n        istio.io/rev: b\n`);
  assert.deepEqual(
    problems.map(({ code, line }) => [code, line]),
    [['edit-refused', 9]],
  );
  assert.match(problems[0]?.hint ?? '', /remove one of them/);
});

test('lines that end with only a carriage return: the hint explains the fix', () => {
  const text = `apiVersion: v1\nkind: Pod\nmetadata:\n  namespace: shop\n  labels:\n    app: x\n`.replaceAll(
    '\n',
    '\r',
  );
  const { problems } = mutate(text);
  assert.deepEqual(
    problems.map(({ code }) => code),
    ['edit-unproven'],
  );
  assert.match(problems[0]?.hint ?? '', /carriage return alone.*tr '\\r' '\\n'/);
});

test('objects that another one controls stay unchanged', () => {
  const owned = (controller: boolean) => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-1', controller }];
    return JSON.stringify({ ...pod, metadata: { ...pod.metadata, ownerReferences } });
  };
  const { text, remarks } = mutate(owned(true));
  assert.equal(text, owned(true));
  assert.deepEqual(
    remarks.map(({ severity, code, message }) => [severity, code, message]),
    [['note', 'controlled', 'not changed, because ReplicaSet/web-1 creates it']],
  );
  assert.notEqual(mutate(owned(false)).text, owned(false));
});

test('a namespace that cannot exist has no revision, unless one is given for all', () => {
  const placeholder = JSON.stringify({ ...pod, metadata: { name: 'a', namespace: '${NAMESPACE}' } });
  const byBucket: RevisionOf = (namespace = '') => {
    return {
      kind: 'assigned',
      namespace,
      revision: '1-26-0',
      bucket: 'production',
      slot: 1,
      reason: 'slot',
      remembered: true,
    };
  };
  assert.deepEqual(mutate(placeholder, [revisionLabel({ revisionOf: byBucket })]).codes, ['namespace-name']);
  assert.deepEqual(mutate(placeholder).codes, []);
});

test('a retired label in an excluded namespace is a warning', () => {
  const excluded = { kind: 'outside', namespace: 'shop', reason: 'excluded', pattern: 'shop' } as const;
  const text = JSON.stringify({ ...pod, metadata: { ...pod.metadata, labels: { 'istio.io/rev': '1-24-5' } } });
  const severities = (retired: string) =>
    mutate(text, [revisionLabel({ revisionOf: () => excluded, isRetired: (each) => each === retired })]).remarks.map(
      ({ severity }) => severity,
    );
  assert.deepEqual([severities('1-24-5'), severities('1-23-0')], [['warning'], ['note']]);
});

test('a label that stays is reported as retired', () => {
  const spec = { template: { metadata: { labels: { 'istio.io/rev': '1-24-5' } } } };
  const job = JSON.stringify({ apiVersion: 'batch/v1', kind: 'Job', metadata: pod.metadata, spec });
  const { remarks } = mutate(job, [revisionLabel({ revisionOf, isRetired: (revision) => revision === '1-24-5' })]);
  assert.match(remarks[0]?.message ?? '', /kept 1-24-5\. 1-24-5 is retired, so new pods start without a sidecar/);
});

test('a workload that follows another object without a separator is a warning', () => {
  const { remarks } = mutate(`apiVersion: v1\nkind: Service\nmetadata: {name: a}\n${head}      labels: {}\n`);
  assert.deepEqual(
    remarks.map(({ code, hint }) => [code, hint]),
    [['duplicate-key', 'write a line --- between two objects']],
  );
});

for (const [value, codes] of [
  ['!!null', ['edit-refused']],
  ['!!binary b2xk', ['edit-refused']],
  ['!!str 1', []],
] as const)
  test(`a tag must fit the new label: ${value}`, () => {
    assert.deepEqual(mutate(`${head}      labels:\n        istio.io/rev: ${value}\n`).codes, codes);
  });

for (const [revision, codes] of [
  ['1-25-2', ['unknown-kind']],
  ['1-26-0', []],
] as const)
  test(`only an old label in the strategy of a Rollout is a warning: ${revision}`, () => {
    const rollout = head.replace('apps/v1', 'argoproj.io/v1alpha1').replace('Deployment', 'Rollout');
    const strategy = `{canary: {stableMetadata: {labels: {istio.io/rev: ${revision}}}}}`;
    const { remarks } = mutate(`${rollout}      labels: {}\n  strategy: ${strategy}\n`);
    assert.deepEqual(
      remarks.map(({ code }) => code),
      codes,
    );
  });

test('the items of a List cannot repeat a large value without a limit', () => {
  const item = (spec: string) => `- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: ${spec}}\n`;
  const items = item(`&large [${'1,'.repeat(20_000)}]`) + item('*large').repeat(100);
  assert.match(mutate(`apiVersion: v1\nkind: List\nitems:\n${items}`).problems[0]?.message ?? '', /alias/);
});

test('an object can have more selectors than a call can have arguments', () => {
  const spec = '- selector: {istio.io/rev: a}\n'.repeat(140_000);
  assert.equal(mutate(`apiVersion: a/v1\nkind: A\nspec:\n${spec}`).revisionSelectors.length, 140_000);
});
