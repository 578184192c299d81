// Envoy's command line (istio/istio pkg/envoy/proxy.go).
import { minorOf } from '../../../core/workload/index.ts';
import { isIpv6Only } from '../addresses.ts';
import type { Sources } from '../sources.ts';

/** The arguments, in the order of Istio's agent. */
export function envoyArguments(
  { settings, proxyConfig, addresses, bootstrapOverride, env }: EnvoySources,
  bootstrapPath: string,
): string[] {
  const { level, components } = logLevels(settings.proxyLogLevel, settings.proxyComponentLogLevel);
  const { drainMs, fileFlushIntervalMs, fileFlushMinSizeKb, concurrency = 0 } = proxyConfig;
  return [
    '-c',
    bootstrapPath,
    '--drain-time-s',
    String(Math.trunc(drainMs / 1000)),
    '--drain-strategy',
    'immediate',
    '--local-address-ip-version',
    isIpv6Only(addresses) ? 'v6' : 'v4',
    '--file-flush-interval-msec',
    String(fileFlushIntervalMs ?? 1000),
    '--disable-hot-restart',
    '--allow-unknown-static-fields',
    ...(fileFlushMinSizeKb === undefined ? [] : ['--file-flush-min-size-kb', String(fileFlushMinSizeKb)]),
    ...(level === '' ? [] : ['-l', level]),
    ...(components === '' ? [] : ['--component-log-level', components]),
    ...(settings.skipDeprecatedLogs && canSkipDeprecatedLogs(env) ? ['--skip-deprecated-logs'] : []),
    ...(settings.enableCoreDump ? ['--enable-core-dump'] : []),
    ...(bootstrapOverride === undefined ? [] : ['--config-yaml', withHostIp(bootstrapOverride, settings.hostIp)]),
    ...(concurrency > 0 ? ['--concurrency', String(concurrency)] : []),
  ];
}

type EnvoySources = Pick<Sources, 'settings' | 'proxyConfig' | 'addresses' | 'bootstrapOverride' | 'env'>;

/** The flag came with Envoy 1.33 (Istio 1.25). An older Envoy exits if it gets it. An unknown version counts as new. */
function canSkipDeprecatedLogs(env: Sources['env']): boolean {
  return !(minorOf(env['ISTIO_META_ISTIO_VERSION'] ?? '') < 25);
}

/** `warning,misc:error` has the general level and those of single components. The older flag adds more components. */
function logLevels(levels: string, componentLevels: string): { readonly level: string; readonly components: string } {
  const words = levels.split(',').filter((word) => word !== '');
  const components = [
    ...words.filter((word) => word.includes(':')),
    ...(componentLevels === '' ? [] : [componentLevels]),
  ];
  return { level: words.find((word) => !word.includes(':')) ?? '', components: components.join(',') };
}

function withHostIp(text: string, hostIp: string): string {
  if (!hostIp.includes(':')) return text.replaceAll('$(HOST_IP)', hostIp);
  return text.replaceAll('[$(HOST_IP)]', '$(HOST_IP)').replaceAll('$(HOST_IP)', `[${hostIp}]`);
}
