// Values of the mesh configuration that Istio rejects (istio/istio pkg/config/validation/agent). Its agent does not start with them.
// Load balancing and TLS of the mesh are not checked, because they do not reach a pod.
import { parseDurationMs } from '../../std/duration.ts';
import { hostPort } from '../../std/host-port.ts';
import { asList, isObject, type JsonObject, objectAt, textAt, valueAt } from '../../std/json.ts';

/** What is wrong with a MeshConfig that has its defaults; undefined if nothing. */
export function meshProblem(config: JsonObject): string | undefined {
  if (!isPort(config['proxyListenPort'])) return 'proxyListenPort: want a port from 1 to 65535';
  const timeoutMs = parseDurationMs(textAt(config, 'connectTimeout') ?? '') ?? 0;
  if (timeoutMs < 1 || timeoutMs > 3_600_000) return 'connectTimeout: want 1ms to 1h';
  if (![config['trustDomain'], ...asList(config['trustDomainAliases'])].every(isDomain))
    return 'trustDomain and trustDomainAliases: want DNS names';
  const problem = proxyConfigProblem(objectAt(config, 'defaultConfig'));
  return problem && `defaultConfig.${problem}`;
}

/** What is wrong with a ProxyConfig that has its defaults; undefined if nothing. */
export function proxyConfigProblem(config: JsonObject): string | undefined {
  for (const name of ['configPath', 'binaryPath', 'discoveryAddress']) if (!config[name]) return `${name} must be set`;
  if (!config['serviceCluster'] && config['tracingServiceName'] === undefined) return 'serviceCluster must be set';
  for (const name of ['proxyAdminPort', 'statusPort'])
    if (!isPort(config[name])) return `${name}: want a port from 1 to 65535`;
  if (!/^[1-9]\d*s$/.test(textAt(config, 'drainDuration') ?? ''))
    return 'drainDuration: want whole seconds, at least one';
  return addressProblem(config) ?? tracingProblem(objectAt(config, 'tracing')) ?? keyProviderProblem(config);
}

const addresses = [
  'discoveryAddress',
  'statsdUdpAddress',
  'envoyMetricsServiceAddress',
  'envoyMetricsService.address',
  'envoyAccessLogService.address',
];

function addressProblem(config: JsonObject): string | undefined {
  const invalid = addresses.find((path) => {
    const address: unknown = valueAt(config, path.split('.'));
    return typeof address === 'string' && !isAddress(address);
  });
  return invalid && `${invalid}: want host:port`;
}

function tracingProblem(tracing: JsonObject): string | undefined {
  for (const name of ['zipkin', 'datadog', 'lightstep']) {
    const address = (textAt(objectAt(tracing, name), 'address') ?? '').replace('$(HOST_IP)', '127.0.0.1');
    if (isObject(tracing[name]) && !isAddress(address)) return `tracing.${name}.address: want host:port`;
  }
  const [lightstep, tls] = [tracing['lightstep'], objectAt(tracing, 'tlsSettings')];
  if (isObject(lightstep) && !lightstep['accessToken']) return 'tracing.lightstep.accessToken must be set';
  const hasKey = tls['credentialName'] || (tls['clientCertificate'] && tls['privateKey']);
  return tls['mode'] === 'MUTUAL' && !hasKey ? 'tracing.tlsSettings: MUTUAL needs a certificate and a key' : undefined;
}

function keyProviderProblem({ privateKeyProvider }: JsonObject): string | undefined {
  if (!isObject(privateKeyProvider)) return undefined;
  const delay = textAt(
    { ...objectAt(privateKeyProvider, 'cryptomb'), ...objectAt(privateKeyProvider, 'qat') },
    'pollDelay',
  );
  return (delay ?? '0s') === '0s' ? 'privateKeyProvider: want cryptomb or qat with a pollDelay' : undefined;
}

function isAddress(text: string): boolean {
  const { address = '', port } = hostPort(text) ?? {};
  return isPort(port) && (address.includes(':') || isDomain(address));
}

function isDomain(text: unknown): boolean {
  const labels = typeof text === 'string' ? text.replace(/\.$/, '').split('.') : [''];
  return labels.every((label) => /^[a-z\d](?:[-a-z\d]{0,61}[a-z\d])?$/i.test(label));
}

function isPort(value: unknown): boolean {
  return typeof value === 'number' && value >= 1 && value <= 65_535;
}
