// The result of a connection or request that has failed.

/** If all addresses of a name fail, the error has no message of its own. */
export function failure(error: unknown): { readonly kind: 'failed'; readonly problem: string } {
  const cause: unknown = error instanceof AggregateError && error.message === '' ? error.errors[0] : error;
  return { kind: 'failed', problem: cause instanceof Error ? cause.message : String(cause) };
}
