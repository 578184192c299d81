// Keeps the answers of the proxy that serves in a file, because a trial cannot reach that proxy.
import { parseObject, textAt } from '../../../core/std/json.ts';
import type { Host } from '../../../ports/host.ts';
import { oldProxyPaths } from '../../shared/proxy-defects.ts';
import { called } from '../../shared/read-admin.ts';
import type { Folders } from './layout.ts';
import { findServing, readAdmin } from './running.ts';

const answersFile = ({ run }: Folders): string => `${run}/old-proxy.json`;

export async function recordOldProxy(host: Host, folders: Folders): Promise<void> {
  const old = findServing(host, folders);
  const [read, answers] = [old && readAdmin(host, old.slot), {}];
  const record = (path: string) => read?.(path, (text) => Object.assign(answers, { [path]: neededPart(path, text) }));
  await Promise.allSettled(oldProxyPaths.map(async (path) => await record(path)));
  // This answer can block Envoy for seconds, so it comes last.
  await record(called[0])?.catch(() => undefined);
  host.files.write(answersFile(folders), JSON.stringify(answers));
}

/** The list of all endpoints can have many megabytes. */
function neededPart(path: string, text: string): string {
  return path === called[0] ? (text.match(/^.{1,600}::cx_total::[1-9].*$/gm) ?? []).join('\n') : text;
}

export function recordedAnswers(host: Host, folders: Folders): (path: string) => string {
  const answers = parseObject(host.files.read(answersFile(folders)) ?? '') ?? {};
  return (path) => textAt(answers, path) ?? '';
}

/** Whether the proxy has answered any request before the last trial. */
export function hasRecordedAnswers(host: Host, folders: Folders): boolean {
  return oldProxyPaths.map(recordedAnswers(host, folders)).some((text) => text !== '');
}
