// Public API of policy-table: the tables that Krispr's policy reads.

export { crowdedNamespaces, shards, tableLabel, tableLabelValue } from './shards.ts';
export { type ClusterFacts, type PolicyTable, policyTable, requestingSuffix } from './table.ts';
export { missingWrites, type StoredTable, type Write } from './writes.ts';
