// Helm 3 and Helm 4, with the chart and the plugin of a release.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { buildChart } from '../../scripts/release/chart.ts';
import { buildHelmPlugin } from '../../scripts/release/helm-plugin.ts';
import { declaredWebhooksKey } from '../../src/core/admission/install/index.ts';
import { condaTools } from '../rig/build.ts';
import { file } from './follow-page.ts';

export const helms = {
  'Helm 3': condaTools('kubernetes-helm=3.19.0'),
  'Helm 4': condaTools('kubernetes-helm=4.2.0'),
} as const;
export type HelmVersion = keyof typeof helms;

/** The pages call this folder RELEASE. */
const release = file('release');

/** Builds the release, and writes a chart whose Deployment names no namespace, and the files of a fleet. */
export function prepareHelm(): void {
  buildChart(release);
  buildHelmPlugin(release);
  write('web/Chart.yaml', 'apiVersion: v2\nname: web\nversion: 0.1.0\n');
  write('web/templates/web.yaml', JSON.stringify(deployment));
  write('fleet/eu.yml', 'production: {1-26-0: 100}\n');
  write('fleet/eu.lock', 'fairway-lock 1\n\nbucket "production"\n  slots 1-26-0*10000\n');
  const kinds = ['argoproj.io/v1alpha1 Rollout', 'example.test/v1 Policy', 'example.org/v1 Batch'].map((kind) => {
    const [apiVersion, name] = kind.split(' ');
    return { apiVersion, kind: name, template: '/spec/template' };
  });
  write('fleet/fairway.yml', JSON.stringify({ clusters: { eu: { rollouts: 'eu.yml' } }, kinds }));
}

function write(path: string, text: string): void {
  mkdirSync(dirname(file(path)), { recursive: true });
  writeFileSync(file(path), text);
}

const labels = { app: 'web' };
const deployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'example.test/web:1' }] } },
  },
};

/** The line of a page, with this version as `helm`. */
export const withHelm = (version: HelmVersion, line: string): string =>
  `PATH=${helms[version]}:$PATH; ${line.replaceAll('RELEASE/', `${release}/`)}`;

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly webhooks?: unknown;
}

/** The objects of rendered manifests by kind and name. Declared webhooks are in `webhooks`, as after the installation. */
export function objectsIn(manifests: string): Readonly<Record<string, unknown>> {
  const objects = parseAllDocuments(manifests)
    .map((document) => document.toJS() as Manifest | null)
    .filter((object) => object !== null && object.kind !== 'Namespace')
    .filter((object): object is Manifest => object?.metadata.annotations?.['helm.sh/hook'] === undefined);
  const named = objects.map((object) => [`${object.kind} ${object.metadata.name}`, withWebhooks(object)] as const);
  assert.equal(new Set(named.map(([name]) => name)).size, named.length);
  return Object.fromEntries(named);
}

function withWebhooks(object: Manifest): Manifest {
  const { [declaredWebhooksKey]: declared, ...others } = object.metadata.annotations ?? {};
  if (declared === undefined) return object;
  assert.equal(object.webhooks, undefined);
  return { ...object, metadata: { ...object.metadata, annotations: others }, webhooks: parse(declared) };
}
