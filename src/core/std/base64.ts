// Base64 (RFC 4648, with padding). Core has neither Buffer nor btoa.

export const base64Alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Encodes bytes, without line breaks. */
export function base64(bytes: Uint8Array | readonly number[]): string {
  let encoded = '';
  for (let i = 0; i < bytes.length; i += 3) {
    const [a = 0, b, c] = bytes.slice(i, i + 3);
    const group = (a << 16) | ((b ?? 0) << 8) | (c ?? 0);
    encoded += base64Alphabet.charAt(group >> 18) + base64Alphabet.charAt((group >> 12) & 63);
    encoded += b === undefined ? '=' : base64Alphabet.charAt((group >> 6) & 63);
    encoded += c === undefined ? '=' : base64Alphabet.charAt(group & 63);
  }
  return encoded;
}

/** Decodes bytes, and skips padding and all other characters outside the alphabet. */
export function fromBase64(text: string): readonly number[] {
  const bytes: number[] = [];
  let [group, bits] = [0, 0];
  for (const char of text.replace(/[^A-Za-z0-9+/]/g, '')) {
    group = ((group << 6) | base64Alphabet.indexOf(char)) & 0xffffff;
    bits += 6;
    if (bits >= 8) {
      bits -= 8;
      bytes.push((group >> bits) & 0xff);
    }
  }
  return bytes;
}
