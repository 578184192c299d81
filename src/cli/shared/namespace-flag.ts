// The flag `-n`. It rejects invalid names, which would silently use the default bucket.
import { InvalidArgumentError, Option } from 'commander';
import { isNamespaceName, namespaceRule } from '../../core/std/object-name.ts';

export function namespaceOption(meaning: string, flag = '-n, --namespace'): Option {
  return new Option(`${flag} <name>`, meaning).argParser((text) => {
    if (!isNamespaceName(text)) throw new InvalidArgumentError(`A namespace has ${namespaceRule}.`);
    return text;
  });
}

export function istioNamespaceOption(): Option {
  return namespaceOption('existing namespace of istiod', '--istio-namespace').default('istio-system');
}
