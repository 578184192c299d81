// Public API of adoption: the way from labels of namespaces to labels of workloads.
export { adopt, needsConfiguration, needsDryRun } from './adopt.ts';
export type { Adoption, AdoptionFacts, PodTemplate, Step } from './adoption.ts';
export type { DryRun } from './coverage.ts';
export { inventorySteps } from './inventory-steps.ts';
export { nextCommand } from './next-command.ts';
