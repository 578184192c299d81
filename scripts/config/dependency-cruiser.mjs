// Which folder may import which. ARCHITECTURE.md explains the layers and draws the systems of core.
const outsideTests = { pathNot: ['\\.test\\.ts$', '/testing/'] };

/** The systems of src/core, each with the systems that it may import. Every system may import std. */
const systems = {
  std: [],
  formats: [],
  workload: ['formats'],
  rollout: ['workload', 'formats'],
  admission: ['rollout', 'workload', 'formats'],
  sidecar: ['workload', 'formats'],
  pod: [],
  progress: ['rollout', 'sidecar', 'workload'],
  vm: ['rollout', 'workload', 'formats'],
};

/** What code outside of a module may import. Only tests may import testing/, which another rule checks. */
const publicFiles = ['/testing/', '^src/core/[^/]+/index\\.ts$', '^src/core/[^/]+/[^/]+/index\\.ts$'];
const forbid = (name, comment, from, to) => ({ name, comment, severity: 'error', from, to });

export default {
  forbidden: [
    forbid('no-cycles', 'files that import each other belong together', {}, { circular: true }),
    forbid(
      'core-is-pure',
      'core imports only core and the pure libraries named here',
      { path: '^src/core/', ...outsideTests },
      {
        pathNot: ['^src/core/', '^node_modules/(@noble/hashes|re2js|js-yaml|yaml|zod)/'],
      },
    ),
    forbid(
      'core-by-index-outside',
      'programs and their tests import a module of core through its index.ts; std has one idea per file and no index.ts',
      { path: '^src/', pathNot: '^src/core/' },
      { path: '^src/core/', pathNot: ['^src/core/std/', ...publicFiles] },
    ),
    forbid(
      'core-by-index',
      'systems import modules of other systems through their index.ts',
      { path: '^src/core/([^/]+)/' },
      { path: '^src/core/', pathNot: ['^src/core/$1/', '^src/core/std/', ...publicFiles] },
    ),
    forbid(
      'core-by-index-inside',
      'modules of one system import each other through their index.ts',
      { path: '^src/core/([^/]+)/([^/]+)/' },
      { path: '^src/core/$1/', pathNot: ['^src/core/$1/$2/', ...publicFiles] },
    ),
    ...Object.entries(systems).map(([system, uses]) =>
      forbid(
        `core-${system}`,
        `core/${system} may import ${['std', ...uses].join(', ')}`,
        { path: `^src/core/${system}/`, ...outsideTests },
        { path: '^src/core/', pathNot: [system, 'std', ...uses].map((name) => `^src/core/${name}/`) },
      ),
    ),
    forbid(
      'no-testing-in-programs',
      'code in testing/ is for tests only',
      { path: '^src/', pathNot: ['/testing/', '\\.test\\.ts$'] },
      { path: '/testing/' },
    ),
    forbid('ports', 'ports import only core', { path: '^src/ports' }, { path: '^src/', pathNot: '^src/(core|ports)' }),
    forbid(
      'apps',
      'apps import only core, ports and apps/shared',
      { path: '^src/apps/([^/]+)/', ...outsideTests },
      {
        path: '^src/',
        pathNot: ['^src/apps/$1/', '^src/apps/shared/', '^src/core/', '^src/ports'],
      },
    ),
    forbid(
      'adapters',
      'adapters import only core and ports',
      { path: '^src/adapters/', ...outsideTests },
      {
        path: '^src/',
        pathNot: ['^src/adapters/', '^src/core/', '^src/ports'],
      },
    ),
    forbid(
      'sim',
      'the simulator imports only apps, core and ports',
      { path: '^src/sim/', ...outsideTests },
      {
        path: '^src/',
        pathNot: ['^src/sim/', '^src/apps/', '^src/core/', '^src/ports'],
      },
    ),
    forbid(
      'only-cli-imports-cli',
      'only the command line imports the command line',
      { path: '^src/', pathNot: ['^src/cli/', '\\.test\\.ts$'] },
      {
        path: '^src/cli/',
      },
    ),
    forbid(
      'no-tests-in-programs',
      'programs do not import tests',
      { path: '^src/', ...outsideTests },
      { path: '\\.test\\.ts$|^test/' },
    ),
    forbid('resolvable', 'an import that cannot be resolved', {}, { couldNotResolve: true }),
    forbid(
      'declared',
      'a package that package.json does not declare',
      { path: '^src/', ...outsideTests },
      {
        dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
      },
    ),
  ],
  options: {
    parser: 'swc',
    tsPreCompilationDeps: true,
    doNotFollow: { path: 'node_modules' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default', 'types'] },
  },
};
