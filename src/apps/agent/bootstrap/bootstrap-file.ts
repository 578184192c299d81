// Writes the bootstrap that Envoy starts with, and removes it when Envoy has exited.
import { GoTemplateError } from '../../../core/formats/gotemplate/index.ts';
import { type BootstrapParameters, defaultBootstrap, renderBootstrap } from '../../../core/sidecar/bootstrap/index.ts';
import type { Host } from '../../../ports/host.ts';

export interface BootstrapFile {
  /** Where Envoy reads it. */
  readonly path: string;
  readonly parameters: BootstrapParameters;
  readonly content: BootstrapContent;
}

export type BootstrapContent =
  /** The user's own file, which is neither changed nor removed. */
  | { readonly kind: 'given' }
  /** A Go template, which may read the environment. */
  | { readonly kind: 'template'; readonly text: string; readonly env: Readonly<Record<string, string | undefined>> }
  /** Fairway's own bootstrap. */
  | { readonly kind: 'default' };

/** Returns why the file cannot be written. */
export function writeBootstrap({ path, parameters, content }: BootstrapFile, host: Host): string | undefined {
  if (content.kind === 'given') return undefined;
  const { tracer } = parameters.services;
  const problem =
    tracer?.kind === 'lightstep' ? host.files.write(tracer.tokenFile, tracer.token, { mode: 0o600 }) : undefined;
  if (problem !== undefined) return `the access token of lightstep: ${problem}`;
  if (content.kind === 'default')
    return host.files.write(path, JSON.stringify(defaultBootstrap(parameters), undefined, 2));
  try {
    return host.files.write(path, renderBootstrap(content.text, parameters, content.env));
  } catch (error) {
    if (error instanceof GoTemplateError) return `the template of the bootstrap: ${error.message}`;
    throw error;
  }
}

export function removeBootstrap({ path, content }: BootstrapFile, host: Host): void {
  if (content.kind !== 'given') host.files.remove(path);
}
