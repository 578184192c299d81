// The size of an injected pod's annotations.

import { maxAnnotationBytes } from '../../std/annotation-limit.ts';
import { type JsonObject, objectAt, textAt } from '../../std/json.ts';
import { encodeUtf8 } from '../../std/utf8.ts';
import type { Injection } from './rules.ts';

/** `before` and `after` are the metadata of the pod. */
export function annotationRefusals({ before, after }: Injection): readonly string[] {
  const bytes = annotationBytes(after);
  if (bytes <= maxAnnotationBytes || annotationBytes(before) > maxAnnotationBytes) return [];
  return [
    `the API server rejects the injected pod: its annotations have ${bytes} bytes, and at most ${maxAnnotationBytes} are allowed; shorten them`,
  ];
}

function annotationBytes(metadata: JsonObject): number {
  const annotations = objectAt(metadata, 'annotations');
  const texts = Object.keys(annotations).map((key) => key + (textAt(annotations, key) ?? ''));
  return encodeUtf8(texts.join('')).length;
}
