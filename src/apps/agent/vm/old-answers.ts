// Keeps the answers of the proxy that serves in a file, because a trial cannot reach that proxy.
import { parseObject, textAt } from '../../../core/std/json.ts';
import type { Host } from '../../../ports/host.ts';
import { allocatedRoutes } from '../../shared/address-defects.ts';
import { oldProxyPaths } from '../../shared/proxy-defects.ts';
import type { Folders } from './layout.ts';
import { findServing, readAdmin } from './running.ts';

const answersFile = ({ run }: Folders): string => `${run}/old-proxy.json`;

export async function recordOldProxy(host: Host, folders: Folders): Promise<void> {
  const old = findServing(host, folders);
  const [read, answers] = [old && readAdmin(host, old.slot), {}];
  const record = (path: string) => read?.(path, (text) => Object.assign(answers, { [path]: neededPart(path, text) }));
  await Promise.allSettled(oldProxyPaths.map(async (path) => await record(path)));
  host.files.write(answersFile(folders), JSON.stringify(answers));
}

/** The listeners of all ServiceEntries can have many megabytes. */
function neededPart(path: string, text: string): string {
  return path === allocatedRoutes[0] ? (text.match(allocatedRoutes[1]) ?? []).join('\n') : text;
}

export function recordedAnswers(host: Host, folders: Folders): (path: string) => string {
  const answers = parseObject(host.files.read(answersFile(folders)) ?? '') ?? {};
  return (path) => textAt(answers, path) ?? '';
}

/** Whether the proxy has answered any request before the last trial. */
export function hasRecordedAnswers(host: Host, folders: Folders): boolean {
  return oldProxyPaths.map(recordedAnswers(host, folders)).some((text) => text !== '');
}
