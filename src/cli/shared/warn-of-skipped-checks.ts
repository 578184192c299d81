// Most checks ignore a failed read or dry run, and then report no risk. This adds a warning if the API server was the cause.
import { loginHint } from '../../apps/shared/login-hint.ts';
import { type Failure, skipIfTransient, skippedCheck, skippedCode } from '../../apps/shared/skipped-check.ts';
import { isTooLong } from '../../core/admission/reflector/index.ts';
import { type Problem, TransientError } from '../../core/std/errors.ts';
import { isBusyOrFailing } from '../../core/std/is-busy-or-failing.ts';
import type { ApiServer, ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';
import { isServerFailure } from './post-dry-run.ts';
import { failureText } from './send-request.ts';

type Failures = Map<string, Failure>;

/** Runs checks, and adds one warning if the last attempt of a request has failed. A TransientError becomes that warning, so that a rollback goes on. */
export async function warnOfSkippedChecks<T extends ApiServer>(
  cluster: T,
  check: (cluster: T) => Promise<readonly Problem[]>,
): Promise<readonly Problem[]> {
  const failures: Failures = new Map();
  const send = (request: ClusterRequest) => sendAndRecord(cluster, request, failures);
  const problems = await check({ ...cluster, send }).catch(skipIfTransient);
  const [failure] = failures.values();
  if (failure === undefined || problems.some(({ code }) => code === skippedCode)) return problems;
  return [...problems, skippedCheck(failure)];
}

/** @param failures by request: why its last attempt has failed */
async function sendAndRecord(cluster: ApiServer, request: ClusterRequest, failures: Failures) {
  const key = JSON.stringify(request);
  const response = await cluster.send(request).catch((error: unknown) => {
    // A list that is too long is repeated with smaller pages.
    if (error instanceof TransientError && !isTooLong(error)) failures.set(key, error);
    throw error;
  });
  const hint = response.status === 401 ? loginHint : undefined;
  if (hasFailed(request, response)) failures.set(key, { message: failureText(request, response), hint });
  else failures.delete(key);
  return response;
}

function hasFailed({ method }: ClusterRequest, response: ClusterResponse): boolean {
  return response.status === 401 || (method === 'POST' ? isServerFailure(response) : isBusyOrFailing(response.status));
}
