// Public API of inject: `parseInjector` for a revision's configuration, `injectReview` for admission requests,
// `injectWorkload` for files.

export type { JsonObject, JsonValue } from '../../std/json.ts';
export { type InjectorConfig, type InjectorTexts, parseInjector } from './config.ts';
export { findProxy } from './container.ts';
export { type Because, type Decision, decide } from './decide.ts';
export { type DefaultValues, defaultConfigText, defaultValuesText } from './default-template.ts';
export { InjectError, UnknownTemplateError } from './error.ts';
export { inject } from './inject.ts';
export { legalLabelValue } from './labels.ts';
export type { ProxyLifecycle } from './lifecycle-options.ts';
export { type NativeMode, type NodeVersion, nativeSidecars } from './native.ts';
export { openshiftIds } from './openshift.ts';
export { type Owner, ownerOf } from './owner.ts';
export type { Compat, Injected, InjectRequest } from './params.ts';
export { applyPatch, diff, type PatchOperation } from './patch.ts';
export {
  indexProxyConfigs,
  type ProxyConfigResource,
  type ProxyConfigs,
  proxyConfigResource,
  withoutSettings,
} from './proxy-configs.ts';
export { displayName, injectReview, type ReviewContext, type ReviewResult } from './review.ts';
export { proxyEnvOfPath } from './url.ts';
export { injectWorkload, skippedWorkload, type WorkloadRequest, type WorkloadResult } from './workload.ts';
