// Chooses the proxy for a server by HTTPS_PROXY and NO_PROXY, as Go's httpproxy does for kubectl. Node's option `proxyEnv`
// has no CIDR ranges, also sends requests for this machine to the proxy, and would not apply to the library's WebSockets.
import { BlockList, isIP } from 'node:net';
import { UsageError } from '../../core/std/errors.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Undefined: connect directly. */
export function proxyFor({ protocol, hostname, port }: URL, env: Environment): string | undefined {
  const read = (name: string): string => env[name] || env[name.toLowerCase()] || '';
  const [proxy, usualPort] = protocol === 'https:' ? [read('HTTPS_PROXY'), '443'] : [read('HTTP_PROXY'), '80'];
  const host = hostname.replace(/^\[|\]$/g, '');
  if (proxy === '' || host === 'localhost') return undefined;
  const entries = ['127.0.0.0/8', '::1', ...read('NO_PROXY').toLowerCase().split(',')];
  if (entries.some((entry) => matches(entry.trim(), { host, port: port || usualPort }))) return undefined;
  return withScheme(proxy);
}

const withScheme = (address: string): string => (address.includes('://') ? address : `http://${address}`);

/**
 * The value for Node's option `proxyEnv`. Adds a missing scheme, and drops SOCKS proxies, which Node does not support.
 * It checks the addresses first, because Node's own error shows the password.
 * @throws UsageError if the address of a proxy is invalid
 */
export function nodeProxyEnv(env: Environment): Environment {
  const checked = { ...env };
  for (const name of ['HTTPS_PROXY', 'https_proxy', 'HTTP_PROXY', 'http_proxy']) {
    if (!env[name]) continue;
    const url = parseProxy(env[name], name);
    checked[name] = url.protocol.startsWith('socks') ? undefined : url.href;
  }
  return checked;
}

/** @throws UsageError that names `source`, but not the address with its password */
export function parseProxy(address: string, source: string): URL {
  const url = URL.parse(withScheme(address));
  if (url !== null && isProxyAddress(url)) return url;
  throw new UsageError(`${source} is not the address of a proxy`, {
    hint: 'write http://USER:PASSWORD@HOST:PORT, and percent-encode special characters in the password',
  });
}

/** A password with `#`, `?` or `/` can give a valid URL, whose host is the user's name. */
function isProxyAddress({ protocol, username, password, pathname, search, hash }: URL): boolean {
  try {
    decodeURIComponent(`${username}:${password}`);
    return /^(?:https?|socks\w*):$/.test(protocol) && !`${pathname}${search}${hash}`.includes('@');
  } catch {
    return false;
  }
}

/** `example.com` matches this name and those below it; `.example.com` and `*.example.com` match only those below it. */
function matches(entry: string, { host, port }: { readonly host: string; readonly port: string }): boolean {
  if (entry === '*') return true;
  const [, name = entry, onlyPort = port] = /^\[(.+)\]:(\d+)$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? [];
  if (name === '' || onlyPort !== port) return false;
  if (isIP(host) !== 0) return isInRange(host, name);
  const domain = name.replace(/^\*\./, '.');
  return domain.startsWith('.') ? host.endsWith(domain) : `.${host}`.endsWith(`.${domain}`);
}

/** `range` is an address or a CIDR range. Any other text contains no address. */
function isInRange(address: string, range: string): boolean {
  const [family, allBits] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, first = '', bits = allBits] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  if (isIP(first) !== isIP(address) || Number(bits) > allBits) return false;
  const list = new BlockList();
  list.addSubnet(first, Number(bits), family);
  return list.check(address, family);
}
