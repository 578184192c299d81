// Guesses the plural resource name of a kind, with the rules of Kubernetes' own tools.

/** "CloneSet" → "clonesets", "Policy" → "policies", "Ingress" → "ingresses". */
export function resourceOf(kind: string): string {
  const name = kind.toLowerCase();
  if (/(?:s|x|ch|sh)$/.test(name)) return `${name}es`;
  return /[^aeiou]y$/.test(name) ? `${name.slice(0, -1)}ies` : `${name}s`;
}

/** How RBAC names a kind of fairway.yml. */
export function groupResourceOf({ apiVersion, kind }: Readonly<Record<'apiVersion' | 'kind', string>>) {
  return { group: apiVersion.split('/')[0] ?? '', resource: resourceOf(kind) };
}
