// Checks the names of objects, as the API server does.
import type { Problem } from '../../../core/std/errors.ts';
import { isNamespaceName, isObjectName, namespaceRule, objectRule } from '../../../core/std/object-name.ts';
import type { Fields } from './manifest-yaml.ts';

/** The messages equal the API server's (apimachinery). Names become folder names, so they must not contain slashes. */
export function nameProblems({ name, generateName, namespace }: Fields): readonly Problem[] {
  const wrong = (path: string, value: unknown, hint: string) => ({
    ...invalid(path, `Invalid value: ${JSON.stringify(value)}`),
    hint,
  });
  return [
    ...(typeof name !== 'string' ? [missingName(generateName)] : []),
    ...(typeof name === 'string' && !isObjectName(name) ? [wrong('metadata.name', name, objectRule)] : []),
    ...(namespace === undefined || (typeof namespace === 'string' && isNamespaceName(namespace))
      ? []
      : [wrong('metadata.namespace', namespace, namespaceRule)]),
  ];
}

/** `pod run` applies its manifests, and kubectl cannot apply one with generateName either. */
function missingName(generateName: unknown): Problem {
  if (generateName === undefined) return invalid('metadata.name', 'Required value: name or generateName is required');
  return { ...invalid('metadata.name', 'Required value: generateName cannot be applied'), hint: 'give it a name' };
}

function invalid(path: string, message: string): Problem {
  return { code: 'pod-invalid', severity: 'error', path, message };
}
