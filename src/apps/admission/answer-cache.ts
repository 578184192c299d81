// Caches answers to reviews that differ only in their uid, such as those for the pods of one roll-out. An injector's
// answer depends only on the review and the route's dependencies (configuration, nodes, settings). Reviewers that read
// the clock must not use this cache. Its number of entries and their size are limited. Only answers to repeated reviews
// are cached, because the garbage collection of unused entries would cost more than the cache saves.
import { crc32 } from 'node:zlib';
import { textCache } from '../../core/std/text-cache.ts';
import type { ReviewResult } from './review-result.ts';

export interface CachedAnswer {
  /** The review that was answered, with its own uid. */
  readonly result: Extract<ReviewResult, { kind: 'answered' }>;
  /** The body of the response. */
  readonly text: string;
}

/** Compared one by one, by identity. */
export type AnswerDependencies = readonly unknown[];

export interface AnswerCache {
  /** The answer to a body that differs from a cached one in its uid only. */
  readonly get: (body: string, dependencies: AnswerDependencies) => CachedAnswer | undefined;
  /** Caches the answer if the same body was received before. */
  readonly set: (body: string, dependencies: AnswerDependencies, answer: CachedAnswer) => void;
}

interface Entry extends CachedAnswer {
  readonly dependencies: AnswerDependencies;
}

const maxEntries = 128;
const maxBodyLength = 100_000;
const maxAnswerLength = 100_000;

/**
 * The beginning of a review as API servers write it. Reviews with another beginning are answered too, but not cached.
 */
const bodyStart = /^\{"kind":"AdmissionReview","apiVersion":"admission\.k8s\.io\/v1","request":\{"uid":"([\w-]{1,64})"/;

export function answerCache(): AnswerCache {
  const entries = textCache<Entry>(maxEntries, (text) => crc32(text) | 0);
  // `set` follows `get` with the same body.
  let last: { readonly body: string; readonly parts: BodyParts | undefined } | undefined;
  const partsOf = (body: string): BodyParts | undefined => {
    if (last?.body !== body) last = { body, parts: split(body) };
    return last.parts;
  };
  return {
    get: (body, dependencies) => {
      const parts = partsOf(body);
      const entry = parts === undefined ? undefined : entries.get(parts.rest);
      if (parts === undefined || entry === undefined || !areSame(entry.dependencies, dependencies)) return undefined;
      return { result: entry.result, text: withUid(entry, parts.uid) };
    },
    set: (body, dependencies, { result, text }) => {
      if (text.length > maxAnswerLength) return;
      const parts = partsOf(body);
      if (parts === undefined || parts.uid !== result.answer.uid || !containsOnce(text, parts.uid)) return;
      // The text contains the patch and the warnings, whose original form can be much larger.
      const answer = { ...result.answer, patch: [], warnings: [] };
      entries.set(parts.rest, { dependencies, result: { ...result, answer }, text });
    },
  };
}

interface BodyParts {
  readonly uid: string;
  /** Everything after the uid. */
  readonly rest: string;
}

function split(body: string): BodyParts | undefined {
  if (body.length > maxBodyLength) return undefined;
  const found = bodyStart.exec(body);
  return found === null ? undefined : { uid: found[1] ?? '', rest: body.slice(found[0].length) };
}

function containsOnce(text: string, part: string): boolean {
  const at = text.indexOf(part);
  return at >= 0 && text.indexOf(part, at + 1) < 0;
}

/** The cached text contains its uid exactly once: `set` has checked it. */
function withUid({ result, text }: Entry, uid: string): string {
  const at = text.indexOf(result.answer.uid);
  return text.slice(0, at) + uid + text.slice(at + result.answer.uid.length);
}

function areSame(a: AnswerDependencies, b: AnswerDependencies): boolean {
  return a.length === b.length && a.every((value, i) => value === b[i]);
}
