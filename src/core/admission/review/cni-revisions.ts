// Learns from pods which revisions use Istio's CNI plugin. The server may not read the values of a revision.
import { type JsonObject, textAt } from '../../std/json.ts';
import { parseTimestamp } from '../../std/rfc3339.ts';
import { injectedRevision, textMap, usesCniPlugin, validRevisionName } from '../../workload/index.ts';

interface Sample {
  readonly revision: string;
  readonly usesCni: boolean;
  readonly createdMs: number;
}

const maxNamespaces = 5000;

/** A tenant can forge the annotations of its pods, so each namespace counts once. */
export class CniRevisions {
  /** The newest pod of each namespace. */
  readonly #samples = new Map<string, Sample>();
  #isInstalled = false;

  put(metadata: JsonObject): void {
    this.#isInstalled ||= textMap(metadata['labels'])['k8s-app'] === 'istio-cni-node';
    const pod = { annotations: textMap(metadata['annotations']) };
    const [namespace, usesCni] = [textAt(metadata, 'namespace') ?? '', usesCniPlugin(pod)];
    const createdMs = parseTimestamp(metadata['creationTimestamp']) ?? 0;
    if (usesCni === undefined || createdMs < (this.#samples.get(namespace)?.createdMs ?? 0)) return;
    this.#samples.delete(namespace);
    if (this.#samples.size >= maxNamespaces) this.#samples.delete(this.#samples.keys().next().value as string);
    this.#samples.set(namespace, { revision: validRevisionName(injectedRevision(pod) ?? ''), usesCni, createdMs });
  }

  /** The namespace's own pod decides, then the majority of the others, then whether the plugin runs in the cluster. */
  usesCni({ namespace, revision }: Readonly<Record<'namespace' | 'revision', string>>): boolean {
    const own = this.#samples.get(namespace);
    if (own?.revision === revision) return own.usesCni;
    const others = this.#samples.values().filter((each) => each.revision === revision);
    const lead = others.reduce((sum, each) => sum + (each.usesCni ? 1 : -1), 0);
    return lead === 0 ? this.#isInstalled : lead > 0;
  }
}
