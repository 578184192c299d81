// Chooses one proxy image for a workload whose pods name different ones.
import { isImageOf, versionOfRevision } from '../../core/workload/index.ts';

export interface Pin {
  readonly image: string;
  /** Whether it has the version in the name of its pod's revision. */
  readonly fits: boolean;
}

/** An image that does not fit wins, because its pod has not moved. Otherwise the first in sorted order, so that the order of the pods does not matter. */
export function decidingPin(known: Pin | undefined, image: string, revision: string): Pin {
  const pin = { image, fits: isImageOf(image, versionOfRevision(revision)) };
  if (known === undefined) return pin;
  return (known.fits === pin.fits ? image < known.image : known.fits) ? pin : known;
}
