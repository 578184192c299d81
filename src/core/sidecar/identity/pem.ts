// Splits, merges and writes PEM texts. It does not parse the certificates in them.
import { compareCodePoints } from '../../std/order.ts';

/** The search for END stops at the next five dashes. Otherwise a text with many BEGIN lines and no END would take quadratic time. */
const certificate = /-----BEGIN CERTIFICATE-----[^-]*(?:-(?!----)[^-]*)*-----END CERTIFICATE-----/g;

/** The certificates in a text, without the text around them. */
export function pemCertificates(text: string): readonly string[] {
  return text.match(certificate) ?? [];
}

/** Joins certificates into one file. */
export function pemFile(certificates: readonly string[]): string {
  return certificates.map((each) => `${each.trim()}\n`).join('');
}

/** The certificates of all texts, sorted and without duplicates, so that the same set always gives the same text. */
export function mergeRoots(texts: readonly string[]): string {
  return pemFile([...new Set(texts.flatMap(pemCertificates))].sort(compareCodePoints));
}

/** Encodes bytes as PEM. */
export function pem(label: string, bytes: Uint8Array): string {
  const lines = bytes.toBase64().match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
}
