// Public API of pattern: compiles patterns of namespaces, matches many at once, and finds names that patterns share.
export { containsMatch } from './contains-match.ts';
export { globProblem } from './glob.ts';
export { type Example, type SpendWork, shortestName } from './language.ts';
export { createMatcher, type Matcher } from './matcher.ts';
export { compilePattern, type Pattern } from './pattern.ts';
