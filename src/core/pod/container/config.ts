// Everything that a container runtime needs to start a container, with all references resolved.
import { compareCodePoints } from '../../std/order.ts';
import type { Container, PodSpec } from '../lifecycle/index.ts';
import { type Environment, environmentOf } from './environment.ts';
import { expandReferences } from './expand.ts';
import { type ContainerSetup, containerSetup, type PodSetup, podSetup } from './setup.ts';
import type { ImageUser, Lookup, Sources } from './sources.ts';
import { isReadOnlyVolume } from './volumes.ts';

export interface ContainerConfig {
  readonly name: string;
  readonly image: string;
  /** Empty: the image's entrypoint. */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly (readonly [name: string, value: string])[];
  readonly workingDir: string | undefined;
  readonly user: User;
  readonly mounts: readonly VolumeMount[];
}

/** undefined: the image's user and group. */
export interface User {
  readonly uid: number | undefined;
  readonly gid: number | undefined;
  readonly groups: readonly number[];
}

export interface VolumeMount {
  readonly volume: string;
  readonly mountPath: string;
  readonly subPath: string | undefined;
  readonly readOnly: boolean;
}

/** `found: false` is a CreateContainerConfigError with the kubelet's message. */
export function containerConfig(pod: PodSpec, container: Container, sources: Sources): Lookup<ContainerConfig> {
  const setup = containerSetup(container);
  const ofPod = podSetup(pod);
  const user = userOf(ofPod, setup, sources.imageUser);
  if (!user.found) return user;
  const containers = [...(pod.initContainers ?? []), ...pod.containers];
  const environment = environmentOf({ ...setup, resources: container.resources, containers }, sources);
  if (!environment.found) return environment;
  const mounts = mountsOf(ofPod, setup, environment.value);
  if (!mounts.found) return mounts;
  const expand = (words: readonly string[] = []) =>
    words.map((word) => expandReferences(word, (key) => environment.value.get(key)));
  const { name, image = '' } = container;
  const program = { command: expand(container.command), args: expand(container.args), env: [...environment.value] };
  const workingDir = setup.workingDir || undefined;
  return { found: true, value: { name, image, ...program, workingDir, user: user.value, mounts: mounts.value } };
}

/** The volume mounts. Each variable in a `subPathExpr` must have a value. */
function mountsOf(pod: PodSetup, setup: ContainerSetup, environment: Environment): Lookup<readonly VolumeMount[]> {
  const missing = new Set<string>();
  const valueOf = (name: string): string => {
    const value = environment.get(name) ?? '';
    if (value === '') missing.add(name);
    return value;
  };
  const mounts = setup.volumeMounts.map(({ name, mountPath, subPath, subPathExpr, readOnly }) => ({
    volume: name,
    mountPath: mountPath.replace(/^\/?/, '/'),
    subPath: subPathExpr ? expandReferences(subPathExpr, valueOf) : subPath,
    readOnly: readOnly === true || pod.volumes.some((each) => each.name === name && isReadOnlyVolume(each)),
  }));
  if (missing.size === 0) return { found: true, value: mounts };
  return { found: false, message: `missing value for ${[...missing].sort(compareCodePoints).join(', ')}` };
}

function userOf(pod: PodSetup, container: ContainerSetup, imageUser: ImageUser = 0): Lookup<User> {
  const containerContext = container.securityContext;
  const podContext = pod.securityContext;
  const uid = containerContext.runAsUser ?? podContext.runAsUser;
  const user = uid ?? imageUser;
  if ((containerContext.runAsNonRoot ?? podContext.runAsNonRoot) === true && (user === 0 || typeof user === 'string')) {
    const why = user === 0 ? 'will run as root' : `has non-numeric user (${user}), cannot verify user is non-root`;
    return { found: false, message: `container has runAsNonRoot and image ${why}` };
  }
  const groups = [...podContext.supplementalGroups, ...(podContext.fsGroup === undefined ? [] : [podContext.fsGroup])];
  return { found: true, value: { uid, gid: containerContext.runAsGroup ?? podContext.runAsGroup, groups } };
}
