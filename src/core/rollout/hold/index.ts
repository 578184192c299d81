// Public API of hold.
export { activeHolds, type Hold, holdName, holdsPath } from './hold.ts';
