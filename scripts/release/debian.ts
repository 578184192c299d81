// The Debian packages of mxagent. Needs dpkg-deb.
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import packageJson from '../../package.json' with { type: 'json' };
import { buildAgent } from '../build-agent.ts';
import { type ImagePlatform, imagePlatforms, platforms } from '../build-image.ts';
import { run } from './run.ts';

/** Path in the package, source, and mode. */
const files = [
  ['DEBIAN/postinst', 'deploy/vm/postinst', '755'],
  ['DEBIAN/prerm', 'deploy/vm/prerm', '755'],
  ['etc/mxagent/mxagent.env', 'deploy/vm/mxagent.env', '600'],
  ['usr/lib/systemd/system/istio.service.d/mxagent.conf', 'deploy/vm/istio-override.conf', '644'],
  ['usr/lib/systemd/system/mxagent.service', 'deploy/vm/mxagent.service', '644'],
  ['usr/share/doc/mxagent/copyright', 'LICENSE', '644'],
] as const;

/** Writes mxagent-amd64.deb and mxagent-arm64.deb. Debian and Docker have the same names for these processors. */
export function buildDebianPackages(folder: string): void {
  const work = mkdtempSync(join(tmpdir(), 'fairway-debian-'));
  try {
    for (const platform of imagePlatforms) {
      const paths = [writeContent(platform, work), join(folder, `mxagent-${platform}.deb`)];
      run('env', ['SOURCE_DATE_EPOCH=0', 'dpkg-deb', '--root-owner-group', '-Zgzip', '-z6', '--build', ...paths]);
    }
  } finally {
    rmSync(work, { recursive: true });
  }
}

/** Returns the folder with the package's files. `install` sets modes that do not depend on the umask. */
function writeContent(platform: ImagePlatform, work: string): string {
  const root = join(work, platform);
  const program = buildAgent(platforms[platform].agent, work, 'mxagent');
  writeFileSync(join(work, 'control'), describePackage(platform, statSync(program).size));
  writeFileSync(join(work, 'conffiles'), '/etc/mxagent/mxagent.env\n');
  const written = [
    ['DEBIAN/control', join(work, 'control'), '644'],
    ['DEBIAN/conffiles', join(work, 'conffiles'), '644'],
    ['usr/bin/mxagent', program, '755'],
  ] as const;
  for (const [path, source, mode] of [...files, ...written])
    run('install', ['-D', '-m', mode, source, join(root, path)]);
  return root;
}

/** Debian sorts `1.0.0~rc.1` before `1.0.0`, as npm sorts `1.0.0-rc.1`. */
function describePackage(platform: ImagePlatform, sizeBytes: number): string {
  return `Package: mxagent
Version: ${packageJson.version.replace('-', '~')}
Architecture: ${platform}
Maintainer: The Fairway authors
Installed-Size: ${Math.ceil(sizeBytes / 1024)}
Depends: iproute2, iptables, libc6, mount, procps, systemd, util-linux
Recommends: istio-sidecar
Section: net
Priority: optional
Description: changes the Istio proxy of a virtual machine
 mxagent installs the revision that the machine's tag names. The new proxy
 starts beside the old one, which then drains.
`;
}
