// The injector derives the drain deadline from the grace period. If the shutdown guard runs after the injector, it must raise both.
import { formatDuration, parseDurationMs } from '../../../std/duration.ts';
import { asList, asObject, textAt } from '../../../std/json.ts';
import { injectionStatusKey, proxyName } from '../../../workload/index.ts';
import { type PatchOperation, setMember } from '../mutator.ts';
import type { Subject } from '../subject.ts';

export function raiseDrainDeadline(subject: Subject, seconds: number): readonly PatchOperation[] {
  if (subject.stateAt('template', ['metadata', 'annotations', injectionStatusKey]) !== 'scalar') return [];
  return ['containers', 'initContainers'].flatMap((list) => {
    const proxy = pathOfNamed(subject, ['spec', list], proxyName);
    const variable = proxy && pathOfNamed(subject, [...proxy, 'env'], 'FAIRWAY_DRAIN_DEADLINE');
    if (variable === undefined) return [];
    const ms = parseDurationMs(textAt(asObject(subject.at('template', variable)), 'value') ?? '');
    if (ms === undefined) return [];
    return setMember(subject, 'template', [...variable, 'value'], formatDuration(ms + 1000 * seconds));
  });
}

function pathOfNamed(subject: Subject, list: readonly string[], name: string): readonly string[] | undefined {
  const index = asList(subject.at('template', list)).findIndex((each) => asObject(each)['name'] === name);
  return index === -1 ? undefined : [...list, String(index)];
}
