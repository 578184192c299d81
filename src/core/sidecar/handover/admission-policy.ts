// Limits what an account that moves pods may write to the changes that bridge.ts, record.ts and publication.ts describe.
import {
  accountPolicy,
  isFieldSame,
  isMetadataSame,
  isSame,
  type MetadataKeys,
  type PolicyRules,
} from '../../std/account-policy.ts';
import { revisionKey } from '../../workload/index.ts';
import { credentialPath, sparePaths, startKey, startValue, writtenPaths } from './bridge.ts';
import { hasSameEnvironment, isControlPlane } from './bridge-environment.ts';
import { refreshKey } from './label-changes.ts';
import { bridgePrefix, proxyName } from './pod.ts';
import { publishedAtKey } from './publication.ts';
import { addressKey, recordKey } from './record.ts';
import { publishedForKey } from './restart.ts';
import { repositoryOf } from './same-image.ts';

export interface MoverPolicyOptions {
  /** Of the policy and its binding. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The user name of the account, such as `system:serviceaccount:fairway-system:fairway-move`. */
  readonly user: string;
  /** Images of proxies, or their beginnings up to `/`, `:` or `@`. */
  readonly images: readonly string[];
  /** Further metadata of pods that the account may change. */
  readonly otherKeys?: MetadataKeys | undefined;
}

/** The policy and its binding. */
export function moverPolicy(options: MoverPolicyOptions): ReturnType<typeof accountPolicy> {
  const { name, labels, user, images, otherKeys = { labels: [], annotations: [] } } = options;
  const isAllowedImage = allowedImage(images);
  const podChanges = { ...bridgeRules(isAllowedImage), ...bridgeRights(), ...podRules(isAllowedImage, otherKeys) };
  const rules = { ...podChanges, ...serviceRules() };
  const written = ['pods', 'pods/ephemeralcontainers', 'services'];
  const resources = { apiGroups: [''], operations: ['CREATE', 'UPDATE'], resources: written };
  return accountPolicy({ name, labels, user, resources, variables, rules });
}

const ephemeral = (pod: string): string => `${pod}.spec.?ephemeralContainers.orValue([])`;
const containers = (pod: string): string => `(${pod}.spec.containers + ${pod}.spec.?initContainers.orValue([]))`;

/** The API server evaluates a variable when a rule first uses it. */
const variables = [
  {
    name: 'updated',
    expression:
      'request.operation == "UPDATE" ? request.resource.resource + "/" + request.?subResource.orValue("") : "nothing"',
  },
  { name: 'proxies', expression: `${containers('variables.before')}.filter(c, c.name == "${proxyName}")` },
  {
    name: 'bridges',
    expression: `${ephemeral('variables.after')}.filter(c, !${ephemeral('variables.before')}.exists(o, o.name == c.name))`,
  },
];

const onUpdate =
  (resource: string) =>
  (condition: string): string =>
    `variables.updated != "${resource}" || (${condition})`;
const onPod = onUpdate('pods/');
const onService = onUpdate('services/');
const onBridges = (condition: string): string =>
  onUpdate('pods/ephemeralcontainers')(`variables.bridges.all(c, ${condition})`);
/** For a bridge `c` and the pod's own proxy `p`. */
const onBridgesAndProxy = (condition: string): string => onBridges(`variables.proxies.exists(p, ${condition})`);

/** What the API server adds to a bridge is included. Missing are, for example, `command`, `envFrom` and `targetContainerName`. */
const bridgeFields = [
  'name',
  'image',
  'imagePullPolicy',
  'args',
  'env',
  'securityContext',
  'volumeMounts',
  'resources',
  'terminationMessagePath',
  'terminationMessagePolicy',
];
const security = 'c.?securityContext.orValue({})';
const isUnprivileged = [
  `!${security}.?privileged.orValue(false)`,
  `!${security}.?allowPrivilegeEscalation.orValue(true)`,
  `${security}.?capabilities.?add.orValue([]).size() == 0`,
].join(' && ');
const dataMount = [
  `o.mountPath in ${JSON.stringify(sparePaths)} && o.name == m.name && m.mountPath in ${JSON.stringify(writtenPaths)}`,
  '!o.?readOnly.orValue(false) && m.?mountPropagation.orValue("None") == "None"',
].join(' && ');
const isMountedByProxy = `p.?volumeMounts.orValue([]).exists(o, o == m || ${dataMount})`;

function bridgeRules(isAllowedImage: string): PolicyRules {
  return {
    [`the name of an ephemeral container must start with ${bridgePrefix}`]: onBridges(
      `c.name.startsWith("${bridgePrefix}")`,
    ),
    'the image of an ephemeral container must be one of --image': onBridges(isAllowedImage),
    [`an ephemeral container may have only the fields ${bridgeFields.join(', ')}`]: onBridges(
      `c.all(k, k in ${JSON.stringify(bridgeFields)})`,
    ),
    // The kubelet mounts a file at this path, and copies that file or the log to the pod's status, which the account can read.
    'an ephemeral container must have the default termination message': onBridges(
      'c.terminationMessagePath == "/dev/termination-log" && c.terminationMessagePolicy == "File"',
    ),
  };
}

/** A bridge has no more rights than the pod's own proxy. */
function bridgeRights(): PolicyRules {
  return {
    'an ephemeral container must not be privileged, escalate privileges or add capabilities': onBridges(isUnprivileged),
    [`an ephemeral container must have the user and the securityContext of ${proxyName}`]: onBridgesAndProxy(
      isSame(security, 'p.?securityContext.orValue({})', ['readOnlyRootFilesystem']),
    ),
    [`an ephemeral container may mount only volumes of ${proxyName}, with the same rights`]: onBridgesAndProxy(
      `c.?volumeMounts.orValue([]).all(m, ${isMountedByProxy})`,
    ),
    // Without a volume, an agent would use other settings or root certificates.
    [`an ephemeral container must mount all paths of ${proxyName}, except for the credential socket`]:
      onBridgesAndProxy(
        `p.?volumeMounts.orValue([]).all(o, o.mountPath == "${credentialPath}" || c.?volumeMounts.orValue([]).exists(m, m.mountPath == o.mountPath))`,
      ),
    [`an ephemeral container must have the args and env of ${proxyName}, except for its ports, drain and control plane`]:
      onBridgesAndProxy(hasSameEnvironment),
  };
}

const address = (pod: string): string => `variables.${pod}.metadata.?annotations[?"${addressKey}"]`;

/** The API server itself does not let containers be added to a pod, or removed. */
function podRules(isAllowedImage: string, otherKeys: MetadataKeys): PolicyRules {
  const labels = [revisionKey, refreshKey, ...otherKeys.labels];
  const annotations = [addressKey, recordKey, startKey, ...otherKeys.annotations];
  const hasAllowedImage = `(c.image == o.image || c.name == "${proxyName}" && ${isAllowedImage})`;
  const isUnchanged = `o.name == c.name && ${hasAllowedImage} && ${isSame('o', 'c', ['image'])}`;
  return {
    'pods may be created only by dry runs': 'request.operation != "CREATE" || request.?dryRun.orValue(false)',
    [`of a pod's metadata, only ${[...labels, ...annotations].join(', ')} may change`]: onPod(
      isMetadataSame({ labels, annotations }),
    ),
    // It becomes a part of the bridge's configuration.
    [`the annotation ${startKey} must be ${startValue} or empty`]: onPod(
      `variables.after.metadata.?annotations[?"${startKey}"].orValue("") in ["${startValue}", ""]`,
    ),
    [`the annotation ${addressKey} must be HOST:PORT, and must not lead to a CA without the mesh's TLS`]: onPod(
      `!${address('after')}.hasValue() || ${address('after')} == ${address('before')} || variables.proxies.exists(p, ${isControlPlane(`${address('after')}.value()`)})`,
    ),
    [`of a pod's spec, only the image of ${proxyName} may change`]: onPod(
      isFieldSame('spec', ['containers', 'initContainers']),
    ),
    [`of a pod's containers, only the image of ${proxyName} may change, to one of --image`]: onPod(
      `${containers('variables.after')}.all(c, ${containers('variables.before')}.exists(o, ${isUnchanged}))`,
    ),
  };
}

function serviceRules(): PolicyRules {
  return {
    [`of a Service's metadata, only ${publishedForKey} and ${publishedAtKey} may change`]: onService(
      isMetadataSame({ labels: [publishedAtKey], annotations: [publishedForKey] }),
    ),
    "of a Service's spec, only publishNotReadyAddresses may change": onService(
      isFieldSame('spec', ['publishNotReadyAddresses']),
    ),
  };
}

/** `registry.example/proxyv2` allows its tags and digests, but not `registry.example/proxyv2-other`. */
function allowedImage(images: readonly string[]): string {
  const literal = (text: string): string => text.replace(/[.[\]]/g, String.raw`\$&`);
  const beginnings = images.map((image) => {
    if (/[/:@]$/.test(image)) return literal(image);
    // A repair changes the tag in front of a digest. That allows no further image, because the digest decides what runs.
    const [, digest] = image.split('@');
    const byDigest = `${literal(repositoryOf(image))}(:[^/@]+)?@`;
    if (digest !== undefined) return `${byDigest}${literal(digest)}(:|$)`;
    // Without a slash, the colon may belong to the port of a registry.
    return `${literal(image)}([/:@]|$)${image.includes('/') ? `|${byDigest}` : ''}`;
  });
  return `c.image.matches(${JSON.stringify(`^(${beginnings.join('|')})`)})`;
}
