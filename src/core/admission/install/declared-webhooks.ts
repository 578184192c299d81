// The injectors' webhooks of a Helm release. Helm cannot create them in time: they reject pods while no server answers.
// So its chart declares them in an annotation, and the server copies them into `webhooks` when all replicas can answer.
import { type Json, readYaml } from '../../formats/yaml/index.ts';

/** Its value is a list of webhooks as YAML, without `caBundle`. */
export const declaredWebhooksKey = 'fairway.dev/webhooks';

interface Webhook {
  readonly name: string;
  readonly clientConfig: object;
}

interface Configuration {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly webhooks?: readonly Webhook[];
}

/** The declared webhooks, if the configuration does not have them yet. @throws YamlError */
export function missingWebhooks(configuration: unknown, caBundle: string): readonly Webhook[] | undefined {
  const declared = declaredIn(configuration);
  if (declared === undefined || includes((configuration as Configuration).webhooks, declared as unknown as Json))
    return undefined;
  return declared.map((webhook) => ({ ...webhook, clientConfig: { ...webhook.clientConfig, caBundle } }));
}

/**
 * Whether the configuration must keep a webhook until another one has it. This happens when the default revision changes.
 * Without that webhook, pods would start without a sidecar.
 * @param all the server's configurations; an unreadable one is undefined, and counts as a possible successor
 * @throws YamlError
 */
export function awaitsSuccessor(configuration: unknown, all: readonly unknown[]): boolean {
  const actualIn = (each: unknown) => (each as Configuration).webhooks ?? [];
  const namesWithout = (some: readonly Webhook[], others: readonly Webhook[]): readonly string[] =>
    some.map(({ name }) => name).filter((name) => !others.some((other) => other.name === name));
  const leaving = namesWithout(actualIn(configuration), declaredIn(configuration) ?? []);
  const awaits = (each: unknown, name: string): boolean =>
    each === undefined || namesWithout(declaredIn(each) ?? [], actualIn(each)).includes(name);
  return leaving.some((name) => all.some((each) => awaits(each, name)));
}

function declaredIn(configuration: unknown): readonly Webhook[] | undefined {
  const text = (configuration as Configuration).metadata?.annotations?.[declaredWebhooksKey];
  return text === undefined ? undefined : (readYaml(text) as unknown as readonly Webhook[]);
}

/** Whether `actual` is `expected`, or has further fields: API servers add defaults, and AKS appends exclusions to each `namespaceSelector`. */
function includes(actual: unknown, expected: Json, mayGrow = false): boolean {
  if (typeof expected !== 'object' || expected === null) return actual === expected;
  if (typeof actual !== 'object' || actual === null) return false;
  if (Array.isArray(expected) && !mayGrow && (actual as readonly unknown[]).length !== expected.length) return false;
  return Object.entries(expected).every(([key, value]) =>
    includes(
      (actual as Record<string, unknown>)[key],
      value,
      key === 'namespaceSelector' || (mayGrow && key === 'matchExpressions'),
    ),
  );
}

interface Deployment {
  readonly metadata: { readonly generation?: number };
  readonly spec: { readonly replicas?: number };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly updatedReplicas?: number;
    readonly availableReplicas?: number;
    readonly terminatingReplicas?: number;
  };
}

/** Whether all pods of a Deployment are available and have its current template. */
export function isRolledOut(deployment: unknown): boolean {
  const { metadata, spec, status = {} } = deployment as Deployment;
  const { replicas = 0, updatedReplicas, availableReplicas, terminatingReplicas = 0 } = status;
  const isObserved = status.observedGeneration === metadata.generation;
  const counts = [updatedReplicas, availableReplicas, spec.replicas];
  return isObserved && replicas > 0 && terminatingReplicas === 0 && counts.every((count) => count === replicas);
}
