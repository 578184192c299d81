// Loads rollouts.yml, fairway.yml and rollouts.lock, and loads them again after each edit. An edit that makes them
// invalid is logged and counted, and the last valid rules stay in use.
import { noRules, type ReadRules, type RuleFiles, readRules } from '../../core/admission/review/index.ts';
import { unnamedCluster } from '../../core/rollout/fleet/index.ts';
import { SpecError } from '../../core/std/errors.ts';
import type { Log } from '../../ports/log.ts';
import { followFiles } from './follow-files.ts';
import type { Metrics } from './metrics.ts';

export interface RulePorts {
  readonly ruleFiles: () => Promise<RuleFiles>;
  /** Registers a callback for changes. Without it, changes are found by polling only. */
  readonly onRuleFiles?: (changed: () => void) => void;
  /** The cluster's name in fairway.yml; absent: the settings of the whole fleet apply. */
  readonly clusterName?: string | undefined;
  readonly nowMs: () => number;
  readonly log: Log;
}

interface RuleOptions extends RulePorts {
  readonly metrics: Pick<Metrics, 'rulesBroken' | 'rulesLoaded'>;
  readonly pollMs: number;
  /** Start with invalid files too. Until they are valid, Krispr changes no pod. */
  readonly startsWithoutRules?: boolean;
}

export interface FollowedRules {
  /** The last valid rules. */
  readonly current: () => ReadRules;
  /** How often `current` has changed. */
  readonly version: () => number;
  /** Adds a callback for changes of `current`. Callbacks run one after another. */
  readonly onChange: (callback: (rules: ReadRules) => Promise<void> | void) => void;
  readonly stop: () => void;
}

/** @throws SpecError if the files are invalid at the start, unless `startsWithoutRules` */
export async function followRules(options: RuleOptions): Promise<FollowedRules> {
  const { ruleFiles, onRuleFiles, metrics, pollMs, log } = options;
  const files = await ruleFiles();
  const first = loadRules(files, options);
  if (first.kind === 'invalid' && options.startsWithoutRules !== true) throw new SpecError(first.problems);
  let current = first.kind === 'valid' ? first.value : noRules(files, options.clusterName);
  let version = 0;
  const callbacks: ((rules: ReadRules) => Promise<void> | void)[] = [];
  const following = followFiles({
    read: ruleFiles,
    current: files,
    intervalMs: pollMs,
    subscribe: onRuleFiles,
    onChange: async (changed) => {
      const loaded = loadRules(changed, options);
      if (loaded.kind === 'invalid') return;
      current = loaded.value;
      version++;
      for (const callback of callbacks) await callback(current);
    },
    onError: (error) => {
      metrics.rulesBroken.set(1);
      log.error({ error: String(error) }, 'cannot read the rules; the last valid ones stay in use');
    },
  });
  return {
    current: () => current,
    version: () => version,
    onChange: (callback) => void callbacks.push(callback),
    stop: following.stop,
  };
}

function loadRules(files: RuleFiles, { clusterName, metrics, nowMs, log }: RuleOptions): ReturnType<typeof readRules> {
  const loaded = readRules(files, clusterName);
  const unnamed = loaded.kind === 'valid' ? unnamedCluster(clusterName, loaded.value.fleet) : [];
  metrics.rulesBroken.set(loaded.kind === 'invalid' || unnamed.length > 0 ? 1 : 0);
  for (const problem of [...loaded.problems, ...unnamed]) log.warn({ ...problem }, 'problem in the rules');
  if (loaded.kind === 'invalid') return loaded;
  metrics.rulesLoaded.set(nowMs() / 1000);
  log.info({}, 'rules loaded');
  return loaded;
}
