// Public API of the host: how a virtual machine changes its proxy.
export { ProxyHistory } from './history.ts';
export { transition } from './machine.ts';
export { type HostReport, reportHost, reportPort } from './report.ts';
export {
  dueAtMs,
  type HostEffect,
  type HostInput,
  type HostPolicy,
  type HostState,
  newHost,
  type Phase,
  revisionOfRules,
  usualHostPolicy,
} from './state.ts';
