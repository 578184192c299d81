// Strict parsing of RFC 3339 times. Date.parse alone accepts 30 February and returns 2 March.

const form = /^(\d{4})-(\d{2})-(\d{2})(?:[Tt]\d{2}:\d{2}:\d{2}(?:\.\d+)?(?:[Zz]|[-+]\d{2}:\d{2}))?$/;

/** Milliseconds since the Unix epoch of a timestamp in a Kubernetes object. Undefined for any other value. */
export function parseTimestamp(value: unknown): number | undefined {
  return typeof value === 'string' && value.includes(':') ? parseRfc3339(value) : undefined;
}

/** Milliseconds since the Unix epoch; a date alone means midnight UTC. Undefined if the text is not a time. */
export function parseRfc3339(text: string): number | undefined {
  const [, year, month, day] = form.exec(text) ?? [];
  if (day === undefined) return undefined;
  const ms = Date.parse(text);
  const noon = new Date(Date.UTC(Number(year), Number(month) - 1, Number(day), 12));
  return Number.isNaN(ms) || noon.getUTCDate() !== Number(day) ? undefined : ms;
}

/** In UTC and whole seconds, as Kubernetes writes times. */
export function formatRfc3339(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
}
