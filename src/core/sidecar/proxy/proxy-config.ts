// The effective ProxyConfig of a node. The layers are: built-in defaults, mesh file, PROXY_CONFIG, the pod's
// annotations. A later layer replaces whole fields, except that proxyMetadata merges by key and proxyHeaders by field.
// Source: istio/istio pilot/cmd/pilot-agent/config.
import { readFirstValue, YamlError } from '../../formats/yaml/index.ts';
import { parseDurationMs } from '../../std/duration.ts';
import type { Problem } from '../../std/errors.ts';
import { isObject, type JsonObject, objectAt, textAt, textsAt } from '../../std/json.ts';
import { usualDrainDurationMs } from '../../workload/index.ts';
import { mergeProxyConfig, proxyDefaults, type ReportInvalid } from '../mesh/index.ts';

export interface ProxyConfig {
  readonly configPath: string;
  readonly binaryPath: string;
  readonly serviceCluster: string;
  readonly drainMs: number;
  readonly terminationDrainMs: number;
  readonly adminPort: number;
  /** 0: no status server. Zero values are absent from `raw`. */
  readonly statusPort: number;
  readonly discoveryAddress: string;
  /** 0: one thread for each CPU; undefined: not set. */
  readonly concurrency: number | undefined;
  readonly customConfigFile: string;
  readonly templatePath: string;
  readonly fileFlushIntervalMs: number | undefined;
  readonly fileFlushMinSizeKb: number | undefined;
  readonly proxyMetadata: Readonly<Record<string, string>>;
  /** All fields, because istiod and the bootstrap read more than the agent does. */
  readonly raw: JsonObject;
}

export interface ProxyConfigSources {
  /** The mesh configuration as YAML, of which `defaultConfig` is used. */
  readonly meshYaml?: string | undefined;
  /** PROXY_CONFIG. */
  readonly environmentYaml?: string | undefined;
  /** Used: `proxy.istio.io/config`, `sidecar.istio.io/discoveryAddress`, `status.sidecar.istio.io/port`. */
  readonly annotations?: Readonly<Record<string, string>>;
}

/** Merges the layers. Problems name the layer and the field; an invalid field keeps its default. */
export function effectiveProxyConfig(sources: ProxyConfigSources): {
  readonly config: ProxyConfig;
  readonly problems: readonly Problem[];
} {
  const problems: Problem[] = [];
  const { annotations = {} } = sources;
  const layersInOrder = [
    [
      'the mesh configuration',
      objectAt(readMap(sources.meshYaml, 'the mesh configuration', problems), 'defaultConfig'),
    ],
    ['PROXY_CONFIG', readMap(sources.environmentYaml, 'PROXY_CONFIG', problems)],
    [annotation, readMap(annotations['proxy.istio.io/config'], annotation, problems)],
    ['single annotations', overrides(annotations)],
  ] as const;
  const raw = layersInOrder.reduce<JsonObject>(
    (below, [layer, above]) => mergeProxyConfig(below, above, reportInvalidIn(layer, problems)),
    proxyDefaults,
  );
  return { config: proxyConfigOf(raw, problems), problems };
}

const annotation = 'annotation proxy.istio.io/config';

function reportInvalidIn(layer: string, problems: Problem[]): ReportInvalid {
  return (path, expected, value) => {
    problems.push({ ...problem(layer, `${JSON.stringify(value).slice(0, 80)} is not ${expected}`), path });
  };
}

function readMap(text: string | undefined, layer: string, problems: Problem[]): JsonObject {
  if (text === undefined || text.trim() === '') return {};
  try {
    const value = readFirstValue(text);
    if (isObject(value)) return value;
    if (value !== null) problems.push(problem(layer, 'is not a map'));
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    problems.push(problem(layer, `is not valid YAML: ${error.message}`));
  }
  return {};
}

function overrides(annotations: Readonly<Record<string, string>>): JsonObject {
  const address = annotations['sidecar.istio.io/discoveryAddress'];
  const port = annotations['status.sidecar.istio.io/port'];
  return {
    ...(address === undefined ? {} : { discoveryAddress: address }),
    ...(port === undefined ? {} : { statusPort: port }),
  };
}

function proxyConfigOf(raw: JsonObject, problems: Problem[]): ProxyConfig {
  const read = reader(raw, problems);
  return {
    configPath: read.text('configPath'),
    binaryPath: read.text('binaryPath'),
    serviceCluster: read.text('serviceCluster'),
    drainMs: read.duration('drainDuration') ?? usualDrainDurationMs,
    terminationDrainMs: read.duration('terminationDrainDuration') ?? 5000,
    adminPort: read.integer('proxyAdminPort', 65_535) ?? 0,
    statusPort: read.integer('statusPort', 65_535) ?? 0,
    discoveryAddress: read.text('discoveryAddress'),
    concurrency: read.integer('concurrency', 2 ** 31),
    customConfigFile: read.text('customConfigFile'),
    templatePath: read.text('proxyBootstrapTemplatePath'),
    fileFlushIntervalMs: read.duration('fileFlushInterval'),
    fileFlushMinSizeKb: read.integer('fileFlushMinSizeKb', 2 ** 31),
    proxyMetadata: textsAt(raw, 'proxyMetadata'),
    raw,
  };
}

interface Reader {
  readonly text: (field: string) => string;
  readonly duration: (field: string) => number | undefined;
  readonly integer: (field: string, max: number) => number | undefined;
}

/** mergeProxyConfig has checked the types, so only the ranges are checked here. */
function reader(raw: JsonObject, problems: Problem[]): Reader {
  const report = (field: string, expected: string): undefined => {
    problems.push({ ...problem('ProxyConfig', `${JSON.stringify(raw[field])} is not ${expected}`), path: field });
  };
  return {
    text: (field) => textAt(raw, field) ?? '',
    duration: (field) => {
      const text = textAt(raw, field);
      const ms = text === undefined ? undefined : parseDurationMs(text);
      return ms === undefined || ms >= 0 ? ms : report(field, 'a non-negative duration');
    },
    integer: (field, max) => {
      const value = raw[field];
      if (typeof value !== 'number') return undefined;
      return value >= 0 && value <= max ? value : report(field, `an integer from 0 to ${max}`);
    },
  };
}

function problem(layer: string, what: string): Problem {
  return { code: 'proxy-config-invalid', severity: 'error', message: `${layer}: ${what}` };
}
