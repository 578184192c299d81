// `wait`: run as a postStart hook of the proxy, it delays the start of the application until the proxy is ready. As in
// Istio's agent, it waits for one period before the first check.
import { proxyDefaults } from '../../core/sidecar/mesh/index.ts';
import type { Host } from '../../ports/host.ts';
import { pause } from './pause.ts';
import { readTable } from './settings/table.ts';
import { anyNumber, count, text } from './settings/values.ts';

export const waitTable = {
  url: text('http://localhost:15021/healthz/ready', {
    flag: 'url',
    doc: 'URL that returns 200 when the proxy is ready',
  }),
  periodMs: count('500', { flag: 'periodMillis', doc: 'milliseconds before each check' }, anyNumber),
  requestTimeoutMs: count(
    '500',
    { flag: 'requestTimeoutMillis', doc: 'time-out of one check, in milliseconds' },
    anyNumber,
  ),
  timeoutSeconds: count('60', { flag: 'timeoutSeconds', doc: 'total time-out, in seconds' }, anyNumber),
};

const folder = proxyDefaults['configPath'] as string;

/** Exists if the last `wait` has timed out. The kubelet then stops the container, also if the proxy gets ready in the meantime. */
export const failedWaitFile = `${folder}/wait-failed`;

/** Returns 0 when the proxy is ready, 69 if it is not ready in time, 2 for wrong flags. */
export async function runWait(args: readonly string[], host: Host): Promise<number> {
  const { values, errors: ofFlags } = readTable(waitTable, args, {});
  const errors = URL.canParse(values.url) ? ofFlags : [...ofFlags, `--url ${values.url}: not a URL`];
  for (const error of errors) host.printError(`error: ${error}`);
  if (errors.length > 0) return 2;
  const problem = await poll(values, host);
  if (problem === undefined) {
    host.files.remove(failedWaitFile);
    return 0;
  }
  if (host.files.exists(folder)) host.files.write(failedWaitFile, problem);
  host.printError(`error: the proxy is not ready within ${values.timeoutSeconds} s: ${problem}`);
  return 69;
}

type Polling = Readonly<Record<'periodMs' | 'requestTimeoutMs' | 'timeoutSeconds', number> & { url: string }>;

/** Returns the last problem; undefined when the proxy is ready. */
async function poll(values: Polling, host: Host): Promise<string | undefined> {
  const url = new URL(values.url);
  const endMs = host.clock.nowMs() + values.timeoutSeconds * 1000;
  let lastProblem = 'not checked yet';
  while (host.clock.nowMs() + values.periodMs <= endMs) {
    await pause(host, values.periodMs);
    const response = await host.net.fetch({
      method: 'GET',
      host: url.hostname.replace(/^\[|\]$/g, ''),
      port: Number(url.port) || 80,
      path: `${url.pathname}${url.search}`,
      timeoutMs: values.requestTimeoutMs,
    });
    if (response.kind === 'answer' && response.status === 200) return undefined;
    lastProblem = response.kind === 'failed' ? response.problem : `status ${response.status}`;
  }
  return lastProblem;
}
