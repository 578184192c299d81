// The processes of a pod's other containers, which are visible if the pod sets `shareProcessNamespace`. Containers
// differ in their control group.
import { readdirSync, readFileSync } from 'node:fs';

/** The pause program is called `pause` in Kubernetes, and `pod` in OpenShift. */
const pausePrograms: readonly string[] = ['pause', 'pod'];

/** Whether process 1 is a pause program, which starts first in a shared process namespace. */
export function areShared(proc = '/proc'): boolean {
  return pausePrograms.includes(read(`${proc}/1/comm`).trim());
}

/** Whether a process of another container runs. */
export function othersRun(proc = '/proc'): boolean {
  const own = read(`${proc}/self/cgroup`);
  const isOther = (pid: string): boolean => isRunning(`${proc}/${pid}`) && read(`${proc}/${pid}/cgroup`) !== own;
  return readdirSync(proc).some((name) => /^\d+$/.test(name) && name !== '1' && isOther(name));
}

/** A process that has ended but was not reaped has no command line. */
function isRunning(folder: string): boolean {
  return read(`${folder}/cmdline`) !== '';
}

/** Empty if the process has ended. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
