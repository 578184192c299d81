/** Whether an HTTP status means that the server is overloaded or has an error, so that it says nothing about the request. */
export function isBusyOrFailing(status: number): boolean {
  return status === 429 || status >= 500;
}
