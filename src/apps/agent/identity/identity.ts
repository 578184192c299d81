// Manages the workload's certificate: detects its source, renews it, and serves it to Envoy on the SDS socket.
// Public API of this folder.
import {
  type AgentSource,
  agentSocket,
  chooseIdentitySource,
  filesSocket,
  type IdentitySource,
} from '../../../core/sidecar/identity/index.ts';
import type { Context, Part } from '../part.ts';
import { certificateRequester } from './ca.ts';
import { type FileSecrets, watchFiles } from './files.ts';
import { listenWithRetries } from './listen.ts';
import type { IdentityOptions } from './options.ts';
import { type OutputFiles, outputCertificates } from './output.ts';
import { type SdsServer, sdsServer } from './sds.ts';
import { secretsFrom } from './secrets.ts';
import { type RequestCounts, type WorkloadCertificate, workloadCertificate } from './workload.ts';

export interface Identity extends Part {
  /** Takes all trust anchors that the control plane has announced, in PEM. */
  readonly setAnchors: (pem: string) => void;
  /** Undefined: the certificate does not come from a CA. */
  readonly counts: () => RequestCounts | undefined;
}

export function createIdentity(options: IdentityOptions, context: Context): Identity {
  const { host, log } = context;
  const facts = { exists: host.files.exists, socketIsServed: options.isServedByOther };
  const { source, problems } = chooseIdentitySource(options.source, facts);
  const agentSource = source?.kind === 'agent' ? source : undefined;
  const { workload, output, files, sds, setAnchors } = createCertificates(options, context, agentSource);
  const socket = listenWithRetries(agentSource === undefined ? filesSocket : agentSocket, sds.answer, context);
  return {
    start: async () => {
      if (source === undefined) return problems.map(({ message }) => message).join('; ');
      log('info', 'source of the workload certificate', sourceFields(source));
      workload?.start();
      output?.write(); // certificates from files exist already
      await socket.start();
      return undefined;
    },
    stop: () => [workload, files, output, socket].forEach((part) => part?.stop()),
    setAnchors,
    counts: () => workload?.counts(),
  };
}

interface Certificates extends Pick<Identity, 'setAnchors'> {
  readonly files: FileSecrets;
  /** Undefined: the certificate does not come from a CA. */
  readonly workload: WorkloadCertificate | undefined;
  readonly output: OutputFiles | undefined;
  readonly sds: SdsServer;
}

/** `agentSource` is undefined if another program serves the workload's certificate. */
function createCertificates(
  options: IdentityOptions,
  context: Context,
  agentSource: AgentSource | undefined,
): Certificates {
  const { host, log } = context;
  const { renewal: policy, keyProvider, usesCrl } = options;
  const changed = (): void => {
    sds.changed();
    output?.write();
  };
  const request = agentSource?.ca && certificateRequester(host, agentSource.ca, options.requests);
  const workload = request && workloadCertificate({ host, log, policy, request, changed });
  const files = watchFiles({ host, log, debounceMs: options.fileDebounceMs, changed });
  let anchors = '';
  const secrets = secretsFrom({ host, files, agentSource, workload, keyProvider, usesCrl, anchors: () => anchors });
  const output = agentSource && options.output && outputCertificates(options.output, secrets, context);
  const sds = sdsServer({ log, secrets, nonce: host.nonce });
  const setAnchors = (pem: string): void => {
    anchors = pem;
    workload?.setAnchors(pem);
    changed();
  };
  return { files, workload, output, sds, setAnchors };
}

function sourceFields(source: IdentitySource): Readonly<Record<string, string>> {
  if (source.kind === 'external') return { source: 'another server', path: source.path };
  const { keyPair, roots, ca } = source;
  const address = ca === undefined ? {} : { ca: `${ca.host}:${ca.port}` };
  return { source: keyPair?.chain ?? 'ca', roots: roots ?? 'ca', ...address };
}
