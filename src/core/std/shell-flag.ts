// Flags of the commands that Fairway prints for a person to run.

/** With a space before it, and quoted for a shell. Empty without a value. */
export function shellFlag(name: string, value = ''): string {
  if (value === '') return '';
  return ` --${name} ${/^[\w@:./-]+$/.test(value) ? value : `'${value.replaceAll("'", "'\\''")}'`}`;
}
