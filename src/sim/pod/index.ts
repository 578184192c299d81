// Public API of the simulated pod.
export { assumptionsOf } from './assumptions.ts';
export { createVirtualClock } from './clock.ts';
export { hookDurationOf } from './hook-duration.ts';
export { apiObject } from './output/api.ts';
export { chartOf } from './output/chart.ts';
export { podAt, simulationData } from './output/data.ts';
export { columnsOf } from './output/kubectl.ts';
export { svgOf } from './output/svg.ts';
export { describeTermination, terminationFindings } from './output/termination.ts';
export { timelineHead, timelineOf } from './output/timeline.ts';
export { durationMs } from './scenario/duration.ts';
export { type Scenario, scenarioJsonSchema } from './scenario/format.ts';
export { readScenario } from './scenario/read.ts';
export { policyFor, type Simulation, simulate } from './simulate.ts';
export { type SimulatedPod, startSimulatedPod } from './simulated-pod.ts';
export { simulateTermination } from './termination.ts';
export type { TraceEntry } from './trace.ts';
export { unknownFileFindings } from './unknown-files.ts';
