// Reads flags, environment and the pod's files into the values that several parts of the agent need. `config.ts` makes
// each part's options from them.

import {
  type AppProbe,
  type DrainSettings,
  effectiveProxyConfig,
  isImprovementEnabled,
  type ProxyConfig,
  type ProxyPolicy,
  parseAppProbes,
  parsePodPorts,
  parseScrapeTargets,
  proxyPolicy,
  requiredFieldProblems,
  type ScrapeTarget,
  withNodeSettings,
} from '../../core/sidecar/proxy/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { hostPort } from '../../core/std/host-port.ts';
import { textAt } from '../../core/std/json.ts';
import { guardAnnotation, guardSeconds } from '../../core/workload/index.ts';
import type { Host } from '../../ports/host.ts';
import { podAddresses } from './addresses.ts';
import { readAnnotations } from './pod-info.ts';
import type { ProxySettings } from './settings/proxy.ts';

/** Types of proxies that run an Envoy. A waypoint drains like a router. */
const roles = ['sidecar', 'router', 'waypoint'] as const;

export type Env = Readonly<Record<string, string | undefined>>;

export interface Sources {
  readonly role: (typeof roles)[number];
  readonly settings: ProxySettings;
  /** The agent's environment, for variables that no table can list: ISTIO_META_*, XDS_HEADER_*, CA_HEADER_*. */
  readonly env: Env;
  /** ProxyConfig of the mesh, the environment and the pod's annotation, merged. */
  readonly proxyConfig: ProxyConfig;
  /** Undefined outside of a pod. */
  readonly annotations: Readonly<Record<string, string>> | undefined;
  /** The first one is the pod's main address. */
  readonly addresses: readonly string[];
  /** Content of the file that is merged over Envoy's bootstrap; undefined without such a file. */
  readonly bootstrapOverride: string | undefined;
  /** How Envoy is drained and stopped. */
  readonly policy: ProxyPolicy;
  /** Probes and hooks of the application that the status port forwards. */
  readonly probes: ReadonlyMap<string, AppProbe>;
  /** Where the application serves metrics. */
  readonly scrapeTargets: readonly ScrapeTarget[];
}

export interface Invocation {
  readonly settings: ProxySettings;
  /** The first argument of `proxy`. */
  readonly role: string;
  readonly env: Env;
}

export interface Reading<T> {
  readonly value: T;
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
}

export async function readSources({ settings, role: name, env }: Invocation, host: Host): Promise<Reading<Sources>> {
  const annotations = readAnnotations(host);
  const role = roles.find((known) => known === name);
  const { value: proxyConfig, ...found } = await readProxyConfig(settings, annotations ?? {}, host);
  const app = readApplication(settings, proxyConfig, host);
  const override = readOverride(settings, host);
  const guardMs = 1000 * guardSeconds(annotations?.[guardAnnotation]);
  const value: Sources = {
    role: role ?? 'sidecar',
    settings,
    env,
    proxyConfig,
    annotations,
    addresses: podAddresses(settings.instanceIp, annotations ?? {}, host),
    bootstrapOverride: override.value,
    policy: proxyPolicy({ ...drainSettings(role ?? 'sidecar', settings, proxyConfig), ...app.value.exit, guardMs }),
    probes: app.value.probes,
    scrapeTargets: app.value.scrapeTargets,
  };
  const unknownRole = usageProblem(`"${name}" is not a type of proxy: ${roles.join(', ')}`);
  const problems = [...(role === undefined ? [unknownRole] : []), ...found.problems, ...app.problems];
  return { value, problems, warnings: [...found.warnings, ...app.warnings, ...override.warnings] };
}

interface Application extends Pick<Sources, 'probes' | 'scrapeTargets'> {
  /** How the agent finds out that the application has ended. */
  readonly exit: Pick<DrainSettings, 'appPorts' | 'appFiles' | 'seesProcesses'>;
}

function readApplication(
  settings: ProxySettings,
  { statusPort, adminPort }: ProxyConfig,
  host: Host,
): Reading<Application> {
  const ports = parsePodPorts(settings.podPorts);
  const { probes, problems: ofProbes } = parseAppProbes(settings.appProbers);
  const { targets, problems: ofTargets } = parseScrapeTargets(settings.prometheusAnnotations, statusPort);
  const ofPorts = ports.kind === 'invalid' ? [usageProblem(ports.problem)] : [];
  return {
    value: {
      exit: {
        appPorts: ports.kind === 'invalid' ? [] : ports.tcp.filter((port) => port !== statusPort && port !== adminPort),
        appFiles: settings.appRunning.split(':').filter(Boolean),
        seesProcesses: host.processes.areShared(),
      },
      probes,
      scrapeTargets: targets,
    },
    problems: [...ofPorts, ...ofProbes, ...ofTargets.filter(({ severity }) => severity === 'error')],
    warnings: ofTargets.filter(({ severity }) => severity !== 'error').map(({ message }) => message),
  };
}

/** Envoy also starts if the file is missing, as with Istio's agent. */
function readOverride({ bootstrapOverride: path }: ProxySettings, { files }: Host): Reading<string | undefined> {
  const value = path === '' ? undefined : files.read(path);
  const isMissing = path !== '' && value === undefined;
  return { value, problems: [], warnings: isMissing ? [`the bootstrap override cannot be read: ${path}`] : [] };
}

async function readProxyConfig(
  settings: ProxySettings,
  annotations: Readonly<Record<string, string>>,
  host: Host,
): Promise<Reading<ProxyConfig>> {
  const { config, problems } = effectiveProxyConfig({
    meshYaml: host.files.read(settings.meshConfig),
    environmentYaml: settings.proxyConfig,
    annotations,
  });
  const statsd = textAt(config.raw, 'statsdUdpAddress') ?? '';
  const statsdAddress = await resolveAddress(statsd, host);
  return {
    value: withNodeSettings(config, { ...settings, serviceCluster: settings.serviceClusterFlag, statsdAddress }),
    problems: [...problems, ...requiredFieldProblems(config)],
    warnings: statsd !== '' && statsdAddress === '' ? [`the name of statsd cannot be resolved: ${statsd}`] : [],
  };
}

/** `HOST:PORT` with the host's IP address, because Envoy takes no name for statsd. Empty if it cannot be resolved. */
async function resolveAddress(hostAndPort: string, host: Host): Promise<string> {
  const parts = hostPort(hostAndPort);
  if (parts === undefined) return '';
  const [address] = /^[\d.]+$|:/.test(parts.address) ? [parts.address] : await host.net.lookup(parts.address);
  if (address === undefined) return '';
  return address.includes(':') ? `[${address}]:${parts.port}` : `${address}:${parts.port}`;
}

function drainSettings(
  role: Sources['role'],
  settings: ProxySettings,
  { terminationDrainMs, customConfigFile }: ProxyConfig,
): Omit<DrainSettings, 'appPorts'> {
  return {
    role: role === 'sidecar' ? 'sidecar' : 'router',
    compat: settings.compat,
    without: settings.without,
    exitOnZero: exitOnZeroOf(settings),
    terminationDrainMs,
    minimumDrainMs: settings.minimumDrainMs,
    deadlineMs: settings.drainDeadlineMs === 'none' ? undefined : settings.drainDeadlineMs,
    waitForApp: settings.waitForApp,
    drainOutbound: settings.drainOutbound,
    bootstrap: customConfigFile === '' && settings.bootstrapOverride === '' ? 'default' : 'custom',
  };
}

function exitOnZeroOf(settings: ProxySettings): ProxyPolicy['exitOnZero'] {
  if (settings.exitOnZero !== '' && isImprovementEnabled('exit-on-zero', settings)) return settings.exitOnZero;
  return settings.exitOnZeroConnections ? 'connections' : 'off';
}

export function usageProblem(message: string): Problem {
  return { code: 'usage', severity: 'error', message };
}
