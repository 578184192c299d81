// The warning for an account that may not read the configuration of the whole mesh.
import type { Io } from '../shared/io.ts';
import { writeProblems } from '../shared/print.ts';

const message =
  "the account may not read Istio's configuration here, so moved pods can lose a policy of the whole mesh unnoticed";
const hint = "let it list Istio's objects in this namespace, or run --dry-run with an account that may";

/** The function warns once for each root namespace. */
export function unreadRootWarner(io: Io): (root: string) => void {
  const known = new Set<string>();
  return (path) => {
    if (!known.has(path)) writeProblems([{ code: 'root-unread', severity: 'warning', path, message, hint }], io);
    known.add(path);
  };
}
