// Kubernetes quantities ("100m", "1.5Gi", "2e3") as exact integers of nano-units, so that two spellings of one amount
// compare equal.

const form = /^([+-]?)(\d+(?:\.\d*)?|\.\d+)(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?\d+)?$/;
const decimalExponent: Readonly<Record<string, number>> = {
  n: 0,
  u: 3,
  m: 6,
  '': 9,
  k: 12,
  M: 15,
  G: 18,
  T: 21,
  P: 24,
  E: 27,
};
const binaryPower: Readonly<Record<string, bigint>> = { Ki: 1n, Mi: 2n, Gi: 3n, Ti: 4n, Pi: 5n, Ei: 6n };
/** A larger exponent would make 10^exponent too slow to compute. */
const maxExponent = 30;
/** Longer numbers are slow to convert. */
const maxLength = 100;

/** Nano-units of a quantity, rounded up as Kubernetes does below a nano-unit; undefined if the text is not a quantity. */
export function parseQuantity(text: string): bigint | undefined {
  const found = text.length > maxLength ? null : form.exec(text);
  if (found === null) return undefined;
  const [, sign = '', digits = '', suffix = ''] = found;
  const scale = scaleOf(suffix);
  if (scale === undefined) return undefined;
  const [whole = '', fraction = ''] = digits.split('.');
  const divisor = 10n ** BigInt(fraction.length + Math.max(0, -scale.exponent));
  const amount = BigInt(`${whole}${fraction}`) * scale.factor * 10n ** BigInt(Math.max(0, scale.exponent));
  const rounded = (amount + divisor - 1n) / divisor;
  return sign === '-' ? -rounded : rounded;
}

function scaleOf(suffix: string): { readonly factor: bigint; readonly exponent: number } | undefined {
  const power = binaryPower[suffix];
  if (power !== undefined) return { factor: 1024n ** power, exponent: 9 };
  const exponent = decimalExponent[suffix] ?? Number(suffix.slice(1)) + 9;
  return Math.abs(exponent) > maxExponent ? undefined : { factor: 1n, exponent };
}

const decimalSuffixes: readonly string[] = ['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'];
const binarySuffixes: readonly string[] = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];
const unit = 1_000_000_000n;

/** Kubernetes' canonical text of nano-units: `500m`, `2`, `64Mi`, `2e3`. */
export function formatQuantity(nano: bigint, notation: 'decimal' | 'binary' | 'exponent'): string {
  if (nano === 0n) return '0';
  const magnitude = nano < 0n ? -nano : nano;
  if (notation === 'binary' && magnitude >= 1024n * unit && nano % unit === 0n) return formatBinary(nano / unit);
  const { amount, steps } = reduce(nano, 1000n, decimalSuffixes.length - 1);
  if (notation !== 'exponent') return `${amount}${decimalSuffixes[steps]}`;
  const power = 3 * steps - 9;
  return power === 0 ? String(amount) : `${amount}e${power}`;
}

function formatBinary(value: bigint): string {
  const { amount, steps } = reduce(value, 1024n, binarySuffixes.length - 1);
  return `${amount}${binarySuffixes[steps]}`;
}

/** Divides up to `maxSteps` times, as long as there is no remainder. */
function reduce(value: bigint, by: bigint, maxSteps: number): { readonly amount: bigint; readonly steps: number } {
  let [amount, steps] = [value, 0];
  while (steps < maxSteps && amount % by === 0n) {
    amount /= by;
    steps++;
  }
  return { amount, steps };
}
