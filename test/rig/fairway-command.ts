// The file that suites run as `fairway`.
import { resolve } from 'node:path';

/** CI sets TEST_COMMAND to the built command, which starts in a third of the time. */
export const cli = process.env['TEST_COMMAND'] ?? resolve(import.meta.dirname, '../../src/cli/main.ts');
