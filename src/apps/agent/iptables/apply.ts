// Changes the rules of iptables and ip6tables. The rules of both IP families are read before any is changed.
import {
  addMissingRules,
  type Change,
  earlierForwarding,
  type Family,
  type InterceptConfig,
  interceptRules,
  parseSavedRules,
  reconcileRules,
  removeRules,
} from '../../../core/sidecar/intercept/index.ts';
import type { Context } from '../part.ts';
import type { IptablesSettings } from './settings.ts';
import { selectIptables } from './variant.ts';

export interface IptablesRun extends Context {
  readonly settings: IptablesSettings;
  readonly config: InterceptConfig;
}

/** `add` adds missing rules and fails if there are others; `replace` also replaces others; `remove` removes all. */
type Mode = keyof typeof changes;
const changes = { add: addMissingRules, replace: reconcileRules, remove: removeRules };

interface Step {
  readonly program: string;
  readonly change: Change;
}

/** Returns false if the rules cannot be changed. The log then has the reason. */
export async function applyRules(run: IptablesRun, mode: Mode): Promise<boolean> {
  const { host, log, settings, config } = run;
  const steps: Step[] = [];
  for (const family of mode === 'remove' ? (['v4', 'v6'] as const) : config.families) {
    const iptables = await selectIptables(host, family, settings.binary);
    if (iptables !== undefined) {
      const [desired, saved] = [interceptRules(config, family), parseSavedRules(iptables.saved)];
      steps.push({ program: iptables.program, change: changes[mode](desired, saved) });
      if (mode !== 'remove') warnOfForwarding(run, earlierForwarding(desired, saved));
    } else {
      log(isNeeded(run, family) ? 'error' : 'debug', 'no iptables works here', { family });
      if (isNeeded(run, family)) return false;
    }
  }
  return !hasForeignContent(run, steps) && restoreRules(run, steps);
}

function warnOfForwarding({ log }: Context, rule: string | undefined): void {
  const hint = 'move that rule after the jump to ISTIO_INBOUND in the chain PREROUTING of the table nat';
  if (rule !== undefined) log('warn', 'connections that an earlier rule forwards bypass the proxy', { rule, hint });
}

/** Without iptables there are no rules of iptables to remove. */
function isNeeded({ settings, config }: IptablesRun, family: Family): boolean {
  return !settings.nativeNftables && config.families.includes(family);
}

function hasForeignContent({ log }: IptablesRun, steps: readonly Step[]): boolean {
  const what = steps.flatMap(({ change }) => (change.kind === 'conflict' ? change.conflicts : []));
  if (what.length === 0) return false;
  log('error', 'foreign content in chains of Istio: nothing was changed', { what, hint: '--reconcile replaces it' });
  return true;
}

async function restoreRules(run: IptablesRun, steps: readonly Step[]): Promise<boolean> {
  const { host, log, settings } = run;
  for (const { program, change } of steps) {
    if (change.kind !== 'restore') continue;
    if (settings.dryRun) host.print(`# ${program}-restore --noflush\n${change.text.trimEnd()}`);
    else if (!(await succeeds(run, `${program}-restore`, ['--noflush', '--wait', '30'], change.text))) return false;
  }
  if (!settings.nativeNftables && steps.every(({ change }) => change.kind === 'none')) log('info', 'nothing to change');
  return true;
}

/** Runs a program, and logs its failure. */
export async function succeeds(
  { host, log }: Context,
  program: string,
  args: readonly string[],
  stdin?: string,
): Promise<boolean> {
  const { status, stderr } = await host.processes.run(program, args, stdin);
  const command = [program, ...args].join(' ');
  const hint = status === 127 ? { hint: `this image has no ${program}: use one that is not distroless` } : {};
  if (status !== 0) log('error', 'a command failed', { command, status, problem: stderr.trim(), ...hint });
  return status === 0;
}
