// Public API of pattern: compiles patterns of namespaces, matches many at once, and finds names that patterns share.
export { containsMatch } from './contains-match.ts';
export { type Example, type SpendWork, shortestName } from './language.ts';
export { createMatcher, type Matcher } from './matcher.ts';
export { globProblem, unmatchedProblem } from './mistakes.ts';
export { compilePattern, type Pattern } from './pattern.ts';
