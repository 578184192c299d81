// Why a new proxy must leave the machine's ports. An Envoy that has rejected its configuration does not get ready, but it accepts connections.
import { findRejection, findSameHostDefect, type ReadAdmin } from '../../shared/proxy-defects.ts';

/** After this time without readiness, a rejection counts even if the old proxy has had one too. */
const patienceMs = 5000;
const noAnswers: ReadAdmin = () => Promise.resolve();

/** Undefined without a defect, and null if a proxy does not answer. */
export function findJoiningDefect(
  proxies: Readonly<Record<'old' | 'fresh', ReadAdmin>>,
  { hasStarted, waitedMs }: { readonly hasStarted: boolean; readonly waitedMs: number },
): Promise<string | undefined | null> {
  const old = waitedMs < patienceMs ? proxies.old : noAnswers;
  return (hasStarted ? findSameHostDefect(proxies) : findRejection({ ...proxies, old })).catch(() => null);
}
