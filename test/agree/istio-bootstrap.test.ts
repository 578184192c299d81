// Compares our agent's bootstrap, node metadata and gRPC bootstrap with those of Istio's code, in random environments.
// Also renders Istio's template with our interpreter. Known differences are listed in
// docs/reference/agent-differences.md and removed here by name.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { runProxy } from '../../src/apps/agent/agent.ts';
import { fakeHost } from '../../src/apps/agent/testing/fake-host.ts';
import { healthLimit, readyAboveLimit } from '../../src/core/sidecar/bootstrap/health-limit.ts';
import { istioSource } from '../istio/chart.ts';
import { goProgram } from '../rig/build.ts';
import { type Environment, environment, filesOf } from './environments.ts';

const template = join(istioSource(), 'tools/packaging/common/envoy_bootstrap.json');
const templatePath = './var/lib/istio/envoy/envoy_bootstrap_tmpl.json';
let folder = '';
let oracle = '';
before(() => {
  folder = mkdtempSync(join(tmpdir(), 'fairway-bootstrap-'));
  oracle = goProgram('agree/istio-bootstrap');
});
after(() => rmSync(folder, { recursive: true }));

interface Result {
  readonly bootstrap?: unknown;
  readonly grpc?: unknown;
  readonly error?: string;
}

function istio(sample: Environment, index: number): Result {
  const cwd = join(folder, String(index));
  mkdirSync(cwd);
  for (const [path, text] of Object.entries(filesOf(sample))) {
    mkdirSync(join(cwd, path, '..'), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  const { env, role, addresses } = sample;
  const argument = {
    template,
    id: `${role}~${addresses[0]}~web-1.shop~shop.svc.cluster.local`,
    addresses,
    concurrency: sample.concurrency,
    outlierLogPath: sample.outlierLogPath,
    logAsJson: sample.logAsJson,
    exitOnZero: env['EXIT_ON_ZERO_ACTIVE_CONNECTIONS'] === 'true',
    metadataDiscovery: env['PEER_METADATA_DISCOVERY'] === undefined ? null : env['PEER_METADATA_DISCOVERY'] === 'true',
    skipDeprecatedLogs: env['ENVOY_SKIP_DEPRECATED_LOGS'] !== 'false',
    socketFile: 'socket',
    secureMetrics: Number(env['ENVOY_SECURE_METRICS_PORT'] ?? 0),
    secureMerged: Number(env['ENVOY_SECURE_MERGED_METRICS_PORT'] ?? 0),
    outputCerts: env['OUTPUT_CERTS'] ?? '',
  };
  const run = spawnSync(oracle, [JSON.stringify(argument)], {
    cwd,
    env,
    encoding: 'utf8',
    maxBuffer: 1 << 26,
  });
  if (run.status !== 0) throw new Error(`the oracle failed: ${run.stderr.slice(0, 2000)}`);
  const answer = JSON.parse(run.stdout) as { bootstrap?: string; grpc?: unknown; error?: string };
  return answer.bootstrap === undefined
    ? { error: answer.error ?? '' }
    : { bootstrap: parse(answer.bootstrap), grpc: answer.grpc };
}

/** Istio's template has commas before closing brackets, which Envoy accepts. */
function parse(text: string): unknown {
  return JSON.parse(text.replace(/,(\s*[}\]])/g, '$1'));
}

async function ours(sample: Environment, files: Readonly<Record<string, string>>): Promise<Result> {
  const host = fakeHost({ files: { ...filesOf(sample), ...files }, addresses: sample.addresses });
  const flags = [
    `--outlierLogPath=${sample.outlierLogPath}`,
    `--concurrency=${sample.concurrency}`,
    ...(sample.logAsJson ? ['--log_as_json'] : []),
  ];
  const code = runProxy([sample.role, '--compat=istio', ...flags], sample.env, host);
  await host.advance(0);
  const [, path = ''] = host.spawned[0]?.args ?? [];
  const bootstrap = host.written.get(path);
  const grpc = host.written.get('./etc/istio/proxy/grpc-bootstrap.json');
  host.endEnvoy({ kind: 'code', code: 0 });
  await host.advance(0);
  await code;
  return bootstrap === undefined || grpc === undefined
    ? { error: host.lines.filter((line) => line.includes('cannot start')).join('\n') }
    : { bootstrap: parse(bootstrap), grpc: JSON.parse(grpc) };
}

/** Removes the differences that docs/reference/agent-differences.md lists. */
function withoutKnownDifferences(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item) => withoutKnownDifferences(item));
    return key === 'patterns' ? items.filter((item) => !isEmptyPattern(item)) : items;
  }
  if (typeof value !== 'object' || value === null)
    return key === 'stats_flush_interval' ? seconds(String(value)) : value;
  if (key.startsWith('keepalive_') && 'value' in value) return value.value;
  const entries = Object.entries(value).filter(
    ([name, inner]) => name !== 'UserAgentVersionType' && !isUnverified(name, inner),
  );
  return Object.fromEntries(entries.map(([name, inner]) => [name, withoutKnownDifferences(inner, name)]));
}

/** TLS without verification, which Istio writes in a form that Envoy rejects. */
function isUnverified(name: string, value: unknown): boolean {
  return name === 'combined_validation_context' && JSON.stringify(value) === '{"default_validation_context":{}}';
}

function isEmptyPattern(item: unknown): boolean {
  return Object.values(item as object).includes('');
}

/** Converts `1m0s` into `60s`. */
function seconds(text: string): string {
  const [, minutes = '0', rest = '0', milli = ''] = /^(?:(\d+)m)?(?:([\d.]+)s)?(?:(\d+)ms)?$/.exec(text) ?? [];
  return milli === '' ? `${Number(minutes) * 60 + Number(rest)}s` : `${Number(milli) / 1000}s`;
}

const count = Number(process.env['RUNS'] ?? 150);
const shown = Number(process.env['SHOW'] ?? 3);

test("in random environments, Fairway's bootstrap, Istio's template and the gRPC bootstrap are equivalent to Istio's", async () => {
  const samples = await fc.sample(environment, { seed: 1, numRuns: count });
  const different: string[] = [];
  let rejected = 0;
  for (const [index, sample] of samples.entries()) {
    const theirs = istio(sample, index);
    const generated = await ours(sample, {});
    const rendered = await ours(sample, { [templatePath]: readFileSync(template, 'utf8') });
    if (theirs.error !== undefined) rejected++;
    for (const [what, mine] of Object.entries({ generated, rendered })) {
      const problem = compare(theirs, mine);
      if (problem !== undefined) different.push(`${index} ${what}: ${JSON.stringify(sample)}\n${problem}`);
    }
  }
  assert.equal(different.length, 0, `${different.length} differ\n${different.slice(0, shown).join('\n')}`);
  assert.ok(rejected > 0 && rejected < count / 3, `${rejected} of ${count} environments were invalid`);
});

function compare(theirs: Result, mine: Result): string | undefined {
  if (theirs.error !== undefined || mine.error !== undefined)
    return theirs.error !== undefined && mine.error !== undefined
      ? undefined
      : `Istio: ${theirs.error}\nours: ${mine.error}`;
  const found = [
    ...differences(mine.grpc, withoutKnownDifferences(theirs.grpc), 'grpc'),
    ...differences(
      withoutKnownDifferences(mine.bootstrap),
      withoutKnownDifferences(withProtections(theirs.bootstrap)),
      'bootstrap',
    ),
  ];
  return found.length === 0 ? undefined : found.join('\n');
}

/** Adds the exact path of the metrics, and the limit of the health port. */
function withProtections(bootstrap: unknown): unknown {
  const text = JSON.stringify(bootstrap).replaceAll('"prefix":"/stats/prometheus"', '"path":"/stats/prometheus"');
  return JSON.parse(text, (_, value) =>
    value?.stat_prefix === 'agent'
      ? { ...value, local_reply_config: readyAboveLimit, http_filters: [healthLimit, ...value.http_filters] }
      : value,
  );
}

/** The paths with different values, each with both values. */
function differences(mine: unknown, theirs: unknown, path: string): string[] {
  if (isDeepStrictEqual(mine, theirs)) return [];
  if (typeof mine !== 'object' || typeof theirs !== 'object' || mine === null || theirs === null)
    return [`${path}: ours ${JSON.stringify(mine)}, Istio's ${JSON.stringify(theirs)}`];
  const [left, right] = [mine as Record<string, unknown>, theirs as Record<string, unknown>];
  const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
  return [...keys].flatMap((key) => differences(left[key], right[key], `${path}/${key}`));
}
