// Removes names and passwords from the addresses in a message.

/** Names and passwords stand before the host. */
export function withoutCredentials(text: string): string {
  return text.replace(/\/\/[^/]*@/g, '//');
}
