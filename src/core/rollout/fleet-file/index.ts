// Public API of fleet-file: reads fairway.yml. Importing it loads the schema library (about 80 ms), so programs import it only when
// there is a fairway.yml.
export { parseFleet } from './parse.ts';
export { fleetJsonSchema } from './schema.ts';
export { spanMs } from './span.ts';
