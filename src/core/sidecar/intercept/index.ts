// Public API of `intercept`: the iptables or nftables rules that redirect a pod's traffic to its proxy, and the changes
// that create them.
export { canonicalRule } from './canonical.ts';
export { addMissingRules, type Change, hasInterceptionRules, reconcileRules, removeRules } from './change.ts';
export { type Family, type InterceptConfig, type InterceptFlags, interceptConfig } from './config.ts';
export { nftRemoval, nftRule, nftRules, nftTablesIn, nftText } from './nft.ts';
export { interceptRules, type Rule, type Ruleset } from './rules.ts';
export { earlierForwarding, parseSavedRules } from './saved-rules.ts';
