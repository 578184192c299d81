// Writes values as YAML. Import this file only when it is needed, because the package `yaml` is large. (In the bundle, a dynamic import of the
// package itself would have no named exports.)
import { Document, Scalar, visit } from 'yaml';
import { invisible, unicodeEscape } from '../../core/std/escape-controls.ts';

/**
 * One document, without line breaks in long texts and without aliases. Strings with invisible characters are quoted, so that these can be escaped.
 * So are those that kubectl and Helm would read as another type, such as `no`.
 */
export function yamlText(value: unknown): string {
  const document = new Document(value, { aliasDuplicateObjects: false, compat: 'yaml-1.1' });
  const text = document.toString({ lineWidth: 0 });
  if (text.search(invisible) < 0) return text;
  visit(document, {
    Scalar(_key, scalar) {
      if (String(scalar.value).search(invisible) >= 0) scalar.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return document.toString({ lineWidth: 0 }).replace(invisible, unicodeEscape);
}
