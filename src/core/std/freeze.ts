// Freezes data that is shared, so that results about it can be cached by its identity.

const frozen = new WeakSet<object>();

/** Freezes a value and all its members. The value must not contain itself. */
export function deepFreeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null || frozen.has(value)) return value;
  for (const member of Object.values(value)) deepFreeze(member);
  frozen.add(Object.freeze(value));
  return value;
}

/** Whether `deepFreeze` has frozen the object. Unlike `Object.isFrozen`, this also applies to its members. */
export function isDeepFrozen(value: object): boolean {
  return frozen.has(value);
}
