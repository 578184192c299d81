/** Longer texts are cut, because a name from a manifest can have any length. */
const maxLength = 2000;

/**
 * Makes untrusted text, such as names from manifests, safe for one line of a terminal or a log. It escapes control
 * characters, line separators, bidirectional marks and invisible characters (`\u000a`), and cuts very long texts.
 * Otherwise a name could start a new line with a CI command (`::add-mask::`), send escape sequences to a terminal, or look
 * like another name.
 */
export function escapeControls(text: string): string {
  const rest = text.length - maxLength;
  const shown = rest > 0 ? `${text.slice(0, maxLength)}… (${rest} more characters)` : text;
  return shown.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, unicodeEscape);
}

/** The same for a text whose line breaks are our own. */
export function escapeLines(text: string): string {
  return text.split('\n').map(escapeControls).join('\n');
}

/** Characters that strings in JSON and YAML may have, but that a terminal interprets or does not show. */
export const invisible = /[\u007f-\u009f\p{Cf}\p{Zl}\p{Zp}]/gu;

/** `\u` and the four hexadecimal digits of each UTF-16 code unit. */
export function unicodeEscape(char: string): string {
  let escaped = '';
  for (let i = 0; i < char.length; i++) escaped += `\\u${char.charCodeAt(i).toString(16).padStart(4, '0')}`;
  return escaped;
}
