// `fairway mover manifests`: reads from fairway.yml which rights the mover needs, and prints the objects as YAML.
import { groupResourceOf } from '../../../core/admission/install/index.ts';
import { readRules } from '../../../core/admission/review/index.ts';
import { type FleetMover, unnamedMover, type Way } from '../../../core/rollout/fleet/index.ts';
import { SpecError, UsageError } from '../../../core/std/errors.ts';
import type { Io } from '../../shared/io.ts';
import { writeProblems } from '../../shared/print.ts';
import { requireRuleFiles } from '../../shared/rollout-files.ts';
import { yamlText } from '../../shared/yaml-text.ts';
import { requireCluster } from '../require-cluster.ts';
import { type MoverOptions, moverObjects } from './objects.ts';

export interface ManifestFlags
  extends Pick<MoverOptions, 'image' | 'namespace' | 'istioNamespace' | 'cluster' | 'machines' | 'dryRun'> {
  readonly config: string;
  readonly proxyImage?: readonly string[];
  readonly accountAnnotation?: Readonly<Record<string, string>>;
}

export async function printManifests(flags: ManifestFlags, io: Io): Promise<void> {
  const { config, cluster, proxyImage: proxyImages = [], accountAnnotation: accountAnnotations = {} } = flags;
  if (flags.machines !== undefined) requireCluster(cluster);
  const rules = readRules(await requireRuleFiles(config, cluster, io), cluster);
  if (rules.kind === 'invalid') throw new SpecError(rules.problems);
  writeProblems([...rules.problems, ...unnamedMover(cluster, rules.value.fleet)], io);
  const { mover, kinds } = rules.value.fleet;
  const ways = grantedWays(mover, flags);
  const objects = moverObjects({ ...flags, proxyImages, accountAnnotations, ways, kinds: kinds.map(groupResourceOf) });
  io.stdout.write(objects.map(yamlText).join('---\n'));
}

/** With images, a mover whose pace is off gets its rights too, so that one edit of fairway.yml can start a rollback. */
function grantedWays({ pace, ways }: FleetMover, { proxyImage, dryRun }: ManifestFlags): readonly Way[] {
  if (proxyImage !== undefined || !ways.includes('in-place')) return ways;
  if (pace === 'off' && dryRun !== true) return ways.filter((way) => way !== 'in-place');
  throw new UsageError('the mover uses the way in-place, but no image is allowed', {
    hint: 'list the images of your proxies: --proxy-image docker.io/istio/proxyv2',
  });
}
