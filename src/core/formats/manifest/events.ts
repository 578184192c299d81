// Gets the events of a document from js-yaml, and corrects them where kubectl reads the text differently.
import { COLLECTION_STYLE, EVENT_ID, type Event, parseEvents, SCALAR_STYLE, type YAMLException } from 'js-yaml';
import type { ByteString } from './bytes.ts';
import { repaired } from './repair.ts';

/** A syntax error with its offset in the stream. */
export interface ParseFailure {
  readonly message: string;
  readonly offset: number;
}

const maxDepth = 200;

/** How many places of a document `repaired` may change. The document is parsed again for each. */
const maxRepairs = 200;

/** The events of one document. `start` is its offset in the stream. */
export function eventsOf(source: ByteString, start: number): Iterable<Event> | ParseFailure {
  let text = source.replace(/[\x80-\xff]/g, 'é');
  for (let repairs = 0; ; repairs++) {
    try {
      const events = parseEvents(text, { maxDepth: maxDepth });
      const documents = events.filter((event) => event.type === EVENT_ID.DOCUMENT).length;
      if (documents > 1) return { message: 'a second document begins without a separator', offset: start };
      return withColonsInScalars(events, source);
    } catch (error) {
      if (!isYamlException(error)) throw error;
      const position = error.mark?.position ?? 0;
      const next = repairs < maxRepairs ? repaired(text, error.reason, position) : undefined;
      if (next === undefined) return { message: error.reason, offset: start + position };
      text = next;
    }
  }
}

/** Checks the name, because the bundle loads js-yaml on first use and cannot import its class here. */
function isYamlException(error: unknown): error is YAMLException {
  return error instanceof Error && error.name === 'YAMLException';
}

/** In YAML 1.2, `[remote:]` has a pair without a value. kubectl reads the string `remote:`. */
function* withColonsInScalars(events: readonly Event[], source: ByteString): Generator<Event> {
  const eventsOfPair = 4;
  for (let i = 0; i < events.length; i++) {
    const [event, key] = [events[i]!, events[i + 1]];
    const isPair =
      event.type === EVENT_ID.MAPPING && event.style === COLLECTION_STYLE.FLOW && !startsWithBrace(source, event.start);
    const isPlain = isPair && key?.type === EVENT_ID.SCALAR && key.style === SCALAR_STYLE.PLAIN && key.valueEnd > 0;
    if (isPlain && /^:[,\]]/.test(source.slice(key.valueEnd, key.valueEnd + 2))) {
      yield { ...key, valueEnd: key.valueEnd + 1 };
      i += eventsOfPair - 1;
    } else yield event;
  }
}

export const startsWithBrace = (text: ByteString, mapStart: number): boolean => text.charAt(mapStart) === '{';
