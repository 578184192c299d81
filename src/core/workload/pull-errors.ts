// The reasons of a container that waits because its image cannot be pulled (kubelet: images/types.go).

/** The kubelet repeats such a pull, and alternates between the error and ImagePullBackOff. */
export function isRepeatedPull(reason: string): boolean {
  return ['ErrImagePull', 'ImagePullBackOff', 'RegistryUnavailable', 'SignatureValidationFailed'].includes(reason);
}

export function isFailedPull(reason: string): boolean {
  return isRepeatedPull(reason) || reason === 'ErrImageNeverPull' || reason === 'InvalidImageName';
}
