// The rule in CEL that compares the arguments and the environment of a bridge with those of the pod's own proxy. Both decide which program an
// agent runs, and to whom it sends the token of the pod.
import { addedVariables, configFields, startReference, startVariable } from './bridge.ts';

/** It has no character with a meaning in a quoted text of YAML, and no `$(NAME)` that the kubelet would expand. */
const hostAndPort = String.raw`([-\w.]+|\[[0-9a-fA-F:.]+\]):[0-9]+`;
const matches = (text: string, pattern: string): string => `${text}.matches(${JSON.stringify(pattern)})`;
/** Agents send the token to such a CA without TLS, or verify it with public roots (Istio's plugins.go and security.go). */
const isUnverifiedCa = (text: string): string => matches(text, String.raw`:0*15010\b|googleapis\.com`);
/** Without CA_ADDR, the control plane is also the CA of the proxy `p`. */
const hasOwnCa = 'p.?env.orValue([]).exists(e, e.name == "CA_ADDR" && e.?value.orValue("") != "")';
const isAddress = (text: string): string => matches(text, `^${hostAndPort}$`);

/** Whether the account may make this text the address of the control plane of the proxy `p`. */
export function isControlPlane(text: string): string {
  return `${isAddress(text)} && (${hasOwnCa} || !${isUnverifiedCa(text)})`;
}

/** The policies of the API server have no `cel.bind`. */
const bind = (name: string, value: string, expression: string): string => `[${value}].map(${name}, ${expression})[0]`;
const ownValue = 'o.?value.orValue("")';
const bridgeValue = 'v.?value.orValue("")';

/** The configuration of the pod's own proxy without the fields that a bridge sets. */
const ownRest = Object.values(configFields).reduce(
  (text, field) => bind('t', text, `t.replace(t.find(${JSON.stringify(`${field},?`)}), "", 1)`),
  `${ownValue}.trim()`,
);
const configHead = String.raw`^\{("discoveryAddress":"${hostAndPort}",)?"proxyAdminPort":[0-9]+,"statusPort":[0-9]+(,"drainDuration":"[0-9]+s")?(,|$)`;
/**
 * Agents read the configuration as YAML, in which one missing comma changes the meaning of all later quotes. So nothing is removed from the text of
 * the bridge: it must be the head that bridge.ts writes, the rest of the own configuration, and the start reference.
 */
const isSameConfig = Object.entries({
  rest: '"{" + text.substring(head.size())',
  head: `text.find(${JSON.stringify(configHead)})`,
  text: `v.value.substring(0, v.value.size() - ${startReference.length})`,
  own: ownRest,
}).reduce(
  (expression, [name, value]) => bind(name, value, expression),
  [
    'head != ""',
    `(${hasOwnCa} || !${isUnverifiedCa('head')})`,
    'own.startsWith(rest)',
    matches('own.substring(rest.size())', String.raw`^[,\s]*\}$`),
  ].join(' && '),
);

const isResource = 'o.?valueFrom.?resourceFieldRef.hasValue()';
/** Whether the variable `v` of a bridge is `o` of the pod's own proxy, with the changes that bridge.ts makes. */
const isSameVariable = [
  'v == o',
  `v.name == "PROXY_CONFIG" && ${bridgeValue}.endsWith("${startReference}") && ${isSameConfig}`,
  `${isResource} && ${bridgeValue}.matches("^[0-9]+$")`,
].join(' || ');
const isStartVariable = `v.name == "${startVariable.name}" && v.?valueFrom.?fieldRef.?fieldPath.orValue("") == "${startVariable.valueFrom.fieldRef.fieldPath}"`;
const isOwnVariable = Object.entries(addedVariables)
  .map(([name, value]) => `v.name == "${name}" && ${matches(bridgeValue, `^${value}$`)}`)
  .concat(isStartVariable)
  .join(' || ');

const optionalNames = `${JSON.stringify([...Object.keys(addedVariables), startVariable.name])} + p.?env.orValue([]).filter(o, ${isResource}).map(o, o.name)`;
/** The variables that both proxies have, in their order; of the one that changes, only the name. */
const sharedVariables = (container: string): string =>
  `${container}.?env.orValue([]).filter(v, !(v.name in optionals)).map(v, v.name == "PROXY_CONFIG" ? dyn(v.name) : dyn(v))`;

/** Whether a bridge `c` runs the same program as the pod's own proxy `p`. */
export const hasSameEnvironment = [
  'c.?args.orValue([]) == p.?args.orValue([])',
  '!has(p.envFrom)',
  `c.?env.orValue([]).all(v, ${isOwnVariable} || p.?env.orValue([]).exists(o, o.name == v.name && (${isSameVariable})))`,
  // Without CA_ADDR, for example, the agent would use another address. The order decides about `$(NAME)`, and between variables of one name.
  bind('optionals', optionalNames, `${sharedVariables('c')} == ${sharedVariables('p')}`),
].join(' && ');
