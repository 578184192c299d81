// Chooses one proxy image for a workload whose template and pods name different ones.
import { isImageOf, versionOfImage } from '../../core/workload/index.ts';

/** The result has the version of a revision only if both images have it. `(several)` has no version. */
export function decidingImage(one: string | undefined, other: string | undefined): string | undefined {
  if (one === undefined || other === undefined || one === other) return one ?? other;
  if (isImageOf(other, versionOfImage(one))) return one;
  return isImageOf(one, versionOfImage(other)) ? other : '(several)';
}
