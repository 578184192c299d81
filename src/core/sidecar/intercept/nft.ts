// Translates the rules of `rules.ts` for `nft`. The tables contain nothing else, so a change replaces them in one
// transaction, and a removal deletes them. Their names are Istio's (tools/istio-nftables).
import type { Family, InterceptConfig } from './config.ts';
import { interceptRules, type Ruleset, type Table } from './rules.ts';

export type NftChains = ReadonlyMap<string, readonly string[]>;
export type NftRules = ReadonlyMap<Table, NftChains>;

const tables: readonly Table[] = ['nat', 'mangle', 'raw'];

/** The declarations of the base chains, which the kernel calls. */
const hooks: Readonly<Record<Table, Readonly<Record<string, string>>>> = {
  nat: { prerouting: 'type nat hook prerouting priority -100', output: 'type nat hook output priority -100' },
  mangle: { prerouting: 'type filter hook prerouting priority -150', output: 'type route hook output priority -150' },
  raw: { prerouting: 'type filter hook prerouting priority -300', output: 'type filter hook output priority -300' },
};

/** The rules for all IP families. Rules that are equal for IPv4 and IPv6 appear once. */
export function nftRules(config: InterceptConfig): NftRules {
  const [first = new Map(), second = new Map()] = config.families.map((family) => translated(config, family));
  return new Map(
    tables.map((table) => {
      const [one, other] = [first.get(table) ?? new Map(), second.get(table) ?? new Map()];
      const names = new Set([...one.keys(), ...other.keys()]);
      return [table, new Map([...names].map((name) => [name, merged(one.get(name) ?? [], other.get(name) ?? [])]))];
    }),
  );
}

/** The input of `nft -f` that replaces the tables. */
export function nftText(rules: NftRules): string {
  return tables.map((table) => `${removal(table)}${tableText(table, rules.get(table) ?? new Map())}`).join('');
}

/** The input of `nft -f` that deletes the tables. It succeeds if they do not exist. */
export const nftRemoval = tables.map(removal).join('');

/** Istio's tables in the output of `nft list tables`. */
export function nftTablesIn(listed: string): readonly string[] {
  const lines = listed.split('\n');
  return tables.map((table) => `table inet ${nameOf(table)}`).filter((line) => lines.includes(line));
}

function nameOf(table: Table): string {
  return `istio-proxy-${table}`;
}

/** Adds the table first, because deleting a missing table fails. */
function removal(table: Table): string {
  return `add table inet ${nameOf(table)}\ndelete table inet ${nameOf(table)}\n`;
}

function tableText(table: Table, chains: NftChains): string {
  const rules = [...chains].flatMap(([chain, list]) => list.map((rule) => ({ chain, rule })));
  if (rules.length === 0) return '';
  const jumps = rules.flatMap(({ rule }) => / jump (\S+)$/.exec(rule)?.[1] ?? []);
  const names = new Set([...rules.map(({ chain }) => chain), ...jumps]);
  const heads = [...names].map((name) => {
    const hook = hooks[table][name];
    return `add chain inet ${nameOf(table)} ${name}${hook === undefined ? '' : ` { ${hook} ; policy accept ; }`}`;
  });
  const lines = rules.map(({ chain, rule }) => `add rule inet ${nameOf(table)} ${chain} ${rule}`);
  return [`add table inet ${nameOf(table)}`, ...heads, ...lines, ''].join('\n');
}

function translated(config: InterceptConfig, family: Family): NftRules {
  const rules: Ruleset = interceptRules(config, family);
  return new Map(
    [...rules].map(([table, chains]) => [
      table,
      new Map([...chains].map(([name, list]) => [chainName(name), list.map(({ text }) => nftRule(text, family))])),
    ]),
  );
}

function chainName(name: string): string {
  return name.toLowerCase().replaceAll('_', '-');
}

/** Merges two lists. A rule that both have appears once, and the order within each list stays the same. */
function merged(one: readonly string[], other: readonly string[]): readonly string[] {
  const result: string[] = [];
  let at = 0;
  for (const rule of one) {
    const found = other.indexOf(rule, at);
    if (found < 0) result.push(rule);
    else {
      result.push(...other.slice(at, found), rule);
      at = found + 1;
    }
  }
  return [...result, ...other.slice(at)];
}

/** Translates one rule of `rules.ts`. @throws Error for options that `rules.ts` does not use. */
export function nftRule(text: string, family: Family): string {
  const words = text.split(' ');
  const parts: string[] = [];
  const state = { protocol: '', negated: false, module: '' };
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === '!') state.negated = true;
    else if (word === '-j') return [...withProtocol(parts, state.protocol), target(words, family)].join(' ');
    else if (word === '-m') state.module = words.shift() ?? '';
    else if (word === '-p') state.protocol = words.shift() ?? '';
    else {
      parts.push(match(word, words.shift() ?? '', { ...state, family }));
      state.negated = false;
    }
  }
  throw new Error(`this rule has no target: ${text}`);
}

/** A port match implies the protocol; without one, a match of the protocol is added. */
function withProtocol(parts: readonly string[], protocol: string): readonly string[] {
  const isImplied = protocol === '' || parts.some((part) => part.startsWith(`${protocol} `));
  return isImplied ? parts : [`meta l4proto ${protocol}`, ...parts];
}

interface Matching {
  readonly family: Family;
  readonly protocol: string;
  readonly negated: boolean;
  /** The value of the latest `-m`. */
  readonly module: string;
}

function match(flag: string, value: string, { family, protocol, negated, module }: Matching): string {
  const is = negated ? '!= ' : '';
  const ip = family === 'v4' ? 'ip' : 'ip6';
  switch (flag) {
    case '-i':
    case '-o':
      return `${flag === '-i' ? 'iifname' : 'oifname'} ${is}"${value.replace(/\+$/, '*')}"`;
    case '-s':
    case '-d':
      return `${ip} ${flag === '-s' ? 'saddr' : 'daddr'} ${is}${value}`;
    case '--dport':
    case '--sport':
      return `${protocol} ${flag.slice(2)} ${is}${value.replace(':', '-')}`;
    case '--dports':
      return `${protocol} dport ${is}{ ${value.replaceAll(',', ', ')} }`;
    case '--uid-owner':
    case '--gid-owner':
      return `meta ${flag === '--uid-owner' ? 'skuid' : 'skgid'} ${is}${value}`;
    case '--mark':
      return `${module === 'connmark' ? 'ct' : 'meta'} mark ${is}${value}`;
    case '--ctstate':
      return `ct state ${is}${value.toLowerCase()}`;
    default:
      throw new Error(`nft has no translation of ${flag}`);
  }
}

/** With a counter, as in Istio's rules. */
function target([name = '', ...options]: readonly string[], family: Family): string {
  const value = options[1] ?? '';
  switch (name) {
    case 'RETURN':
    case 'DROP':
    case 'ACCEPT':
      return `counter ${name.toLowerCase()}`;
    case 'REDIRECT':
      return `counter redirect to :${value}`;
    case 'MARK':
      return `counter meta mark set ${value}`;
    case 'CT':
      return `counter ct zone set ${value}`;
    case 'CONNMARK':
      return options[0] === '--save-mark' ? 'counter ct mark set meta mark' : 'counter meta mark set ct mark';
    case 'TPROXY': {
      const [mark = ''] = (options[3] ?? '').split('/');
      return `tproxy ${family === 'v4' ? 'ip' : 'ip6'} to :${value} meta mark set ${mark} counter accept`;
    }
    default:
      return `counter jump ${chainName(name)}`;
  }
}
