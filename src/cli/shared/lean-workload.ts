// A workload of a cluster, with the fields that are used: containers and managedFields need ten times the memory of the rest.
import { type OwnerRecord, ownerRecord } from '../../core/admission/review/index.ts';
import { asObject, type JsonObject, type JsonValue, valueAt, withoutUndefined } from '../../core/std/json.ts';
import { injectedRevision, pinnedImageOf, proxyRevision, textMap } from '../../core/workload/index.ts';
import type { Named } from './list-objects.ts';

export interface Workload extends Named {
  readonly kind: string;
  /** What Krispr remembers of it. */
  readonly record: OwnerRecord | undefined;
  readonly pinnedImage?: string | undefined;
  /** The revision of a proxy that its template contains. */
  readonly templateProxy?: string | undefined;
  readonly spec?: {
    readonly replicas?: number;
    /** Of a Rollout whose template is in another workload. */
    readonly workloadRef?: unknown;
    readonly paused?: boolean;
    readonly podManagementPolicy?: string;
    readonly updateStrategy?: { readonly type?: string; readonly rollingUpdate?: { readonly partition?: number } };
    readonly selector?: { readonly matchLabels?: Readonly<Record<string, string>> };
    readonly template?: {
      readonly metadata?: Partial<Named['metadata']>;
      readonly spec?: { readonly hostNetwork?: boolean; readonly terminationGracePeriodSeconds?: number | bigint };
    };
  };
  readonly status?: {
    /** The number of pods of a DaemonSet. */
    readonly desiredNumberScheduled?: number;
    readonly currentRevision?: string;
    readonly updateRevision?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

/** `path` is that of the pod template. */
export function leanWorkload(
  object: JsonObject,
  type: { readonly group: string; readonly kind: string },
  path: readonly string[],
): Workload {
  const { managedFields: _, ...metadata } = asObject(object['metadata']);
  const { template: _template, jobTemplate, ...spec } = asObject(object['spec']);
  const template = asObject(valueAt<JsonValue>(object, path));
  const { hostNetwork, os, nodeSelector, terminationGracePeriodSeconds } = asObject(template['spec']);
  const lean = {
    metadata: template['metadata'],
    spec: withoutUndefined({ hostNetwork, os, nodeSelector, terminationGracePeriodSeconds }),
  };
  return {
    kind: type.kind,
    metadata,
    spec: { ...spec, template: lean },
    status: object['status'],
    pinnedImage: pinnedImageOf(template),
    // `istioctl kube-inject` annotates the Job of a CronJob instead of its pod.
    templateProxy: proxyRevision(metadataOf(template)) ?? injectedRevision(metadataOf(asObject(jobTemplate))),
    record: ownerRecord(type, object),
  } as unknown as Workload;
}

function metadataOf({ metadata }: JsonObject) {
  const { labels, annotations } = asObject(metadata);
  return { labels: textMap(labels), annotations: textMap(annotations) };
}
