// Limits the size of pods. The admission server injects one pod after the other, and the API server sends pods before it
// validates them: without a limit one pod could block all others for minutes.
import { isObject, type JsonObject, type JsonValue, nameOf, textAt } from '../../std/json.ts';
import { nestsBeyond } from '../../std/nesting.ts';
import { countNumberKeys, isNumberKey } from '../../std/number-keys.ts';
import { pluralize } from '../../std/pluralize.ts';
import { encodeUtf8 } from '../../std/utf8.ts';
import { probersVariable } from '../../workload/index.ts';
import { containersOf } from './container.ts';
import { InjectError } from './error.ts';

/** Large real pods have a size of 4000. Injecting the largest allowed pod takes less than half a second. */
const maxSize = 15_000;

/** The length of a text that takes as long as one field. Some annotations contain lists and maps. */
const textLength = 64;
const annotationLength = 4;

/** The least size of a list item: templates copy a list for each item that they append, however small it is. */
const minItemSize = 3;

/** A key that is a number needs much memory. */
const numberKeySize = 50;

/** Functions that read the values of annotations are recursive. */
const maxLevels = 100;

/**
 * @param templates how many templates are merged with the pod, one after the other
 * @throws InjectError if the pod or one of its annotations is too large, or two containers have the same name
 */
export function checkSize(pod: JsonObject, templates: number): void {
  const size = sizeOf(pod);
  const limit = Math.floor(maxSize / Math.max(1, templates));
  if (size > limit)
    throw new InjectError(
      `the pod is too large: it has ${size} fields, and at most ${limit} can be injected with ${pluralize(templates, 'template')}`,
    );
  checkContainers(pod);
  for (const list of ['containers', 'initContainers'] as const) checkNames(containersOf(pod, list));
}

/** Rejects duplicate names. Otherwise each of these containers would get a copy of the same saved probes. */
function checkNames(containers: readonly JsonObject[]): void {
  for (const [name, { length }] of Map.groupBy(containers, nameOf))
    if (length > 1) throw new InjectError(`${length} containers have the name ${JSON.stringify(name)}`);
}

/** Several steps search all containers for each container. */
const maxContainers = 500;

/** Warnings repeat these texts for each port, probe and hook. Valid ones are much shorter. */
const maxLengths = [
  ['name', 253],
  ['image', 1024],
] as const;

/** @throws InjectError if the pod has too many containers, or one with a name or an image that is too long */
export function checkContainers(pod: JsonObject): void {
  const containers = [...containersOf(pod, 'initContainers'), ...containersOf(pod, 'containers')];
  if (containers.length > maxContainers)
    throw new InjectError(
      `the pod is too large: it has ${containers.length} containers, and at most ${maxContainers} are allowed`,
    );
  for (const [field, maxLength] of maxLengths)
    if (containers.some((container) => (textAt(container, field) ?? '').length > maxLength))
      throw new InjectError(`the ${field} of a container has more than ${maxLength} characters`);
}

/** Templates render less than this for ordinary pods, which are not checked a second time. */
const usualLength = 40_000;

/**
 * Limits the result of a template. Istio's templates write texts of the pod without quotes, so one text can become many fields.
 * @param length that of the rendered text
 * @throws InjectError if the result is too large
 */
export function checkRenderedSize(
  patch: JsonObject,
  { length, templates }: { length: number; templates: number },
): void {
  if (length * templates > usualLength) checkSize(patch, templates);
  else checkContainers(patch);
}

interface Copy {
  /** The copied parts of the pod, in the plural. */
  readonly of: string;
  /** The variable or annotation that gets the text. */
  readonly into: string;
  readonly maxBytes: number;
}

/**
 * Limits a part of the pod that the injector copies as JSON. Escapes can make it, and so the answer, eight times as large.
 * @throws InjectError if the text is too large
 */
export function limitCopy(text: string, { of, into, maxBytes }: Copy): string {
  const bytes = text.length * 3 <= maxBytes ? text.length : encodeUtf8(text).length;
  if (bytes <= maxBytes) return text;
  throw new InjectError(`${of} are too large: as JSON they have ${bytes} bytes, and ${into} can have ${maxBytes}`);
}

/** The number of fields and list items; a long text counts as several. */
function sizeOf(value: JsonValue): number {
  if (typeof value === 'string')
    return value.length < textLength ? 1 : 1 + Math.floor(escapedLength(value) / textLength);
  if (typeof value !== 'object' || value === null) return 1;
  let size = 1;
  if (Array.isArray(value)) for (const item of value) size += sizeOfItem(item);
  else for (const key in value) size += sizeOfMember(key, value[key] ?? null);
  return size;
}

function sizeOfItem(item: JsonValue): number {
  const isParsed = isObject(item) && parsedVariables.includes(nameOf(item));
  return (
    Math.max(minItemSize, sizeOf(item)) + (isParsed ? sizeOfAnnotation(nameOf(item), textAt(item, 'value') ?? '') : 0)
  );
}

/** A second injection parses these variables of the proxy, so they count like annotations. */
const parsedVariables = [probersVariable, 'ISTIO_PROMETHEUS_ANNOTATIONS'];

/** The injector copies probes and containers into JSON texts, where Go writes some characters as six (`\u003c`), or as two. */
function escapedLength(text: string): number {
  const count = (characters: RegExp): number => text.length - text.replace(characters, '').length;
  return text.length + 5 * count(/[<>&\p{C}\p{Zl}\p{Zp}]+/gu) + count(/["\\]+/g);
}

/** Annotations that the injector parses. Those for Prometheus can have any character as a separator. */
const parsedKey = /istio.io.|^prometheus.io.|^fairway\.dev\/proxy|cni\.cncf\.io\/networks$/s;

function sizeOfMember(key: string, value: JsonValue): number {
  const isAnnotation = typeof value === 'string' && parsedKey.test(key);
  const ofKey = isNumberKey(key) ? numberKeySize : Math.floor(key.length / textLength);
  return ofKey + (isAnnotation ? sizeOfAnnotation(key, value) : sizeOf(value));
}

function sizeOfAnnotation(key: string, text: string): number {
  if (nestsBeyond(text, maxLevels)) throw new InjectError(`the value of ${key} has more than ${maxLevels} levels`);
  return 1 + Math.floor(text.length / annotationLength) + numberKeySize * countNumberKeys(text);
}
