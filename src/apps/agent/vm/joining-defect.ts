// Why a new proxy must leave the machine's ports. An Envoy that has rejected its configuration does not get ready, but it accepts connections.
import { findRejection, findSameHostDefect, type ReadAdmin } from '../../shared/proxy-defects.ts';

/** After this time without readiness, a rejection counts even if the old proxy has had one too. */
const patienceMs = 5000;
/** The new proxy has two minutes, which must also cover the last comparison and `intercept.sh`. */
const lastRepeatMs = 75_000;
const noAnswers: ReadAdmin = () => Promise.resolve();

type Proxies = Readonly<Record<'old' | 'fresh', ReadAdmin>>;

interface Joining {
  readonly hasStarted: boolean;
  /** The time since the start of the new proxy. */
  readonly waitedMs: () => number;
  /** Whether the old proxy has answered during this change. Then it is probably busy, and does not hang. */
  readonly wasOldAlive: () => boolean;
}

/** Undefined without a defect, and null if a proxy does not answer and the comparison has to be repeated. */
export function findJoiningDefect(proxies: Proxies, joining: Joining): Promise<string | undefined | null> {
  const old = joining.waitedMs() < patienceMs ? proxies.old : noAnswers;
  return (joining.hasStarted ? compare(proxies, joining) : findRejection({ ...proxies, old })).catch(() => null);
}

/**
 * The comparison skips what the old proxy does not answer, so that a proxy that hangs can be replaced. A skipped answer can hide a defect.
 * So the comparison is repeated if the old proxy may only be busy. A defect that was found counts at once, because waiting would lose requests.
 */
async function compare({ old, fresh }: Proxies, { waitedMs, wasOldAlive }: Joining) {
  const mayBeBusy = wasOldAlive();
  let hasSkipped = false;
  const watched: ReadAdmin = async (path, onLines) => {
    // Each further request could take 10 s.
    if (hasSkipped) return;
    await old(path, onLines).catch(() => {
      hasSkipped = true;
    });
  };
  const defect = await findSameHostDefect({ old: watched, fresh });
  return defect ?? (hasSkipped && mayBeBusy && waitedMs() < lastRepeatMs ? null : undefined);
}
