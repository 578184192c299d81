// Values of Go's string and rune literals. The functions return undefined if Go rejects the literal.
import { decodeUtf8 } from '../../std/utf8.ts';

/** The value of a quoted or raw string literal. */
export function unquote(literal: string): string | undefined {
  const quote = literal[0];
  const body = literal.slice(1, -1);
  if (quote === '`') return body.replaceAll('\r', '');
  if (quote === '"' && body.includes('\n')) return undefined;
  const points: number[] = [];
  for (let at = 0; at < body.length;) {
    const part = unquoteOne(body, at, quote ?? '');
    if (part === undefined) return undefined;
    points.push(...part.units);
    at = part.next;
  }
  return decode(points);
}

/** The code point of a rune literal such as 'a' or '\n'. */
export function unquoteRune(literal: string): number | undefined {
  const body = literal.slice(1, -1);
  const part = unquoteOne(body, 0, "'");
  if (part === undefined || part.next !== body.length || part.units.length !== 1) return undefined;
  const unit = part.units[0] ?? 0;
  return unit < 0 ? -unit - 1 : unit;
}

interface Part {
  /** Code points. A byte from a \x or octal escape is stored as -1 - byte. */
  readonly units: readonly number[];
  readonly next: number;
}

const simple: Readonly<Record<string, number>> = { a: 7, b: 8, f: 12, n: 10, r: 13, t: 9, v: 11, '\\': 92 };

function unquoteOne(body: string, at: number, quote: string): Part | undefined {
  const first = body.codePointAt(at);
  if (first === undefined || (body[at] === quote && quote !== '')) return undefined;
  if (body[at] !== '\\') return { units: [first], next: at + (first > 0xffff ? 2 : 1) };
  const letter = body[at + 1] ?? '';
  if (letter === quote) return { units: [letter.charCodeAt(0)], next: at + 2 };
  const plain = simple[letter];
  if (plain !== undefined) return { units: [plain], next: at + 2 };
  if (/[0-7]/.test(letter)) return escapeOf(body, at + 1, { digits: 3, base: 8, bytes: true });
  if (letter === 'x') return escapeOf(body, at + 2, { digits: 2, base: 16, bytes: true });
  if (letter === 'u') return escapeOf(body, at + 2, { digits: 4, base: 16, bytes: false });
  if (letter === 'U') return escapeOf(body, at + 2, { digits: 8, base: 16, bytes: false });
  return undefined;
}

interface Escape {
  readonly digits: number;
  readonly base: number;
  readonly bytes: boolean;
}

function escapeOf(body: string, at: number, { digits, base, bytes }: Escape): Part | undefined {
  const text = body.slice(at, at + digits);
  const legal = base === 8 ? /^[0-7]+$/ : /^[0-9a-fA-F]+$/;
  if (text.length !== digits || !legal.test(text)) return undefined;
  const value = Number.parseInt(text, base);
  if (bytes) return value > 255 ? undefined : { units: [-1 - value], next: at + digits };
  if (value > 0x10ffff || (value >= 0xd800 && value < 0xe000)) return undefined;
  return { units: [value], next: at + digits };
}

/** Joins code points and raw bytes. Consecutive bytes are decoded as UTF-8. */
function decode(units: readonly number[]): string {
  let text = '';
  for (let i = 0; i < units.length;) {
    const unit = units[i] ?? 0;
    if (unit >= 0) {
      text += String.fromCodePoint(unit);
      i++;
      continue;
    }
    const bytes: number[] = [];
    for (; (units[i] ?? 0) < 0; i++) bytes.push(-1 - (units[i] ?? 0));
    text += decodeUtf8(bytes);
  }
  return text;
}
