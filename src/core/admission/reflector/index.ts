// Public API of reflector: the state machine of a list and watch.

export {
  defaultPolicy,
  type Effect,
  type Input,
  type Item,
  initialState,
  isBehind,
  type Policy,
  type State,
  transition,
} from './machine.ts';
export { grownLimit, isTooLong, pageLimits, shrunkLimit } from './page-bytes.ts';
