// Which changes of the revision are rollbacks.
import { type Fleet, proxyVersions } from '../fleet/index.ts';
import { compareRevisions } from '../spec/index.ts';

/**
 * Whether a change to `revision` is a rollback, which may ignore windows and freezes. The versions of Istio decide. If they are equal or
 * unknown, only numbers such as `2-6` in the names count. `compareRevisions` also orders `canary` and `stable`, or `1-2` and `1-2-rc1`,
 * which says nothing about their age.
 * @param images the proxy images of the control planes, by revision
 */
export function isLowerVersion(
  revision: string,
  than: string,
  fleet: Pick<Fleet, 'revisions'> | undefined,
  images?: ReadonlyMap<string, string>,
): boolean {
  const names = [revision, than];
  const versions = names.map(proxyVersions(fleet, images).versionOf);
  return (orderOf(versions) || orderOf(names.map(numbersIn))) < 0;
}

/** By the versions, or else by the order of the names. */
export function isNewer(revision: string, than: string, fleet: Pick<Fleet, 'revisions'> | undefined): boolean {
  if (isLowerVersion(than, revision, fleet)) return true;
  return compareRevisions(revision, than) > 0 && !isLowerVersion(revision, than, fleet);
}

/** Whether the change is a step back, in a report or a hold. A name without a number, such as `canary`, says nothing about its age. */
export function isOlder(revision: string, than: string, fleet: Pick<Fleet, 'revisions'> | undefined): boolean {
  const hasNumbers = [revision, than].every((name) => /\d/.test(name));
  return hasNumbers ? isNewer(than, revision, fleet) : isLowerVersion(revision, than, fleet);
}

/** The first numbers of a name, such as `1-26-0`. The digits of a hash, as in `1-26-0-9f3a2c1`, do not belong to them. */
function numbersIn(name: string): string | undefined {
  return /(?<!\d)\d+(?:-\d+)+/.exec(name.replace(/-(?=\d*[a-f])[\da-f]{4,}(?=-|$)/g, '-x'))?.[0];
}

/** 0 if one is unknown. */
function orderOf([left, right]: readonly (string | undefined)[]): number {
  return left === undefined || right === undefined ? 0 : compareRevisions(left, right);
}
