// The options of a connection from a given local address.

/** A name such as `localhost` must resolve to an address of the same family, as with Go's dialer. */
export function sourceOptions(localAddress: string | undefined): { localAddress?: string; family?: number } {
  return localAddress === undefined ? {} : { localAddress, family: localAddress.includes(':') ? 6 : 4 };
}
