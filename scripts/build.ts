// `npm run build [-- FOLDER]` bundles the command into dist/: one entry, and chunks that are loaded when a command needs them. To start
// fast, the bundle evaluates Node's modules only as far as it uses them, and loads js-yaml, which few manifests need, on its first call.
import { chmodSync, existsSync, globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { build, type Plugin, transformSync } from 'esbuild';
import * as jsYaml from 'js-yaml';
import packageJson from '../package.json' with { type: 'json' };

const minNode = packageJson.engines.node.replace('>=', '');

/** The beginning of the entry. Checks Node's version first, because an older Node would fail later with an unclear message. */
const versionCheck = `{
  const { node } = globalThis.process.versions;
  if (parseInt(node, 10) < ${minNode}) {
    console.error('error: fairway needs Node ${minNode} or newer, but this is ' + node + '\\n  hint: put a newer Node first in PATH');
    globalThis.process.exit(69);
  }
}`;

/**
 * Puts the modules of first-chunk.ts into one file. Modules share a file if the same entries reach them, so each source imports it.
 * The option `inject` would do that too, but it turns the constants of these modules into variables, which V8 optimizes less.
 */
const firstChunk: Plugin = {
  name: 'first chunk',
  setup(bundle) {
    const line = `import ${JSON.stringify(resolve('scripts/first-chunk.ts'))};`;
    bundle.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(/^(?:#!.*\n)?/, (first) => first + line),
      loader: 'ts',
    }));
  },
};

/** Commander imports node:child_process to run external programs as commands, which Fairway does not use. The import is slow. */
const noPrograms: Plugin = {
  name: 'no programs',
  setup(bundle) {
    bundle.onResolve({ filter: /^node:child_process$/ }, ({ path, importer }) =>
      importer.includes('/commander/') ? { path, namespace: 'unused' } : undefined,
    );
    bundle.onLoad({ filter: /.*/, namespace: 'unused' }, () => ({ contents: 'export default {};' }));
  },
};

/**
 * Of the client for Kubernetes only KubeConfig and PortForward are used. It also has a class for each object of the API, which are 16 MB.
 * Fairway calls no method that needs them.
 */
const smallClient: Plugin = {
  name: 'client for Kubernetes without its API',
  setup(bundle) {
    bundle.onLoad({ filter: /client-node\/dist\/index\.js$/ }, () => ({
      contents: "export { KubeConfig } from './config.js';\nexport { PortForward } from './portforward.js';",
    }));
    bundle.onResolve({ filter: /^\.\/gen\/index\.js$/ }, ({ path }) => ({ path, namespace: 'no-api' }));
    bundle.onLoad({ filter: /.*/, namespace: 'no-api' }, () => ({ contents: 'module.exports = {};' }));
  },
};

/** For core, js-yaml is a separate file. Its constants are copied into the bundle, and its functions load the file. */
const yamlOnDemand: Plugin = {
  name: 'js-yaml on demand',
  setup(bundle) {
    bundle.onResolve({ filter: /^js-yaml$/ }, ({ path, importer }) =>
      importer.startsWith(resolve('src/core')) ? { path, namespace: 'on-demand' } : undefined,
    );
    bundle.onLoad({ filter: /.*/, namespace: 'on-demand' }, () => {
      const members = Object.entries(jsYaml).map(([name, value]) => memberOnDemand(name, value));
      return { contents: `let loaded;\nconst all = () => loaded ??= require('./js-yaml.cjs');\n${members.join('\n')}` };
    });
    bundle.onResolve({ filter: /^\.\/js-yaml\.cjs$/ }, ({ path }) => ({ path, external: true }));
  },
};

/** Classes and objects with functions are left out, so that importing one fails at build time. */
function memberOnDemand(name: string, value: unknown): string {
  if (typeof value === 'function' && !/^[A-Z]/.test(name))
    return `export const ${name} = (...values) => all().${name}(...values);`;
  const numbers = typeof value === 'object' && value !== null && Object.values(value).every(Number.isInteger);
  return numbers ? `export const ${name} = ${JSON.stringify(value)};` : '';
}

const shared = {
  bundle: true,
  platform: 'node',
  target: `node${minNode}`,
  minifySyntax: true,
  logLevel: 'warning',
} as const;

/** Writes fairway.js and the folder `chunks`. */
export async function buildCommand(folder: string): Promise<void> {
  if (folder !== 'dist' && existsSync(folder) && readdirSync(folder).length > 0)
    throw new Error(`${folder} is not empty; only dist is replaced`);
  rmSync(folder, { recursive: true, force: true });
  await build({
    ...shared,
    entryPoints: { fairway: 'src/cli/main.ts' },
    splitting: true,
    format: 'esm',
    outdir: folder,
    chunkNames: 'chunks/[name]-[hash]',
    plugins: [firstChunk, noPrograms, smallClient, yamlOnDemand],
  });
  await build({
    ...shared,
    stdin: { contents: "export * from 'js-yaml'", resolveDir: '.' },
    outfile: join(folder, 'chunks/js-yaml.cjs'),
  });
  convertChunks(folder);
  writeFileSync(join(folder, 'package.json'), '{"type": "commonjs"}\n');
  chmodSync(join(folder, 'fairway.js'), 0o755);
}

if (process.argv[1] === import.meta.filename) {
  const folder = process.argv[2] ?? 'dist';
  await buildCommand(folder);
  process.stderr.write(`${join(folder, 'fairway.js')}: needs only Node ${minNode} or newer\n`);
}

function convertChunks(folder: string): void {
  const chunks = globSync('**/*.js', { cwd: folder }).map((file) => ({
    file,
    code: readFileSync(join(folder, file), 'utf8'),
  }));
  const functions = new Map(
    chunks.map(({ file, code }) => [basename(file), new Set(code.match(/(?<=^function )\w+/gm))]),
  );
  for (const { file, code } of chunks)
    writeFileSync(
      join(folder, file),
      asCommonJs(bindFunctions(code, functions), file === 'fairway.js' ? versionCheck : ''),
    );
}

/**
 * Makes constants of the functions that a chunk imports. In CommonJS, each call would otherwise go through two getters, which V8
 * cannot inline. Variables keep their getters, because some libraries set them later.
 * @param functions the names that each chunk declares
 */
function bindFunctions(code: string, functions: ReadonlyMap<string, ReadonlySet<string>>): string {
  return code.replaceAll(/^import \{([^}]+)\} from "(\.\/[^"]+)";$/gm, (_all, list: string, file: string) => {
    const names = list.split(',').map((name) => name.trim());
    const bound = names.filter((name) => functions.get(basename(file))?.has(name));
    const others = names.filter((name) => !bound.includes(name));
    return `import {${others.join()}} from "${file}";\nconst {${bound.join()}} = require("${file}");`;
  });
}

/**
 * The bundler can split only ES modules. As CommonJS, `mutate` needs an eighth fewer instructions, because V8 optimizes the constants of a
 * function better than those of a module. An ES import of a Node module would also evaluate all of its members.
 */
function asCommonJs(code: string, start: string): string {
  const required = code.replaceAll(/\bimport\(("\.\/[^"]+")\)/g, 'Promise.resolve($1).then(require)');
  return transformSync(required, { format: 'cjs', banner: `'use strict';${start}` }).code;
}
