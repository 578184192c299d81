// Where istiod's chart stores what an injector needs.

/** The names of the ConfigMaps in istio-system with a revision's templates and values, and with its mesh configuration. */
export function injectorConfigMaps(revision: string): Readonly<Record<'injector' | 'mesh', string>> {
  const suffix = revision === 'default' ? '' : `-${revision}`;
  return { injector: `istio-sidecar-injector${suffix}`, mesh: `istio${suffix}` };
}
