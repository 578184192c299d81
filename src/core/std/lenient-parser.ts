// Options of Node's HTTP client for probes. Go's client, and so the kubelet, accepts lines without CR and long headers.

/** Only for a request that has its own connection, so that no second response can be smuggled. */
export const lenientParser = { insecureHTTPParser: true, maxHeaderSize: 2 ** 20 } as const;
