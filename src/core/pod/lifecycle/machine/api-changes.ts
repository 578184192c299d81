// Changes through the API: binding, deletion, eviction, edits of spec and metadata, conditions of other writers (pkg/registry/core/pod:
// strategy.go, storage/eviction.go). The API object changes at once; the pod worker syncs the pod afterwards.
import { deletionOutcome, notNegative } from '../control-plane/deletion.ts';
import type { Container, ObjectMeta, Pod, PodCondition, PodSpec } from '../pod.ts';
import { deleteIfDone } from './delete-if-done.ts';
import { detectResize } from './resize-containers.ts';
import { terminateIfRequested } from './sync-pod.ts';
import { containers, emitEvent, requestSync, type TransitionContext } from './transition-context.ts';
import { removeApi, setStatus, writeApi, writeStatus } from './update-status.ts';

/** Binds the pod to its node. A pod is bound once, and only without scheduling gates. */
export function bind(context: TransitionContext, nodeName: string): void {
  const { state, nowMs } = context;
  if (state.worker !== 'unbound' || state.gone || hasGates(state.api.spec)) return;
  const scheduled: PodCondition = {
    type: 'PodScheduled',
    status: 'True',
    lastTransitionTime: Math.floor(nowMs / 1000) * 1000,
  };
  const others = state.api.status.conditions.filter(({ type }) => type !== 'PodScheduled');
  const status = { ...state.api.status, conditions: [...others, scheduled] };
  emitEvent(context, {
    type: 'Normal',
    reason: 'Scheduled',
    message: `Successfully assigned ${state.api.metadata.namespace ?? 'default'}/${state.api.metadata.name} to ${nodeName}`,
  });
  writeApi(context, { ...state.api, spec: { ...state.api.spec, nodeName }, status }, 'bind');
  beginWork(context);
}

/** The kubelet starts to sync the pod. */
export function beginWork(context: TransitionContext): void {
  const { state, nowMs } = context;
  state.worker = 'syncing';
  state.cached = state.api.status;
  state.workerStatus = state.api.status;
  requestSync(context, nowMs);
}

export function hasGates(spec: PodSpec): boolean {
  return (spec.schedulingGates?.length ?? 0) > 0;
}

export function deletePod(context: TransitionContext, requested: number | undefined): void {
  const { state, nowMs } = context;
  if (state.gone) return;
  const verdict = deletionOutcome(state.api, requested, nowMs);
  if (verdict.kind === 'ignore') return;
  const { metadata } = state.api;
  if (verdict.kind === 'remove') {
    const deletionTimestamp = metadata.deletionTimestamp ?? Math.floor(nowMs / 1000) * 1000;
    update(context, { metadata: { ...metadata, deletionTimestamp, deletionGracePeriodSeconds: 0 } }, 'delete');
    removeApi(context, 'delete');
  } else {
    const generation = (metadata.generation ?? 1) + (verdict.first ? 1 : 0);
    const { deletionTimestamp, graceSeconds } = verdict;
    const marked = { ...metadata, generation, deletionTimestamp, deletionGracePeriodSeconds: graceSeconds };
    update(context, { metadata: marked }, 'delete');
  }
  if (state.worker === 'unbound') state.worker = 'finished';
  terminateIfRequested(context);
  deleteIfDone(context);
}

/** A granted eviction sets DisruptionTarget, then deletes the pod. */
export function evictByApi(context: TransitionContext, requested: number | undefined): void {
  const message = 'Eviction API: evicting';
  setCondition(context, { type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI', message });
  deletePod(context, requested);
}

export function updateSpec(context: TransitionContext, spec: PodSpec): void {
  const { state, policy } = context;
  if (state.gone) return;
  const grace = spec.terminationGracePeriodSeconds;
  const stored = grace === undefined ? spec : { ...spec, terminationGracePeriodSeconds: notNegative(grace) };
  const desired: PodSpec = { ...stored, nodeName: state.api.spec.nodeName ?? spec.nodeName };
  if (JSON.stringify(desired) === JSON.stringify(state.api.spec)) return;
  const generation = (state.api.metadata.generation ?? 1) + 1;
  const before = state.api.spec;
  update(context, { spec: desired, metadata: { ...state.api.metadata, generation } }, 'spec');
  detectResize(context, before);
  if (state.worker === 'unbound' && policy.autoBind) bind(context, policy.nodeName);
}

export function updateMetadata(context: TransitionContext, change: Pick<ObjectMeta, 'labels' | 'annotations'>): void {
  if (context.state.gone) return;
  const { metadata } = context.state.api;
  const labels = change.labels ?? metadata.labels;
  const annotations = change.annotations ?? metadata.annotations;
  update(context, { metadata: { ...metadata, labels, annotations } }, 'metadata');
}

/** Ignores a container whose name exists already: names are unique, and an ephemeral container cannot be changed. */
export function addEphemeralContainer(context: TransitionContext, container: Container): void {
  const { spec } = context.state.api;
  if (containers(context).byName.has(container.name)) return;
  updateSpec(context, { ...spec, ephemeralContainers: [...(spec.ephemeralContainers ?? []), container] });
}

/** Writes a change of spec or metadata, updates the worker's copy and requests a sync. */
function update(context: TransitionContext, change: Partial<Pod>, why: string): void {
  const { state, nowMs } = context;
  writeApi(context, { ...state.api, ...change }, why);
  state.workerStatus = state.api.status;
  requestSync(context, nowMs);
}

/** Replaces or adds a condition of another writer. */
export function setCondition(context: TransitionContext, condition: PodCondition): void {
  const { state, nowMs } = context;
  if (state.gone) return;
  const old = state.api.status.conditions.find(({ type }) => type === condition.type);
  const same = old?.status === condition.status;
  const lastTransitionTime = same ? old.lastTransitionTime : Math.floor(nowMs / 1000) * 1000;
  const written = { ...condition, lastTransitionTime };
  const conditions =
    old === undefined
      ? [...state.api.status.conditions, written]
      : state.api.status.conditions.map((each) => (each === old ? written : each));
  changeConditions(context, conditions);
}

export function removeCondition(context: TransitionContext, type: string): void {
  const kept = context.state.api.status.conditions.filter((condition) => condition.type !== type);
  if (kept.length < context.state.api.status.conditions.length) changeConditions(context, kept);
}

function changeConditions(context: TransitionContext, conditions: readonly PodCondition[]): void {
  const { state, nowMs } = context;
  writeApi(context, { ...state.api, status: { ...state.api.status, conditions } }, 'condition');
  if (state.worker === 'unbound') return;
  writeStatus(context);
  if (state.worker === 'syncing') requestSync(context, nowMs);
}

/** PodGC sets a terminal phase, then deletes the object. */
export function collect(context: TransitionContext, disruptionTarget: boolean): void {
  const { state } = context;
  if (state.gone) return;
  if (disruptionTarget) {
    const message = 'PodGC: node no longer exists';
    setCondition(context, { type: 'DisruptionTarget', status: 'True', reason: 'DeletionByPodGC', message });
  }
  const { phase } = state.api.status;
  if (phase !== 'Succeeded' && phase !== 'Failed') {
    writeApi(context, { ...state.api, status: { ...state.api.status, phase: 'Failed' } }, 'podgc');
    setStatus(context, { ...state.cached, phase: 'Failed' });
  }
  deletePod(context, 0);
}
