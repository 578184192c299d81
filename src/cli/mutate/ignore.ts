// .fairwayignore excludes files from folders, by the rules of .gitignore (the package `ignore`). It applies to its folder and all folders below, whose
// own files take precedence.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { UsageError } from '../../core/std/errors.ts';
import { pathToRead } from '../shared/checkout.ts';
import type { Io } from '../shared/io.ts';

const fileName = '.fairwayignore';

/** Each `**` in a pattern multiplies the time to match it by the depth of the path. */
const maxDoubleStars = 3;
const maxDepth = 40;

/** One entry per folder with a `.fairwayignore`, parents first. */
export type Ignores = readonly { readonly folder: string; readonly rules: Ignore }[];

export function ignoresOf(folder: string, parentRules: Ignores, io: Pick<Io, 'cwd' | 'env'>): Ignores {
  const file = join(folder, fileName);
  const text = readIfExists(file, io);
  if (text === undefined) return parentRules;
  checkLines(text, file);
  return [...parentRules, { folder, rules: ignore({ ignorecase: false }).add(text) }];
}

function checkLines(text: string, file: string): void {
  const isSlow = (line: string) => !line.startsWith('#') && line.split('**').length > maxDoubleStars + 1;
  const line = text.split('\n').findIndex(isSlow) + 1;
  if (line > 0)
    throw new UsageError(`${file}:${line}: the pattern has \`**\` more than ${maxDoubleStars} times`, {
      hint: 'write a simpler pattern',
    });
}

/** The rules of a folder and its parents, up to the top of its Git repository. Outside of one, up to the current folder. */
export function ignoresAt(folder: string, io: Pick<Io, 'cwd' | 'env'>): Ignores {
  const parents = [folder];
  for (let at = folder; dirname(at) !== at; at = dirname(at)) parents.push(dirname(at));
  const top = parents.find((each) => existsSync(join(each, '.git'))) ?? resolve(io.cwd);
  const inside = parents.slice(0, Math.max(parents.indexOf(top), 0) + 1);
  return inside.reduceRight<Ignores>((rules, each) => ignoresOf(each, rules, io), []);
}

export function isIgnored(ignores: Ignores, path: string, isFolder: boolean): boolean {
  let ignored = false;
  for (const { folder, rules } of ignores) {
    const inner = relative(folder, path);
    if (inner.split(sep).length > maxDepth)
      throw new UsageError(`${path} is more than ${maxDepth} levels below a ${fileName}`, {
        hint: 'exclude one of its parent folders there',
      });
    const verdict = rules.test(`${inner}${isFolder ? '/' : ''}`);
    if (verdict.ignored || verdict.unignored) ignored = verdict.ignored;
  }
  return ignored;
}

function readIfExists(path: string, io: Pick<Io, 'cwd' | 'env'>): string | undefined {
  // A link to a device would have no end.
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  return isFile ? readFileSync(pathToRead(path, io), 'utf8') : undefined;
}
