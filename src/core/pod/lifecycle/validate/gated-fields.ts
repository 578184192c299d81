// Fields of a new pod that the API server drops without an error if their feature gate is off (pkg/api/pod/util.go, dropDisabledFields).

import type { Problem } from '../../../std/errors.ts';
import { isObject } from '../../../std/json.ts';
import { defaultSince, type Gates, type Policy } from '../policy.ts';
import { changedField } from './field.ts';

/** What an API server accepts depends on its version and its feature gates. */
export type ApiServer = Pick<Policy, 'version' | 'gates'>;

interface GatedField {
  /** The path without indices: it applies to every item of a list. */
  readonly path: string;
  readonly gate: keyof Gates;
  /** This value is older than the gate, so it stays. */
  readonly except?: unknown;
  /** Older API servers know the field without its gate, and reject it. */
  readonly since?: Policy['version'];
}

const everyContainer = ['containers', 'initContainers', 'ephemeralContainers'];
const inContainers = (gate: keyof Gates, ...paths: readonly string[]): readonly GatedField[] =>
  everyContainer.flatMap((list) => paths.map((path) => ({ path: `${list}.${path}`, gate })));
const hooks = ['lifecycle.postStart', 'lifecycle.preStop'];
const probes = ['startupProbe', 'livenessProbe', 'readinessProbe'];
const fileOwners = [
  'projected.defaultUser',
  ...['secret', 'configMap', 'downwardAPI'].flatMap((source) => [
    `${source}.defaultUser`,
    `${source}.items.user`,
    `projected.sources.${source}.items.user`,
  ]),
  ...['serviceAccountToken', 'clusterTrustBundle', 'podCertificate'].map(
    (source) => `projected.sources.${source}.user`,
  ),
];

const gatedFields: readonly GatedField[] = [
  { path: 'resources', gate: 'PodLevelResources' },
  { path: 'resourceClaims', gate: 'DynamicResourceAllocation' },
  { path: 'hostnameOverride', gate: 'HostnameOverride' },
  { path: 'workloadRef', gate: 'GenericWorkload' },
  { path: 'schedulingGroup', gate: 'GenericWorkload' },
  { path: 'evictionResponders', gate: 'EvictionRequestAPI' },
  { path: 'volumes.image', gate: 'ImageVolume' },
  { path: 'volumes.emptyDir.mode', gate: 'EmptyDirVolumeMode' },
  { path: 'volumes.projected.sources.clusterTrustBundle', gate: 'ClusterTrustBundleProjection' },
  { path: 'volumes.projected.sources.podCertificate', gate: 'PodCertificateRequest' },
  ...fileOwners.map((path): GatedField => ({ path: `volumes.${path}`, gate: 'AtomicWriteVolumeUserFields' })),
  ...inContainers('VolumeBindMountOptions', 'volumeMounts.bindMountOptions'),
  { path: 'containers.restartPolicy', gate: 'ContainerRestartRules', since: '1.34' },
  { path: 'ephemeralContainers.restartPolicy', gate: 'ContainerRestartRules', since: '1.34' },
  { path: 'initContainers.restartPolicy', gate: 'ContainerRestartRules', since: '1.34', except: 'Always' },
  ...inContainers('ContainerRestartRules', 'restartPolicyRules'),
  ...inContainers('InPlacePodVerticalScaling', 'resizePolicy'),
  ...inContainers('DynamicResourceAllocation', 'resources.claims'),
  ...inContainers('EnvFiles', 'env.valueFrom.fileKeyRef'),
  ...inContainers('ContainerStopSignals', 'lifecycle.stopSignal'),
  ...inContainers('PodLifecycleSleepAction', ...hooks.map((hook) => `${hook}.sleep`)),
  ...inContainers('H2CContainerProbe', ...[...hooks, ...probes].map((handler) => `${handler}.httpGet.protocol`)),
  ...inContainers('GRPCContainerProbeTLS', ...probes.map((probe) => `${probe}.grpc.mode`)),
];

export interface AcceptedSpec<T> {
  /** The spec without the dropped fields. */
  readonly spec: T;
  /** A warning for each dropped field. */
  readonly dropped: readonly Problem[];
}

/** Drops the fields whose gate is off. `path` is the spec's place in the manifest. */
export function dropGatedFields<T>(path: string, spec: T, { version, gates }: ApiServer): AcceptedSpec<T> {
  const disabled = gatedFields.filter(({ gate, since = '1.33' }) => !gates[gate] && version >= since);
  return disabled.reduce<AcceptedSpec<T>>(
    (accepted, field) => {
      const { value, paths } = without(accepted.spec, field.path.split('.'), { path, except: field.except });
      return { spec: value as T, dropped: [...accepted.dropped, ...paths.map((at) => warning(at, field.gate))] };
    },
    { spec, dropped: [] },
  );
}

function warning(path: string, gate: keyof Gates): Problem {
  const since = defaultSince[gate];
  const upgrade =
    since === undefined ? '' : `Kubernetes ${since} has it on; for an earlier cluster that has it on, add `;
  return changedField(path, `dropped: the feature gate ${gate} is off`, `${upgrade}--feature-gates ${gate}=true`);
}

interface Found {
  readonly value: unknown;
  /** Where the field was. */
  readonly paths: readonly string[];
}

interface Place {
  readonly path: string;
  readonly except: unknown;
}

/** The value without the field. An object that has no other fields is dropped too, as a hook without a handler. */
function without(value: unknown, keys: readonly string[], { path, except }: Place): Found {
  if (Array.isArray(value)) {
    const items = value.map((item, index) => without(item, keys, { path: `${path}[${index}]`, except }));
    const paths = items.flatMap((item) => item.paths);
    return { value: paths.length === 0 ? value : items.map((item) => item.value), paths };
  }
  const [key = '', ...rest] = keys;
  const inner = isObject(value) && Object.hasOwn(value, key) ? value[key] : undefined;
  if (!isObject(value) || isAbsent(inner) || (rest.length === 0 && inner === except)) return { value, paths: [] };
  const at = `${path}.${key}`;
  const found = rest.length === 0 ? { value: {}, paths: [at] } : without(inner, rest, { path: at, except });
  if (found.paths.length === 0) return { value, paths: [] };
  const { [key]: _, ...others } = value;
  return { value: isAbsent(found.value) ? others : { ...value, [key]: found.value }, paths: found.paths };
}

function isAbsent(value: unknown): boolean {
  return value === undefined || value === null || (typeof value === 'object' && Object.keys(value).length === 0);
}
