// Shortens text that is sent to an API server or into a URL, where half of a character is an error.

/** At most `length` UTF-16 code units. */
export function cutText(text: string, length: number): string {
  return text.length <= length ? text : text.slice(0, length).replace(/[\uD800-\uDBFF]$/, '');
}
