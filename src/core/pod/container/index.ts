// Public API of the container set-up: environment, volumes, user and ports of a pod's containers.
export { type ContainerConfig, containerConfig, type User, type VolumeMount } from './config.ts';
export { portNumber } from './ports.ts';
export { checkSetup, podSetup } from './setup.ts';
export type { ImageUser, KeyedFiles, Lookup, PodFields, Sources } from './sources.ts';
export { expandKnown, probeCommand, staticEnvironment } from './static-environment.ts';
export { isReadOnlyVolume, type PlannedFile, type VolumePlan, volumePlans } from './volumes.ts';
