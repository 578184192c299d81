// The termination message of a container: its file, or the end of its log if it failed without a file (kubelet: kuberuntime_container.go,
// status/status_manager.go). Limits are in bytes of UTF-8, as in the kubelet.
import type { Container } from '../pod.ts';

/** The kubelet reads this many bytes from the end of the file. */
export const terminationFileBytes = 4096;
const logLimit = 2048;
const logLines = 80;
const podLimit = 12 * 1024;

export interface MessageSources {
  readonly exitCode: number;
  /** Content of terminationMessagePath; undefined: there is no file. */
  readonly file: string | undefined;
  readonly log: string;
}

export function terminationMessage(container: Container, { exitCode, file, log }: MessageSources): string {
  if (file !== undefined && file !== '') return tail(file, terminationFileBytes);
  const fallsBack = container.terminationMessagePolicy === 'FallbackToLogsOnError' && exitCode !== 0;
  return fallsBack ? tail(lastLines(log), logLimit) : '';
}

/** Cuts the messages of a pod's containers, which share 12 KiB in equal parts. */
export function sharedMessages(messages: readonly string[]): readonly string[] {
  const limit = Math.floor(podLimit / Math.max(1, messages.length));
  return messages.map((message) => head(message, limit));
}

function head(text: string, limit: number): string {
  let bytes = 0;
  let end = 0;
  for (const char of text) {
    bytes += bytesOf(char);
    if (bytes > limit) return text.slice(0, end);
    end += char.length;
  }
  return text;
}

function lastLines(log: string): string {
  const lines = log.split('\n');
  return lines.slice(-logLines - (log.endsWith('\n') ? 1 : 0)).join('\n');
}

function tail(text: string, limit: number): string {
  const chars = Array.from(text);
  let bytes = 0;
  let start = chars.length;
  while (start > 0) {
    bytes += bytesOf(chars[start - 1]!);
    if (bytes > limit) break;
    start--;
  }
  return chars.slice(start).join('');
}

function bytesOf(char: string): number {
  const point = char.codePointAt(0)!;
  if (point < 0x80) return 1;
  if (point < 0x800) return 2;
  return point < 0x10000 ? 3 : 4;
}
