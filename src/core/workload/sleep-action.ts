// The sleep action of a container's hooks (KEP-3960).

/** The first Kubernetes that has it by default. */
export const sleepActionMinor = 30;
