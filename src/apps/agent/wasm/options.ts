// Where Wasm modules are kept, for how long, and how they are downloaded.
import type { ProxySettings } from '../settings/proxy.ts';
import type { Env } from '../sources.ts';

export interface WasmOptions {
  readonly folder: string;
  /** A module is removed when it was not requested for this time. */
  readonly expiryMs: number;
  readonly purgeEveryMs: number;
  readonly downloads: DownloadOptions;
}

export interface DownloadOptions {
  /** Whether the certificate of a host is not verified. */
  readonly isInsecure: (host: string) => boolean;
  readonly requestTimeoutMs: number;
  readonly maxAttempts: number;
  readonly maxBytes: number;
  /** For HTTP_PROXY, HTTPS_PROXY and NO_PROXY. */
  readonly env?: Env;
}

/** Undefined: the agent forwards extensions unchanged. */
export function wasmOptions(settings: ProxySettings, env: Env): WasmOptions | undefined {
  if (!settings.wasmConversion) return undefined;
  const insecure = settings.wasmInsecureRegistries.split(',').map((name) => name.trim());
  return {
    folder: settings.wasmFolder,
    expiryMs: settings.wasmExpiryMs,
    purgeEveryMs: settings.wasmPurgeMs,
    downloads: {
      isInsecure: (host) => insecure.includes('*') || insecure.includes(host),
      requestTimeoutMs: settings.wasmRequestTimeoutMs,
      maxAttempts: settings.wasmAttempts,
      maxBytes: settings.wasmMaxBytes,
      env,
    },
  };
}
