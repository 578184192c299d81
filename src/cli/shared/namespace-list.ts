// Lists of namespaces that commands read from a file or from standard input.
import type { Namespace } from '../../core/rollout/inventory/index.ts';
import { SpecError, UsageError } from '../../core/std/errors.ts';
import { isNamespaceName, namespaceRule } from '../../core/std/object-name.ts';
import type { Io } from './io.ts';
import { writeProblems } from './print.ts';
import { requireText } from './read-text.ts';

/** The namespaces of a file, or of standard input (`-`). */
export async function loadNamespaces(path: string, io: Io): Promise<readonly Namespace[]> {
  const { name, text } = await requireText(path, io, '`kubectl get namespaces -o name` prints such a list');
  const { parseNamespaces } = await import('../../core/rollout/inventory/index.ts');
  const read = parseNamespaces(text, { file: name });
  if (read.kind === 'invalid') throw new SpecError(read.problems);
  warnOfInvalidNames(
    read.value.map((each) => each.name),
    io,
  );
  return read.value;
}

/** @throws UsageError if the list is empty */
export async function requireNamespaces(path: string, io: Io): Promise<readonly Namespace[]> {
  const namespaces = await loadNamespaces(path, io);
  if (namespaces.length > 0) return namespaces;
  throw new UsageError(`--namespaces ${path} lists no namespace`, {
    hint: '`kubectl get namespaces -o name` prints such a list; if it fails, the list is empty',
  });
}

/** @throws UsageError if the list is empty, or has only names */
export async function requireLabelledNamespaces(path: string, io: Io): Promise<readonly Namespace[]> {
  const namespaces = await loadNamespaces(path, io);
  const { isNameOnly } = await import('../../core/rollout/inventory/index.ts');
  if (!namespaces.every(isNameOnly)) return namespaces;
  throw new UsageError(`--namespaces ${path} lists no namespace with its labels`, {
    hint: '`kubectl get namespaces -o yaml` prints such a list',
  });
}

/** Writes one warning for all invalid namespace names. The commands resolve these names too. */
export function warnOfInvalidNames(names: readonly string[], io: Io): void {
  const [first, ...rest] = names.filter((name) => !isNamespaceName(name));
  if (first === undefined) return;
  const more = rest.length === 0 ? '' : ` (nor ${rest.length} more of these names)`;
  const message = `no namespace can be called ${JSON.stringify(first)}${more}`;
  writeProblems([{ code: 'namespace-name', severity: 'warning', message, hint: namespaceRule }], io);
}
