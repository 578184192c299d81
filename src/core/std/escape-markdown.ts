// Untrusted text in Markdown for GitHub: comments of pull requests and job summaries.
import { escapeControls } from './escape-controls.ts';

const maxNameLength = 300;

/**
 * Text that GitHub shows as it is, also in a table. A zero-width space after `@`, `#`, `:`, `www` and `GH` keeps names from notifying
 * people, linking to issues and becoming links.
 */
export function markdownText(text: string): string {
  return escapeControls(text)
    .replace(/[\\`*_{}[\]<>|#~&$]/g, '\\$&')
    .replace(/@|#(?=\d)|:(?=\/\/)|www(?=\.)|GH(?=-\d)/gi, '$&&#8203;');
}

/** A name or pattern as code, also in a table. Characters with a meaning in Markdown become entities, because code has no other escapes. */
export function markdownCode(name: string): string {
  const shown = escapeControls(name.length > maxNameLength ? `${name.slice(0, maxNameLength)}…` : name);
  return /[`|]|^\s|\s$|^$/.test(shown) ? htmlCode(shown) : `\`${shown}\``;
}

/** Text as code in a block of HTML, such as `<summary>`, where a backslash escapes nothing. */
export function htmlCode(text: string): string {
  return `<code>${escapeControls(text).replace(/[^\p{L}\p{N} ,()/-]/gu, (char) => `&#${char.codePointAt(0)};`)}</code>`;
}
