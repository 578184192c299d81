// Valid names of Kubernetes objects: a namespace has a DNS-1123 label, most others a DNS-1123 subdomain (IsDNS1123Label
// and IsDNS1123Subdomain of apimachinery).

/** A DNS-1123 label: the name of a namespace or a revision. */
export const dnsLabel = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;

/** A label value that is not empty. The name part of a label key has the same syntax. */
export const labelValue = /^[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;

export const namespaceRule = 'lower-case letters, digits and dashes, at most 63, no dash at either end';
export const objectRule = 'lower-case letters, digits, dashes and dots, at most 253, a letter or digit around each dot';

/** The name in `namespace/shop`, as `kubectl get namespaces -o name` prints it, or the name itself. */
export function namespaceNameIn(text: string): string {
  return text.replace(/^namespaces?\//, '');
}

export function isNamespaceName(text: string): boolean {
  return dnsLabel.test(text);
}

export function isObjectName(text: string): boolean {
  return /^(?=.{1,253}$)[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*$/.test(text);
}
