// The container image of the command, for two architectures in one OCI archive. It has the executable, the C library and nothing else: no
// shell and no package manager. No container engine is needed to build it.
import { createHash } from 'node:crypto';
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import packageJson from '../../package.json' with { type: 'json' };
import { installFromConda } from './conda.ts';
import { run } from './run.ts';
import { writeTar } from './tar.ts';

/** Packages of conda-forge. */
const platforms = [
  {
    architecture: 'amd64',
    executable: 'linux-x64',
    conda: 'linux-64',
    packages: ['sysroot_linux-64=2.34=h087de78_3', 'libstdcxx=16.2.0=h934c35e_7', 'libgcc=16.2.0=ha9f2e26_7'],
    sysroot: 'x86_64-conda-linux-gnu/sysroot/lib64',
    loader: 'lib64/ld-linux-x86-64.so.2',
  },
  {
    architecture: 'arm64',
    executable: 'linux-arm64',
    conda: 'linux-aarch64',
    packages: ['sysroot_linux-aarch64=2.34=h96c1060_3', 'libstdcxx=16.2.0=hef695bb_7', 'libgcc=16.2.0=h205dda4_7'],
    sysroot: 'aarch64-conda-linux-gnu/sysroot/lib64',
    loader: 'lib/ld-linux-aarch64.so.1',
  },
] as const;
type Platform = (typeof platforms)[number];

const libraries = ['libc.so.6', 'libm.so.6', 'libdl.so.2', 'libpthread.so.0'];
const compilerLibraries = ['libstdc++.so.6', 'libgcc_s.so.1', 'libatomic.so.1'];
const oci = 'application/vnd.oci.image';

/** Writes fairway-image.tar with the executables that are in `folder`. */
export function buildImage(folder: string): void {
  const work = mkdtempSync(join(tmpdir(), 'fairway-oci-'));
  const layout = join(work, 'layout');
  mkdirSync(join(layout, 'blobs/sha256'), { recursive: true });
  try {
    const manifests = platforms.map((platform) => buildPlatform(platform, { folder, work, layout }));
    const both = addJson(layout, `${oci}.index.v1+json`, {
      schemaVersion: 2,
      mediaType: `${oci}.index.v1+json`,
      manifests,
    });
    const annotations = { 'org.opencontainers.image.ref.name': packageJson.version };
    writeFileSync(
      join(layout, 'index.json'),
      JSON.stringify({ schemaVersion: 2, manifests: [{ ...both, annotations }] }),
    );
    writeFileSync(join(layout, 'oci-layout'), '{"imageLayoutVersion":"1.0.0"}');
    writeTar(layout, join(folder, 'fairway-image.tar'));
  } finally {
    rmSync(work, { recursive: true });
  }
}

function buildPlatform(platform: Platform, places: Readonly<Record<'folder' | 'work' | 'layout', string>>): object {
  const { architecture } = platform;
  const root = join(places.work, architecture);
  writeFiles(platform, { root, conda: join(places.work, platform.conda), folder: places.folder });
  writeTar(root, `${root}.tar`);
  const layer = readFileSync(`${root}.tar`);
  const layers = [addBlob(places.layout, `${oci}.layer.v1.tar+gzip`, gzipSync(layer))];
  const config = addJson(places.layout, `${oci}.config.v1+json`, {
    architecture,
    os: 'linux',
    config: { User: '65532:65532', Env: ['PATH=/usr/bin'], Entrypoint: ['/usr/bin/fairway'] },
    rootfs: { type: 'layers', diff_ids: [digest(layer)] },
  });
  const mediaType = `${oci}.manifest.v1+json`;
  const manifest = addJson(places.layout, mediaType, { schemaVersion: 2, mediaType, config, layers });
  return { ...manifest, platform: { architecture, os: 'linux' } };
}

function writeFiles(platform: Platform, places: Readonly<Record<'root' | 'conda' | 'folder', string>>): void {
  const { root, conda } = places;
  installFromConda(conda, platform.conda, platform.packages);
  for (const name of ['usr/bin', 'lib', 'lib64']) mkdirSync(join(root, name), { recursive: true });
  for (const name of libraries) copyFileSync(join(conda, platform.sysroot, name), join(root, 'lib64', name));
  for (const name of compilerLibraries) copyFileSync(join(conda, 'lib', name), join(root, 'lib64', name));
  cpSync(join(conda, platform.sysroot, platform.loader.split('/')[1] ?? ''), join(root, platform.loader));
  const archive = resolve(places.folder, `fairway-${platform.executable}.tar.gz`);
  run('tar', ['-xzf', archive, '-C', join(root, 'usr/bin'), 'fairway']);
  const licenses = join(root, 'usr/share/licenses');
  cpSync(join(conda, 'share/licenses'), licenses, { recursive: true });
  cpSync(join(conda, platform.sysroot, '../usr/share/licenses/glibc'), join(licenses, 'glibc'), { recursive: true });
  // The packages of the compiler's libraries have only the exception to this licence.
  copyFileSync('scripts/release/gpl-3.0.txt', join(licenses, 'libstdc++/COPYING3'));
  mkdirSync(join(licenses, 'fairway'));
  run('tar', ['-xzf', archive, '-C', join(licenses, 'fairway'), 'LICENSE', 'LICENSE.node']);
}

const digest = (content: Buffer): string => `sha256:${createHash('sha256').update(content).digest('hex')}`;

const addJson = (layout: string, mediaType: string, content: object) =>
  addBlob(layout, mediaType, Buffer.from(JSON.stringify(content)));

function addBlob(layout: string, mediaType: string, content: Buffer) {
  const name = digest(content);
  writeFileSync(join(layout, 'blobs', name.replace(':', '/')), content);
  return { mediaType, digest: name, size: content.length };
}
