// What decides about the next step of a namespace, and that step.
import type {
  InjectedKinds,
  KindDependence,
  Labels,
  ManualGateway,
  NamespaceSelection,
  Rejection,
  Selecting,
} from '../../workload/index.ts';
import type { Coverage, CoverageFacts } from './coverage.ts';

/** The pod template of a workload, also of one without pods. */
export interface PodTemplate {
  /** namespace/Kind/name */
  readonly workload: string;
  readonly namespace: string;
  readonly labels: Labels;
  readonly hasOutdatedAgent?: true | undefined;
  readonly forwardsHooks?: true | undefined;
  readonly kindDependences?: readonly KindDependence[] | undefined;
  readonly mayDependOnKind?: true | undefined;
  readonly rejections?: readonly Rejection[] | undefined;
  readonly customInjection?: Labels | undefined;
}

export interface AdoptionFacts extends CoverageFacts, InjectedKinds {
  readonly namespaces: readonly { readonly name: string; readonly labels: Labels; readonly isDeleted?: true }[];
  /** Of workloads that can have a sidecar. */
  readonly templates: readonly PodTemplate[];
  /** Running pods that stand for the template of an owner that Krispr does not watch. They keep their revision label. */
  readonly operatorPods?: readonly PodTemplate[];
  /** The different labels of running pods with a sidecar, by namespace. A pod can have more labels than its template, or no template. */
  readonly runningLabels?: ReadonlyMap<string, readonly Pick<PodTemplate, 'labels'>[]>;
  /** Of workloads that CI cannot label, such as those of operators. */
  readonly indirectTemplates?: readonly PodTemplate[];
  /** Running pods of operators that name their own injection templates. */
  readonly templatePods?: readonly PodTemplate[];
  /** Of workloads that only the ambient label of their pods excludes. Injectors ignore that label. */
  readonly ambientTemplates?: readonly PodTemplate[];
  /** Objects that depend on the revision of a proxy, or on the revision label of a pod; see `needsConfiguration`. */
  readonly configuration?: readonly Selecting[];
  /** Krispr is a policy. Unlike the webhook, it also changes the label of a pod that does not work with its next revision. */
  readonly isPolicy?: boolean;
  /** Revisions whose injector is down. */
  readonly silent?: readonly string[];
  readonly selections?: readonly NamespaceSelection[];
  /** Gateways of an istiod without a revision label: namespace/Gateway/name. */
  readonly unlabelledGateways?: readonly string[];
  readonly manualGateways?: readonly ManualGateway[];
  /** The workloads whose injection templates their next revision rejects. */
  readonly rejectedTemplates?: readonly string[];
  /** The namespaces that reject the sidecar of their next revision. */
  readonly rejectingNamespaces?: readonly string[];
}

/**
 * `label`: deploy the workloads with their own label. `serve`: no injector serves the label of a workload. `cover`: let Krispr label the pods that
 * have none. `gateway`: label the Gateways. `select`: change selectors that need the label. `remove`: remove the label of the namespace.
 * `configure`: change the objects that would lose pods with the next revision. `unpin`: change proxy images that would not start with it.
 * `uninject`: remove injected proxies whose hooks its agent does not support.
 * `copy`: add copies of the Gateways that it would ignore. `repair`: correct the annotations or templates that it rejects.
 * `admit`: let the namespace accept its sidecar. `keep-classic`, `keep-native`: annotate workloads that do not work with its kind of sidecar.
 * `ambient` comes first: choose one mode, because neither `fairway mutate` nor Krispr labels the pods of an ambient namespace.
 */
export type Step =
  | 'ambient'
  | 'label'
  | 'serve'
  | 'gateway'
  | 'select'
  | 'cover'
  | 'configure'
  | 'copy'
  | 'unpin'
  | 'uninject'
  | 'repair'
  | 'admit'
  | 'keep-classic'
  | 'keep-native'
  | 'remove'
  | 'done';

export interface Adoption {
  readonly namespace: string;
  /** The labels of the namespace that decide about its pods, as key=value. */
  readonly namespaceLabels: readonly string[];
  readonly workloads: number;
  /** Workloads whose template has a revision label. */
  readonly labelled: number;
  /** The next step. */
  readonly step: Step;
  /** The objects that the step is about: namespace/Kind/name. */
  readonly affected: readonly string[];
  readonly coverage: Coverage;
  /** The revisions of new pods: now, and without the labels of the namespace. */
  readonly now: readonly string[];
  readonly after: readonly string[];
}
