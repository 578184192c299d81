// The state machine of one xDS stream between Envoy and istiod, which the agent forwards. It decides when the agent
// adds requests of its own, and how it answers their responses. Source: Istio's pkg/istio-agent/xds_proxy.go.
//
//   opening ─────────────────────────────────────┬── Envoy requests listeners ──▶ open
//      └── the agent sends the node ──▶ waiting ─┘
//
// Each new stream starts in `opening`. The agent adds no request there, because a stream's first request must contain
// the node, which the agent knows only from an earlier stream.
import {
  type AgentRequest,
  extensionConfigType,
  healthType,
  listenerType,
  proxyConfigType,
  type RequestHead,
  type Response,
} from './messages.ts';

export interface StreamPolicy {
  /** Types that the agent requests for itself, in this order. Their responses are not forwarded to Envoy. */
  readonly agentTypes: readonly string[];
  /** Extensions with a remote Wasm module get a local file instead. */
  readonly convertsExtensions: boolean;
}

export interface StreamState {
  readonly at: 'opening' | 'waiting' | 'open';
  /** The latest version of extensions that Envoy has accepted. */
  readonly extensionsVersion: string;
}

export type Health = { readonly kind: 'healthy' } | { readonly kind: 'unhealthy'; readonly message: string };

export type StreamInput =
  /** The agent begins a stream that Envoy will take over. */
  | { readonly kind: 'opened'; readonly node: Uint8Array }
  /** A request of Envoy was forwarded. */
  | { readonly kind: 'requested'; readonly request: RequestHead; readonly health: Health | undefined }
  /** The agent has processed a response to one of its own requests; `problem`: it rejects the response. */
  | { readonly kind: 'processed'; readonly response: Response; readonly problem: string | undefined }
  /** The extensions in a response could not be converted. */
  | { readonly kind: 'conversion-failed'; readonly response: Response; readonly problem: string }
  | { readonly kind: 'health'; readonly health: Health };

/** The type of the agent's first request. istiod ignores a health report there. This type is small, and Envoy does not subscribe to it. */
export const openingType = proxyConfigType;

export const initialStream: StreamState = { at: 'opening', extensionsVersion: '' };

/** The next state, and the requests to send to istiod. */
export function transition(
  policy: StreamPolicy,
  state: StreamState,
  input: StreamInput,
): readonly [StreamState, readonly AgentRequest[]] {
  switch (input.kind) {
    case 'opened':
      return [{ ...state, at: 'waiting' }, [{ typeUrl: openingType, node: input.node }]];
    case 'requested':
      return requested(policy, state, input);
    case 'processed':
      return [state, [answerTo(input.response, input.response.version, input.problem)]];
    case 'conversion-failed':
      return [state, [answerTo(input.response, state.extensionsVersion, input.problem)]];
    case 'health':
      return [state, state.at === 'opening' ? [] : [healthRequest(input.health)]];
  }
}

function requested(
  { agentTypes }: StreamPolicy,
  state: StreamState,
  { request, health }: Extract<StreamInput, { readonly kind: 'requested' }>,
): readonly [StreamState, readonly AgentRequest[]] {
  const { typeUrl, version } = request;
  if (typeUrl === extensionConfigType && version !== '') return [{ ...state, extensionsVersion: version }, []];
  if (state.at === 'open' || typeUrl !== listenerType) return [state, []];
  const missing = agentTypes.filter((each) => state.at === 'opening' || each !== openingType);
  const first = missing.map((each) => ({ typeUrl: each }));
  return [{ ...state, at: 'open' }, health === undefined ? first : [...first, healthRequest(health)]];
}

function answerTo({ typeUrl, nonce }: Response, version: string, problem: string | undefined): AgentRequest {
  return { typeUrl, nonce, version, problem };
}

/**
 * istiod never answers these requests (istio/istio#29741). The agent sends one for each change and one on each new
 * stream.
 */
function healthRequest(health: Health): AgentRequest {
  return { typeUrl: healthType, problem: health.kind === 'unhealthy' ? health.message : undefined };
}

/**
 * `pass`: forward the response to Envoy. `convert`: forward it after its extensions were converted. `agent`: it is for
 * the agent.
 */
export function responseRoute(
  { agentTypes, convertsExtensions }: StreamPolicy,
  typeUrl: string,
): 'pass' | 'agent' | 'convert' {
  if (agentTypes.includes(typeUrl)) return 'agent';
  return convertsExtensions && typeUrl === extensionConfigType ? 'convert' : 'pass';
}
