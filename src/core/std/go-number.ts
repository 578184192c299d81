// Go's integer and float literals as values (go.dev/ref/spec#Integer_literals). The parsers return undefined if Go
// rejects the literal.

const minInt = -(2n ** 63n);
const maxInt = 2n ** 63n - 1n;

/** A Go integer literal (0x, 0o, 0b, leading 0, underscores) within 64 bits. */
export function parseInteger(text: string): bigint | undefined {
  const value = integerOf(text);
  return value === undefined || value < minInt || value > maxInt ? undefined : value;
}

function integerOf(text: string): bigint | undefined {
  const negative = text.startsWith('-');
  const digits = /^[+-]/.test(text) ? text.slice(1) : text;
  if (!/^(?:0[xX](?:_?[0-9a-fA-F])+|0[bB](?:_?[01])+|0[oO]?(?:_?[0-7])+|0|[1-9](?:_?[0-9])*)$/.test(digits))
    return undefined;
  const plain = digits.replaceAll('_', '').toLowerCase();
  const octal = /^0[0-7]/.test(plain) ? `0o${plain.slice(1)}` : plain;
  const value = BigInt(octal);
  return negative ? -value : value;
}

/** A Go float literal, decimal or hexadecimal, that is finite. */
export function parseFloat64(text: string): number | undefined {
  const plain = text.replaceAll('_', '');
  if (
    text.includes('_') &&
    !/^[+-]?0[xX]/.test(text) &&
    !/^[+-]?\d+(?:_\d+)*(?:\.\d*(?:_\d+)*)?(?:[eE][+-]?\d+)?$/.test(text)
  ) {
    return undefined;
  }
  const hex = /^([+-]?)0[xX]([0-9a-fA-F]*)(?:\.([0-9a-fA-F]*))?[pP]([+-]?\d+)$/.exec(plain);
  if (hex !== null) return hexFloat(hex);
  if (!/^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/.test(plain)) return undefined;
  const value = Number(plain);
  return Number.isFinite(value) ? value : undefined;
}

function hexFloat([, sign, whole = '', fraction = '', power = '0']: RegExpExecArray): number | undefined {
  if (whole === '' && fraction === '') return undefined;
  const value = Number(BigInt(`0x${whole}${fraction}`)) * 2 ** (Number(power) - 4 * fraction.length);
  if (!Number.isFinite(value)) return undefined;
  return sign === '-' ? -value : value;
}
