// Decodes Base64 (RFC 4648) more leniently than `Uint8Array.fromBase64`.

export const base64Alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Skips padding and all other characters outside the alphabet. A last character that gives no whole byte is skipped too. */
export function fromBase64(text: string): readonly number[] {
  const letters = text.replace(/[^A-Za-z0-9+/]/g, '');
  return [...Uint8Array.fromBase64(letters.length % 4 === 1 ? letters.slice(0, -1) : letters)];
}
