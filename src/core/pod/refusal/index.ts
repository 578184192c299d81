export { annotationRefusals } from './annotations.ts';
export { growthRefusals, type ProxyChange } from './growth.ts';
export { refusals } from './refusal.ts';
export { type NamespaceRules, ruleKinds, rulesOf } from './rules.ts';
