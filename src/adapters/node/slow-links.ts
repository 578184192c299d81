// If a name has several addresses, the runtime gives up each but the last after 250 or 500 ms. Round trips between continents take longer.

/** Options of a connection. The time is enough for a lost SYN. An address that never answers delays each connection by it. */
export const slowLinks = { autoSelectFamilyAttemptTimeout: 2500 } as const;
