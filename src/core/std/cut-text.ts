// Shortens text that is sent to an API server or into a URL, where half of a character is an error.
import { detachText } from './detach.ts';

/** At most `length` UTF-16 code units. The result does not keep the long text in memory. */
export function cutText(text: string, length: number): string {
  return text.length <= length ? text : detachText(text.slice(0, length).replace(/[\uD800-\uDBFF]$/, ''));
}
