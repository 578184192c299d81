// Public API of the DNS proxy's model.
export { type AnswerContext, answerQuery, type Decision, serverFailure, shuffle } from './answer.ts';
export {
  type HostEntry,
  type LookupTable,
  lookupTable,
  type NameTable,
  type PodDomains,
  podDomains,
  prepareHost,
} from './lookup-table.ts';
export type { Query } from './message.ts';
export { nameTableJson, type PreparedHosts, readHosts, readNameTable } from './name-table.ts';
export { type ReceivedMessage, readQuery } from './query.ts';
export { parseResolvConf, type ResolvConf } from './resolv-conf.ts';
export { isAnswerTo, truncateReply } from './server-answer.ts';
