// The names of HTTP/1.1 headers as Go's client writes them. Some small servers accept no other case.

/** For example, `user-agent` becomes `User-Agent`. */
export function canonicalHeaders<T>(headers: Readonly<Record<string, T>>): Record<string, T> {
  const canonical = (name: string): string => name.replace(/(?<=^|-)[a-z]/g, (letter) => letter.toUpperCase());
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [canonical(name), value]));
}
