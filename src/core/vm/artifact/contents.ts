// Whether a folder has everything that a virtual machine needs for a revision.
import type { Problem } from '../../std/errors.ts';
import { hostPort } from '../../std/host-port.ts';
import { decodeUtf8 } from '../../std/utf8.ts';
import { artifactFiles, type Platform, platforms } from './layout.ts';

export interface SourceFile {
  readonly isExecutable: boolean;
  /** The first bytes of the file, at most 64 KiB. */
  readonly start: Uint8Array;
}

const programs: ReadonlySet<string> = new Set([
  artifactFiles.envoy,
  artifactFiles.agent,
  artifactFiles.start,
  artifactFiles.intercept,
]);

const purposes: readonly (readonly [name: string, purpose: string])[] = [
  [artifactFiles.envoy, 'Envoy'],
  [artifactFiles.agent, 'the agent that starts Envoy'],
  [artifactFiles.start, 'the script that starts the agent'],
  [artifactFiles.intercept, 'the script that sets the interception rules'],
  [artifactFiles.bootstrap, "Envoy's bootstrap"],
  [artifactFiles.rootCertificate, 'the root certificate of the control plane'],
  [artifactFiles.discoveryAddress, 'the address of the control plane, for example istiod-1-25-2.example.com:15012'],
];

/** All problems of the files in `folder`; none if an artifact can be built from it. */
export function contentProblems(
  files: ReadonlyMap<string, SourceFile>,
  { folder, platform }: { readonly folder: string; readonly platform: Platform },
): readonly Problem[] {
  const ofRequired = purposes.flatMap(([name, purpose]) => {
    const file = files.get(name);
    const found = file === undefined ? ['the file is missing', `it is ${purpose}`] : problemOf(name, file, platform);
    if (found === undefined) return [];
    const [message = '', hint = ''] = found;
    return [{ code: 'artifact-invalid', severity: 'error' as const, file: `${folder}/${name}`, message, hint }];
  });
  const ofSecrets = Array.from(files).flatMap(([name, file]) => secretProblems(`${folder}/${name}`, file));
  return [...ofRequired, ...versionProblems(folder, files.get(artifactFiles.istioVersion)), ...ofSecrets];
}

/** istiod takes a proxy whose version it cannot parse for the newest one. */
function versionProblems(folder: string, source: SourceFile | undefined): readonly Problem[] {
  if (source === undefined || /^\d+\.\d\S*$/.test(decodeUtf8(source.start).trim())) return [];
  const [file, hint] = [`${folder}/${artifactFiles.istioVersion}`, 'write only the version, such as 1.25.2'];
  return [{ code: 'artifact-invalid', severity: 'error', file, message: 'the file has no version of Istio', hint }];
}

const secrets: readonly (readonly [what: string, pattern: RegExp])[] = [
  ['a private key', /^-----BEGIN [A-Z ]*PRIVATE KEY-----/m],
  // A key inside YAML or JSON. The pattern needs data after the header, because programs such as Envoy contain the header alone.
  ['a private key', /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----(?:\s|\\[rn])+[A-Za-z\d+/]{16}/],
  ['a token', /^eyJ[\w-]+\.[\w-]+\.[\w-]+\s*$/],
];

function secretProblems(file: string, { start }: SourceFile): readonly Problem[] {
  const text = decodeUtf8(start);
  const [what] = secrets.find(([, pattern]) => pattern.test(text)) ?? [];
  if (what === undefined) return [];
  const hint = 'remove it, because machines read the store without a login';
  return [{ code: 'artifact-invalid', severity: 'error', file, message: `the file contains ${what}`, hint }];
}

/** What is wrong with a file, and the way out. */
function problemOf(name: string, { isExecutable, start }: SourceFile, platform: Platform): string[] | undefined {
  if (start.length === 0) return ['the file is empty', 'copy it again'];
  if (programs.has(name) && !isExecutable) return ['the file is not executable', `chmod +x ${name}`];
  const processor = elfProcessor(start);
  if (processor !== undefined && processor !== platforms[platform])
    return [`the program is not for ${platform}`, 'use the file for this platform, or another --platform'];
  if (name === artifactFiles.rootCertificate && !decodeUtf8(start).includes('-----BEGIN CERTIFICATE-----'))
    return ['the file has no PEM certificate', 'it begins with -----BEGIN CERTIFICATE-----'];
  if (/^(?:#!.*|\S+:\d+)\r\n/.test(decodeUtf8(start.subarray(0, 512))))
    return ['the file has the line ends of Windows', `convert it: dos2unix ${name}`];
  if (name === artifactFiles.discoveryAddress && hostPort(addressIn(start)) === undefined)
    return ['the file has no address', 'write HOST:PORT, for example istiod-1-25-2.example.com:15012'];
  return undefined;
}

/** The text of the file `discovery-address` without line breaks. */
export function addressIn(start: Uint8Array): string {
  return decodeUtf8(start).trim();
}

/** The processor of an ELF file with 64 bits; undefined for other files, such as scripts. */
function elfProcessor(start: Uint8Array): number | undefined {
  const isElf = decodeUtf8(start.subarray(0, 4)) === '\x7fELF';
  return isElf ? (start[18] ?? 0) + 256 * (start[19] ?? 0) : undefined;
}
