// Shortens the texts of a log line. They can come from a pod, so that a tenant could otherwise fill the log with a few dry runs.

const longest = 2000;

export function shortFields(fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const entries = Object.entries(fields).map(([key, value]) => [
    key,
    typeof value === 'string' && value.length > longest ? `${value.slice(0, longest)}…` : value,
  ]);
  return Object.fromEntries(entries);
}
