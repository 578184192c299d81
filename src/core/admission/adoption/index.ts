// Public API of adoption: the way from labels of namespaces to labels of workloads.
export { type Adoption, type AdoptionFacts, adopt, needsDryRun, type PodTemplate, type Step } from './adopt.ts';
export type { DryRun } from './coverage.ts';
export { inventorySteps } from './inventory-steps.ts';
export { nextCommand } from './next-command.ts';
