// A table of settings: each row has a flag, an environment variable, a default, a unit and a description. The parser,
// `--help` and docs/reference/agent.md all use the table, so they cannot differ. Flags override the environment, which
// overrides defaults.
//
// Unknown flags are ignored, because an old injection template may still pass flags that were removed. As in pflag, an
// unknown flag without `=` includes the next argument, unless that is a flag too.

export interface Setting<T> {
  /** Without the dashes. */
  readonly flag?: string;
  /** One letter. */
  readonly short?: string;
  readonly env?: string;
  /** A second variable, which is used if the first one is not set. */
  readonly alsoEnv?: string;
  /** The default, as a user would write it. */
  readonly unset: string;
  readonly unit: string;
  readonly doc: string;
  /** Undefined: the value is invalid. */
  readonly parse: (text: string) => T | undefined;
}

export type Table = Readonly<Record<string, Setting<unknown>>>;

export type Values<T extends Table> = { readonly [K in keyof T]: NonNullable<ReturnType<T[K]['parse']>> };

interface Reading<T extends Table> {
  readonly values: Values<T>;
  /** Arguments that are neither flags nor values of flags. */
  readonly words: readonly string[];
  /** The names of flags that the table does not have. */
  readonly unknown: readonly string[];
  /** Flags with an invalid value. */
  readonly errors: readonly string[];
  /** Environment variables with an invalid value. The default is used instead, as in Istio's agent. */
  readonly warnings: readonly string[];
}

type Env = Readonly<Record<string, string | undefined>>;

export function readTable<T extends Table>(table: T, args: readonly string[], env: Env): Reading<T> {
  const { flags, words } = splitFlags(table, args);
  const errors: string[] = [];
  const warnings: string[] = [];
  const values = Object.entries(table).map(([name, setting]) => {
    const fromFlag = readFlag(setting, flags, errors);
    const fromEnv = readVariable(setting, env, warnings);
    return [name, fromFlag ?? fromEnv ?? setting.parse(setting.unset)] as const;
  });
  const known = new Set(Object.values(table).flatMap(({ flag, short }) => [flag, short]));
  const unknown = [...flags.keys()].filter((name) => !known.has(name));
  return { values: Object.fromEntries(values) as Values<T>, words, unknown, errors, warnings };
}

function readFlag({ flag, short, unit, parse }: Setting<unknown>, flags: Split['flags'], errors: string[]): unknown {
  const text = flags.get(flag ?? '') ?? flags.get(short ?? '');
  const value = text === undefined ? undefined : parse(text);
  if (text !== undefined && value === undefined) errors.push(`--${flag} ${text}: not ${unit}`);
  return value;
}

function readVariable(
  { env: first, alsoEnv, unset, unit, parse }: Setting<unknown>,
  env: Env,
  warnings: string[],
): unknown {
  const name = [first, alsoEnv].find((variable) => variable !== undefined && (env[variable] ?? '') !== '');
  const text = name === undefined ? undefined : env[name];
  const value = text === undefined ? undefined : parse(text);
  if (text !== undefined && value === undefined)
    warnings.push(`${name}=${text} is not ${unit}; using ${unset === '' ? 'no value' : unset}`);
  return value;
}

interface Split {
  readonly flags: ReadonlyMap<string, string>;
  readonly words: readonly string[];
}

function splitFlags(table: Table, args: readonly string[]): Split {
  const switches = new Set(
    Object.values(table).flatMap(({ flag, short, unit }) => (unit === 'true or false' ? [flag, short] : [])),
  );
  const flags = new Map<string, string>();
  const words: string[] = [];
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] ?? '';
    if (arg === '--') return { flags, words: [...words, ...args.slice(i + 1)] };
    if (!/^--?[A-Za-z]/.test(arg)) {
      words.push(arg);
      continue;
    }
    const [, name = '', value] = /^--?([^=]+)(?:=([\s\S]*))?$/.exec(arg) ?? [];
    const next = args[i + 1];
    if (value !== undefined) flags.set(name, value);
    else if (switches.has(name)) flags.set(name, 'true');
    else if (next !== undefined && !next.startsWith('-')) flags.set(name, args[++i] ?? '');
    else flags.set(name, '');
  }
  return { flags, words };
}

/** The text of `--help`. */
export function tableHelp(table: Table): string {
  return Object.values(table)
    .map((setting) => {
      const { env = '', alsoEnv = '', unset, unit, doc } = setting;
      const names = [...flagsOf(setting), env, alsoEnv].filter((name) => name !== '').join(', ');
      return `  ${names} (${unit}${unset === '' ? '' : `, default ${unset}`})\n      ${doc}`;
    })
    .join('\n');
}

/** The table in Markdown. */
export function tableMarkdown(table: Table): string {
  const code = (...texts: readonly (string | undefined)[]): string =>
    texts.flatMap((text) => (text === undefined || text === '' ? [] : [`\`${text}\``])).join(', ');
  const rows = Object.values(table).map((setting) => {
    const { env, alsoEnv, unset, unit, doc } = setting;
    return `| ${code(...flagsOf(setting))} | ${code(env, alsoEnv)} | ${code(unset)} | ${unit} | ${doc} |`;
  });
  return ['| flag | environment | default | value | meaning |', '|---|---|---|---|---|', ...rows].join('\n');
}

function flagsOf({ short, flag }: Setting<unknown>): readonly string[] {
  return [...(short === undefined ? [] : [`-${short}`]), ...(flag === undefined ? [] : [`--${flag}`])];
}
