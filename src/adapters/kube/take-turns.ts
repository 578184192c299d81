// Shares the event loop among the connections to pods, which can send data without end.

/** Calls one function in each turn of the event loop, and takes the namespaces in turn. */
export function takeTurns(): (namespace: string, resume: () => void) => void {
  const waiting = new Map<string, (() => void)[]>();
  const next = (): void => {
    const [namespace, queue] = waiting.entries().next().value as [string, (() => void)[]];
    const resume = queue.shift();
    waiting.delete(namespace);
    if (queue.length > 0) waiting.set(namespace, queue);
    if (waiting.size > 0) setImmediate(next);
    resume?.();
  };
  return (namespace, resume) => {
    if (waiting.size === 0) setImmediate(next);
    waiting.set(namespace, [...(waiting.get(namespace) ?? []), resume]);
  };
}
