// Stops synchronous code that takes too long.
import { createContext, Script } from 'node:vm';

const context = createContext({ work: undefined });
const callWork = new Script('work()');

/**
 * Returns the result of `work`; undefined if it was stopped. `work` can stop at any statement without running `finally`,
 * so it must never leave a cache half updated. Each call starts a thread, which takes about 0.3 ms.
 */
export function runWithin<T extends object>(limitMs: number, work: () => T): T | undefined {
  context['work'] = work;
  try {
    return callWork.runInContext(context, { timeout: limitMs, displayErrors: false }) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined;
    throw error;
  } finally {
    context['work'] = undefined;
  }
}
