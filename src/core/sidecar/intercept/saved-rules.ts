// Reads the output of iptables-save.
import type { Ruleset } from './rules.ts';

/** The texts of the rules, by table and chain. */
export type SavedRules = ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>;

/** Ignores comments, counters and unknown lines. */
export function parseSavedRules(text: string): SavedRules {
  const tables = new Map<string, Map<string, string[]>>();
  let chains = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const [, mark, name = '', rest = ''] = /^(\*|:|-A )(\S+)(?: (.*))?$/.exec(line.trim()) ?? [];
    if (mark === '*') {
      chains = new Map();
      tables.set(name, chains);
    } else if (mark === ':') chains.set(name, []);
    else if (mark !== undefined) chains.set(name, [...(chains.get(name) ?? []), rest]);
  }
  return tables;
}

export function isOwnChain(name: string): boolean {
  return name.startsWith('ISTIO_');
}

/**
 * The first rule of another program that forwards inbound connections before Istio's jump sees them, as Docker does for published ports.
 * A missing jump counts as the last rule, because it is added there.
 */
export function earlierForwarding(desired: Ruleset, saved: SavedRules): string | undefined {
  const isJump = (rule: string): boolean => rule.endsWith('-j ISTIO_INBOUND');
  const planned = desired.get('nat')?.get('PREROUTING') ?? [];
  if (!planned.some(({ text }) => isJump(text))) return undefined;
  const chains = saved.get('nat');
  const seen = new Set<string>();
  const forwards = (rule: string): boolean => {
    const target = /(?:^| )-[jg] (\S+)/.exec(rule)?.[1] ?? '';
    if (seen.has(target)) return false;
    seen.add(target);
    return target === 'DNAT' || (chains?.get(target)?.some(forwards) ?? false);
  };
  const rules = chains?.get('PREROUTING') ?? [];
  const jump = rules.findIndex(isJump);
  return (jump === -1 ? rules : rules.slice(0, jump)).find(forwards);
}
