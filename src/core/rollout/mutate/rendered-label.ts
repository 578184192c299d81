// Warns of files from which kustomize, Helm, Flux or Argo CD make manifests after `mutate` has run. A revision label in them replaces the one
// that `mutate` writes.
import { endOf, type ManifestObject, type ParsedDocument, startOf } from '../../formats/manifest/index.ts';
import type { Remark } from './mutator.ts';

/** A kustomization and Helm's values need no kind. */
const rendered: readonly (string | undefined)[] = [
  undefined,
  'Kustomization',
  'Component',
  'LabelTransformer',
  'PatchTransformer',
  'PatchJson6902Transformer',
  'PatchStrategicMergeTransformer',
  'HelmRelease',
  'Application',
  'ApplicationSet',
];

/** The label as a key, or as a path of a JSON Patch, but not in a comment. */
const label = /^[^#\n]*istio\.io(?:\/|~1)rev\b/m;

export function renderedLabel({ tape }: ParsedDocument, { kind, root }: ManifestObject): Remark | undefined {
  if (!rendered.includes(kind) || !label.test(tape.source.slice(startOf(tape, root), endOf(tape, root))))
    return undefined;
  return {
    severity: 'warning',
    code: 'rendered-label',
    message: 'sets istio.io/rev when the manifests are rendered, which replaces the label that `mutate` writes',
    hint: 'remove the label here, or run `fairway mutate` on the rendered manifests, for example `kustomize build | fairway mutate`',
  };
}
