// The SDS server: sends secrets to Envoy. A stream stays open: a secret that does not exist yet is sent as soon as it
// does, and a changed one is sent again. (Istio's agent ends the stream instead, and Envoy reconnects.)
import {
  dueNames,
  encodeSecretResponse,
  type NamedSecret,
  newStream,
  onRequest,
  onSent,
  parseSecretName,
  readSecretRequest,
  type SecretStream,
  secretService,
} from '../../../core/sidecar/identity/index.ts';
import type { XdsVariant } from '../../../core/sidecar/xds/index.ts';
import type { GrpcServerCall, GrpcStatus } from '../../../ports/grpc.ts';
import type { Log } from '../log.ts';
import type { Secrets } from './secrets.ts';

export interface SdsServer {
  readonly answer: (call: GrpcServerCall) => Promise<GrpcStatus>;
  /** Sends changed secrets to the streams that subscribe to them. */
  readonly changed: () => void;
}

interface SdsOptions {
  readonly log: Log;
  readonly secrets: Secrets;
  readonly nonce: () => string;
}

const maxRequestBytes = 2 ** 22;

const forms: Readonly<Record<string, XdsVariant>> = {
  [`/${secretService}/StreamSecrets`]: 'sotw',
  [`/${secretService}/DeltaSecrets`]: 'delta',
};

export function sdsServer(options: SdsOptions): SdsServer {
  const streams = new Set<OpenStream>();
  const onNames = countSubscriptions(options);
  return {
    answer: async (call) => {
      const form = forms[call.method];
      if (form === undefined) return { code: 'UNIMPLEMENTED', message: `no method ${call.method}` };
      const stream: OpenStream = { call, state: newStream(form), isSending: false };
      streams.add(stream);
      try {
        return await readRequests(options, stream, onNames);
      } finally {
        streams.delete(stream);
        onNames(stream.state.names, new Set());
        stream.state = newStream(form); // a running `sendDue` must not ask for its secrets again
      }
    },
    changed: () => streams.forEach((stream) => void sendDue(options, stream)),
  };
}

interface OpenStream {
  readonly call: GrpcServerCall;
  state: SecretStream;
  isSending: boolean;
}

/** Called when the names of a stream change. */
type OnNames = (before: ReadonlySet<string>, after: ReadonlySet<string>) => void;

/** Forgets a secret with its last subscription. Otherwise a tenant could fill the memory of all agents with ever new paths. */
function countSubscriptions({ secrets }: SdsOptions): OnNames {
  const counts = new Map<string, number>();
  return (before, after) => {
    for (const name of after.symmetricDifference(before)) {
      const count = (counts.get(name) ?? 0) + (after.has(name) ? 1 : -1);
      if (count > 0) counts.set(name, count);
      else if (counts.delete(name)) secrets.forget(name);
    }
  };
}

async function readRequests(options: SdsOptions, stream: OpenStream, onNames: OnNames): Promise<GrpcStatus> {
  for await (const bytes of stream.call.messages(maxRequestBytes)) {
    const request = readSecretRequest(stream.state.variant, bytes);
    if (request === undefined) return { code: 'INVALID_ARGUMENT', message: 'a message that cannot be read' };
    if (request.rejection !== undefined) options.log('warn', 'Envoy rejected a secret', { problem: request.rejection });
    const before = stream.state.names;
    stream.state = onRequest(stream.state, request);
    onNames(before, stream.state.names);
    for (const name of stream.state.names) if (!before.has(name)) logSubscription(options, name);
    void sendDue(options, stream);
  }
  return { code: 'OK', message: '' };
}

/** Sends one response after the other until no secret is due. */
async function sendDue(options: SdsOptions, stream: OpenStream): Promise<void> {
  if (stream.isSending) return;
  stream.isSending = true;
  for (let isOpen = true; isOpen;) {
    const due = dueSecrets(options, stream.state);
    if (due.length === 0) break;
    const nonce = options.nonce();
    const versions = new Map(due.map(({ name, version }) => [name, version]));
    stream.state = onSent(stream.state, { nonce, versions }); // before sending: Envoy's acknowledgement may arrive meanwhile
    const version = [...versions.values()].join('.');
    isOpen = await stream.call.send(encodeSecretResponse(stream.state.variant, { version, nonce, secrets: due }));
  }
  stream.isSending = false;
}

function dueSecrets({ secrets }: SdsOptions, state: SecretStream): readonly NamedSecret[] {
  const found = new Map([...state.names].map((name) => [name, secrets.get(name)]));
  return dueNames(state, (name) => found.get(name)?.version).flatMap((name) => found.get(name) ?? []);
}

function logSubscription({ log, secrets }: SdsOptions, name: string): void {
  const resource = parseSecretName(name);
  if (resource.kind === 'malformed') log('warn', 'invalid name of a secret', { name, problem: resource.problem });
  else log('debug', 'Envoy requested a secret', { name, exists: secrets.get(name) !== undefined });
}
