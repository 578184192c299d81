// The options of a connection from a given local address.
import { lookup as lookupName } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { slowLinks } from './slow-links.ts';

const loopback = [
  { address: '127.0.0.1', family: 4 },
  { address: '::1', family: 6 },
] as const;

/** `localhost` needs no lookup. Lookups share a few threads, so it would wait behind those that hang while DNS is down. */
const lookup: LookupFunction = (name, options, done) => {
  if (name !== 'localhost') return lookupName(name, options, done);
  const { address, family } = loopback[options.family === 6 ? 1 : 0];
  const all = options.family ? [{ address, family }] : [...loopback];
  process.nextTick(() => (options.all ? done(null, all) : done(null, address, family)));
};

/** A name must resolve to an address of the same family, as with Go's dialer. */
export function sourceOptions(localAddress: string | undefined): {
  localAddress?: string;
  family?: number;
  lookup: LookupFunction;
} {
  const usual = { lookup, ...slowLinks };
  return localAddress === undefined ? usual : { ...usual, localAddress, family: localAddress.includes(':') ? 6 : 4 };
}
