export { annotationRefusals } from './annotations.ts';
export { refusals } from './refusal.ts';
export { type NamespaceRules, ruleKinds, rulesOf } from './rules.ts';
