// Describes how a script of a version has ended, for the reason of a failure.
import type { ChildExit } from '../../../ports/processes.ts';

export function describeExit(script: string, exit: ChildExit): string {
  switch (exit.kind) {
    case 'code':
      return `${script} ended with exit code ${exit.code}`;
    case 'signal':
      return `${script} was killed by ${exit.name}`;
    case 'not-started':
      return `${script} cannot be started: ${exit.problem}`;
  }
}
