// Reads everything that Envoy's bootstrap depends on, and selects the template. `core/sidecar/bootstrap` makes the node
// and the parameters from it.
import { bootstrapParameters, buildNode, type Node, type Platform } from '../../../core/sidecar/bootstrap/index.ts';
import { filesSocket } from '../../../core/sidecar/identity/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import type { Host } from '../../../ports/host.ts';
import type { Sockets } from '../identity/sockets.ts';
import { readLabels } from '../pod-info.ts';
import { type Reading, type Sources, usageProblem } from '../sources.ts';
import type { BootstrapContent, BootstrapFile } from './bootstrap-file.ts';

export interface Bootstrap {
  readonly node: Node;
  readonly file: BootstrapFile;
}

/** Facts about the machine that are detected at the start. */
interface Machine {
  readonly sockets: Sockets;
  readonly platform: Platform;
}

/** Where Istio's images and packages have their template. */
const istioTemplate = './var/lib/istio/envoy/envoy_bootstrap_tmpl.json';

export function readBootstrap(sources: Sources, machine: Machine, host: Host): Reading<Bootstrap> {
  const { role, settings, proxyConfig, addresses, policy } = sources;
  const node = readNode(sources, machine, host);
  const { parameters, ...found } = bootstrapParameters({
    ...settings,
    node: node.node,
    config: proxyConfig,
    type: role,
    addresses,
    // The drain needs the counters of requests to recognize idle connections.
    exitOnZero: policy.endsWithApp ? 'requests' : policy.exitOnZero,
    filesSocket: machine.sockets.workload ? filesSocket : undefined,
  });
  const template = selectTemplate(sources, host);
  return {
    value: { node: node.node, file: { path: template.path, parameters, content: template.content } },
    problems: [...node.problems, ...found.problems, ...template.problems],
    warnings: [...node.warnings, ...found.warnings],
  };
}

function readNode(sources: Sources, { sockets, platform }: Machine, host: Host): ReturnType<typeof buildNode> {
  const { role, settings, env, proxyConfig, addresses, annotations, policy } = sources;
  const { podName, podNamespace, domain, metadataDiscovery, skipDeprecatedLogs, socketFile, outlierLogPath } = settings;
  return buildNode({
    identity: { type: role, podName, podNamespace, domain, addresses },
    env,
    config: proxyConfig,
    labels: readLabels(host),
    annotations,
    platform,
    ports: {
      status: settings.envoyStatusPort,
      prometheus: settings.envoyPrometheusPort,
      secureMetrics: settings.envoySecureMetricsPort,
      secureMergedMetrics: settings.envoySecureMergedMetricsPort,
    },
    exitOnZero: policy.exitOnZero !== 'off',
    metadataDiscovery: metadataDiscovery === '' ? undefined : metadataDiscovery === 'true',
    skipDeprecatedLogs,
    socketFile,
    outlierLogPath,
    credentialSocket: sockets.credentials,
    servesFilesOnly: sockets.workload,
  });
}

interface Template {
  readonly path: string;
  readonly content: BootstrapContent;
  readonly problems: readonly Problem[];
}

/**
 * `customConfigFile` is used unchanged. A template that the user names must exist. Without one, Istio's template is used
 * if it exists, otherwise Fairway's bootstrap.
 */
function selectTemplate({ settings, proxyConfig, env }: Sources, { files }: Host): Template {
  const { customConfigFile, configPath, templatePath } = proxyConfig;
  if (customConfigFile !== '') return { path: customConfigFile, content: { kind: 'given' }, problems: [] };
  const named = settings.bootstrapTemplate || templatePath;
  const file = named || istioTemplate;
  const path = `${configPath}/envoy-rev.${/\.yaml(?:\.tmpl)?$/.test(file) ? 'yaml' : 'json'}`;
  const text = files.read(file);
  if (text !== undefined) return { path, content: { kind: 'template', text, env }, problems: [] };
  const problems = named === '' ? [] : [usageProblem(`cannot read the template of the bootstrap: ${named}`)];
  return { path, content: { kind: 'default' }, problems };
}
