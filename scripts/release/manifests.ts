// The small files of a release, which describe the others: Krew's manifest, the software bill of materials, and the checksums.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import packageJson from '../../package.json' with { type: 'json' };
import { archiveName, type Platform, platforms, programName } from './platforms.ts';
import { run } from './run.ts';

/** Writes SHA256SUMS for all files in the folder, as `sha256sum --check` reads it. */
export function writeChecksums(folder: string): void {
  const names = readdirSync(folder).toSorted();
  writeFileSync(join(folder, 'SHA256SUMS'), names.map((name) => `${sha256(join(folder, name))}  ${name}\n`).join(''));
}

/** Lists the packages that the bundle can contain, in CycloneDX. npm adds a time and a random number, which are removed. */
export function writeBillOfMaterials(folder: string): void {
  const flags = ['--package-lock-only', '--omit=dev', '--sbom-format=cyclonedx', '--sbom-type=application'];
  const bill = JSON.parse(run('npm', ['sbom', ...flags])) as {
    serialNumber?: string;
    metadata: { timestamp?: string };
  };
  delete bill.serialNumber;
  delete bill.metadata.timestamp;
  writeFileSync(join(folder, 'sbom.cdx.json'), `${JSON.stringify(bill, undefined, 2)}\n`);
}

/** Writes the manifest with which Krew installs the executables that are in the folder. */
export function writeKrewManifest(folder: string, repository: string): void {
  const { version, description } = packageJson;
  const entryOf = (platform: Platform) => ({
    selector: { matchLabels: { os: platform.os, arch: platform.arch } },
    uri: `https://github.com/${repository}/releases/download/v${version}/${archiveName(platform)}`,
    sha256: sha256(join(folder, archiveName(platform))),
    files: [programName(platform), 'LICENSE', 'LICENSE.node'].map((from) => ({ from, to: '.' })),
    bin: programName(platform),
  });
  const manifest = {
    apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
    kind: 'Plugin',
    metadata: { name: 'fairway' },
    spec: {
      version: `v${version}`,
      homepage: `https://github.com/${repository}`,
      shortDescription: 'Upgrade an Istio mesh without losing requests',
      description,
      caveats: 'On Linux, this plugin needs libatomic (the package libatomic1 on Debian and Ubuntu).',
      platforms: platforms.map(entryOf),
    },
  };
  writeFileSync(join(folder, 'krew.yaml'), stringify(manifest, { lineWidth: 0 }));
}

const sha256 = (path: string): string => createHash('sha256').update(readFileSync(path)).digest('hex');
