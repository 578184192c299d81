import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { capture } from '../testing/capture.ts';

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web # the shop
  namespace: shop
spec:
  template:
    metadata:
      labels:
        app: web
    spec: {}
`;
const labelled = deployment.replace('app: web\n', 'app: web\n        istio.io/rev: 1-25-2\n');
const revision = ['mutate', '--revision', '1-25-2'];

const folders: string[] = [];
after(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-mutate-'));
  folders.push(folder);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

test('a manifest from standard input gets one additional line', async () => {
  const { code, stdout, stderr } = await capture(revision, { stdin: deployment });
  assert.deepEqual([code, stdout], [0, labelled]);
  assert.match(stderr, /1 of 1 workloads changed/);
});

for (const command of [revision, ['inject', '--proxy-image', 'p:1.26.0']])
  test(`${command[0]} prints several files as a stream of YAML, also if they are JSON`, async () => {
    const cwd = folderWith({ 'a.json': '{"a": "}{"}\n{"b": 1}{"c": 1}', 'd.yaml': 'd: 1\n' });
    const { stdout } = await capture([...command, '.'], { cwd });
    assert.equal(stdout, '---\n{"a": "}{"}\n---\n{"b": 1}\n---\n{"c": 1}\n---\nd: 1\n');
    assert.equal((await capture([...command, 'a.json'], { cwd })).stdout, '{"a": "}{"}\n{"b": 1}{"c": 1}');
  });

test('--write changes files with the longest names', async () => {
  const names = ['a', 'b'].map((last) => `${last.padStart(250, 'x')}.yaml`);
  const cwd = folderWith(Object.fromEntries(names.map((name) => [name, deployment])));
  assert.equal((await capture([...revision, '--write', '.'], { cwd })).code, 0);
  assert.deepEqual(
    readdirSync(cwd).map((name) => readFileSync(join(cwd, name), 'utf8')),
    [labelled, labelled],
  );
});

test('rollouts.yml selects the revision, fairway.yml excludes namespaces, and -n sets a namespace', async () => {
  const cwd = folderWith({
    'rollouts.yml': 'production: {1-24-5: 100}\nshop: {1-25-2: 100}\n',
    'fairway.yml': 'exclude: [legacy-.*]\n',
  });
  assert.equal((await capture(['mutate'], { stdin: deployment, cwd })).stdout, labelled);
  const excluded = deployment.replace('namespace: shop', 'namespace: legacy-shop');
  assert.equal((await capture(['mutate'], { stdin: excluded, cwd })).stdout, excluded);
  const bare = deployment.replace('  namespace: shop\n', '');
  const missing = await capture(['mutate'], { stdin: bare, cwd });
  assert.deepEqual([missing.code, missing.stdout], [2, '']);
  assert.match(missing.stderr, /namespace-missing/);
  assert.match((await capture(['mutate', '-n', 'shop'], { stdin: bare, cwd })).stdout, /istio\.io\/rev: 1-25-2/);
  const env = { HELM_NAMESPACE: 'shop' };
  const rendered = await capture(['mutate', '--post-renderer'], { stdin: bare, cwd, env });
  assert.match(rendered.stdout, /istio\.io\/rev: 1-25-2/);
  assert.equal((await capture(['mutate', '--post-renderer', '-n', 'x'], { stdin: bare, cwd, env })).code, 0);
});

test('--write changes the manifests of a folder, keeps modes and links, and skips ignored files', async () => {
  const cwd = folderWith({
    'k/a.yaml': deployment,
    'k/sub/b.yml': deployment,
    'k/sub/ignored.yaml': 'a: {{ x }}\n',
    'k/plain.yaml': 'a: 1\n',
    'k/notes.txt': deployment,
    'k/.fairwayignore': 'ignored.*\n!kept.yaml\n',
    'target.yaml': deployment,
  });
  chmodSync(join(cwd, 'k/a.yaml'), 0o600);
  symlinkSync('../target.yaml', join(cwd, 'k/link.yaml'));
  const before = statSync(join(cwd, 'k/plain.yaml')).mtimeMs;
  const { code, stdout, stderr } = await capture([...revision, '--write', 'k'], { cwd });
  assert.deepEqual([code, stdout], [0, ''], stderr);
  for (const name of ['k/a.yaml', 'k/sub/b.yml', 'target.yaml'])
    assert.equal(readFileSync(join(cwd, name), 'utf8'), labelled);
  assert.equal(statSync(join(cwd, 'k/a.yaml')).mode & 0o777, 0o600);
  assert.ok(lstatSync(join(cwd, 'k/link.yaml')).isSymbolicLink());
  assert.equal(statSync(join(cwd, 'k/plain.yaml')).mtimeMs, before);
  assert.deepEqual(
    readdirSync(join(cwd, 'k')).filter((name) => name.includes('.tmp')),
    [],
  );
  assert.equal(readFileSync(join(cwd, 'k/notes.txt'), 'utf8'), deployment);
});

for (const [top, from, argument] of [
  [{}, '.', 'deploy'],
  [{ '.git/HEAD': '' }, 'deploy', '.'],
] as const)
  test(`.fairwayignore of a parent folder applies to ${argument}`, async () => {
    const files = {
      'deploy/a.yaml': deployment,
      'deploy/sub/b.yaml': deployment,
      '.fairwayignore': 'deploy/sub/\nA.yaml\n',
    };
    const cwd = join(folderWith({ ...top, ...files }), from);
    const { stdout } = await capture([...revision, '--check', argument], { cwd });
    assert.equal(stdout, `${join(argument, 'a.yaml')}\n`);
  });

test('with one broken file nothing is written, and all problems are reported', async () => {
  const cwd = folderWith({ 'a.yaml': deployment, 'b.yaml': 'a: [\n', 'c.yaml': 'x: y\n---z: 1\n' });
  const { code, stdout, stderr } = await capture([...revision, '--write', '.'], { cwd });
  assert.deepEqual([code, stdout], [2, '']);
  assert.match(stderr, /b\.yaml:\d+:\d+: error: document 1: .*\[yaml-invalid\]/);
  assert.match(stderr, /c\.yaml:2:1: error: .*\[glued-separator\]/);
  assert.equal(readFileSync(join(cwd, 'a.yaml'), 'utf8'), deployment);
});

const broken: readonly (readonly [input: string | Uint8Array, code: string, line: number | undefined])[] = [
  ['a: b: c\n', 'yaml-invalid', 1],
  ['ok: 1\n---\nimage: {{ .Values.image }}\n', 'template-not-rendered', 3],
  ['{{- if .Values.on }}\na: 1\n{{- end }}\n', 'template-not-rendered', 1],
  [Uint8Array.of(0x61, 0x3a, 0x0a, 0xff), 'encoding', 2],
  ['a: "\u0001"\n', 'control-character', 1],
  ['a: *x\n', 'yaml-invalid', 1],
  ['a:\n\tb: 1\n', 'yaml-invalid', 2],
  ['a'.repeat(101), 'too-large', undefined],
];
for (const [stdin, code, line] of broken)
  test(`bad input ${JSON.stringify(String(stdin)).slice(0, 40)} is ${code}`, async () => {
    const result = await capture([...revision, '--max-bytes', '100', '-'], { stdin });
    assert.deepEqual([result.code, result.stdout], [2, '']);
    assert.match(result.stderr, new RegExp(`\\[${code}\\]`));
    if (line !== undefined) assert.match(result.stderr, new RegExp(`^<stdin>:${line}:`));
  });

test('a name from a manifest cannot start a line of the log', async () => {
  const name = JSON.stringify('a\n::error::b');
  const stdin = `apiVersion: v1\nkind: Pod\nmetadata: {name: ${name}, namespace: ${name}}\nspec: {hostNetwork: true}\n`;
  const { stderr } = await capture(revision, { stdin });
  assert.match(stderr, /^<stdin>:1: note: document 1: Pod\/a\\u000a::error::b\/a\\u000a::error::b: hostNetwork/);
  assert.doesNotMatch(stderr, /^::/m);
});

test('a Service in another file that would lose its pods is a warning with its line and a hint', async () => {
  const service =
    'apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: shop}\nspec:\n  selector: {istio.io/rev: 1-24-5}\n';
  const cwd = folderWith({ 'a.yaml': deployment, 'b.yaml': service });
  const { code, stderr } = await capture([...revision, '--strict', '--write', '.'], { cwd });
  assert.equal(code, 1);
  assert.match(
    stderr,
    /^b\.yaml:5: warning: document 1: Service\/shop\/web: .*\[selector-loses-pods\]\n {2}hint: remove/,
  );
  assert.equal(readFileSync(join(cwd, 'a.yaml'), 'utf8'), deployment);
});

test('a file name cannot start a line of the output, and git apply reads it', async () => {
  const name = 'a\n::error::"b.yaml';
  const cwd = folderWith({ [name]: deployment });
  const { stdout } = await capture([...revision, '--diff', '.'], { cwd });
  execFileSync('git', ['apply', '-p1', '-'], { cwd, input: stdout });
  assert.equal(readFileSync(join(cwd, name), 'utf8'), labelled);
  writeFileSync(join(cwd, name), deployment);
  assert.equal((await capture([...revision, '--check', '.'], { cwd })).stdout, '"a\\012::error::\\"b.yaml"\n');
});

test('the last line reports whether files were changed', async () => {
  const cwd = folderWith({ 'a.yaml': deployment });
  for (const [flag, summary] of [
    ['--check', '1 of 1 workloads would change'],
    ['--diff', '1 of 1 workloads would change'],
    ['--write', '1 of 1 workloads changed'],
    ['--check', '0 of 1 workloads would change'],
  ] as const) {
    const { stderr } = await capture([...revision, flag, 'a.yaml'], { cwd });
    assert.equal(stderr, `fairway mutate: ${summary}\n`);
  }
});

test('--check lists what would change, --diff prints it, and neither writes', async () => {
  const cwd = folderWith({ 'a.yaml': deployment, 'b.yaml': labelled });
  assert.deepEqual(await capture([...revision, '--check', '.'], { cwd }).then(({ code, stdout }) => [code, stdout]), [
    1,
    'a.yaml\n',
  ]);
  assert.equal((await capture([...revision, '--check', 'b.yaml'], { cwd })).code, 0);
  const { code, stdout } = await capture([...revision, '--diff', '.'], { cwd });
  assert.equal(code, 0);
  assert.equal(readFileSync(join(cwd, 'a.yaml'), 'utf8'), deployment);
  execFileSync('git', ['apply', '-p1', '-'], { cwd, input: stdout });
  assert.equal(readFileSync(join(cwd, 'a.yaml'), 'utf8'), labelled);
});

test('--diff has the bytes of --write if a line is added above a changed one', async () => {
  const flow = deployment
    .replace('labels:\n        app: web', 'labels: {app: web}')
    .replace('spec: {}', 'spec: {containers: [{image: a}]}\n  selector: {matchLabels: {app: web}}');
  const cwd = folderWith({
    'a.yaml': flow,
    'fairway.yml': 'mutators: {shutdown-guard: {seconds: 5}}\n',
    'rollouts.yml': 'production: {1-27-0: 100}\n',
  });
  const [diff, whole] = [
    await capture(['mutate', '--diff', 'a.yaml'], { cwd }),
    await capture(['mutate', 'a.yaml'], { cwd }),
  ];
  execFileSync('git', ['apply', '-p1', '-'], { cwd, input: diff.stdout });
  assert.match(whole.stdout, /shutdown-guard/);
  assert.equal(readFileSync(join(cwd, 'a.yaml'), 'utf8'), whole.stdout);
});

const reported: readonly (readonly [edit: readonly [string, string], message: RegExp, strict: 0 | 1])[] = [
  [['    spec: {}', '    spec: {hostNetwork: true}'], /note: .*hostNetwork/, 0],
  [['app: web', 'sidecar.istio.io/inject: "false"'], /note: .*inject is "false"/, 0],
  [['namespace: shop', 'namespace: kube-system'], /note: .*kube-system is not in the mesh/, 0],
  [
    ['spec:\n  template', 'spec:\n  selector: {matchLabels: {istio.io/rev: x}}\n  template'],
    /warning: .*selector contains/,
    1,
  ],
  [
    ['  template:\n    metadata:\n      labels:\n        app: web\n    spec: {}\n', '  replicas: 2\n'],
    /note: .*no pod template/,
    0,
  ],
];
for (const [[from, to], message, strict] of reported)
  test(`${message}: not changed`, async () => {
    const stdin = deployment.replace(from, to);
    const { code, stdout, stderr } = await capture(revision, { stdin });
    assert.deepEqual([code, stdout], [0, stdin]);
    assert.match(stderr, message);
    assert.equal((await capture([...revision, '--strict'], { stdin })).code, strict);
  });

test('a workload is not changed if the stream contains its Namespace object with ambient mode', async () => {
  const namespace =
    'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop, labels: {istio.io/dataplane-mode: ambient}}\n---\n';
  const { stdout, stderr } = await capture(revision, { stdin: namespace + deployment });
  assert.equal(stdout, namespace + deployment);
  assert.match(stderr, /its pods or its namespace are ambient/);
});

test('the empty template of a Rollout with workloadRef stays empty, because Argo would reject it', async () => {
  const spec = '{workloadRef: {kind: Deployment, name: web}, template: {metadata: {}, spec: {containers: []}}}';
  const stdin = `apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: web, namespace: shop}\nspec: ${spec}\n`;
  const { stdout, stderr } = await capture(revision, { stdin });
  assert.equal(stdout, stdin);
  assert.match(stderr, /template is in Deployment\/web/);
});

test('anchors: an alias is overridden, and a shared map is an error', async () => {
  const selector =
    'spec:\n  selector:\n    matchLabels: &labels {app: web}\n  template:\n    metadata:\n      labels: *labels\n';
  const stdin = `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: shop}\n${selector}    spec: {}\n`;
  const overlaid = await capture(revision, { stdin });
  assert.match(overlaid.stdout, /labels: \{<<: \*labels, istio\.io\/rev: 1-25-2\}/);
  const shared = stdin
    .replace('&labels {app: web}', '{app: web}')
    .replace('labels: *labels', 'labels: &l {app: web}')
    .replace('spec: {}', 'spec: {x: *l}');
  const refused = await capture(revision, { stdin: shared });
  assert.deepEqual([refused.code, refused.stdout], [2, '']);
  assert.match(refused.stderr, /edit-refused/);
});

test('--stamp writes the given time once, into the workload’s own metadata', async () => {
  const flags = [...revision, '--stamp', '--stamp-time', '2026-01-31T13:00:00+01:00'];
  const { stdout } = await capture(flags, { stdin: deployment });
  assert.match(stdout, /^ {2}annotations:\n {4}fairway\.dev\/stamped-at: "2026-01-31T12:00:00Z"$/m);
  assert.equal((await capture(flags, { stdin: stdout })).stdout, stdout);
  assert.equal((await capture([...revision, '--stamp'], { stdin: deployment })).code, 2);
  assert.match((await capture([...revision, ...flags.slice(-2)], { stdin: deployment })).stderr, /need --stamp/);
});

test('a stamp in the future is a warning', async () => {
  const stderrAt = async (nowMs: number): Promise<string> =>
    (await capture([...revision, '--stamp', '--stamp-time', '2026-01-31T12:05:00Z'], { stdin: deployment, nowMs }))
      .stderr;
  assert.match(
    await stderrAt(Date.UTC(2026, 0, 31, 11, 59)),
    /warning: .* the stamp 2026-01-31T12:05:00Z is in the future/,
  );
  assert.doesNotMatch(await stderrAt(Date.UTC(2026, 0, 31, 12)), /future/);
});

test('--stamp uses the last commit that changed the file, or its merge', async () => {
  const cwd = folderWith({ 'a.yaml': deployment, 'b.yaml': 'a: 1\n' });
  const git = (date: string, ...args: readonly string[]) =>
    execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.test', ...args], {
      cwd,
      stdio: 'ignore',
      env: { ...process.env, GIT_COMMITTER_DATE: date, GIT_AUTHOR_DATE: date },
    });
  git('', 'init');
  git('2026-01-01T00:00:00Z', 'add', 'a.yaml');
  git('2026-01-01T00:00:00Z', 'commit', '-m', 'a');
  git('2026-02-01T00:00:00Z', 'add', 'b.yaml');
  git('2026-02-01T00:00:00Z', 'commit', '-m', 'b');
  const { stdout, stderr } = await capture([...revision, '--stamp', 'a.yaml'], { cwd });
  assert.match(stdout, /stamped-at: "2026-01-01T00:00:00Z"/, stderr);
  const shallow = `${cwd}-shallow`;
  execFileSync('git', ['clone', '-q', '--depth', '1', `file://${cwd}`, shallow]);
  const cut = await capture([...revision, '--stamp', 'a.yaml'], { cwd: shallow });
  rmSync(shallow, { recursive: true });
  assert.deepEqual([cut.code, cut.stdout], [2, '']);
  assert.match(cut.stderr, /too shallow[^]*fetch-depth: 0/);
  git('', 'switch', '-c', 'review');
  writeFileSync(join(cwd, 'a.yaml'), `# edited\n${deployment}`);
  git('2026-03-01T00:00:00Z', 'commit', '-am', 'c');
  git('', 'switch', '-');
  git('2026-04-01T00:00:00Z', 'merge', '--no-ff', '--no-edit', 'review');
  assert.match((await capture([...revision, '--stamp', 'a.yaml'], { cwd })).stdout, /stamped-at: "2026-04-01T/);
  symlinkSync('a.yaml', join(cwd, 'link.yaml'));
  symlinkSync('.', join(cwd, 'here'));
  for (const path of ['link.yaml', 'here/a.yaml'])
    assert.match((await capture([...revision, '--stamp', path], { cwd })).stdout, /stamped-at: "2026-04-01T/, path);
  writeFileSync(join(cwd, '[ab].yaml'), deployment);
  assert.match((await capture([...revision, '--stamp', '[ab].yaml'], { cwd })).stderr, /no commit has touched/);
});

test('`..` after a link means the parent of its target', async () => {
  const cwd = folderWith({ 'a.yaml': deployment, 'k/a.yaml': deployment, 'k/sub/b': '' });
  symlinkSync('k/sub', join(cwd, 'link'));
  await capture([...revision, '--write', 'link/../a.yaml'], { cwd });
  const texts = ['a.yaml', 'k/a.yaml'].map((name) => readFileSync(join(cwd, name), 'utf8'));
  assert.deepEqual(texts, [deployment, labelled]);
});

test('an empty path does not mean the current folder', async () => {
  const cwd = folderWith({ 'a.yaml': deployment });
  const { code, stderr } = await capture([...revision, '--write', ''], { cwd });
  assert.deepEqual([code, readFileSync(join(cwd, 'a.yaml'), 'utf8')], [2, deployment]);
  assert.match(stderr, /a path is empty/);
});

test('custom mutators: a module and a declared patch', async () => {
  const cwd = folderWith({
    'team.mjs': `export const mutator = { name: 'team', target: 'workload', scope: ['/metadata/labels/team'],
      applies: () => ({ kind: 'applies', remarks: [] }),
      mutate: (subject) => subject.at('workload', ['metadata', 'labels']) === undefined
        ? [{ op: 'add', path: '/metadata/labels', value: { team: subject.namespace } }] : [] };`,
    'scrape.yaml':
      'name: scrape\npatch:\n- {op: add, path: /metadata/annotations, value: {prometheus.io/scrape: "true"}}\n',
    'bad.mjs': `export const mutator = { name: 'bad', target: 'template', scope: ['/metadata/labels/a'],
      applies: () => ({ kind: 'applies', remarks: [] }), mutate: () => [{ op: 'add', path: '/spec/x', value: 1 }] };`,
  });
  const { stdout, stderr } = await capture([...revision, '--mutator', 'team.mjs', '--mutator', 'scrape.yaml'], {
    stdin: deployment,
    cwd,
  });
  assert.match(stdout, /^ {2}labels:\n {4}team: shop$/m, stderr);
  assert.match(stdout, /^ {6}annotations:\n {8}prometheus\.io\/scrape: "true"$/m);
  const bad = await capture([...revision, '--mutator', 'bad.mjs'], { stdin: deployment, cwd });
  assert.equal(bad.code, 2);
  assert.match(bad.stderr, /"bad" wrote \/spec\/x, which is outside of its scope \(bad\.mjs\)/);
  assert.doesNotMatch(bad.stderr, /bug/);
});

test("a user's mutator that changes what a built-in mutator changes is the user's error", async () => {
  const path = '/metadata/annotations/fairway.dev~1stamped-at';
  const cwd = folderWith({
    'own.yaml': `name: own\ntarget: workload\npatch: [{op: add, path: ${path}, value: now}]\n`,
  });
  const stamp = ['--stamp', '--stamp-time', '2026-01-01T00:00:00Z'];
  const { code, stderr } = await capture([...revision, ...stamp, '--mutator', 'own.yaml'], { stdin: deployment, cwd });
  assert.equal(code, 2, stderr);
  assert.match(stderr, /mutator "own" changes .*stamped-at, which another mutator changes too \(own\.yaml\)/);
});

test('the hooks of two mutators are not merged into one with two handlers', async () => {
  const adding = (name: string, handler: string) =>
    `name: ${name}\npatch: [{op: add, path: /spec/containers/0/lifecycle, value: {preStop: {${handler}}}}]\n`;
  const cwd = folderWith({
    'a.yaml': adding('a', 'sleep: {seconds: 5}'),
    'b.yaml': adding('b', 'exec: {command: [x]}'),
  });
  const stdin = 'apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: app}]}\n';
  const { code, stderr } = await capture([...revision, '--mutator', 'a.yaml', '--mutator', 'b.yaml'], { stdin, cwd });
  assert.equal(code, 2, stderr);
  assert.match(stderr, /mutator "b" changes .*preStop.*, which another mutator changes too/);
});

for (const [operation, warns] of [
  ['{op: add, path: /metadata/annotations, value: {b: c}}', true],
  ['{op: add, path: /spec/tolerations, value: [{key: b}]}', true],
  ['{op: add, path: /spec/tolerations, value: []}, {op: add, path: /spec/tolerations/0, value: {key: b}}', true],
  ['{op: add, path: /metadata/annotations, value: {}}, {op: add, path: /metadata/annotations/a, value: c}', false],
  ['{op: add, path: /metadata/annotations, value: {a: c, b: c}}', false],
  ['{op: add, path: /metadata/annotations/b~1c, value: c}', false],
  ['{op: replace, path: /metadata/annotations, value: {b: c}}', false],
] as const)
  test(`the patch ${operation} ${warns ? 'warns' : 'does not warn'} of what it removes`, async () => {
    const cwd = folderWith({ 'own.yaml': `name: own\npatch: [${operation}]\n` });
    const stdin =
      'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n  namespace: shop\n  annotations: {a: b}\nspec:\n  tolerations: [{key: a}]\n';
    const { code, stderr } = await capture([...revision, '--mutator', 'own.yaml'], { stdin, cwd });
    assert.deepEqual([code, stderr.includes('[patch-replaces]')], [0, warns], stderr);
  });

for (const [patch, lines, problem] of [
  ['{op: add, path: /spec/containers/-, value: {name: logs, image: a}}', 0, undefined],
  ['{op: add, path: /spec/containers/-, value: {name: logs, image: b}}', 0, 'patch-item-differs'],
  ['{op: add, path: /spec/containers/0/volumeMounts/-, value: {name: v, mountPath: /b}}', 1, undefined],
  ['{op: add, path: /spec/volumes, value: []}, {op: add, path: /spec/volumes/-, value: {name: v}}', 1, undefined],
] as const)
  test(`the patch ${patch} adds ${lines} lines in two runs`, async () => {
    const cwd = folderWith({ 'own.yaml': `name: own\npatch: [${patch}]\n` });
    const stdin =
      'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n  namespace: shop\nspec:\n  containers:\n  - name: logs\n    image: a\n    volumeMounts:\n    - {name: v, mountPath: /a}\n';
    const plain = await capture(revision, { stdin, cwd });
    const first = await capture([...revision, '--mutator', 'own.yaml'], { stdin, cwd });
    const second = await capture([...revision, '--mutator', 'own.yaml'], { stdin: first.stdout, cwd });
    const added = second.stdout.split('\n').length - plain.stdout.split('\n').length;
    assert.deepEqual([added, /\[(patch-.*)\]/.exec(second.stderr)?.[1]], [lines, problem], second.stderr);
  });

test('a declared mutator with an unknown key is an error', async () => {
  const cwd = folderWith({ 'own.yaml': 'name: own\nkind: [Job]\npatch: [{op: remove, path: /a}]\n' });
  const { code, stderr } = await capture([...revision, '--mutator', 'own.yaml'], { stdin: '', cwd });
  assert.deepEqual([code, /kind: is an unknown key/.test(stderr)], [2, true], stderr);
});

test('a declared patch for a missing item of a list is an error', async () => {
  const cwd = folderWith({
    'item.yaml': 'name: item\npatch:\n- {op: add, path: /spec/containers/0, value: {name: x}}\n',
    'end.yaml': 'name: end\npatch:\n- {op: add, path: /spec/containers/-, value: {name: x}}\n',
  });
  const { code, stdout, stderr } = await capture([...revision, '--mutator', 'item.yaml'], { stdin: deployment, cwd });
  assert.deepEqual([code, stdout], [2, ''], stderr);
  assert.match(
    stderr,
    /"item": \/spec\/containers\/0 names an item, and there is no \/spec\/containers.*\[patch-no-list\]/,
  );
});

test('--write removes only the temporary files of a killed run', async () => {
  const endedPid = spawnSync(process.execPath, ['-e', '']).pid;
  const cwd = folderWith({
    'a.yaml': deployment,
    [`.b.yaml.fairway-${endedPid}.tmp`]: 'half',
    [`.c.yaml.fairway-${process.ppid}.tmp`]: 'of a run that lives',
    [`.d.yaml.fairway-${endedPid}.tmp.bak`]: 'not ours',
    [`sub/.b.yaml.fairway-${endedPid}.tmp`]: 'a folder that is not written to',
  });
  const { code, stderr } = await capture([...revision, '--write', 'a.yaml'], { cwd });
  assert.equal(code, 0, stderr);
  assert.deepEqual(readdirSync(cwd).sort(), [
    `.c.yaml.fairway-${process.ppid}.tmp`,
    `.d.yaml.fairway-${endedPid}.tmp.bak`,
    'a.yaml',
    'sub',
  ]);
  assert.deepEqual(readdirSync(join(cwd, 'sub')), [`.b.yaml.fairway-${endedPid}.tmp`]);
});

for (const [what, pattern, depth, message] of [
  ['many `**`', '**/a/**/a/**/a/**/b', 1, /fairwayignore:2: the pattern has `\*\*` more than 3 times/],
  ['very deep folders', '**/a/**/a/**/b', 40, /more than 40 levels/],
] as const)
  test(`a .fairwayignore with ${what} is an error`, async () => {
    const cwd = folderWith({ '.fairwayignore': `# ********\n${pattern}\n`, [`${'a/'.repeat(depth)}a.yaml`]: labelled });
    const { code, stderr } = await capture([...revision, '--check', '.'], { cwd });
    assert.match(stderr, message);
    assert.equal(code, 2);
  });

test('--write removes temporary files also if no file changes, and does not read a .fairwayignore without end', async () => {
  const endedPid = spawnSync(process.execPath, ['-e', '']).pid;
  const cwd = folderWith({ 'a.yaml': labelled, [`.a.yaml.fairway-${endedPid}.tmp`]: 'half' });
  symlinkSync('/dev/zero', join(cwd, '.fairwayignore'));
  assert.equal((await capture([...revision, '--write', '.'], { cwd })).code, 0);
  assert.deepEqual(readdirSync(cwd).sort(), ['.fairwayignore', 'a.yaml']);
});

test('with --revision, a fairway.yaml is reported', async () => {
  const cwd = folderWith({ 'a.yaml': labelled, 'fairway.yaml': 'exclude: [shop]\n' });
  assert.notEqual((await capture([...revision, '--strict', 'a.yaml'], { cwd })).code, 0);
  for (const command of [revision, ['inject', '--proxy-image', 'p:1.25.2']])
    assert.match((await capture([...command, 'a.yaml'], { cwd })).stderr, /fleet-ignored/);
});

test('a fairway.yml that links to a missing file is an error', async () => {
  const cwd = folderWith({ 'a.yaml': labelled, 'rollouts.yml': 'production: {1-25-2: 100}\n' });
  symlinkSync('nowhere/fairway.yml', join(cwd, 'fairway.yml'));
  const { code, stderr } = await capture(['mutate', 'a.yaml'], { cwd });
  assert.deepEqual([code, /cannot read fairway\.yml: it is a link/.test(stderr)], [2, true]);
});

test('a list of namespaces is an error if it is empty or has only names', async () => {
  for (const list of ['', 'namespace/shop', '["shop"]']) {
    const cwd = folderWith({ 'a.yaml': labelled, list });
    assert.match(
      (await capture([...revision, '--namespaces', 'list', 'a.yaml'], { cwd })).stderr,
      /lists no namespace/,
    );
  }
});

test('JSON, a List, a stream of JSON, CRLF and a file without a last line end keep their style', async () => {
  const pod = '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"shop"}}';
  const added = pod.replace('"shop"', '"shop","labels":{"istio.io/rev":"1-25-2"}');
  assert.equal((await capture(revision, { stdin: pod })).stdout, added);
  assert.equal((await capture(revision, { stdin: `${pod}\n${pod}\n` })).stdout, `${added}\n${added}\n`);
  const list = `{"apiVersion":"v1","kind":"List","items":[${pod},${pod}]}`;
  assert.equal(
    (await capture(revision, { stdin: list })).stdout,
    `{"apiVersion":"v1","kind":"List","items":[${added},${added}]}`,
  );
  const crlf = deployment.replaceAll('\n', '\r\n');
  assert.equal((await capture(revision, { stdin: crlf })).stdout, labelled.replaceAll('\n', '\r\n'));
  const cut = deployment.slice(0, deployment.indexOf('\n    spec: {}'));
  assert.equal((await capture(revision, { stdin: cut })).stdout, `${cut}\n        istio.io/rev: 1-25-2`);
});

test('flags that exclude each other and missing paths are errors', async () => {
  for (const args of [
    ['--krm', 'x.yaml'],
    ['--post-renderer', '--check'],
    ['--write'],
    ['--write', '--check', '.'],
    ['no-such-file'],
    ['--mutator', 'no.mjs'],
  ]) {
    const { code, stderr } = await capture([...revision, ...args], { stdin: deployment });
    assert.equal(code, 2, args.join(' '));
    assert.match(stderr, /^error: /);
  }
});

test('--krm: the functionConfig may contain fairway.yml and rollouts.lock, which have precedence over files', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-krm-'));
  writeFileSync(join(cwd, 'rollouts.lock'), 'not for this rollouts.yml');
  const item = (namespace: string) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', namespace } });
  const run = async (data: object, spec?: object) => {
    const functionConfig = { apiVersion: 'v1', kind: 'ConfigMap', data, spec };
    const list = { apiVersion: 'config.kubernetes.io/v1', kind: 'ResourceList', functionConfig };
    const stdin = JSON.stringify({ ...list, items: ['web', 'shop'].map(item) });
    const { stdout, stderr } = await capture(['mutate', '--krm'], { stdin, cwd });
    const { items } = JSON.parse(stdout) as { items: { metadata: { labels?: Record<string, string> } }[] };
    return items.map(({ metadata }) => metadata.labels?.['istio.io/rev'] ?? stderr);
  };
  const rollouts = { 'rollouts.yml': 'production: {a-1: 50, b-2: 50}\n' };
  const fleet = { 'fairway.yml': 'exclude: [web]\n' };
  const lock = { 'rollouts.lock': 'fairway-lock 1\n\nbucket "production"\n  slots b-2*5000 a-1*5000\n' };
  assert.deepEqual(await run(rollouts), ['a-1', 'a-1']);
  assert.deepEqual(await run({}, { rollouts: { production: { 'd-4': 100 } } }), ['d-4', 'd-4']);
  assert.deepEqual(await run({ ...rollouts, ...fleet, ...lock }), ['', 'b-2']);
  assert.deepEqual(await run({ revision: 'c-3', ...fleet }), ['', 'c-3']);
  assert.match((await run({ 'rollouts.yaml': 'production: {c-3: 100}' }))[0] ?? '', /has data.rollouts.yaml/);
  const misnamed = {
    kind: 'ResourceList',
    items: [],
    functionConfig: { data: { revision: 'c-3', 'fairway.yaml': '' } },
  };
  assert.match((await capture(['mutate', '--krm'], { stdin: JSON.stringify(misnamed), cwd })).stderr, /fairway\.yaml/);
  const [unusable = ''] = await run({ ...rollouts, revison: 'c-3' }, { revision: 126 });
  assert.match(unusable, /unknown or are not texts: spec.revision, data.revison/);
  rmSync(cwd, { recursive: true });
});

test('--krm: warnings also go to stderr, because kustomize discards the results', async () => {
  const metadata = { name: 'a', namespace: 'web', labels: { 'istio.io/rev': 'a-1' } };
  const items = [
    { apiVersion: 'v1', kind: 'Pod', metadata },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels } },
  ];
  const stdin = JSON.stringify({ apiVersion: 'config.kubernetes.io/v1', kind: 'ResourceList', items });
  const { code, stderr } = await capture(['mutate', '--krm', '--revision', 'b-2', '--strict'], { stdin });
  assert.equal(code, 1);
  assert.match(stderr, /warning: .*Service/);
});

test('a folder without manifests is an error that names the endings of files', async () => {
  const empty = mkdtempSync(join(tmpdir(), 'fairway-empty-'));
  writeFileSync(join(empty, 'notes.txt'), 'none');
  const args = ['--revision', '1-26-0'];
  for (const command of [
    ['mutate', ...args, '--check'],
    ['inject', ...args],
  ]) {
    const { code, stdout, stderr } = await capture([...command, '.'], { cwd: empty });
    assert.deepEqual([code, stdout], [2, '']);
    assert.match(stderr, /there are no manifests in \.\n {2}hint: .*\.yaml, \.yml or \.json/);
  }
  rmSync(empty, { recursive: true });
});

test('cyclic links are skipped in folders, and reported if they are arguments', async () => {
  const cwd = folderWith({ 'a.yaml': deployment });
  symlinkSync('loop.yaml', join(cwd, 'loop.yaml'));
  symlinkSync('nowhere.yaml', join(cwd, 'dangling.yaml'));
  assert.equal((await capture([...revision, '.'], { cwd })).stdout, labelled);
  const { code, stderr } = await capture([...revision, 'loop.yaml'], { cwd });
  assert.equal(code, 2);
  assert.match(stderr, /^error: cannot stat .*loop\.yaml: too many symbolic links encountered \(ELOOP\)\n$/);
});

test('reading an endless device stops at the limit', async () => {
  const { code, stderr } = await capture([...revision, '--max-bytes', '100000', '/dev/zero']);
  assert.equal(code, 2);
  assert.match(stderr, /too-large/);
});

test('only a command with --max-bytes names this flag in its hint', async () => {
  assert.match((await capture([...revision, '--max-bytes', '1', '/dev/zero'])).stderr, /hint: .*--max-bytes/);
  const { stderr } = await capture(['snapshot', '--manifests', '/dev/zero']);
  assert.match(stderr, /hint: split it into several files/);
});

test("an exception of a user's mutator is reported as the user's error", async () => {
  const body = (mutate: string) =>
    `export const mutator = { name: 'mine', target: 'template', scope: ['/metadata/labels'], applies: () => ({ kind: 'applies', remarks: [] }), mutate: () => ${mutate} };\n`;
  const cwd = folderWith({
    'throws.mjs': body('{ throw new Error("boom"); }'),
    'test.yaml': 'name: t\npatch: [{op: test, path: /metadata/labels/app, value: other}]\n',
  });
  for (const [file, words] of [
    ['throws.mjs', /mutator "mine" of throws\.mjs failed: boom/],
    ['test.yaml', /Deployment\/shop\/web: mutator "t": the test of .*patch-test-failed/],
  ] as const) {
    const { code, stderr } = await capture([...revision, '--mutator', file], { cwd, stdin: deployment });
    assert.equal(code, 2);
    assert.match(stderr, words);
    assert.doesNotMatch(stderr, /bug of fairway/);
  }
});

test('standard input can arrive in many chunks', async () => {
  const text = `${deployment}---\n`.repeat(20_000);
  const { stdout } = await capture(revision, { stdin: text });
  assert.equal(stdout, `${labelled}---\n`.repeat(20_000));
});

test('JSON values in a row may contain the escapes that kubectl writes', async () => {
  const stdin = '{"a": "x \\u0026\\u0026 y \\u003e z"}\n{"b": 1}\n';
  const { code, stdout } = await capture(revision, { stdin });
  assert.deepEqual([code, stdout], [0, stdin]);
});

for (const command of [
  ['mutate', '--strict'],
  [...revision, '--strict'],
  ['admission', 'manifests', '--image', 'x'],
])
  test(`${command.join(' ')} warns without --cluster if the clusters differ`, async () => {
    const warns = async (eu: string, ...flags: string[]) => {
      const cwd = folderWith({
        'rollouts.yml': 'production: {1-25-2: 100}',
        'fairway.yml': `clusters: {eu: ${eu}, us: {}}`,
      });
      const { stderr } = await capture([...command, ...flags], { cwd, stdin: deployment });
      return stderr.includes('cluster-unknown');
    };
    const own = '{exclude: [shop]}';
    assert.deepEqual([await warns(own), await warns(own, '--cluster', 'us'), await warns('{}')], [true, false, false]);
  });

test('a Namespace in the input keeps its labels from --namespaces', async () => {
  const namespace = (labels: string) =>
    `apiVersion: v1\nkind: Namespace\nmetadata: {name: shop, labels: {${labels}}}\n`;
  const cwd = folderWith({ 'ns.yaml': namespace('istio.io/dataplane-mode: ambient') });
  const stdin = `${namespace('team: a')}---\n${deployment}`;
  const { code, stdout } = await capture([...revision, '--namespaces', 'ns.yaml'], { cwd, stdin });
  assert.deepEqual([code, stdout], [0, stdin]);
});

test('--strict fails for a value of sidecar.istio.io/inject whose meaning changes with Istio 1.27', async () => {
  const stdin = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a, annotations: {sidecar.istio.io/inject: disabled}}\n';
  const { code, stderr } = await capture([...revision, '--strict'], { stdin });
  assert.equal(code, 1);
  assert.match(stderr, /is "disabled", which means "false" before Istio 1\.27/);
});

for (const [to, annotations, isReported] of [
  ['1-31-0', 'prometheus.io/port: http-metrics', true],
  ['1-31-0', 'prometheus.io/port: "15090"', true],
  ['1-30-0', 'prometheus.io/port: http-metrics', false],
  ['1-30-0', 'traffic.sidecar.istio.io/kubevirtInterfaces: "docker0,br-+"', true],
  ['1-30-0', 'traffic.sidecar.istio.io/kubevirtInterfaces: "docker0, br-0"', false],
  ['1-31-0', 'prometheus.io/port: "15020"', false],
  ['1-31-0', 'prometheus.io/port: "9090"', false],
  ['1-31-0', 'prometheus.io/port: http-metrics, prometheus.io/scrape: "false"', false],
] as const)
  test(`${to} ${isReported ? 'rejects' : 'accepts'} a pod with ${annotations}`, async () => {
    const stdin = `apiVersion: v1\nkind: Pod\nmetadata: {name: a, annotations: {${annotations}}}\n`;
    const { stderr } = await capture(['mutate', '--revision', to], { stdin });
    assert.equal(stderr.includes('[annotation-rejected]'), isReported, stderr);
  });

for (const [to, labels, isReported] of [
  ['1-27-0', '', true],
  ['1-27-0', 'istio.io/rev: 1-27-0', false],
  ['1-30-2', 'istio.io/rev: 1-27-0', false],
] as const)
  test(`a manual Gateway with the labels {${labels}} ${isReported ? 'gets a' : 'gets no'} warning for ${to}`, async () => {
    const spec = '{gatewayClassName: istio, addresses: [{type: Hostname, value: igw}]}';
    const stdin = `apiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nmetadata: {name: a, labels: {${labels}}}\nspec: ${spec}\n`;
    const { stderr } = await capture(['mutate', '--revision', to], { stdin });
    assert.equal(/warning: .*\[gateway-revision\]/.test(stderr), isReported, stderr);
  });

test('--diff has the bytes of --write if JSON has an empty object, also for a path with ./', async () => {
  const object = { apiVersion: 'apps/v1', kind: 'Deployment', spec: { template: { metadata: {}, spec: {} } } };
  const cwd = folderWith({ 'a.json': `${JSON.stringify(object, undefined, 2)}\n` });
  const whole = await capture([...revision, 'a.json'], { cwd });
  execFileSync('git', ['apply', '-'], {
    cwd,
    input: (await capture([...revision, '--diff', './a.json'], { cwd })).stdout,
  });
  assert.match(whole.stdout, /istio\.io\/rev/);
  assert.equal(readFileSync(join(cwd, 'a.json'), 'utf8'), whole.stdout);
});

for (const [path, value, expected] of [
  ['/spec/tolerations/-', '{key: b}', /tolerations:\n {6}- key: a\n {6}- \{.*b.*\}\n/],
  ['/spec/tolerations', '[{key: b}]', /tolerations:\n {8}\[\{.*b.*\}\]\n/],
] as const)
  test(`a mutator changes ${path} in a list that is not indented, beside a script`, async () => {
    const cwd = folderWith({ 'own.yaml': `name: own\npatch: [{op: add, path: ${path}, value: ${value}}]\n` });
    const spec = ['spec:', 'tolerations:', '- key: a', 'containers:', '- args:', '  - |', '    echo'].join('\n      ');
    const stdin = deployment.replace('spec: {}', spec);
    const { stdout, stderr } = await capture([...revision, '--mutator', 'own.yaml'], { stdin, cwd });
    assert.match(stdout, expected, stderr);
  });

test('JSON in a stream of YAML has no escapes that kubectl rejects there', async () => {
  const cwd = folderWith({ 'a.yaml': deployment, 'b.json': String.raw`{"a": "\uD83D\uDE80 \/ \\ud83d"}` });
  const { stdout } = await capture([...revision, '.'], { cwd });
  assert.equal(stdout, `${labelled}---\n{"a": "🚀 / \\\\ud83d"}`);
  writeFileSync(join(cwd, 'b.json'), '\t{"a": 1}\n\t');
  assert.doesNotMatch((await capture([...revision, '.'], { cwd })).stdout, /\t/);
});

const module = (applies: string, patch = '[]'): string =>
  `export const mutator = { name: 'a', target: 'template', scope: [], applies: () => (${applies}), mutate: () => ${patch} };`;
for (const [what, file, text, message] of [
  ['inserts at an index', 'a.yaml', 'name: a\npatch: [{op: add, path: /spec/x/0, value: c}]', /patch-inserts/],
  ['answers with a boolean', 'a.mjs', module('true'), /of a\.mjs failed: applies must return/],
  [
    'returns no operation',
    'a.mjs',
    module("{kind: 'applies', remarks: []}", '[false]'),
    /mutate must return a list of/,
  ],
  ['answers without remarks', 'a.mjs', module("{kind: 'applies'}"), /of a\.mjs failed: applies must return/],
] as const)
  test(`a mutator that ${what} is an error`, async () => {
    const [stdin, cwd] = [deployment.replace('spec: {}', 'spec: {x: [b]}'), folderWith({ [file]: text })];
    const { code, stdout, stderr } = await capture([...revision, '--mutator', file], { stdin, cwd });
    assert.deepEqual([code, stdout], [2, '']);
    assert.match(stderr, message);
  });
