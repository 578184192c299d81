// Public API of yaml. `readYaml` returns JSON values, as Go's sigs.k8s.io/yaml does.
export { type Json, YamlError } from './cursor.ts';
export { readFirstValue, readYaml } from './read.ts';
export { type KnownText, readSimilar } from './similar.ts';
