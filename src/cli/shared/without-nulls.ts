// The API server reads a field without a value as absent. Helm's templates often leave such fields.
import { isObject, objectOf } from '../../core/std/json.ts';

export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isObject(value)) return value;
  const present = Object.entries(value).filter(([, inner]) => inner !== null);
  return objectOf(present.map(([key, inner]) => [key, withoutNulls(inner)]));
}
