// Computes the changes from the existing rules to the desired ones, as input of `iptables-restore --noflush`. Each table
// is changed in one transaction, so that packets never see an incomplete table. Istio deletes and recreates the rules, or
// adds them again (tools/istio-iptables/pkg/capture/run.go).
import { canonicalRule } from './canonical.ts';
import type { Chains, Rule, Ruleset } from './rules.ts';
import { isOwnChain, type SavedRules } from './saved-rules.ts';

export type Change =
  | { readonly kind: 'none' }
  | { readonly kind: 'restore'; readonly text: string }
  /** The ISTIO_ chains, or the jumps to them, differ from the desired rules. Nothing is changed. */
  | { readonly kind: 'conflict'; readonly conflicts: readonly string[] };

type SavedChains = ReadonlyMap<string, readonly string[]>;

interface TableRules {
  readonly table: string;
  readonly desired: Chains;
  readonly saved: SavedChains;
}

/** Adds missing rules in the right order and changes no existing ones; or returns the conflicts. */
export function addMissingRules(desired: Ruleset, saved: SavedRules): Change {
  const tables = tablesOf(desired, saved);
  const conflicts = tables.flatMap(conflictsIn);
  return conflicts.length > 0 ? { kind: 'conflict', conflicts } : restore(tables.map(additions));
}

/** Replaces the content of the ISTIO_ chains. Rules of other programs stay, and so does their order with Istio's. */
export function reconcileRules(desired: Ruleset, saved: SavedRules): Change {
  if (addMissingRules(desired, saved).kind === 'none') return { kind: 'none' };
  return restore(tablesOf(desired, saved).map(replacement));
}

/** Deletes the ISTIO_ chains and the jumps to them, also those of another configuration. Jumps are deleted first. */
export function removeRules(desired: Ruleset, saved: SavedRules): Change {
  return restore([...saved.keys()].map((table) => removal(rulesOf(table, desired, saved))));
}

/** Whether there are rules of Istio's interception, of any configuration. */
export function hasInterceptionRules(saved: SavedRules): boolean {
  return [...saved.values()].some(hasIstioRules);
}

function restore(transactions: readonly string[]): Change {
  const text = transactions.join('');
  return text === '' ? { kind: 'none' } : { kind: 'restore', text };
}

/** The desired tables, and other tables with Istio's rules from an earlier configuration. */
function tablesOf(desired: Ruleset, saved: SavedRules): readonly TableRules[] {
  const withIstioRules = [...saved].filter(([, chains]) => hasIstioRules(chains)).map(([table]) => table);
  return [...new Set([...desired.keys(), ...withIstioRules])].sort().map((table) => rulesOf(table, desired, saved));
}

function rulesOf(table: string, desired: ReadonlyMap<string, Chains>, saved: SavedRules): TableRules {
  return { table, desired: desired.get(table) ?? new Map(), saved: saved.get(table) ?? new Map() };
}

function hasIstioRules(chains: SavedChains): boolean {
  return [...chains].some(([name, rules]) => isOwnChain(name) || rules.some(leadsToOwnChain));
}

function additions({ table, desired, saved }: TableRules): string {
  const created = [...desired.keys()].filter((name) => isOwnChain(name) && !saved.has(name));
  const steps = [...desired].flatMap(([name, rules]) => missingSteps(name, rules, saved.get(name) ?? []));
  return transaction(table, created, steps);
}

function replacement({ table, desired, saved }: TableRules): string {
  const old = [...saved.keys()].filter(isOwnChain);
  const matching = [...desired.keys()].filter(isOwnChain);
  const steps = [
    ...deletions(desired, saved),
    ...matching.flatMap((name) => (desired.get(name) ?? []).map(({ text }) => `-A ${name} ${text}`)),
    ...[...desired]
      .filter(([name]) => !isOwnChain(name))
      .flatMap(([name, rules]) => addedAgain(name, rules, saved.get(name) ?? [])),
    ...old.filter((name) => !matching.includes(name)).map((name) => `-X ${name}`),
  ];
  return transaction(table, [...new Set([...old, ...matching])], steps);
}

function removal({ table, desired, saved }: TableRules): string {
  const old = [...saved.keys()].filter(isOwnChain);
  return transaction(table, old, [...deletions(desired, saved), ...old.map((name) => `-X ${name}`)]);
}

/** Declares chains, which empties existing ones, and applies the steps. iptables-restore does this atomically. */
function transaction(table: string, declared: readonly string[], steps: readonly string[]): string {
  if (declared.length + steps.length === 0) return '';
  return [`*${table}`, ...declared.map((name) => `:${name} - [0:0]`), ...steps, 'COMMIT', ''].join('\n');
}

/** Deletes Istio's rules from built-in chains. */
function deletions(desired: Chains, saved: SavedChains): string[] {
  return [...saved]
    .filter(([name]) => !isOwnChain(name))
    .flatMap(([name, rules]) =>
      rules.filter((rule) => isIstioRule(rule, desired.get(name) ?? [])).map((rule) => `-D ${name} ${rule}`),
    );
}

function conflictsIn({ table, desired, saved }: TableRules): string[] {
  return [...saved].flatMap(([name, rules]) => {
    const planned = (desired.get(name) ?? []).map(({ text }) => canonicalRule(text));
    if (isOwnChain(name) && !desired.has(name)) return [`${table} ${name}`];
    const found = isOwnChain(name) ? ownChainConflicts(rules, planned) : builtInConflicts(rules, planned);
    return found.map((conflict) => `${table} ${name}: ${conflict}`);
  });
}

/** An ISTIO_ chain may only contain planned rules, in their order. */
function ownChainConflicts(rules: readonly string[], planned: readonly string[]): string[] {
  if (isSubsequence(rules.map(canonicalRule), planned)) return [];
  return [rules.find((rule) => !planned.includes(canonicalRule(rule))) ?? 'order'];
}

/** A built-in chain may also contain rules of other programs, but no other jumps to ISTIO_ chains. */
function builtInConflicts(rules: readonly string[], planned: readonly string[]): string[] {
  const unplanned = rules.filter((rule) => leadsToOwnChain(rule) && !planned.includes(canonicalRule(rule)));
  const matching = rules.map(canonicalRule).filter((rule) => planned.includes(rule));
  return [...unplanned.slice(0, 1), ...(isSubsequence(matching, planned) ? [] : ['order'])];
}

function isSubsequence(part: readonly string[], sequence: readonly string[]): boolean {
  let at = 0;
  for (const item of sequence) if (at < part.length && part[at] === item) at++;
  return at === part.length;
}

/** Inserts the missing rules so that all are in order. Positions take the earlier steps into account. */
function missingSteps(chain: string, rules: readonly Rule[], found: readonly string[]): string[] {
  const existing = found.map(canonicalRule);
  const steps: string[] = [];
  let at = 0;
  for (const [i, { text, place }] of rules.entries()) {
    const position = existing.indexOf(canonicalRule(text), at);
    if (position !== -1) {
      at = position + 1;
      continue;
    }
    const next = rules
      .slice(i + 1)
      .map((rule) => existing.indexOf(canonicalRule(rule.text), at))
      .find((index) => index !== -1);
    const target = place === 'first' ? at : (next ?? existing.length);
    steps.push(target === existing.length ? `-A ${chain} ${text}` : `-I ${chain} ${target + 1} ${text}`);
    existing.splice(target, 0, canonicalRule(text));
    at = target + 1;
  }
  return steps;
}

/**
 * Adds Istio's rules to a built-in chain after `deletions`. They keep their place among those of other programs: after the DNAT rule of
 * a published Docker port, for example, connections would bypass the proxy.
 */
function addedAgain(chain: string, rules: readonly Rule[], found: readonly string[]): string[] {
  const isForeign = (rule: string): boolean => !isIstioRule(rule, rules);
  const [first, last] = [rules.filter(({ place }) => place === 'first'), rules.filter(({ place }) => place === 'last')];
  const prepended = new Set(first.map(({ text }) => canonicalRule(text)));
  const jump = found.findIndex((rule) => leadsToOwnChain(rule) && !prepended.has(canonicalRule(rule)));
  const before = (jump === -1 ? found : found.slice(0, jump)).filter(isForeign).length;
  const isAtEnd = before === found.filter(isForeign).length;
  return [
    ...first.map(({ text }, i) => `-I ${chain} ${i + 1} ${text}`),
    ...last.map(({ text }, i) =>
      isAtEnd ? `-A ${chain} ${text}` : `-I ${chain} ${first.length + before + i + 1} ${text}`,
    ),
  ];
}

function isIstioRule(rule: string, desired: readonly Rule[]): boolean {
  return (
    leadsToOwnChain(rule) ||
    isTproxyMark(rule) ||
    desired.some(({ text }) => canonicalRule(text) === canonicalRule(rule))
  );
}

function leadsToOwnChain(rule: string): boolean {
  return /(?:^| )-[jg] ISTIO_/.test(rule);
}

/**
 * TPROXY needs rules in built-in chains that do not jump to an ISTIO_ chain: they save, restore or set the marks 1337
 * and 1338.
 */
function isTproxyMark(rule: string): boolean {
  return /--mark 0x539\b.*-j (?:CONNMARK|RETURN)\b|-j MARK --set-xmark 0x53a\b/.test(rule);
}
