// Brings iptables rules into one form, so that equal rules can be found. The variants of iptables-save print the same
// rule differently: implied matches, hexadecimal numbers, default masks, another order of options.
import { ipAddressBytes } from '../../std/ip-address.ts';

/** `text` is a rule without `-A CHAIN`. */
export function canonicalRule(text: string): string {
  const options = optionsOf(text.trim().split(/\s+/));
  const kept = options.filter(({ name, value }) => !(name === '-m' && implied.has(value)) && !isDefault(name, value));
  return kept
    .map(({ not, name, value }) => `${not ? '! ' : ''}${longName.get(name) ?? name} ${valueOf(name, value)}`.trim())
    .sort()
    .join(' ');
}

interface Option {
  readonly not: boolean;
  readonly name: string;
  readonly value: string;
}

/** Match modules that a rule implies by its protocol or options. */
const implied: ReadonlySet<string> = new Set(['tcp', 'udp', 'owner', 'mark', 'connmark', 'conntrack', 'multiport']);
const longName = new Map([
  ['--to-port', '--to-ports'],
  ['--set-mark', '--set-xmark'],
]);

function optionsOf(words: readonly string[]): Option[] {
  const options: Option[] = [];
  for (let i = 0; i < words.length; i++) {
    const not = words[i] === '!';
    if (not) i++;
    const name = words[i] ?? '';
    const next = words[i + 1];
    const hasValue = next !== undefined && next !== '!' && !next.startsWith('-');
    options.push({ not, name, value: hasValue ? next : '' });
    if (hasValue) i++;
  }
  return options;
}

function isDefault(name: string, value: string): boolean {
  if (name === '-s' || name === '-d') return value.endsWith('/0');
  if (name === '--dport') return value === '0:65535';
  if (name === '--on-ip') return value === '0.0.0.0' || value === '::';
  return (name === '--nfmask' || name === '--ctmask') && value === '0xffffffff';
}

function valueOf(name: string, value: string): string {
  switch (name) {
    case '--mark':
    case '--set-mark':
    case '--set-xmark':
    case '--tproxy-mark':
      return value.replace(/\/0xffffffff$/, '').replace(/^0x[0-9a-f]+$/i, (hex) => String(Number.parseInt(hex, 16)));
    case '-s':
    case '-d':
      return canonicalRange(value);
    case '--ctstate':
      return value.split(',').sort().join(',');
    default:
      return value;
  }
}

/** Clears the host bits, writes all bits of the address, and always adds the prefix length. */
function canonicalRange(range: string): string {
  const [address = '', length] = range.split('/');
  const bytes = ipAddressBytes(address);
  if (bytes === undefined) return range;
  const bits = [...bytes].map((byte) => byte.toString(2).padStart(8, '0')).join('');
  const kept = length === undefined ? bits.length : Number(length);
  return `${bits.slice(0, kept)}/${kept}/${bits.length}`;
}
