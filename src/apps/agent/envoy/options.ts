// Which Envoy to run, and how: program, environment, user, admin port, PID file, drain policy.
import { familyOf } from '../../../core/sidecar/bootstrap/index.ts';
import type { OwnListeners, ProxyPolicy } from '../../../core/sidecar/proxy/index.ts';
import type { Host } from '../../../ports/host.ts';
import type { Program } from '../../../ports/processes.ts';
import { loopbackOf } from '../addresses.ts';
import type { BootstrapFile } from '../bootstrap/bootstrap-file.ts';
import { fipsCiphers } from '../grpc-tls.ts';
import type { Sources } from '../sources.ts';
import type { Admin } from './admin.ts';
import { envoyArguments } from './arguments.ts';

export interface EnvoyOptions {
  readonly bootstrap: BootstrapFile;
  readonly program: Program;
  readonly pidFile: string;
  readonly admin: Admin;
  readonly policy: ProxyPolicy;
  /** Listeners that the agent itself uses. Their connections do not hold up a drain. */
  readonly ownListeners: OwnListeners;
  /** Addresses at which the application's ports are tried. */
  readonly appHosts: readonly string[];
  /** The file to which the agent writes why Envoy exited by itself; empty: no file. */
  readonly terminationLog: string;
}

export function envoyOptions(sources: Sources, bootstrap: BootstrapFile, host: Host): EnvoyOptions {
  const { settings, proxyConfig, policy, addresses } = sources;
  const loopback = loopbackOf(addresses);
  return {
    bootstrap,
    program: programOf(sources, bootstrap.path, host),
    pidFile: `${proxyConfig.configPath}/envoy.pid`,
    admin: adminOf(sources),
    policy,
    ownListeners: {
      ports: [
        settings.envoyStatusPort,
        settings.envoyPrometheusPort,
        settings.envoySecureMetricsPort,
        settings.envoySecureMergedMetricsPort,
      ],
      by: policy.enabled['listeners-by-address'] ? 'address' : 'name',
    },
    appHosts: [...new Set([loopback, ...(settings.instanceIp === '' ? [] : [settings.instanceIp])])],
    terminationLog: settings.compat === 'istio' ? '' : settings.terminationLog,
  };
}

export function adminOf({ addresses, settings, proxyConfig }: Sources): Admin {
  return { host: familyOf(addresses, settings.dualStack).localhost, port: proxyConfig.adminPort };
}

function programOf(sources: Sources, bootstrapPath: string, { processes }: Host): Program {
  const { settings, proxyConfig } = sources;
  // The agent needs root to answer DNS queries on port 53; Envoy does not.
  const runsAsProxyUser = processes.isRoot && settings.dnsProxyAddress.endsWith(':53');
  return {
    path: proxyConfig.binaryPath,
    args: envoyArguments(sources, bootstrapPath),
    env: settings.compliancePolicy === '' ? {} : { GRPC_SSL_CIPHER_SUITES: fipsCiphers },
    user: runsAsProxyUser ? { uid: 1337, gid: 1337 } : undefined,
  };
}
