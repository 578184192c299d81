// Runs one command line: builds the program with the one command that is called, runs it, and returns the exit code.
import { Command } from 'commander';
import { UsageError } from '../core/std/errors.ts';
import { buildCommand, type CommandEntry, commandGroups, commandNames } from './commands.ts';
import { connect } from './help.ts';
import { reportError } from './report-error.ts';
import type { Io } from './shared/io.ts';
import { version } from './shared/version.ts';
import type { Access } from './shared/with-access.ts';

/** Resolves to the exit code and never rejects. */
export async function runCommandLine(args: readonly string[], io: Io): Promise<number> {
  let access: Access = {};
  try {
    const line = withoutHelpCommand(args);
    const program = await buildProgram(line, io);
    program.hook('preAction', (_, command) => {
      access = command.optsWithGlobals();
    });
    await program.parseAsync([...line], { from: 'user' });
    return io.exitCode;
  } catch (error) {
    return reportError(error, io, access);
  }
}

/** `help pod run` means `pod run --help`. Without arguments, the program prints its help. */
function withoutHelpCommand(args: readonly string[]): readonly string[] {
  const [first = 'help', ...topic] = args;
  if (first !== 'help') return args;
  const [name] = topic;
  if (name !== undefined && !name.startsWith('-') && !commandNames.includes(name))
    throw new UsageError(`there is no command ${name}`, { hint: 'fairway --help lists the commands' });
  return [...topic, '--help'];
}

async function buildProgram(args: readonly string[], io: Io): Promise<Command> {
  const called = args.find((arg) => !arg.startsWith('-'));
  const program = new Command('fairway')
    .description('Move every workload of an Istio mesh from one revision to the next.')
    .version(version, '-V, --version', 'print the version')
    .commandsGroup(commandGroups.at(-1)?.heading ?? '')
    .helpCommand('help [command]', 'Show the help of a command')
    // The agent parses its own flags. Flags of other commands may be at any position.
    .enablePositionalOptions(called === 'agent');
  for (const { heading, entries } of commandGroups)
    for (const entry of entries) program.addCommand((await commandOf(entry, called, io)).helpGroup(heading));
  return connect(program, io);
}

async function commandOf(entry: CommandEntry, called: string | undefined, io: Io): Promise<Command> {
  const command = entry.name === called ? await buildCommand(entry, io) : new Command(entry.name);
  return command.summary(entry.summary);
}
