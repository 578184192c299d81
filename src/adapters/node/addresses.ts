// The addresses of this machine or pod, without loopback and link-local ones.
import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';

type Entry = readonly [device: string, address: string];

export function addresses(except: readonly string[] = []): readonly string[] {
  const usable = (entries: readonly Entry[]): readonly string[] =>
    entries
      .filter(([device]) => !except.includes(device))
      .map(([, address]) => address)
      .filter((address) => !/^(?:fe[89ab][0-9a-f]:|169\.254\.|127\.|::1$|::$|0\.0\.0\.0$)/i.test(address))
      .map((address) => address.replace(/^::ffff:(?=\d+\.)/i, ''));
  const found = usable(withCarrier());
  return found.length > 0 ? found : usable(ofIpv6Table());
}

function withCarrier(): readonly Entry[] {
  return Object.entries(networkInterfaces()).flatMap(([device, all = []]) =>
    all.filter(({ internal }) => !internal).map(({ address }): Entry => [device, address]),
  );
}

const ipv6Table = '/proc/net/if_inet6';

/** Node omits interfaces that have no carrier yet. Without an address, a pod with IPv6 only would get rules for IPv4 only. */
function ofIpv6Table(): readonly Entry[] {
  const text = existsSync(ipv6Table) ? readFileSync(ipv6Table, 'utf8') : '';
  return Array.from(text.matchAll(/^([\da-f]{32}) .* (?!lo$)(\S+)$/gm), ([, digits = '', device = '']) => {
    const { hostname } = new URL(`http://[${digits.replace(/.{4}(?!$)/g, '$&:')}]`);
    return [device, hostname.slice(1, -1)];
  });
}
