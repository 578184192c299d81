// Waits on the host's clock, which tests replace.
import type { Host } from '../../ports/host.ts';

export function pause({ clock }: Host, ms: number): Promise<void> {
  return new Promise((resolve) => clock.after(ms, resolve));
}
