// Labels and removes the sandboxes of `fairway pod run`.
import { runStateOf } from '../pod-runtime/run-name.ts';
import type { CriClient } from './client.ts';
import { RuntimeService } from './generated/api_pb.js';

/** Label of the sandboxes and containers of all runs. */
const fairwayLabel = { 'fairway.dev/runtime': 'pod-run' };
const runLabel = 'fairway.dev/owner';

export interface Cleaned {
  readonly removed: number;
  /** Sandboxes that were kept, because their run is in another PID namespace. */
  readonly elsewhere: number;
}

export function labelsOf(run: string): Readonly<Record<string, string>> {
  return { ...fairwayLabel, [runLabel]: run };
}

/** Removes the sandboxes of runs that have ended. */
export async function removeLeftovers(client: CriClient): Promise<Cleaned> {
  const { items } = await client.call(RuntimeService.method.listPodSandbox, {
    filter: { labelSelector: fairwayLabel },
  });
  const sandboxes = items.map(({ id, labels }) => ({ id, state: runStateOf(labels[runLabel] ?? '') }));
  const ended = sandboxes.filter(({ state }) => state === 'ended');
  await Promise.all(ended.map(({ id }) => removeSandbox(client, id)));
  return { removed: ended.length, elsewhere: sandboxes.filter(({ state }) => state === 'elsewhere').length };
}

/** Removes all sandboxes of one run, including those without a pod object. */
export async function removeAllOf(client: CriClient, run: string): Promise<void> {
  await removeUnknown(client, labelsOf(run), []);
}

/** Removes the sandboxes with these labels, except the known ones. A request without an answer can still create a sandbox, and its name then blocks the next attempt. */
export async function removeUnknown(
  client: CriClient,
  labelSelector: Readonly<Record<string, string>>,
  known: readonly string[],
): Promise<void> {
  const { items } = await client.call(RuntimeService.method.listPodSandbox, { filter: { labelSelector } });
  await Promise.all(items.filter(({ id }) => !known.includes(id)).map(({ id }) => removeSandbox(client, id)));
}

/**
 * Stops a sandbox with its containers, releases its address and removes its records. CRI does not report an error if it
 * is already gone.
 */
export async function removeSandbox(client: CriClient, podSandboxId: string): Promise<void> {
  await client.call(RuntimeService.method.stopPodSandbox, { podSandboxId });
  await client.call(RuntimeService.method.removePodSandbox, { podSandboxId });
}
