// The files that suites run with Node as `fairway` and as `pilot-agent`.
import { resolve } from 'node:path';

/** CI sets TEST_COMMAND to the built command, which starts in a third of the time. */
export const cli = process.env['TEST_COMMAND'] ?? resolve(import.meta.dirname, '../../src/cli/main.ts');

/** CI sets TEST_AGENT to a bundle of this file, for the same reason. */
export const agentFile = process.env['TEST_AGENT'] ?? resolve(import.meta.dirname, '../../src/cli/pilot-agent.ts');
