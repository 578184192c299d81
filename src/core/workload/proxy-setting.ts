// Reads single settings from the text of a ProxyConfig, which is YAML or JSON. The first value of a setting counts.
import { parseDurationMs } from '../std/duration.ts';

export function proxySetting(proxyConfig: string, key: string): string {
  const settings = proxyConfig.replaceAll(/(?:^|\s)#.*/g, '');
  return new RegExp(`${key}["']?: *["']?([\\w.]+)`).exec(settings)?.[1] ?? '';
}

export function proxySettingSeconds(proxyConfig: string, key: string, defaultMs: number): number {
  return (parseDurationMs(proxySetting(proxyConfig, key)) ?? defaultMs) / 1000;
}
