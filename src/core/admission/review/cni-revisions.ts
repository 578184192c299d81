// Learns from pods which revisions use Istio's CNI plugin. The server has no right to read the values of a revision.
import { type JsonObject, textAt } from '../../std/json.ts';
import { parseTimestamp } from '../../std/rfc3339.ts';
import { injectedRevision, textMap, usesCniPlugin, validRevisionName } from '../../workload/index.ts';

interface Sample {
  readonly revision: string;
  readonly usesCni: boolean;
  readonly createdMs: number;
}

const maxNamespaces = 5000;
const maxRevisions = 4;
/** Where the plugin is installed. A tenant can give its own pods the plugin's label. */
const pluginNamespace = /^(?:kube-system$|istio-|openshift-)/;

/** A tenant can forge the annotations of its pods, so each namespace counts once. */
export class CniRevisions {
  /** By namespace: the newest pod of each revision, newest first. */
  readonly #samples = new Map<string, readonly Sample[]>();
  #isInstalled = false;

  put(metadata: JsonObject): void {
    const pod = { annotations: textMap(metadata['annotations']) };
    const [namespace, usesCni] = [textAt(metadata, 'namespace') ?? '', usesCniPlugin(pod)];
    this.#isInstalled ||=
      pluginNamespace.test(namespace) && textMap(metadata['labels'])['k8s-app'] === 'istio-cni-node';
    if (usesCni === undefined) return;
    const revision = validRevisionName(injectedRevision(pod) ?? '');
    const createdMs = parseTimestamp(metadata['creationTimestamp']) ?? 0;
    const samples = newestOf([{ revision, usesCni, createdMs }, ...(this.#samples.get(namespace) ?? [])]);
    this.#samples.delete(namespace);
    if (this.#samples.size >= maxNamespaces) this.#samples.delete(this.#samples.keys().next().value as string);
    this.#samples.set(namespace, samples);
  }

  /** The namespace's own pod decides, then the majority of the others, then whether the plugin runs in the cluster. */
  usesCni({ namespace, revision }: Readonly<Record<'namespace' | 'revision', string>>): boolean {
    const voteOf = (samples: readonly Sample[] = []): number => {
      const sample = samples.find((each) => each.revision === revision);
      return sample === undefined ? 0 : sample.usesCni ? 1 : -1;
    };
    const lead =
      voteOf(this.#samples.get(namespace)) || this.#samples.values().reduce((sum, each) => sum + voteOf(each), 0);
    return lead === 0 ? this.#isInstalled : lead > 0;
  }
}

function newestOf(samples: readonly Sample[]): readonly Sample[] {
  const sorted = samples.toSorted((a, b) => b.createdMs - a.createdMs);
  return sorted
    .filter((each) => each === sorted.find(({ revision }) => revision === each.revision))
    .slice(0, maxRevisions);
}
