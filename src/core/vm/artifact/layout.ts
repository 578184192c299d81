// The files of an artifact, and its place in a store. Everything that must change together on a virtual machine is in one
// folder.

/** The paths of files that every artifact has, relative to its folder. It may have more. */
export const artifactFiles = {
  /** Written by `fairway artifact build`: revision, platform and discoveryAddress. */
  manifest: 'artifact.json',
  envoy: 'envoy',
  /** The agent, which starts Envoy. */
  agent: 'agent',
  /** Starts the agent and becomes its process (`exec`). */
  start: 'start.sh',
  /** Replaces the machine's interception rules by those of this revision, in one transaction. */
  intercept: 'intercept.sh',
  bootstrap: 'bootstrap.json',
  rootCertificate: 'root-cert.pem',
  /** `host:port` of the control plane. */
  discoveryAddress: 'discovery-address',
  /** Optional; replaces the version in the revision's name. */
  istioVersion: 'istio-version',
} as const;

/** Platforms with the number of their processor in the header of an ELF file. */
export const platforms = { 'linux-x64': 0x3e, 'linux-arm64': 0xb7 } as const;
export type Platform = keyof typeof platforms;

export function isPlatform(text: string): text is Platform {
  return Object.hasOwn(platforms, text);
}

/** What an artifact is for. */
export interface ArtifactIdentity {
  readonly revision: string;
  readonly platform: Platform;
}

/** The name of an artifact in signed metadata. */
export function artifactPath({ revision, platform }: ArtifactIdentity): string {
  return `${revision}/${platform}.tar.zst`;
}

/** The inverse of `artifactPath`; undefined for other paths. */
export function artifactAt(path: string): ArtifactIdentity | undefined {
  const [, revision = '', platform = ''] = /^([^/]+)\/([^/]+)\.tar\.zst$/.exec(path) ?? [];
  return isPlatform(platform) ? { revision, platform } : undefined;
}
