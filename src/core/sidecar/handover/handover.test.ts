import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readYaml, YamlError } from '../../formats/yaml/index.ts';
import { proxyRevision } from '../../workload/index.ts';
import { bridgeFor, startKey, startVariable } from './bridge.ts';
import { bridgePorts } from './bridge-ports.ts';
import { asNewPod, destinationOf, incompatibility, isFromSameRepository } from './destination.ts';
import { controlPlaneOf, envoyQuery, readEnvoy, readTraffic, trackHandshakes } from './envoy-facts.ts';
import { readProxySize } from './memory.ts';
import { isMixedProxy, movedMetadata, presentMetadata } from './metadata.ts';
import { type Container, endOfBridge, type Pod, proxyOf } from './pod.ts';
import { type Destination, recordKey, recordOf } from './record.ts';
import { bridgeRefusal, podRefusal } from './refusal.ts';
import { publishedForKey, restartPermission, type Service } from './restart.ts';
import { restartObstacle } from './restart-obstacle.ts';
import { injectedPod } from './testing/pod.ts';

const old = injectedPod('1-25-2');
const next = injectedPod('1-26-0');
const destination: Destination = { revision: '1-26-0', image: 'proxyv2:1-26-0', address: 'istiod-1-26-0:15012' };

/** The environment of a container whose pod has these annotations, as the kubelet resolves it. */
function resolved({ env = [] }: Container, annotations: Readonly<Record<string, string | null>>) {
  const start = annotations[startKey] ?? '';
  const values = env.map(({ name, value = start }) => [name, value.replace(`$(${startVariable.name})`, start)]);
  return Object.fromEntries(values) as Readonly<Record<string, string>>;
}

test('the bridge is the new proxy with ports of its own, literal limits, and its files apart from those of the old one', () => {
  const bridge = bridgeFor(old, next);
  const { name, image, env: _env, securityContext, volumeMounts, ...rest } = bridge;
  const ports = bridgePorts(bridge);
  assert.deepEqual([name, image, rest], ['fairway-proxy-1', 'proxyv2:1-26-0', { args: ['proxy', 'sidecar'] }]);
  assert.deepEqual(resolved(bridge, movedMetadata(old, destination).annotations), {
    [startVariable.name]: '}',
    CA_ADDR: 'istiod-1-25-2:15012',
    PROXY_CONFIG: JSON.stringify({
      discoveryAddress: 'istiod-1-26-0:15012',
      proxyAdminPort: ports.admin,
      statusPort: ports.status,
      concurrency: 2,
    }),
    ISTIO_CPU_LIMIT: '2',
    GOMEMLIMIT: String(2 ** 30),
    DNS_PROXY_ADDR: `localhost:${ports.dns}`,
    EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true',
    ISTIO_METAJSON_FAIRWAY:
      '{"ANNOTATIONS":{"sidecar.istio.io/statsInclusionSuffixes":"downstream_rq_active,downstream_cx_tx_bytes_buffered,http2.pending_send_bytes"}}',
    MINIMUM_DRAIN_DURATION: '30s',
  });
  assert.deepEqual(securityContext, { runAsUser: 1337, readOnlyRootFilesystem: false });
  assert.deepEqual(
    volumeMounts?.map((mount) => mount.name),
    ['istio-data', 'istio-data', 'istio-token'],
  );
});

test("a bridge mounts the service account's folder, because a DestinationRule can name its ca.crt", () => {
  const volumeMounts = [{ name: 'kube-api-access-a', mountPath: '/var/run/secrets/kubernetes.io/serviceaccount' }];
  const spec = { containers: [{ name: 'istio-proxy', volumeMounts }] };
  assert.deepEqual(bridgeFor({ ...old, spec }, next).volumeMounts, volumeMounts);
});

for (const [address, isMixed] of [
  ['istiod-1-26-0:15012', true],
  ['istiod-1-25-2:15012', false],
] as const)
  test(`a restarted proxy with its old image and the control plane ${address} ${isMixed ? 'needs' : 'does not need'} another restart`, () => {
    const record = movedMetadata(old, destination, 'call').annotations[recordKey] ?? '';
    const metadata = { ...old.metadata, annotations: { ...old.metadata.annotations, [recordKey]: record } };
    const restarted = [{ name: 'istio-proxy', restartCount: 1 }];
    const pod = { ...old, metadata, status: { containerStatuses: restarted, initContainerStatuses: restarted } };
    // A repair that has restored the old address finds that one in the record of its move.
    assert.equal(isMixedProxy(pod, { ...destination, address }, address), isMixed);
  });

test("a bridge has no hook, so its drain deadline is longer than that of the pod's own proxy", () => {
  const spec = { containers: [{ name: 'istio-proxy', env: [{ name: 'FAIRWAY_DRAIN_DEADLINE', value: '13s' }] }] };
  const found = bridgeFor({ ...old, spec }, next).env?.filter(({ name }) => name === 'FAIRWAY_DRAIN_DEADLINE');
  assert.deepEqual(found, [{ name: 'FAIRWAY_DRAIN_DEADLINE', value: '28s' }]);
});

for (const [graceSeconds, env, expected] of [
  [10, [], '10s'],
  [3600, [], '60s'],
  [3600, [{ name: 'PROXY_CONFIG', value: '{"terminationDrainDuration":"90.5s"}' }], '91s'],
  [100, [{ name: 'MINIMUM_DRAIN_DURATION', value: '2m' }], '100s'],
] as const)
  test(`with a grace period of ${graceSeconds} s and ${env[0]?.value ?? 'no drain time'}, a signalled bridge stays for ${expected}`, () => {
    const spec = { containers: [{ name: 'istio-proxy', env }], terminationGracePeriodSeconds: graceSeconds };
    const found = bridgeFor({ ...old, spec }, next).env?.filter(({ name }) => name === 'MINIMUM_DRAIN_DURATION');
    assert.deepEqual(
      found?.map(({ value }) => value),
      [expected],
    );
  });

for (const [graceSeconds, hook, config, stays, accepts] of [
  [30, 20, '{}', '30s', undefined],
  [3600, 0, '{}', '60s', '60s'],
  [120, 90, '{}', '120s', '120s'],
  [3600, 90, '{"drainDuration":"5s"}', '150s', '150s'],
  [30, 'sleep 20', '{}', '30s', undefined],
  [3600, '', '{}', '60s', '60s'],
  [120, 'sleep 90', '{}', '120s', '120s'],
  [3600, 'sleep 90', '{"drainDuration":"5s"}', '150s', '150s'],
  [30, '', '{"concurrency":2,"drainDuration":"2m"}', '30s', '120s'],
  [600, 'sleep 5; /app/drain', '{}', '65s', '600s'],
  [600, '/app/drain;sleep 5', '{}', '65s', '600s'],
  [600, 'sleep $DELAY', '{}', '60s', '600s'],
  [9000, 'sleep 2h', '{}', '7260s', '3600s'],
] as const)
  test(`a signalled bridge stays for ${stays}: grace period ${graceSeconds} s, preStop "${hook}", ${config}`, () => {
    const preStop = typeof hook === 'number' ? { sleep: { seconds: hook } } : { exec: { command: ['sh', '-c', hook] } };
    const containers = [
      { name: 'app', lifecycle: hook === '' ? {} : { preStop } },
      { name: 'istio-proxy', env: [{ name: 'PROXY_CONFIG', value: config }] },
    ];
    const bridge = bridgeFor({ ...old, spec: { containers, terminationGracePeriodSeconds: graceSeconds } }, next);
    const { MINIMUM_DRAIN_DURATION: minimum, PROXY_CONFIG: text = '' } = resolved(bridge, { [startKey]: '}' });
    assert.deepEqual([minimum, (readYaml(text) as { drainDuration?: string }).drainDuration], [stays, accepts]);
  });

test('a bridge does not share its sockets with a bridge that still runs or may start', () => {
  const own = proxyOf(old) ?? assert.fail();
  const certificates = { name: 'workload-certs', mountPath: '/var/run/secrets/workload-spiffe-credentials' };
  const proxy = { ...own, volumeMounts: [...(own.volumeMounts ?? []), certificates] };
  const spec = { containers: [proxy], volumes: [{ name: certificates.name, emptyDir: {} }] };
  const beside = (bridge: Container, state: object): Container => {
    const status = { ephemeralContainerStatuses: [{ name: bridge.name, state }] };
    return bridgeFor({ ...old, spec: { ...spec, ephemeralContainers: [bridge] }, status }, next);
  };
  const first = bridgeFor({ ...old, spec }, next);
  const second = beside(first, { running: {} });
  assert.deepEqual(
    [
      first,
      second,
      beside(second, { running: {} }),
      beside(first, { waiting: {} }),
      beside(first, { terminated: {} }),
    ].map((each) => each.volumeMounts?.[0]?.name),
    ['istio-data', 'workload-certs', 'istio-data', 'workload-certs', 'istio-data'],
  );
});

test('a bridge does not keep its sockets in a read-only volume', () => {
  const own = proxyOf(old) ?? assert.fail();
  const certificates = { name: 'certs', mountPath: '/var/run/secrets/workload-spiffe-credentials', readOnly: true };
  const proxy = { ...own, volumeMounts: [...(own.volumeMounts ?? []), certificates] };
  const spec = { containers: [proxy], volumes: [{ name: certificates.name, emptyDir: {} }] };
  const first = bridgeFor({ ...old, spec }, next);
  const status = { ephemeralContainerStatuses: [{ name: first.name, state: { running: {} } }] };
  const second = bridgeFor({ ...old, spec: { ...spec, ephemeralContainers: [first] }, status }, next);
  assert.equal(second.volumeMounts?.[0]?.name, 'istio-data');
});

test('a bridge that starts after its move has ended has no valid configuration', () => {
  const { annotations } = presentMetadata(old);
  assert.throws(() => readYaml(resolved(bridgeFor(old, next), annotations)['PROXY_CONFIG'] ?? ''), YamlError);
});

test('each bridge of a pod has another name and other ports', () => {
  const pod = injectedPod('1-25-2', { spec: { ...old.spec, ephemeralContainers: [{ name: 'fairway-proxy-7' }] } });
  const { name } = bridgeFor(pod, next);
  assert.equal(name, 'fairway-proxy-8');
  assert.equal(new Set([7, 8].flatMap((n) => Object.values(bridgePorts({ name: `fairway-proxy-${n}` })))).size, 6);
});

/** The pod after a patch of its metadata, as the API server merges it. */
function moved(pod: Pod, to: Destination): Pod {
  const { labels, annotations } = movedMetadata(pod, to);
  const merge = (before = {}, change = {}): Record<string, string> =>
    Object.fromEntries(Object.entries({ ...before, ...change }).filter(([, value]) => value !== null)) as Record<
      string,
      string
    >;
  const metadata = {
    ...pod.metadata,
    labels: merge(pod.metadata.labels, labels),
    annotations: merge(pod.metadata.annotations, annotations),
  };
  return { ...pod, metadata };
}

test('a moved pod has the revision of its proxy, and remembers what the injector added', () => {
  assert.deepEqual(destinationOf(next), destination);
  const there = moved(old, destination);
  assert.equal(proxyRevision(there.metadata), '1-26-0');
  assert.equal(there.metadata.labels?.['istio.io/rev'], '1-26-0');
  const back = moved(there, { revision: '1-25-2', image: 'proxyv2:1-25-2', address: 'istiod-1-25-2:15012' });
  assert.deepEqual(back.metadata.labels, old.metadata.labels);
  assert.equal(recordOf(back)?.from.revision, '1-25-2');
  const temporary = { [recordKey]: undefined, [startKey]: undefined };
  assert.deepEqual({ ...back.metadata.annotations, ...temporary }, { ...old.metadata.annotations, ...temporary });
});

test('a dry run leaves out what the API server has resolved, and would reject in a new pod', () => {
  const labelSelector = { matchExpressions: [{ key: 'hash', operator: 'In', values: ['1'] }] };
  const specWith = (keys: object) => ({
    ...old.spec,
    topologySpreadConstraints: [{ labelSelector, ...keys }],
    affinity: {
      podAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: { labelSelector, ...keys } }],
      },
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector, ...keys }] },
    },
  });
  const fromClasses = { priority: 0, preemptionPolicy: 'Never', overhead: { cpu: '1' } };
  const spec = { ...specWith({ matchLabelKeys: ['hash'], mismatchLabelKeys: ['team'] }), ...fromClasses };
  assert.deepEqual((asNewPod({ ...old, spec }, '1-26-0') as Pod).spec, specWith({}));
});

test('a dry run without a revision creates the pod as its owner would', () => {
  const { metadata } = asNewPod(moved(old, destination), undefined) as Pod;
  assert.deepEqual(metadata.labels, old.metadata.labels);
});

test('the revision default is a destination, although injectors leave out its address', () => {
  const withEnv = (env: NonNullable<Container['env']>): Pod =>
    injectedPod('default', { spec: { initContainers: [], containers: [{ name: 'istio-proxy', image: 'a', env }] } });
  const to = destinationOf(withEnv([{ name: 'PROXY_CONFIG', value: '{}\n' }]));
  assert.deepEqual(to, { revision: 'default', image: 'a', address: 'istiod.istio-system.svc:15012' });
  assert.equal(destinationOf(withEnv([])), undefined);
});

test('a proxy with other interception rules or another trust domain cannot take over', () => {
  const [, proxy] = next.spec.initContainers ?? [];
  assert.ok(proxy);
  const rules = injectedPod('1-26-0', {
    spec: { ...next.spec, initContainers: [{ name: 'istio-init', args: ['-p', '1'] }, proxy] },
  });
  const other = { ...proxy, env: [...(proxy.env ?? []), { name: 'TRUST_DOMAIN', value: 'other' }] };
  const domain = injectedPod('1-26-0', {
    spec: { ...next.spec, initContainers: [...(old.spec.initContainers ?? []).slice(0, 1), other] },
  });
  assert.equal(incompatibility(old, next), undefined);
  const volumes = [{ name: 'istiod-ca-cert', configMap: { name: 'other' } }];
  assert.match(incompatibility(old, { ...next, spec: { ...next.spec, volumes } }) ?? '', /root certificates/);
  const logging = { name: 'istio-init', args: ['-p', '15001', '--log_output_level=default:debug', '--log_as_json'] };
  assert.equal(incompatibility(old, { ...next, spec: { ...next.spec, initContainers: [logging, proxy] } }), undefined);
  assert.match(incompatibility(old, rules) ?? '', /other rules/);
  assert.match(incompatibility(old, domain) ?? '', /trust domain/);
});

test('a pod does not move to an agent that cannot start with its hooks', () => {
  const env = [{ name: 'ISTIO_KUBE_APP_PROBERS', value: '{"/app-lifecycle/app/prestopz":{"httpGet":{"port":80}}}' }];
  const podOf = (version: string, more = {}): Pod => ({
    ...old,
    spec: { containers: [{ name: 'istio-proxy', image: `proxyv2:${version}`, ...more }] },
  });
  const hooked = podOf('1.26.0', { env });
  assert.match(incompatibility(hooked, podOf('1.24.6')) ?? '', /too old .* \/app-lifecycle\/app\/prestopz/);
  for (const target of [podOf('1.25.0'), podOf('latest'), podOf('1.24.6', { env })])
    assert.equal(incompatibility(hooked, target), undefined);
});

test('a pod does not move to an agent that rejects its metrics port', () => {
  const env = [{ name: 'ISTIO_PROMETHEUS_ANNOTATIONS', value: '{"port":"http-metrics"}' }];
  const podOf = (image: string): Pod => ({ ...old, spec: { containers: [{ name: 'istio-proxy', image, env }] } });
  const reasons = ['proxyv2:1.31.0', 'proxyv2:1.30.2'].map((image) =>
    incompatibility(podOf('proxyv2:1.30.1'), podOf(image)),
  );
  assert.match(reasons[0] ?? '', /rejects its prometheus.io\/port/);
  assert.equal(reasons[1], undefined);
});

test('pods that start, end, are static or have too little memory do not move', () => {
  const limits = { memory: '200Mi' };
  const small = {
    containers: [
      { name: 'app', resources: { limits } },
      { name: 'istio-proxy', resources: { limits } },
    ],
  };
  const cases: readonly (readonly [Partial<Pod>, RegExp | undefined])[] = [
    [{}, undefined],
    [{ spec: { initContainers: [], containers: [{ name: 'istio-proxy', envFrom: [{}] }] } }, /envFrom/],
    [{ spec: { initContainers: [], containers: [{ name: 'istio-proxy', command: ['sh', '-c'] }] } }, /own command/],
    [
      {
        spec: {
          initContainers: [],
          containers: [{ name: 'istio-proxy', volumeMounts: [{ name: 'a', mountPath: '/a', subPath: 'b' }] }],
        },
      },
      /subPath/,
    ],
    [{ status: { phase: 'Running', conditions: [] } }, /not ready/],
    [{ status: { phase: 'Succeeded' } }, /ended/],
    [{ metadata: { name: 'a', deletionTimestamp: 'now' } }, /deleted/],
    [{ metadata: { name: 'a', annotations: { 'kubernetes.io/config.mirror': 'x' } } }, /static/],
    [{ spec: { ...small, initContainers: [] } }, /200 MiB/],
  ];
  for (const [change, because] of cases) {
    const pod = injectedPod('1-25-2', change);
    const refusal = podRefusal(pod) ?? bridgeRefusal(pod, destination);
    if (because === undefined) assert.equal(refusal, undefined);
    else assert.match(refusal?.because ?? '', because);
  }
});

test('measured memory decides about the room for a second proxy, if the cluster measures it', () => {
  const refusal = (app: string, proxy: string, memory = '400Mi'): string | undefined => {
    const limited = ['app', 'istio-proxy'].map((name) => ({ name, resources: { limits: { memory } } }));
    const metrics = {
      metadata: { name: 'web-1' },
      containers: [
        { name: 'app', usage: { memory: app } },
        { name: 'istio-proxy', usage: { memory: proxy } },
      ],
    };
    const pod = injectedPod('1-25-2', { spec: { containers: limited, initContainers: [] } });
    return bridgeRefusal(pod, destination, metrics)?.because;
  };
  assert.equal(refusal('50Mi', '60Mi', '200Mi'), undefined);
  assert.match(refusal('390Mi', '300Mi') ?? '', /uses 690 of 800 MiB, .* needs 375 MiB/);
  assert.match(refusal('10Mi', '380Mi') ?? '', /needs 475 MiB/);
  assert.match(refusal('600000Ki', '100Mi') ?? '', /uses 685 of 800 MiB, .* needs 150 MiB/);
});

const service: Service = { metadata: { name: 'web' }, spec: { selector: { app: 'web' } } };

test('one pod of a small Service restarts its proxy at a time, and the only one is published meanwhile', () => {
  const other = injectedPod('1-25-2', { metadata: { name: 'web-2', labels: { app: 'web' } } });
  const permission = (pods: readonly Pod[], restarting: readonly string[] = []): string =>
    restartPermission(old, { pods, services: [service], restarting: new Set(restarting), nowMs: 1000 }).kind;
  assert.deepEqual(
    [permission([old, other]), permission([old, other], ['web-2']), permission([old])],
    ['now', 'later', 'publish'],
  );
});

test('a pod is published if clients can choose it among the pods of its Service, or a load balancer would remove it', () => {
  const other = injectedPod('1-25-2', { metadata: { name: 'web-2', labels: { app: 'web' } } });
  const labelled = (key: string): Pod => ({ ...old, metadata: { name: 'web-1', labels: { app: 'web', [key]: '1' } } });
  const local = { ...service, spec: { ...service.spec, internalTrafficPolicy: 'Local' } };
  const forOther = {
    metadata: { name: 'web', annotations: { [publishedForKey]: 'web-2' } },
    spec: { ...service.spec, publishNotReadyAddresses: true },
  };
  const cases: readonly (readonly [Pod, Service, string])[] = [
    [labelled('version'), service, 'publish'],
    [labelled('version'), forOther, 'alone'],
    [{ ...old, spec: { ...old.spec, subdomain: 'web' } }, service, 'publish'],
    [{ ...old, spec: { ...old.spec, nodeName: 'other' } }, local, 'publish'],
    [old, local, 'now'],
    [old, { ...service, spec: { ...service.spec, type: 'LoadBalancer' } }, 'publish'],
    [old, { ...service, metadata: { name: 'web', annotations: { 'cloud.google.com/neg-status': '{}' } } }, 'publish'],
    [{ ...old, spec: { ...old.spec, readinessGates: [{ conditionType: 'target-health' }] } }, service, 'publish'],
  ];
  for (const [pod, of, kind] of cases)
    assert.equal(
      restartPermission(pod, { pods: [pod, other], services: [of], restarting: new Set(), nowMs: 0 }).kind,
      kind,
    );
});

test('pods that do not serve do not let more proxies restart at the same time', () => {
  const pods = Array.from({ length: 30 }, (_, i) => {
    const status = i < 2 ? {} : { status: { phase: i % 2 === 0 ? 'Failed' : 'Pending', conditions: [] } };
    return injectedPod('1-25-2', { metadata: { name: `other-${i}`, labels: { app: 'web' } }, ...status });
  });
  const state = { pods, services: [service], restarting: new Set(['other-0']), nowMs: 0 };
  assert.equal(restartPermission(old, state).kind, 'later');
});

test('a tenth of the pods of a Service restart their proxies at the same time', () => {
  const names = Array.from({ length: 30 }, (_, i) => `other-${i}`);
  const pods = names.map((name) => injectedPod('1-25-2', { metadata: { name, labels: { app: 'web' } } }));
  const kinds = [2, 3].map((count) => {
    const restarting = new Set(names.slice(0, count));
    return restartPermission(old, { pods: [old, ...pods], services: [service], restarting, nowMs: 0 }).kind;
  });
  assert.deepEqual(kinds, ['now', 'later']);
});

test('a proxy that another call has just restarted counts too', () => {
  const record = JSON.stringify({ revision: 'a', image: 'b', from: { revision: 'c', image: 'd' }, restartedMs: 1000 });
  const metadata = { name: 'web-2', labels: { app: 'web' }, annotations: { [recordKey]: record } };
  const other = injectedPod('1-25-2', { metadata, status: { conditions: [] } });
  const options = { pods: [old, other], services: [service], restarting: new Set<string>() };
  assert.equal(restartPermission(old, { ...options, nowMs: 5000 }).kind, 'later');
  assert.equal(restartPermission(old, { ...options, nowMs: 100_000 }).kind, 'alone');
});

test('a Service does not publish its only ready pod while another one starts or ends, because that would get requests too', () => {
  const otherWith = ({ status, metadata }: Partial<Pod>): Pod =>
    injectedPod('1-25-2', { status, metadata: { name: 'web-2', labels: { app: 'web' }, ...metadata } } as Partial<Pod>);
  const published = {
    metadata: { name: 'web', annotations: { [publishedForKey]: 'web-1' } },
    spec: { ...service.spec, publishNotReadyAddresses: true },
  };
  const kindOf = (other: Pod, of = service): string =>
    restartPermission(old, { pods: [old, other], services: [of], restarting: new Set(), nowMs: 0 }).kind;
  const starting = otherWith({ status: { phase: 'Pending', conditions: [] } });
  const ending = otherWith({ metadata: { name: 'web-2', deletionTimestamp: 'now' } });
  const ended = otherWith({ status: { phase: 'Succeeded', conditions: [] } });
  assert.deepEqual(
    [starting, ending, ended].map((other) => kindOf(other)),
    ['alone', 'alone', 'publish'],
  );
  assert.deepEqual(
    [starting, ended].map((other) => kindOf(other, published)),
    ['alone', 'now'],
  );
});

for (const [name, expected] of [
  ['istio-init', true],
  ['migrate', false],
] as const)
  test(`the init container ${name} ${expected ? 'shows' : 'does not show'} the repository of the way back`, () => {
    const record = { revision: 'b', image: 'new/proxyv2:b', from: { revision: 'a', image: 'old/proxyv2:a' } };
    const metadata = { name: 'web', annotations: { 'fairway.dev/moved-proxy': JSON.stringify(record) } };
    const containers = [{ name: 'istio-proxy', image: record.image }];
    const spec = { containers, initContainers: [{ name, image: 'old/proxyv2:a' }] };
    assert.equal(isFromSameRepository({ metadata, spec }), expected);
  });

test('an annotation cannot bring an image from another repository', () => {
  const withImage = (image: string): Pod => {
    const record = JSON.stringify({ revision: 'a', image: 'b', from: { revision: 'c', image } });
    return injectedPod('1-25-2', { metadata: { name: 'a', annotations: { [recordKey]: record } } });
  };
  const images = ['proxyv2:1-24-0', 'proxyv2@sha256:00', 'evil.example:5000/proxyv2:1', `${'@'.repeat(1e6)}\n`];
  assert.deepEqual(
    images.map((image) => isFromSameRepository(withImage(image))),
    [true, true, false, false],
  );
});

test('without an injector, a dry run returns the old proxy, which is not a destination', () => {
  assert.equal(destinationOf(asNewPod(old, '1-27-0') as Pod), undefined);
});

test("both proxies must fit into the proxy's limit, with the size that Envoy reports", () => {
  const containers = [{ name: 'istio-proxy', resources: { limits: { memory: '512Mi' } } }];
  const gateway = injectedPod('1-25-2', { spec: { ...old.spec, initContainers: [], containers } });
  const refusal = (answer: string) => bridgeRefusal(gateway, destination, readProxySize(answer))?.because;
  assert.match(refusal('{"total_physical_bytes": "262144000"}') ?? '', /needs 776 MiB for both/);
  for (const answer of ['{"total_physical_bytes": "104857600"}', '{}', 'text'])
    assert.equal(refusal(answer), undefined);
  assert.match(
    bridgeRefusal(gateway, destination, { ...readProxySize('{}'), runsWasm: true })?.because ?? '',
    /Wasm modules/,
  );
});

test('an Envoy whose health check was failed still counts as ready', () => {
  const counters = [
    'cluster_manager.cds.update_success',
    'listener_manager.lds.update_success',
    'listener_manager.workers_started',
  ];
  assert.equal(readEnvoy([...counters, 'server.state'].map((name) => `${name}: 1\n`).join('')).isReady, true);
});

test('a bridge that the kernel has killed is reported as a lack of memory', () => {
  const ephemeralContainerStatuses = [{ name: 'b', state: { terminated: { exitCode: 0, reason: 'OOMKilled' } } }];
  assert.match(endOfBridge({ ...old, status: { ephemeralContainerStatuses } }, 'b') ?? '', /ran out of memory/);
});

test('a proxy does not restart if that would restart the application, stop its DNS, or run into the back-off', () => {
  const strict = injectedPod('1-25-2', {
    spec: { ...old.spec, containers: [{ name: 'app', livenessProbe: { failureThreshold: 1 } }] },
  });
  const lastState = { terminated: { startedAt: '1970-01-01T00:00:01Z' } };
  const after = (restartCount: number) =>
    injectedPod('1-25-2', { status: { initContainerStatuses: [{ name: 'istio-proxy', restartCount, lastState }] } });
  const restarted = after(2);
  assert.equal(restartObstacle(after(1), 61_000), undefined);
  assert.equal(restartObstacle(old, 0), undefined);
  assert.match(restartObstacle(strict, 0) ?? '', /liveness probe of app/);
  assert.match(restartObstacle(restarted, 61_000) ?? '', /in 9 minutes/);
  assert.equal(restartObstacle(restarted, 700_000), undefined);
  assert.match(restartObstacle(restarted, -1000) ?? '', /in 10 minutes/);
});

for (const [list, livenessProbe, isObstacle] of [
  ['containers', { periodSeconds: 1, failureThreshold: 2 }, true],
  ['containers', { periodSeconds: 2 }, true],
  ['containers', { periodSeconds: 5, failureThreshold: 2 }, false],
  ['containers', {}, false],
  ['containers', { exec: {}, failureThreshold: 1 }, false],
  ['initContainers', { failureThreshold: 1 }, true],
] as const)
  test(`the liveness probe ${JSON.stringify(livenessProbe)} in ${list} ${isObstacle ? 'prevents' : 'allows'} a restart`, () => {
    const spec = { ...old.spec, [list]: [...(old.spec[list] ?? []), { name: 'db', livenessProbe }] };
    assert.equal(restartObstacle({ ...old, spec }, 0)?.includes('liveness probe of db'), isObstacle || undefined);
  });

for (const [imagePullPolicy, livenessProbe, isObstacle] of [
  ['Always', {}, true],
  ['Always', { exec: {} }, false],
  ['IfNotPresent', {}, false],
] as const)
  test(`${imagePullPolicy} with the liveness probe ${JSON.stringify(livenessProbe)} ${isObstacle ? 'prevents' : 'allows'} a restart`, () => {
    const spec = {
      containers: [
        { name: 'app', livenessProbe },
        { name: 'istio-proxy', imagePullPolicy },
      ],
    };
    assert.equal(restartObstacle({ ...old, spec }, 0)?.includes('other images'), isObstacle || undefined);
  });

test('the classic sidecar of a Job restarts only with another image', () => {
  const [, proxy] = old.spec.initContainers ?? [];
  assert.ok(proxy);
  const { restartPolicy: _, ...classic } = proxy;
  const job = injectedPod('1-25-2', { spec: { initContainers: [], containers: [classic], restartPolicy: 'Never' } });
  assert.equal(restartObstacle(moved(job, destination), 0), undefined);
  const sameImage = { ...destination, image: proxy.image ?? '' };
  assert.match(restartObstacle(moved(job, sameImage), 0) ?? '', /restartPolicy Never/);
  assert.equal(restartObstacle(moved(old, sameImage), 0), undefined);
});

for (const [own, expected] of [
  [{ restartPolicy: 'Never' }, /proxy has restartPolicy Never/],
  [{ restartPolicy: 'Always', restartPolicyRules: [{ action: 'RestartAllContainers' }] }, /restart the application/],
] as const)
  test(`a proxy with ${JSON.stringify(own)} does not restart`, () => {
    const containers = [{ name: 'istio-proxy', image: destination.image, ...own }];
    const pod = injectedPod('1-25-2', { spec: { initContainers: [], containers } });
    assert.match(restartObstacle(moved(pod, destination), 0) ?? '', expected);
  });

test('a record that a pod’s owner has written with other types is ignored', () => {
  const from = { revision: 'c', image: 'd' };
  const record = { revision: 'a', image: 'b', from };
  const read = (text: unknown) =>
    recordOf(injectedPod('1-25-2', { metadata: { name: 'a', annotations: { [recordKey]: JSON.stringify(text) } } }));
  for (const invalid of [{}, { ...record, from: null }, { ...record, image: 5 }])
    assert.equal(read(invalid), undefined);
  assert.deepEqual(read({ ...record, restartedMs: '5', drained: {} }), record);
  assert.deepEqual(read({ ...record, restartedMs: 7 })?.restartedMs, 7);
});

test('a move that was interrupted after it closed the proxy can continue, although the pod is not ready', () => {
  const record = { revision: 'a', image: 'b', from: { revision: 'c', image: 'd' }, drained: 'id-1' };
  const status = { conditions: [], initContainerStatuses: [{ name: 'istio-proxy', containerID: 'id-1' }] };
  const metadata = { name: 'a', annotations: { [recordKey]: JSON.stringify(record) } };
  assert.equal(podRefusal(injectedPod('1-25-2', { metadata, status })), undefined);
});

test('the control plane of a running Envoy is in its answer to /server_info', () => {
  const config = { discoveryAddress: 'istiod-1-26-0:15012' };
  assert.equal(controlPlaneOf(JSON.stringify({ node: { metadata: { PROXY_CONFIG: config } } })), 'istiod-1-26-0:15012');
  assert.equal(controlPlaneOf('{}'), undefined);
});

test('only the application’s traffic counts', () => {
  const lines = [
    'inbound|8080||::10.0.0.1:8080::rq_active::3',
    'inbound|8080||::10.0.0.1:8080::cx_active::9',
    'outbound|80||a.b.svc.cluster.local::10.0.0.2:80::rq_active::2',
    'PassthroughCluster::1.1.1.1:443::rq_active::1',
    'AllowAnyDynamicDNSCluster::1.1.1.1:80::rq_active::1',
    'InboundPassthroughClusterIpv4::10.0.0.1:81::rq_active::1',
    'connect_originate::10.0.0.2:15008::rq_active::1',
    'agent::127.0.0.1:15020::rq_total::7',
    'inbound|8080||::10.0.0.1:8080::rq_total::40',
    'outbound|80||a.b.svc.cluster.local::10.0.0.2:80::rq_total::2',
    'xds-grpc::./etc/istio/proxy/XDS::rq_total::1',
    'xds-grpc::./etc/istio/proxy/XDS::rq_active::1',
  ];
  const { active, total, hosts } = readTraffic(`${lines.join('\n')}\n`);
  assert.deepEqual({ active, total, hosts: hosts.size }, { active: 8, total: 42, hosts: 5 });
});

test('of an answer with many or long names of hosts, all requests are counted but few hosts are kept', () => {
  const names = ['a'.repeat(1000), ...Array.from({ length: 3000 }, (_, i) => `10.0.0.1:${i}`)];
  const { active, hosts } = readTraffic(names.map((name) => `outbound|80||a::${name}::rq_active::1\n`).join(''));
  assert.deepEqual([active, hosts.size, [...hosts.keys()][0]], [3001, 1000, 'outbound|80||a::10.0.0.1:0']);
});

test('requests to one host do not hide a handshake with another, and a host that returns has none', () => {
  const read = (...hosts: readonly (readonly [number, number])[]) =>
    hosts
      .flatMap(([connections, requests], index) =>
        [`cx_active::${connections}`, `cx_total::${connections}`, `rq_total::${requests}`].map(
          (count) => `outbound|80||a::10.0.0.${index}:80::${count}\n`,
        ),
      )
      .reduce((sum, line) => readTraffic(line, sum), readTraffic(''));
  const before = trackHandshakes(read([1, 10], [1, 10], [2, 10]), undefined, 0);
  const after = trackHandshakes(read([1, 50], [2, 10], [1, 1]), before, 500);
  assert.deepEqual(
    [...after.values()].map(({ count }) => count),
    [0, 1, 0],
  );
});

for (const [what, image, periodSeconds, nowMs, isObstacle] of [
  ['the same image and a liveness probe every 3 s', 'proxyv2:1-25-2', 3, 60_000, true],
  ['the same image and a liveness probe every 10 s', 'proxyv2:1-25-2', 10, 60_000, false],
  ['the same image after ten minutes', 'proxyv2:1-25-2', 3, 600_000, false],
  ['another image', destination.image, 3, 60_000, false],
] as const)
  test(`the second restart of a proxy with ${what} ${isObstacle ? 'has to wait' : 'may begin'}`, () => {
    const own = { name: 'istio-proxy', restartCount: 1, state: { running: { startedAt: '1970-01-01T00:00:00Z' } } };
    const spec = { ...old.spec, containers: [{ name: 'app', livenessProbe: { periodSeconds } }] };
    const pod = moved({ ...old, spec, status: { initContainerStatuses: [own] } }, { ...destination, image });
    assert.equal(/within 15 seconds.*continue in 9 minutes/.test(restartObstacle(pod, nowMs) ?? ''), isObstacle);
  });

for (const [what, image, lastMinute, nowMinute, isObstacle] of [
  ['eight minutes after the one before', 'proxyv2:1-25-2', 8, 11, true],
  ['eight minutes after the one before, and ten minutes ago', 'proxyv2:1-25-2', 8, 18, false],
  ['eleven minutes after the one before', 'proxyv2:1-25-2', 11, 12, false],
  ['with another image than the next one', destination.image, 8, 11, false],
] as const)
  test(`after a fourth restart ${what}, the next one ${isObstacle ? 'has to wait' : 'may begin'}`, () => {
    const [startedAt, finishedAt] = [0, lastMinute].map((minute) => new Date(minute * 60_000).toISOString());
    const states = {
      state: { running: { startedAt: finishedAt } },
      lastState: { terminated: { startedAt, finishedAt } },
    };
    const status = { initContainerStatuses: [{ name: 'istio-proxy', restartCount: 4, ...states }] };
    const pod = moved({ ...old, status } as Pod, { ...destination, image });
    assert.equal(/third restart/.test(restartObstacle(pod, nowMinute * 60_000) ?? ''), isObstacle);
  });

test("Envoy was slow if its watchdog has missed a worker. The main thread accepts no application's connections", () => {
  const filter = new RegExp(new URLSearchParams(envoyQuery).get('filter') ?? '');
  const wasSlow = (name: string): boolean => readEnvoy(filter.test(name) ? `${name}: 2\n` : '').wasSlow;
  assert.deepEqual(['server.worker_1.watchdog_miss', 'server.main_thread.watchdog_miss'].map(wasSlow), [true, false]);
});
