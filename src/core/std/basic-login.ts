// HTTP's basic authentication (RFC 7617) for the name and the password in a URL.

/**
 * The value of the header `Authorization`; undefined without a login. A `%` that starts no escape stays, as in curl.
 * @param url its parts are percent-encoded ASCII, as in the class URL
 */
export function basicLogin(url: { readonly username: string; readonly password: string }): string | undefined {
  if (url.username === '' && url.password === '') return undefined;
  const parts = `${url.username}:${url.password}`.match(/%[\da-f]{2}|./gi) ?? [];
  const bytes = Uint8Array.from(parts, (part) =>
    part.length === 1 ? part.charCodeAt(0) : Number.parseInt(part.slice(1), 16),
  );
  return `Basic ${bytes.toBase64()}`;
}

/** Whether an address has an @ after its host. A password may then contain / or ?, so any part of the address may be secret. */
export function hasUnclearHost(address: string): boolean {
  return /(?<!file):\/\/[^/\\?#]*[/\\?#].*@/s.test(address);
}
