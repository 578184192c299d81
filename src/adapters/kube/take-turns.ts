// Shares the event loop among namespaces. One tenant can cause work without end, for example with pods that keep sending data.
import { TurnQueue } from './turn-queue.ts';

/** Calls one function in each turn of the event loop, and takes the namespaces in turn. */
export function takeTurns(): (namespace: string, resume: () => void) => void {
  const waiting = new TurnQueue<() => void>();
  const next = (): void => {
    const resume = waiting.shift();
    if (!waiting.isEmpty) setImmediate(next);
    resume?.();
  };
  return (namespace, resume) => {
    if (waiting.isEmpty) setImmediate(next);
    waiting.push(namespace, resume);
  };
}
