// Removes the entries of managedFields from JSON text before it is parsed. They are most of an object's metadata, and no API can omit them.

/** The member with its list, if that contains no further list. Brackets in strings are skipped. */
const managedFields = /"managedFields":\[[^"[\]]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"[\]]*)*\]/g;

/** `json` is metadata, in which no other list has this name. */
export function emptyManagedFields(json: string): string {
  return json.replace(managedFields, '"managedFields":[]');
}
