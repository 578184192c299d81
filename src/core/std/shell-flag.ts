// Flags and arguments of the commands that Fairway prints for a person to run.

/** With a space before it, and quoted for a shell. Empty without a value. */
export function shellFlag(name: string, value = ''): string {
  return value === '' ? '' : ` --${name} ${shellWord(value)}`;
}

/** The text as one argument, quoted only if a shell would interpret it. */
export function shellWord(text: string): string {
  return /^[\w@:./-][\w@:./=-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
