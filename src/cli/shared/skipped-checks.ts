// Most checks find no risk if a read or a dry run is refused. This reports the refusals that were failures of the API server.
import type { Problem } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { isServerFailure } from './post-dry-run.ts';
import { busyHint, failureText } from './send-request.ts';

const code = 'check-skipped';

/** Runs checks, and adds one warning if the last attempt of a request has failed. Their findings are kept. */
export async function warnOfSkippedChecks<T extends ApiServer>(
  cluster: T,
  check: (cluster: T) => Promise<readonly Problem[]>,
): Promise<readonly Problem[]> {
  const failures = new Map<string, string>();
  const send: ApiServer['send'] = async (request) => {
    const [response, key] = [await cluster.send(request), JSON.stringify(request)];
    if (isServerFailure(response)) failures.set(key, failureText(request, response));
    else failures.delete(key);
    return response;
  };
  const problems = await check({ ...cluster, send });
  const [failure] = failures.values();
  if (failure === undefined || problems.some((each) => each.code === code)) return problems;
  return [...problems, { code, severity: 'warning', message: `a check was skipped: ${failure}`, hint: busyHint }];
}
