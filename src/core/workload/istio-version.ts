// The version of Istio behind an image or the name of a revision.

/** Such as `1.26.0`. Undefined for tags of other products, which have other versions: 2.6 of OpenShift contains Istio 1.20. */
export function versionOfImage(image: string): string | undefined {
  const [reference = ''] = image.split('@');
  const name = reference.slice(reference.lastIndexOf('/') + 1);
  const [, minor, patch = '0'] = /:v?1\.(\d+)(?!\d|-alpha)(?:\.(\d+))?/.exec(name) ?? [];
  return minor === undefined ? undefined : `1.${minor}.${patch}`;
}

/** For names such as `1-26-0` and `asm-1-27`, and Google's `asm-1208-1` for 1.20.8. */
export function versionOfRevision(name: string): string | undefined {
  const [, minor, patch = '0'] =
    /(?:^|-)v?1-(\d\d)(?:-(\d+))?(?:-|$)/.exec(name) ?? /^asm-1(\d\d)(\d+)-\d+$/.exec(name) ?? [];
  return minor === undefined ? undefined : `1.${minor}.${patch}`;
}

/** 26 for `1.26.0`. */
export function minorOf(version: string): number {
  return Number(version.split('.')[1]);
}

/** False for an unknown version. */
export function isAtLeast(istioVersion: string | undefined, minor: number): boolean {
  return istioVersion !== undefined && minorOf(istioVersion) >= minor;
}

/** Whether the image is known to have this version, or a later patch of it. */
export function isImageOf(image: string, version: string | undefined): boolean {
  const own = versionOfImage(image);
  if (own === undefined || version === undefined) return false;
  return minorOf(own) === minorOf(version) && patchOf(own) >= patchOf(version);
}

function patchOf(version: string): number {
  return Number(version.split('.')[2]);
}
