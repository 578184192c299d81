// Finds the mounted files that commands read, although the simulation cannot know them.
import type { Container, Pod } from '../../core/pod/lifecycle/index.ts';
import type { Finding } from '../../core/std/errors.ts';
import { asObject, nameOf, objectsAt } from '../../core/std/json.ts';
import { runsOf, scenarioOf } from './behaviour.ts';
import { containerCommand } from './container-command.ts';
import { runAlone } from './hook-duration.ts';
import { type FileView, mountAt, podFiles } from './process/files.ts';
import type { Scenario } from './scenario/format.ts';

/** One note for each container whose command reads such a file. */
export function unknownFileFindings({ spec }: Pick<Pod, 'spec'>, scenario: Scenario): readonly Finding[] {
  const all = [...(spec.initContainers ?? []), ...spec.containers];
  const undescribed = all.filter(({ name }) => runsOf(scenarioOf(scenario, name)).length === 0);
  const known = knownVolumes(spec, undescribed);
  return undescribed.flatMap((container) => {
    const path = missingFiles(container).find((each) => {
      const mount = mountAt(container, each);
      return mount !== undefined && !known.has(mount.name);
    });
    return path === undefined ? [] : [finding(container, path)];
  });
}

/** An emptyDir has only what containers write. That is known if the simulation runs all of them. */
function knownVolumes(spec: Pod['spec'], undescribed: readonly Container[]): ReadonlySet<string> {
  const empty = objectsAt(asObject(spec), 'volumes').filter((volume) => 'emptyDir' in volume);
  const mounts = undescribed
    .filter((container) => containerCommand(container).kind === 'unsupported')
    .flatMap((container) => objectsAt(asObject(container), 'volumeMounts'));
  return new Set(empty.map(nameOf)).difference(new Set(mounts.map(nameOf)));
}

/** The files that the command looks for and has not written itself. */
function missingFiles(container: Container): readonly string[] {
  const command = containerCommand(container);
  if (command.kind === 'unsupported') return [];
  const missed = new Set<string>();
  runAlone(
    command.statements,
    Object.create(podFiles().view(container, 'run'), { missed: { value: missed } }) as FileView,
  );
  return [...missed];
}

function finding({ name }: Container, path: string): Finding {
  return {
    code: 'file-unknown',
    severity: 'note',
    message: `${name} reads ${path}, a mounted file that is not known. The simulation assumes that it does not exist, so the real pod may behave differently`,
    hint: 'describe the container in a scenario, for example `containers: { NAME: { run: [{ exit: 0 }] } }`, and give it with --scenario',
  };
}
