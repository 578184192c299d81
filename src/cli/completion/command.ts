// `fairway completion`: prints a script with which a shell completes commands, flags and their values, and file names elsewhere. The script is
// generated from the commands themselves.
import { Argument, Command } from 'commander';
import { examples } from '../shared/examples.ts';
import type { Io } from '../shared/io.ts';

/** @param others builds every other command */
export function build(io: Io, others: () => Promise<readonly Command[]>): Command {
  return new Command('completion')
    .description('Print the completion script for a shell.')
    .addArgument(new Argument('<shell>', 'the shell').choices(['bash', 'zsh']))
    .addHelpText(
      'after',
      examples({
        'Load the completion into bash': 'source <(fairway completion bash)',
        'Load it into zsh': 'source <(fairway completion zsh)',
      }),
    )
    .action(async (shell: 'bash' | 'zsh', _flags: object, self: Command) => {
      const places = placesOf('', [...(await others()), self]);
      const preface = shell === 'zsh' ? zshPreface : '';
      io.stdout.write(`${preface}${script(places)}`);
    });
}

const zshPreface = `autoload -U +X bashcompinit && bashcompinit
(( $+functions[compdef] )) || { autoload -U compinit && compinit; }
`;

/** A command by its path (`pod run`), what may follow it, and the values of its flags. */
interface Place {
  readonly path: string;
  /** Subcommands, and the values of arguments. */
  readonly words: readonly string[];
  readonly flags: readonly string[];
  readonly values: readonly (readonly [flag: string, choices: readonly string[]])[];
}

function placesOf(path: string, commands: readonly Command[], command?: Command): readonly Place[] {
  const { options = [], registeredArguments = [] } = command ?? {};
  const names = options.flatMap(({ long, short }) => [long, short]).filter((name) => typeof name === 'string');
  const current = {
    path,
    words: [
      ...commands.map((each) => each.name()),
      ...registeredArguments.flatMap(({ argChoices = [] }) => argChoices),
    ],
    flags: [...names, '--help'],
    values: options.flatMap(({ long, short, argChoices = [] }) =>
      [long, short].flatMap((name) => (name && argChoices.length > 0 ? [[name, argChoices] as const] : [])),
    ),
  };
  const subcommands = commands.flatMap((each) => placesOf(`${path} ${each.name()}`.trim(), each.commands, each));
  return [current, ...subcommands];
}

/**
 * The script is for bash; zsh runs it with bashcompinit, where arrays begin at 1 and the variable `path` is special. Words that are not
 * subcommands are arguments of the current command. Flags are offered only after a dash: their common beginning would be inserted, where a
 * file name is expected. The current word comes from COMP_WORDS, because zsh passes `--` for an empty one.
 */
function script(places: readonly Place[]): string {
  const paths = places.flatMap(({ path }) => (path === '' ? [] : [`'${path}'`]));
  const values = places.flatMap((place) =>
    place.values.map(([flag, choices]) => `    '${place.path}:${flag}') words='${choices.join(' ')}' ;;\n`),
  );
  const words = places.flatMap(wordsAfter);
  return `_fairway() {
  local called= word words= count=0 current= before=$3
  for word in "\${COMP_WORDS[@]}"; do
    if [ "$((count += 1))" -gt "$COMP_CWORD" ]; then current=$word; break; fi
    case "\${called:+$called }$word" in
      ${paths.join('|')}) called="\${called:+$called }$word" ;;
    esac
  done
  case "$called:$before" in
${values.join('')}    *) case "$called:$current" in
${words.join('')}    esac ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _fairway fairway
`;
}

function wordsAfter({ path, words, flags }: Place): readonly string[] {
  return [`      '${path}:-'*) words='${flags.join(' ')}' ;;\n`, `      '${path}:'*) words='${words.join(' ')}' ;;\n`];
}
