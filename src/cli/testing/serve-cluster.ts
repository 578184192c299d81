// An API server with fixed answers, and a folder with its kubeconfig, for tests of commands that ask a cluster.
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** Returns the options of `capture`. The folder has `files`, and `kubeconfig` with the context `a`. */
export async function serveCluster(
  t: TestContext,
  answer: RequestListener,
  files: Readonly<Record<string, string>> = {},
) {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-cluster-'));
  const server = createServer(answer).listen(0, '127.0.0.1');
  t.after(() => {
    server.close();
    rmSync(cwd, { recursive: true });
  });
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const kubeconfig = JSON.stringify({
    clusters: [{ name: 'a', cluster: { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'u', user: {} }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'u' } }],
    'current-context': 'a',
  });
  for (const [name, text] of Object.entries({ ...files, kubeconfig })) writeFileSync(join(cwd, name), text);
  return { cwd, env: { KUBECONFIG: join(cwd, 'kubeconfig') } };
}
