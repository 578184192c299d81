// The GitHub Action as a runner would run it: its scripts in a real repository, with a `gh` that records what it is asked.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { after, test } from 'node:test';
import { parse } from 'yaml';
import { cli } from '../../test/rig/fairway-command.ts';

const top = mkdtempSync(join(tmpdir(), 'fairway-action-'));
// Node cannot remove a path that is longer than PATH_MAX.
after(() => execFileSync('rm', ['-rf', top]));
const fairway = join(top, 'fairway');
writeFileSync(fairway, `#!/bin/sh\nexec node "${cli}" "$@"\n`, { mode: 0o755 });

interface Ran {
  readonly status: number | null;
  readonly stderr: string;
  readonly calls: string;
  /** The host and the token that `gh` would use. */
  readonly host: string;
  readonly body: string;
  readonly output: string;
  readonly stdout: string;
  readonly summary: string;
  readonly isShallow: boolean;
}

interface Runner {
  /** Targets by name. */
  readonly links?: Readonly<Record<string, string>>;
  /** The comment that is there already. */
  readonly existing?: string;
  /** The checkout has only the merge commit, which is the default of actions/checkout. */
  readonly shallow?: boolean;
  /** The checkout has all history, and main only as origin/main. */
  readonly complete?: boolean;
  /** The checkout has all branches, but can no longer fetch. */
  readonly offline?: boolean;
  /** The checkout lacks this object of the base, as a partial clone does. */
  readonly lacks?: string;
  /** `gh` may not write, as for a pull request from a fork. */
  readonly readOnly?: boolean;
  /** The target of a link that the pull request adds as link.yaml. */
  readonly link?: string;
  /** Bash commands that add further entries. */
  readonly script?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Further files of the checkout. */
  readonly files?: Readonly<Record<string, string>>;
}

/** The action in a repository with a target branch and an edit on top of it. */
function run(
  edit: string,
  {
    existing = '',
    shallow = false,
    complete,
    offline,
    lacks,
    readOnly = false,
    link,
    links = {},
    script,
    env: more = {},
    files = {},
  }: Runner = {},
): Ran {
  let cwd = mkdtempSync(join(top, 'repo-'));
  const git = (...args: string[]): void => {
    execFileSync('git', ['-c', 'user.name=x', '-c', 'user.email=x@example.com', ...args], { cwd, stdio: 'ignore' });
  };
  git('init', '--quiet', '--initial-branch=main');
  writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-24-5: 100}\n');
  writeFileSync(join(cwd, 'names'), 'a\nb\n');
  git('add', '.');
  git('commit', '--quiet', '-m', 'one');
  git('remote', 'add', 'origin', '.');
  git('checkout', '--quiet', '-b', 'edit');
  writeFileSync(join(cwd, 'rollouts.yml'), edit);
  git('commit', '--quiet', '-a', '--allow-empty', '-m', 'two');
  if (offline) {
    git('fetch', '--quiet');
    git('remote', 'set-url', 'origin', 'nowhere');
  }
  if (lacks !== undefined) {
    const id = execFileSync('git', ['rev-parse', lacks], { cwd, encoding: 'utf8' }).trim();
    rmSync(join(cwd, '.git/objects', id.slice(0, 2), id.slice(2)));
  }
  if (complete) {
    const origin = cwd;
    cwd = mkdtempSync(join(top, 'complete-'));
    git('clone', '--quiet', `file://${origin}`, '.');
  }
  if (shallow) {
    git('config', 'uploadpack.allowAnySHA1InWant', 'true');
    const origin = cwd;
    cwd = mkdtempSync(join(top, 'shallow-'));
    git('init', '--quiet');
    git('remote', 'add', 'origin', `file://${origin}`);
    git('fetch', '--quiet', '--depth', '1', 'origin', 'edit');
    git('checkout', '--quiet', '--detach', 'FETCH_HEAD');
  }
  if (link !== undefined) symlinkSync(link, join(cwd, 'link.yaml'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(cwd, dirname(name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(cwd, name));
  if (script !== undefined) execFileSync('bash', ['-c', script], { cwd });
  mkdirSync(join(cwd, 'bin'));
  const gh = `#!/bin/sh\necho "$*" >>"${cwd}/calls"\necho "$GH_HOST $GH_ENTERPRISE_TOKEN" >"${cwd}/host"\ncase "$*" in *--paginate*) echo "${existing}" ;; *) ${readOnly ? 'echo 403 >&2; exit 1; ' : ''}for a; do case $a in body=@*) cp "\${a#body=@}" "${cwd}/body" ;; esac; done ;; esac\n`;
  writeFileSync(join(cwd, 'bin/gh'), gh, { mode: 0o755 });
  const env = {
    PATH: `${join(cwd, 'bin')}:${dirname(process.execPath)}:${process.env['PATH']}`,
    HOME: cwd,
    FAIRWAY: fairway,
    ROLLOUTS: 'rollouts.yml',
    NAMESPACES: 'names',
    PULL_REQUEST: '7',
    GITHUB_BASE_REF: 'main',
    GITHUB_REPOSITORY: 'o/r',
    GITHUB_OUTPUT: join(cwd, 'output'),
    GITHUB_STEP_SUMMARY: join(cwd, 'summary'),
    ...more,
  };
  const { status, stdout, stderr } = spawnSync('bash', [resolve('scripts/action/run.sh')], {
    cwd,
    env,
    encoding: 'utf8',
  });
  const read = (file: string): string => (existsSync(join(cwd, file)) ? readFileSync(join(cwd, file), 'utf8') : '');
  return {
    status,
    stdout,
    stderr,
    calls: read('calls'),
    host: read('host'),
    body: read('body'),
    output: read('output'),
    summary: read('summary'),
    isShallow: read('.git/shallow') !== '',
  };
}

test('action: a comment is created, and reports that namespaces move', () => {
  const { status, stderr, calls, body, output } = run('production: {1-25-2: 100}\n');
  assert.equal(status, 0, stderr);
  assert.match(calls, /--method POST repos\/o\/r\/issues\/7\/comments/);
  assert.match(body, /^<!-- fairway plan -->\n[^]*2 of 2 namespaces move/);
  assert.equal(output, 'moves=true\n');
});

test('action: each cluster and each file has its own comment', () => {
  const edit = 'production: {1-25-2: 100}\n';
  const { body, calls } = run(edit, { env: { CLUSTER: 'eu-1' } });
  assert.match(
    body,
    /^<!-- fairway plan: rollouts\.yml eu-1 -->\n\n### Fairway plan: `rollouts\.yml eu-1`\n\n\*\*2 of 2/,
  );
  assert.match(calls, /startswith\("<!-- fairway plan: rollouts\.yml eu-1 -->"\)/);
});

test('action: an existing comment of the action itself is updated', () => {
  const { status, calls, body, output } = run('production: {1-24-5: 100}\n', { existing: '42' });
  assert.equal(status, 0);
  assert.match(calls, /--method PATCH repos\/o\/r\/issues\/comments\/42/);
  assert.match(calls, /select\(\.user\.type == "Bot" or \.user\.login == "github-actions\[bot\]"\)/);
  assert.match(body, /Nothing moves/);
  assert.equal(output, '');
});

test('action: an invalid file is reported in the comment and fails the action', () => {
  const { status, body } = run('production: {1-24-5: 99}\n', { env: { CLUSTER: 'a-->\n`b' } });
  assert.equal(status, 2);
  assert.match(body, /^<!-- fairway plan: rollouts\.yml a_____b -->\n\n### Fairway plan: `rollouts\.yml a--___b`\n/);
  assert.match(body, /No plan[^]*add up to 99/);
});

test('action: works with the shallow clone of actions/checkout, and with a complete one without credentials', () => {
  for (const runner of [{ shallow: true }, { offline: true }]) {
    const { status, body, stderr } = run('production: {1-25-2: 100}\n', runner);
    assert.equal(status, 0, stderr);
    assert.match(body, /2 of 2 namespaces move/);
  }
});

test('action: an old file that Git cannot read does not count as absent', () => {
  for (const lacks of ['main:rollouts.yml', 'main^{tree}']) {
    const { status, stderr } = run('production: {1-25-2: 100}\n', { lacks, env: { BASE: 'main' } });
    assert.equal(status, 2);
    assert.match(stderr, /Git cannot read .*\n.*partial clone/);
  }
});

test('action: a base that must be fetched does not cut the history', () => {
  const { status, isShallow } = run('production: {1-25-2: 100}\n', { complete: true, env: { BASE: 'main' } });
  assert.deepEqual([status, isShallow], [0, false]);
  assert.equal(run('production: {1-25-2: 100}\n', { env: { BASE: 'origin/main' } }).status, 0);
});

test('action: with a read-only token, the plan is only in the summary', () => {
  const { status, body, stdout, summary } = run('production: {1-25-2: 100}\n', { readOnly: true });
  assert.deepEqual([status, body], [0, '']);
  assert.match(stdout, /^::notice .*summary/m);
  assert.match(summary, /2 of 2 namespaces move/);
});

test('action: the token of GitHub Enterprise Server goes to that server', () => {
  const env = { GITHUB_SERVER_URL: 'https://git.example', GH_TOKEN: 'secret' };
  assert.equal(run('production: {1-25-2: 100}\n', { env }).host, 'git.example secret\n');
});

test('action: a runner without gh gets a warning that names it', () => {
  const env = { 'BASH_FUNC_command%%': '() { [ "$2" != gh ] && builtin command "$@"; }' };
  const { status, stdout, calls } = run('production: {1-25-2: 100}\n', { env });
  assert.deepEqual([status, calls], [0, '']);
  assert.match(stdout, /^::warning .*lacks gh/m);
});

test('action: a missing base commit and an empty base are reported', () => {
  const edit = 'production: {1-25-2: 100}\n';
  const unknown = run(edit, { env: { BASE: 'nowhere' } });
  assert.deepEqual([unknown.status, unknown.calls], [2, '']);
  assert.match(unknown.stdout, /::error .*there is no base nowhere/);
  assert.match(run(edit, { env: { GITHUB_BASE_REF: '' } }).stdout, /::error .*give the input base/);
});

test('action: the name of a file cannot end the code block with its problems', () => {
  const { body } = run('production: {1-24-5: 100}\n"a(```": {1-24-5: 100}\n');
  assert.match(body, /\n`{6}text\n[^]*"a\(```"[^]*\n`{6}\n$/);
});

const rules = 'production: {1-25-2: 100}\n';
const secret = join(top, 'secrets', 'a.yaml');
mkdirSync(dirname(secret));
mkdirSync(join(top, 'secrets', 'inner'));
writeFileSync(secret, 'CANARY\n');
const ofCluster = (path: string) => ({ 'fairway.yml': `clusters: {eu: {rollouts: ${path}}}\n` });
const mutate = (MANIFESTS: string) => ({ MODE: 'mutate', MANIFESTS });
const deep = `${'d'.repeat(254)}/`.repeat(15);

const escapes: Readonly<Record<string, Runner>> = {
  'a manifest': { link: secret, env: mutate('.') },
  'a manifest of the inventory': { link: '.git/config', env: { MANIFESTS: '.' } },
  'a manifest, into a submodule': { link: 'sub/.git/x', files: { 'sub/.git/x': 'CANARY' }, env: mutate('.') },
  'a folder of manifests': { links: { deploy: dirname(secret) }, env: mutate('deploy') },
  'the parent of a folder': { links: { deploy: join(top, 'secrets', 'inner') }, env: mutate('deploy/..') },
  'a .fairwayignore': { files: { 'deploy/a.yaml': '' }, links: { '.fairwayignore': secret }, env: mutate('deploy') },
  'the list of namespaces': { link: secret, env: { NAMESPACES: 'link.yaml' } },
  'the snapshot': { link: secret, env: { SNAPSHOT: 'link.yaml', NAMESPACES: '' } },
  'the lock': { links: { 'rollouts.lock': secret } },
  'fairway.yml': { links: { 'fairway.yml': secret } },
  "a cluster's file": { link: secret, files: ofCluster('link.yaml'), env: { CLUSTER: 'eu' } },
  "a cluster's folder": { links: { eu: dirname(secret) }, files: ofCluster('eu/a.yaml'), env: { MODE: 'validate' } },
  'a file of `config`': { link: secret, files: ofCluster('link.yaml'), env: { MODE: 'validate', CONFIG: '.' } },
};

for (const [what, runner] of Object.entries(escapes))
  test(`action: ${what} cannot be a link to a secret of the runner`, () => {
    const { status, stdout, stderr, summary } = run(rules, runner);
    assert.equal(status, 2, stderr);
    assert.match(summary, /leads out of the checkout or into \.git/);
    assert.doesNotMatch(stdout + stderr + summary, /CANARY/);
  });

test('action: a link whose absolute path is too long for realpath is not followed', () => {
  const last = `s/${'d'.repeat(254)}`;
  const { status, summary } = run(rules, {
    files: { [`${deep}x`]: '' },
    links: { s: deep, [last]: secret, 'fairway.yml': last },
  });
  assert.equal(status, 2);
  assert.match(summary, /cannot read fairway\.yml: .*ENAMETOOLONG/);
});

test('action: a name that is not UTF-8 is not mistaken for a link with its decoded name', () => {
  const { stderr, summary } = run(rules, {
    script: String.raw`touch $'\xff'; ln -s $'\xff' fairway.yml`,
    links: { '\uFFFD': secret },
  });
  assert.match(summary, /leads out of the checkout/, stderr);
});

test('action: a folder whose name is not UTF-8 does not make it list a folder of the runner', () => {
  const { stderr, summary } = run(rules, {
    script: String.raw`mkdir -p m/$'\xff' ../private; touch ../private/unknown.yml; ln -s ../../private m/$'\xef\xbf\xbd'`,
    env: { MODE: 'mutate', MANIFESTS: 'm' },
  });
  assert.match(summary, /cannot read m\/.: its name is not UTF-8/, stderr);
});

test('action: links inside the checkout are followed, and links that are not read do no harm', () => {
  const files = { ...ofCluster('sub/eu.yml'), 'other/real.yml': rules };
  const links = { sub: 'other', 'other/eu.yml': 'real.yml', result: secret, broken: '/nowhere/x' };
  const { status, stderr } = run(rules, { files, links, env: { MODE: 'validate', CLUSTER: 'eu' } });
  assert.equal(status, 0, stderr);
});

test('action: the workflow can name a file outside of the checkout', () => {
  writeFileSync(join(top, 'names'), 'a\n');
  assert.equal(run(rules, { env: { NAMESPACES: join(top, 'names') } }).status, 0);
});

test('action: the runner does not take names in the log or line breaks in inputs for commands', () => {
  const { stderr } = run('"##[add-mask]x(": {1-24-5: 100}\n');
  const [, token = ''] = /^::stop-commands::([0-9a-f]{32})\n/m.exec(stderr) ?? [];
  assert.match(stderr, new RegExp(`::stop-commands::${token}\\n[^]*add-mask[^]*\\n::${token}::\\n$`));
  const { stdout } = run('production: {1-25-2: 100}\n', { env: { BASE: 'x\n::add-mask::y' } });
  assert.doesNotMatch(stdout, /^::add-mask/m);
});

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: web}
spec:
  template:
    metadata:
      labels:
        app: web
`;

test('action: mutate fails for manifests without their label, and shows it at their lines', () => {
  const files = { 'deploy/a,b.yaml': deployment, 'deploy/b"c.yaml': deployment };
  const env = { MODE: 'mutate', MANIFESTS: 'deploy' };
  const { status, stdout, summary, calls } = run('production: {1-25-2: 100}\n', { files, env });
  assert.deepEqual([status, calls], [1, '']);
  const place = 'title=Fairway,file=deploy/a%2Cb.yaml,line=8';
  assert.equal(stdout, `::error ${place}::\`fairway mutate --write\` adds istio.io/rev: 1-25-2\n`);
  assert.match(
    summary,
    /^### Fairway mutate\n\n```diff\n[^]*\+ +istio\.io\/rev: 1-25-2\n```\n```text\n[^]*2 of 2 workloads/,
  );
  const labelled = { 'deploy/a.yaml': `${deployment}        istio.io/rev: 1-25-2\n` };
  const bare = { 'deploy/a.yaml': deployment.replace(', namespace: web', '') };
  assert.equal(run('production: {1-25-2: 100}\n', { files: bare, env: { ...env, NAMESPACE: 'shop' } }).status, 1);
  const config = { ...env, CONFIG: '.', ROLLOUTS: 'none.yml' };
  assert.equal(run('production: {1-25-2: 100}\n', { files: labelled, env: config }).status, 0);
});

test('action: validate shows problems at their lines', () => {
  const { status, stdout, summary, calls } = run('production: {1-24-5: 99}\n', { env: { MODE: 'validate' } });
  assert.deepEqual([status, calls], [2, '']);
  assert.match(stdout, /^::error title=Fairway,file=rollouts\.yml,line=1,col=\d+::.*add up to 99/);
  assert.match(summary, /^### Fairway validate\n\n```text\n[^]*add up to 99/);
});

test('action: an unknown mode is an error', () => {
  const { status, stdout } = run('production: {1-24-5: 100}\n', { env: { MODE: 'help' } });
  assert.deepEqual([status, /there is no mode help/.test(stdout)], [2, true]);
});

test('action: every input reaches the script', () => {
  const action = parse(readFileSync('action.yml', 'utf8')) as {
    inputs: Record<string, unknown>;
    runs: { steps: { env: Record<string, string> }[] };
  };
  const env = action.runs.steps.at(-1)?.env ?? {};
  const values = Object.values(env).join(' ');
  for (const input of Object.keys(action.inputs)) assert.ok(values.includes(`inputs.${input} `), input);
  const script = readFileSync('scripts/action/run.sh', 'utf8');
  for (const name of Object.keys(env))
    if (name !== 'GH_TOKEN') assert.ok(script.includes(`$${name}`) || script.includes(`\${${name}`), name);
});

test('action: a warning of mutate is shown at its line', () => {
  const service =
    'apiVersion: v1\nkind: Service\nmetadata: {name: a, namespace: web}\nspec:\n  selector: {istio.io/rev: 1-24-5}\n';
  const files = { 'deploy/a.yaml': `${deployment}        istio.io/rev: 1-24-5\n`, 'deploy/b.yaml': service };
  const { stdout } = run('production: {1-25-2: 100}\n', { files, env: { MODE: 'mutate', MANIFESTS: 'deploy' } });
  assert.match(stdout, /^::warning title=Fairway,file=deploy\/\w\.yaml,line=\d+::/m);
});

test('action: manifests can have several lines', () => {
  const files = { 'ok/a.yaml': `${deployment}        istio.io/rev: 1-25-2\n`, 'bad/b.yaml': deployment };
  const env = { MODE: 'mutate', MANIFESTS: 'ok\nbad\n' };
  assert.equal(run('production: {1-25-2: 100}\n', { files, env }).status, 1);
});

test('action: a carriage return in a manifest cannot start a command of the runner', () => {
  const pod = '{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: a, annotations: {a: "\r::add-mask::a"}}}\n';
  const env = { MODE: 'mutate', MANIFESTS: 'pod.yaml' };
  assert.match(run('production: {1-25-2: 100}\n', { files: { 'pod.yaml': pod }, env }).stdout, /"%0D::add-mask::a/);
});

test('action: an absolute path or a link to a folder leads to the old version too', () => {
  const edit = 'production: {1-25-2: 100}\n';
  for (const path of ['/proc/self/cwd/rollouts.yml', 'here/rollouts.yml']) {
    const { summary } = run(edit, { links: { here: '.' }, env: { ROLLOUTS: path } });
    assert.match(summary, /1-24-5/);
  }
  const added = run(edit, { files: { 'new.yml': edit }, env: { ROLLOUTS: 'new.yml' } });
  assert.match(added.summary, /The base has no such file/);
});

test('a program that does not start fails the job', () => {
  const { status, stdout } = run('production: {1-25-2: 100}\n', { env: { FAIRWAY: 'false' } });
  assert.equal(status, 2);
  assert.match(stdout, /::error .*ended without a plan/);
});

for (const input of ['strict', 'comment'])
  test(`the input ${input} must be true or false`, () => {
    const { status, stdout } = run('production: {1-24-5: 100}\n', { env: { [input.toUpperCase()]: 'True' } });
    assert.equal(status, 2);
    assert.match(stdout, new RegExp(`${input} must be true or false, not True`));
  });
