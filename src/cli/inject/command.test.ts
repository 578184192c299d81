import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { readYaml } from '../../core/formats/yaml/index.ts';
import { capture } from '../testing/capture.ts';

let folder = '';
before(() => {
  folder = mkdtempSync(join(tmpdir(), 'fairway-inject-'));
});
after(() => rmSync(folder, { recursive: true }));

const image = ['--proxy-image', 'registry.example/proxy:1'];
const service = '# this comment is kept\napiVersion: v1\nkind: Service\nmetadata: {name: web}\n';
const pod = (extra = ''): string => `apiVersion: v1
kind: Pod
metadata:
  name: web
  labels: {app: web, istio.io/rev: 1-25-2}${extra}
spec:
  containers:
  - {name: app, image: "registry.example/app:1"}
`;

function put(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
}

function proxyIn(text: string): { readonly image: string; readonly env: readonly { name: string; value: string }[] } {
  const { spec } = readYaml(text) as unknown as { spec: { containers: unknown[]; initContainers: unknown[] } };
  const found = [...spec.containers, ...spec.initContainers].find(
    (one) => (one as { name: string }).name === 'istio-proxy',
  );
  return found as ReturnType<typeof proxyIn>;
}

test('a pod gets the proxy, other documents keep their bytes', async () => {
  const { code, stdout, stderr } = await capture(['inject', ...image, '-'], {
    stdin: `${service}---\n${pod()}`,
    cwd: folder,
  });
  assert.equal(code, 0, stderr);
  assert.ok(stdout.startsWith(`${service}---\n`));
  assert.equal(proxyIn(stdout.slice(service.length + 4)).image, 'registry.example/proxy:1');
  assert.match(stderr, /fairway inject: 1 of 1 workloads injected/);
});

test('the revision label selects the control plane and the image from fairway.yml', async () => {
  put(
    'fairway.yml',
    'revisions:\n  1-25-2: {proxyImage: "registry.example/proxy:1.25.2", discoveryAddress: "other:15012"}\nkubernetes: "1.29"\nlifecycle: {hold: true}\n',
  );
  const { code, stdout, stderr } = await capture(['inject', '-'], { stdin: pod(), cwd: folder });
  const other = await capture(['inject', '-'], { stdin: service, cwd: folder });
  rmSync(join(folder, 'fairway.yml'));
  assert.deepEqual([code, other.code], [0, 0], stderr + other.stderr);
  const proxy = proxyIn(stdout);
  assert.equal(proxy.image, 'registry.example/proxy:1.25.2');
  assert.match(proxy.env.find(({ name }) => name === 'PROXY_CONFIG')?.value ?? '', /"discoveryAddress":"other:15012"/);
  assert.match(stdout, /sleep\s+15/);
  assert.match(stderr, /^warning: istiod .* again, also set holdApplicationUntilProxyStarts in its mesh/m);
  assert.doesNotMatch(other.stderr, /warning/);
});

test('--revision must not be retired, and another label is a warning', async () => {
  const fleet = put('retired.yml', 'revisions: {1-24-5: {retired: true}, 1-25-2: {}}\n');
  const args = ['inject', ...image, '--fleet', fleet, '--revision'];
  const same = await capture([...args, '1-25-2', '-'], { stdin: pod(), cwd: folder });
  assert.deepEqual([same.code, /the label/.test(same.stderr)], [0, false]);
  const old = pod().replace('rev: 1-25-2', 'rev: 1-24-5');
  const { stderr: other } = await capture([...args, '1-25-2', '-'], { stdin: old, cwd: folder });
  assert.match(other, /warning: .* the label istio\.io\/rev of the pods is 1-24-5, so 1-24-5 injects its own proxy/);
  const { code, stdout, stderr } = await capture([...args, '1-24-5', '-'], { stdin: pod(), cwd: folder });
  assert.deepEqual([code, stdout], [2, '']);
  assert.match(stderr, /revision "1-24-5" is retired in fairway\.yml/);
});

test('the label of a workload must not name a retired or unknown revision', async () => {
  const fleet = put('labels.yml', 'revisions: {1-24-5: {retired: true}, 1-26-0: {}}\n');
  for (const [label, message] of [
    ['1-24-5', /Pod\/.*: revision "1-24-5" is retired in fairway\.yml.* \[revision-retired\]/],
    ['1-25-2', /Pod\/.*: fairway\.yml lists no revision "1-25-2" \[revision-unknown\]/],
  ] as const) {
    const stdin = pod().replace('rev: 1-25-2', `rev: ${label}`);
    const { code, stdout, stderr } = await capture(['inject', ...image, '--fleet', fleet, '-'], { stdin, cwd: folder });
    assert.deepEqual([code, stdout], [2, '']);
    assert.match(stderr, message);
  }
});

const unlabelled = pod().replace(', istio.io/rev: 1-25-2', '');

test('a workload without a label needs the revision default in fairway.yml', async () => {
  const args = ['inject', ...image, '--fleet', put('named.yml', 'revisions: {1-25-2: {}}\n'), '-'];
  const { code, stderr } = await capture(args, { stdin: unlabelled, cwd: folder });
  assert.equal(code, 2);
  assert.match(stderr, /lists no revision "default" \[revision-unknown\]\n.*give --revision/);
});

for (const [flag, text, stdin, address] of [
  ['--mesh-config', 'defaultConfig: {discoveryAddress: "istiod.mesh:15012"}', pod(), 'istiod.mesh:15012'],
  ['--mesh-config', 'defaultConfig: {concurrency: 1}', pod(), 'istiod-1-25-2.istio-system.svc:15012'],
  ['--fleet', 'revisions: {default: {discoveryAddress: "other:15012"}}', unlabelled, 'other:15012'],
] as const)
  test(`with ${flag} ${text}, configuration and certificates come from ${address}`, async () => {
    const { stdout } = await capture(['inject', ...image, flag, put('address.yml', text), '-'], { stdin, cwd: folder });
    const env = new Map(proxyIn(stdout).env.map(({ name, value }) => [name, value]));
    assert.equal(env.get('CA_ADDR'), address);
    assert.ok(env.get('PROXY_CONFIG')?.includes(`"discoveryAddress":"${address}"`));
  });

const valuesRows: readonly (readonly [own: string, flags: string[], stdin: string, code: number, output: RegExp])[] = [
  ['1-25-2', [], unlabelled, 0, /"revision":"1-25-2"[^]*istiod-1-25-2/],
  ['1-25-2', [], pod(), 0, /"revision":"1-25-2"/],
  ['', [], unlabelled, 0, /"revision":"default"/],
  ['1-26-0', [], pod(), 2, /values are those of revision 1-26-0, not of 1-25-2/],
  ['', [], pod(), 2, /values are those of revision default, not of 1-25-2/],
  ['1-26-0', ['--revision', '1-25-2'], unlabelled, 2, /values are those of revision 1-26-0, not of 1-25-2/],
  ['1-26-0', ['--revision', '1-26-0'], pod(), 0, /"revision":"1-26-0"/],
];
for (const [revision, flags, stdin, expected, output] of valuesRows)
  test(`the values of revision "${revision}" with [${flags}] give ${output}`, async () => {
    const template = put('own.txt', 'metadata: {labels: {to: "{{ .ProxyConfig.DiscoveryAddress }}"}}\n');
    const files = ['--template', template, '--values', put('own.json', JSON.stringify({ revision }))];
    const { code, stdout, stderr } = await capture(['inject', ...files, ...flags, '-'], { stdin, cwd: folder });
    assert.equal(code, expected, stderr);
    assert.match(`${stdout}${stderr}`, output);
  });

for (const [name, stdin, warns] of [
  ['istiod-1-25-2', pod(), false],
  ['istiod-1-26-0', pod(), true],
  ['istiod', pod(), true],
  ['istiod-1-25-2', unlabelled, true],
  ['gateway', pod(), false],
] as const)
  test(`the Service ${name} in --mesh-config is ${warns ? 'a' : 'no'} warning for ${stdin === unlabelled ? 'default' : '1-25-2'}`, async () => {
    const mesh = put('service.yml', `defaultConfig: {discoveryAddress: "${name}.istio-system.svc:15012"}`);
    const { stderr } = await capture(['inject', ...image, '--mesh-config', mesh, '-'], { stdin, cwd: folder });
    assert.equal(/warning: .* the control plane of another revision/.test(stderr), warns, stderr);
  });

test('a sleep hook of fairway.yml is a warning before Kubernetes 1.30', async () => {
  const fleet = put('sleep.yml', 'kubernetes: "1.28"\nlifecycle: {preStop: {sleep: {seconds: 3}}}\n');
  const { stderr } = await capture(['inject', ...image, '--fleet', fleet, '-'], { stdin: pod(), cwd: folder });
  assert.match(stderr, /warning: .*Kubernetes 1\.28 has no sleep action/);
});

test('-o json and -o yaml convert every document', async () => {
  const stdin = `${service}---\n${pod()}`;
  const json = await capture(['inject', ...image, '-o', 'json', '-'], { stdin, cwd: folder });
  assert.equal(json.stdout.match(/^\{$/gm)?.length, 2);
  const yaml = await capture(['inject', ...image, '-o', 'yaml', '-'], {
    stdin: JSON.stringify(readYaml(pod())),
    cwd: folder,
  });
  assert.match(yaml.stdout, /^apiVersion: v1\nkind: Pod\n/);
});

test('the case of fields does not matter in userVolume and userVolumeMount, but it does in the pod', async () => {
  const stdin = pod(`
  annotations:
    sidecar.istio.io/userVolume: '{"wasm": {"configmap": {"name": "module"}}}'
    sidecar.istio.io/userVolumeMount: '{"wasm": {"mountpath": "/w", "readonly": true}}'`);
  const { stdout } = await capture(['inject', ...image, '-'], { stdin: `${stdin}  hostpid: 5\n`, cwd: folder });
  assert.match(stdout, /- configMap:\n +name: module\n +name: wasm\n/);
  assert.match(stdout, /- mountPath: \/w\n +name: wasm\n +readOnly: true\n/);
});

test('each item of a List is injected', async () => {
  const list = { apiVersion: 'v1', kind: 'List', items: [readYaml(service), readYaml(pod())] };
  const { stdout } = await capture(['inject', ...image, '-'], { stdin: JSON.stringify(list), cwd: folder });
  const { items } = JSON.parse(stdout) as { items: [unknown, unknown] };
  assert.deepEqual(items[0], readYaml(service));
  assert.match(JSON.stringify(items[1]), /istio-proxy/);
});

test('templates, values and mesh configuration are read from files, and a file can contain a single template', async () => {
  const template = put(
    'template.txt',
    '{{ if true }}\nspec:\n  initContainers:\n  - {name: extra, image: "{{ .Values.image }}", args: ["{{ .MeshConfig.TrustDomain }}"]}\n{{ end }}\n',
  );
  const values = put('values.yaml', 'image: registry.example/extra:1\n');
  const mesh = put('mesh.yaml', 'trustDomain: td.example\n');
  const flags = ['--template', template, '--values', values, '--mesh-config', mesh];
  const { stdout, stderr } = await capture(['inject', ...flags, '-'], { stdin: pod(), cwd: folder });
  assert.match(stdout, /image: registry\.example\/extra:1/, stderr);
  assert.match(stdout, /- td\.example/);
});

test('--template accepts a ConfigMap as kubectl prints it', async () => {
  const config = 'policy: enabled\ntemplates:\n  sidecar: |\n    metadata: {labels: {from: "{{ .Values.x }}"}}\n';
  const map = put(
    'map.json',
    JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', data: { config, values: '{"x": "map"}' } }),
  );
  const { stdout, stderr } = await capture(['inject', ...image, '--template', map, '-'], { stdin: pod(), cwd: folder });
  assert.match(stderr, /--proxy-image is ignored/);
  assert.match(stdout, /from: map/, stderr);
});

test('a workload that is not injected is reported with the reason', async () => {
  const text = pod().replace('spec:', 'spec:\n  hostNetwork: true');
  const { code, stdout, stderr } = await capture(['inject', ...image, '-'], { stdin: text, cwd: folder });
  assert.deepEqual([code, stdout], [0, text]);
  assert.match(stderr, /note: document 1: Pod\/web: not injected \(host-network\)/);
});

test('a workload that is not injected needs no image', async () => {
  const text = pod().replace('spec:', 'spec:\n  hostNetwork: true');
  const { code, stdout } = await capture(['inject', '-'], { stdin: text, cwd: folder });
  assert.deepEqual([code, stdout], [0, text]);
});

const refused: readonly (readonly [name: string, args: readonly string[], stdin: string, message: RegExp])[] = [
  ['an unknown image', [], pod(), /the proxy's image of revision 1-25-2 is not known/],
  [
    'a bad annotation',
    image,
    pod('\n  annotations: {sidecar.istio.io/proxyCPU: much}'),
    /document 1: Pod\/web: .*proxyCPU/,
  ],
  [
    'a template that only Istio has',
    image,
    pod('\n  annotations: {inject.istio.io/templates: gateway}'),
    /template "gateway" not found[^]*hint: .* with --template/,
  ],
  ['a broken template', [...image, '--template', 'broken.txt'], pod(), /broken\.txt: error: .*unclosed action/],
  ['a missing file', ['--template', 'none.txt'], pod(), /cannot read none\.txt: no such file or directory \(ENOENT\)/],
  ['text that is not a manifest', image, 'a: [1\n', /error/],
  ['values without a template', [...image, '--values', 'values.yaml'], pod(), /--values needs --template/],
];
for (const [name, args, stdin, message] of refused) {
  test(`the exit code is 2 for ${name}`, async () => {
    put('broken.txt', '{{ .x');
    const { code, stdout, stderr } = await capture(['inject', ...args, '-'], { stdin, cwd: folder });
    assert.deepEqual([code, stdout], [2, ''], stderr);
    assert.match(stderr, message);
  });
}

test('ProxyConfig resources in the input are applied, and comments above a document are kept', async () => {
  const proxyConfig = `apiVersion: networking.istio.io/v1beta1
kind: ProxyConfig
metadata: {name: all}
spec: {environmentVariables: {MINE: "yes"}}
`;
  const stdin = `# Source: web.yaml\n\n${pod()}---\n${proxyConfig}`;
  const { code, stdout, stderr } = await capture(['inject', ...image, '-n', 'shop', '-'], { stdin, cwd: folder });
  assert.equal(code, 0, stderr);
  assert.ok(stdout.startsWith('# Source: web.yaml\n\napiVersion: v1\n'));
  assert.ok(stdout.endsWith(`---\n${proxyConfig}`));
  const env = proxyIn(stdout.slice(0, stdout.indexOf('---\n'))).env;
  assert.equal(env.find(({ name }) => name === 'MINE')?.value, 'yes');
});

const badFlags: readonly (readonly [args: readonly string[], stderr: RegExp])[] = [
  [['--revision', 'A B'], /"A B" is not a valid revision name/],
  [['--native-sidecars', 'maybe'], /Allowed choices are true, false/],
  [['--max-bytes', 'much'], /Give a whole number of bytes/],
];
for (const [args, message] of badFlags) {
  test(`inject ${args.join(' ')} is refused`, async () => {
    const { code, stdout, stderr } = await capture(['inject', ...image, ...args], { stdin: pod() });
    assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
    assert.match(stderr, message);
  });
}

test('the empty revision selects the default control plane', async () => {
  const { code, stderr } = await capture(['inject', ...image, '--revision', ''], { stdin: pod() });
  assert.equal(code, 0, stderr);
});

const bomb = Array.from({ length: 8 }, (_, i) => {
  const item = i === 0 ? 'x' : `*a${i - 1}`;
  return `a${i}: &a${i} [${Array.from({ length: 9 }, () => item).join(', ')}]\n`;
}).join('');

test('a document that aliases make huge is a problem with its place', async () => {
  const stdin = `${bomb}# ProxyConfig\n`;
  const { code, stdout, stderr } = await capture(['inject', ...image, '-'], { stdin, cwd: folder });
  assert.deepEqual([code, stdout], [2, '']);
  assert.match(stderr, /^<stdin>: error: document 1: .* \[too-many-aliases\]\n {2}hint: /);
});

test('an integer that needs more than 53 bits is a problem with its path', async () => {
  const text = `${pod()}  securityContext: {fsGroup: 9007199254740993}\n`;
  const { code, stderr } = await capture(['inject', ...image, '-'], { stdin: text, cwd: folder });
  assert.equal(code, 2);
  assert.match(stderr, /fsGroup: expected a whole number below 2\^53, found 9007199254740993 \[inject-refused\]/);
});

const tight = (annotations = ''): string => `apiVersion: v1
kind: Pod
metadata: {name: tight, namespace: team-a, annotations: {${annotations}}}
spec:
  resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {cpu: 500m, memory: 256Mi}}
  containers: [{name: tight, image: "registry.example/tight:1"}]
`;

test('a proxy that needs more than the pod may have is a warning with the values that fit', async () => {
  const { code, stderr } = await capture(['inject', ...image, '-'], { stdin: tight(), cwd: folder });
  assert.equal(code, 0);
  assert.match(stderr, /spec\.resources\.requests\[cpu\]: .* aggregate container requests of 100m/);
  const fitting = /these annotations or less: (.*)\. Or raise/.exec(stderr)?.[1] ?? '';
  assert.match(fitting, /proxyCPU: "50m", .*proxyMemory: "64Mi", .*proxyCPULimit: "500m", .*proxyMemoryLimit: "256Mi"/);
  for (const native of ['true', 'false']) {
    const flags = [...image, '--native-sidecars', native];
    const fits = await capture(['inject', ...flags, '-'], { stdin: tight(fitting), cwd: folder });
    assert.doesNotMatch(fits.stderr, /rejects/);
  }
});

const userMount = { 'sidecar.istio.io/userVolumeMount': '[{"name":"data","mountPath":"/x"}]' };
const ownProxy = (name: string) => [{ name: 'istio-proxy', image: 'auto', env: [{ name, value: '1' }] }];
for (const [what, annotations, containers, claims, expected] of [
  ['a variable that the template reads from a field', {}, ownProxy('GOMEMLIMIT'), [], /GOMEMLIMIT has both value and/],
  ['another variable', {}, ownProxy('OTHER'), [], /^$/],
  ['a mount of a missing volume', userMount, [], [], /istio-proxy: it mounts the volume data, which the pod lacks/],
  ['a mount of a claim', userMount, [], [{ metadata: { name: 'data' } }], /^$/],
  ['annotations that grow beyond the limit', { a: 'ä'.repeat(131_000) }, [], [], /annotations have 262\d+ bytes/],
] as const)
  test(`what the API server rejects: ${what}`, async () => {
    const spec = { containers: [{ name: 'app', image: 'x' }, ...containers] };
    const stdin = JSON.stringify({
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'db' },
      spec: { template: { metadata: { annotations }, spec }, volumeClaimTemplates: claims },
    });
    const { code, stderr } = await capture(['inject', ...image, '-'], { stdin, cwd: folder });
    assert.equal(code, 0, stderr);
    assert.match(/rejects.*/.exec(stderr)?.[0] ?? '', expected);
  });

test('restrictions of the namespace in the same input are compared with the injected pod', async () => {
  const namespace = `apiVersion: v1
kind: Namespace
metadata: {name: team-a, labels: {pod-security.kubernetes.io/enforce: restricted}}
`;
  const range = `apiVersion: v1
kind: LimitRange
metadata: {name: small, namespace: team-a}
spec: {limits: [{type: Container, max: {cpu: "1"}}]}
`;
  const stdin = [namespace, range, pod()].join('---\n');
  const { stderr } = await capture(['inject', ...image, '-n', 'team-a', '-'], { stdin, cwd: folder });
  assert.match(stderr, /LimitRange small rejects the injected pod: istio-proxy: its limit of cpu is 2/);
  assert.match(stderr, /Pod Security restricted of the namespace rejects istio-init/);
  const elsewhere = await capture(['inject', ...image, '-n', 'team-b', '-'], { stdin, cwd: folder });
  assert.doesNotMatch(elsewhere.stderr, /rejects/);
});

test('a namespace that fairway.yml excludes gets no proxy, except with --compat istio', async () => {
  put('fairway.yml', 'exclude: ["db-.*"]\n');
  const stdin = pod('\n  namespace: db-main');
  const { code, stdout, stderr } = await capture(['inject', '-'], { stdin, cwd: folder });
  const flags = ['--compat', 'istio', ...image];
  const compatible = await capture(['inject', ...flags, '-'], { stdin, cwd: folder });
  rmSync(join(folder, 'fairway.yml'));
  assert.deepEqual([code, stdout], [0, stdin], stderr);
  assert.match(stderr, /Pod\/web: not injected \(fairway.yml excludes the namespace db-main\)/);
  assert.match(compatible.stderr, /1 of 1 workloads injected/);
});

test('a namespace that a cluster excludes gets no proxy with --cluster, and a warning without it', async () => {
  put('clusters.yml', 'clusters: {eu: {}, us: {exclude: [db]}}\n');
  const run = async (...flags: readonly string[]) =>
    (
      await capture(['inject', '--fleet', 'clusters.yml', ...image, ...flags, '-'], {
        stdin: pod('\n  namespace: db'),
        cwd: folder,
      })
    ).stderr;
  assert.match(await run('--cluster', 'us'), /0 of 1 workloads injected/);
  assert.match(await run('--cluster', 'eu'), /1 of 1 workloads injected/);
  assert.match(await run(), /\[cluster-unknown\]/);
});

test('a workload that SOPS has encrypted is refused, and other encrypted objects pass', async () => {
  const run = (text: string) => capture(['inject', ...image, '-'], { stdin: `${text}sops: {mac: x}\n`, cwd: folder });
  const { code, stdout, stderr } = await run(pod());
  assert.deepEqual([code, stdout, (await run(service)).code], [2, '', 0]);
  assert.match(stderr, /SOPS has encrypted it/);
});

const meshMap = { apiVersion: 'v1', kind: 'ConfigMap', data: { mesh: 'trustDomain: corp.example' } };
const listOf = (...items: readonly object[]) => ({ apiVersion: 'v1', kind: 'List', items });
for (const [flag, what, content] of [
  ['--template', "the mesh's ConfigMap", meshMap],
  ['--template', 'rollouts.yml', { production: { '1-25-2': 100 } }],
  ['--mesh-config', "the injector's ConfigMap", { ...meshMap, data: { config: 'policy: enabled' } }],
  ['--mesh-config', 'an IstioOperator', { apiVersion: 'install.istio.io/v1alpha1', kind: 'IstioOperator' }],
  ['--mesh-config', 'Helm values', { meshConfig: { trustDomain: 'corp.example' } }],
  ['--mesh-config', "the injector's values", { global: { hub: 'registry.example' } }],
  ['--mesh-config', 'two meshes', listOf(meshMap, meshMap)],
] as const)
  test(`${flag} with ${what} is an error`, async () => {
    const file = put('other.json', JSON.stringify(content));
    const { code, stderr } = await capture(['inject', ...image, flag, file, '-'], { stdin: pod(), cwd: folder });
    assert.equal(code, 2);
    assert.match(stderr, /other\.json .*ConfigMap.*\n.*hint: use the output of `kubectl/);
  });

test('the ConfigMap of the mesh may be in a List', async () => {
  const file = put('list.json', JSON.stringify(listOf({ ...meshMap, data: {} }, meshMap)));
  const { stdout } = await capture(['inject', ...image, '--mesh-config', file, '-'], { stdin: pod(), cwd: folder });
  assert.match(stdout, /corp\.example/);
});

test('before Istio 1.27, --compat istio injects a classic sidecar as istiod does', async () => {
  const isNative = async (revision: string, ...flags: readonly string[]) => {
    const stdin = pod().replace('1-25-2', revision);
    const { stdout } = await capture(['inject', ...image, ...flags, '-'], { stdin, cwd: folder });
    return stdout.includes('restartPolicy: Always');
  };
  const compat = ['--compat', 'istio'];
  const found = [await isNative('1-26-0', ...compat), await isNative('1-27-0', ...compat), await isNative('1-26-0')];
  assert.deepEqual(found, [false, true, true]);
});

test('texts that look like too large numbers stay texts, and no document is ever left out', async () => {
  const withValue = (value: string) =>
    capture(['inject', ...image, '-'], { stdin: pod(`\n  annotations: {a: ${value}}`), cwd: folder });
  for (const value of ['12e4567', `0x${'dA'.repeat(20)}`])
    assert.match((await withValue(value)).stdout, new RegExp(`^ +a: ${value}\n`, 'm'));
  const { code, stdout, stderr } = await capture(['inject', ...image, '-o', 'json'], {
    stdin: 'a: .inf\n',
    cwd: folder,
  });
  assert.deepEqual([code, stdout, stderr.includes('has .inf or .nan')], [2, '', true]);
});

test('a gRPC probe gets the default time-out, except as in Istio', async () => {
  const stdin = pod().replace('app:1"}', 'app:1", readinessProbe: {grpc: {port: 1}}}');
  for (const compat of [[], ['--compat', 'istio']]) {
    const { stdout } = await capture(['inject', ...image, ...compat], { stdin, cwd: folder });
    const table = proxyIn(stdout).env.find(({ name }) => name === 'ISTIO_KUBE_APP_PROBERS')?.value;
    assert.equal(table?.includes('"timeoutSeconds":1'), compat.length === 0);
  }
});

test("proxyMetadata replaces a variable of Fairway's own template", async () => {
  const proxyMetadata = { ISTIO_META_CLUSTER_ID: 'eu', GOMEMLIMIT: '1GiB', CA_ADDR: 'ca:443', ISTIO_META_MESH_ID: 'm' };
  const stdin = pod(`\n  annotations: {proxy.istio.io/config: '${JSON.stringify({ proxyMetadata })}'}`);
  const { stdout, stderr } = await capture(['inject', ...image], { stdin, cwd: folder });
  assert.match(stderr, /its own GOMEMLIMIT, so the pods are rejected/);
  const { env } = proxyIn(stdout);
  const given = env.filter(({ name }) => name in proxyMetadata).map(({ name, value }) => [name, value]);
  assert.deepEqual([given.length, Object.fromEntries(given)], [4, proxyMetadata]);
});

test('a List with a null item is passed on', async () => {
  const list = '{"apiVersion":"v1","kind":"List","items":[null]}\n';
  assert.equal((await capture(['inject', ...image, put('null.json', list)])).stdout, list);
});

test('a workload with a Unicode line separator in a string is not rewritten', async () => {
  const file = put('break.yaml', pod("\n  annotations: {a: 'b\u2028    c'}"));
  assert.match((await capture(['inject', ...image, file])).stderr, /hidden-line-break/);
});

test('a value with the tag !!binary is decoded, as by kubectl', async () => {
  const file = put('secret.yaml', 'apiVersion: v1\nkind: Secret\ndata:\n  pw: !!binary |\n    YzJWamNtVjA=\n');
  assert.match((await capture(['inject', ...image, '-o', 'yaml', file])).stdout, /pw: c2VjcmV0\n/);
});

test('a merge key replaces the keys before it, as for kubectl, with a warning', async () => {
  const stdin = `${pod().replace('- {name: app', '- &base {name: app')}  - {image: other, <<: *base, name: b}\n`;
  const { stdout, stderr } = await capture(['inject', ...image, '-'], { stdin, cwd: folder });
  assert.match(stderr, /warning: document 1: the key "image" is duplicated/);
  assert.doesNotMatch(stdout, /image: other/);
});

test('a duplicate key of one character gets a warning', async () => {
  const stdin = 'apiVersion: v1\nkind: ConfigMap\ndata: {a: 1, a: 2}\n';
  const { stderr } = await capture(['inject', ...image, '-o', 'yaml', '-'], { stdin, cwd: folder });
  assert.match(stderr, /the key "a" is duplicated/);
});

test('the pods of a PodList get the proxy, also without a kind', async () => {
  const item = readYaml(pod()) as object;
  const items = [item, { ...item, apiVersion: undefined, kind: undefined }, { ...item, apiVersion: undefined }];
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'PodList', items });
  const { stderr } = await capture(['inject', ...image, '-'], { stdin, cwd: folder });
  assert.match(stderr, /3 of 3 workloads injected/);
});

test('the empty template of a Rollout with workloadRef gets no sidecar, because Argo would reject it', async () => {
  const spec = '{workloadRef: {kind: Deployment, name: web}, template: {metadata: {}, spec: {containers: []}}}';
  const stdin = `apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: web}\nspec: ${spec}\n`;
  const { stdout, stderr } = await capture(['inject', '--revision', '1-26-0', ...image, '-'], { stdin });
  assert.equal(stdout, stdin, stderr);
});
