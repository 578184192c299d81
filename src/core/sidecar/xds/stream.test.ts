// Schedules of one stream, and properties with random inputs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  type AgentRequest,
  extensionConfigType as ecds,
  healthType,
  listenerType as lds,
  nameTableType as nds,
  proxyConfigType as pcds,
} from './messages.ts';
import {
  type Health,
  initialStream,
  responseRoute,
  type StreamInput,
  type StreamPolicy,
  transition,
} from './stream.ts';

const cds = 'type.googleapis.com/envoy.config.cluster.v3.Cluster';
const policy: StreamPolicy = { agentTypes: [nds, pcds], convertsExtensions: true };
const requested = (typeUrl: string, version = '', health?: Health): StreamInput => ({
  kind: 'requested',
  request: { typeUrl, version },
  health,
});
const response = (typeUrl: string, version = '1') => ({ typeUrl, version, nonce: `n${version}`, resources: [] });
const node = Uint8Array.of(1);
const healthy: Health = { kind: 'healthy' };
const unhealthy: Health = { kind: 'unhealthy', message: 'refused' };
const own = (typeUrl: string, more: Partial<AgentRequest> = {}): AgentRequest => ({ typeUrl, ...more });
const unhealthyReport = own(healthType, { problem: 'refused' });
const healthyReport = own(healthType, { problem: undefined });

const schedules: readonly (readonly [what: string, StreamPolicy, StreamInput[], AgentRequest[]])[] = [
  [
    'the agent adds nothing before Envoy requests listeners',
    policy,
    [requested(cds), { kind: 'health', health: healthy }, requested(cds, '1')],
    [],
  ],
  [
    'after that, the agent adds its requests once and in order',
    policy,
    [requested(cds), requested(lds), requested(lds, '1')],
    [own(nds), own(pcds)],
  ],
  ['without types of the agent nothing is added', { ...policy, agentTypes: [] }, [requested(lds)], []],
  [
    'the latest health is sent with them',
    policy,
    [requested(lds, '', unhealthy)],
    [own(nds), own(pcds), unhealthyReport],
  ],
  [
    'a change of health is sent at once',
    { ...policy, agentTypes: [] },
    [requested(lds), { kind: 'health', health: unhealthy }, { kind: 'health', health: healthy }],
    [unhealthyReport, healthyReport],
  ],
  [
    'a stream that the agent opens begins with the node, and has no type twice',
    policy,
    [{ kind: 'opened', node }, { kind: 'health', health: unhealthy }, requested(lds)],
    [own(pcds, { node }), unhealthyReport, own(nds)],
  ],
  [
    'responses to the agent are accepted or rejected',
    policy,
    [
      { kind: 'processed', response: response(nds), problem: undefined },
      { kind: 'processed', response: response(nds, '2'), problem: 'malformed' },
    ],
    [
      own(nds, { version: '1', nonce: 'n1', problem: undefined }),
      own(nds, { version: '2', nonce: 'n2', problem: 'malformed' }),
    ],
  ],
  [
    'extensions are rejected with the version that Envoy has',
    policy,
    [
      requested(ecds),
      requested(ecds, '4'),
      requested(ecds),
      { kind: 'conversion-failed', response: response(ecds, '5'), problem: '404' },
    ],
    [own(ecds, { version: '4', nonce: 'n5', problem: '404' })],
  ],
];
for (const [what, rules, inputs, requests] of schedules) {
  test(what, () => {
    let state = initialStream;
    const sent = inputs.flatMap((input) => {
      const [next, effects] = transition(rules, state, input);
      state = next;
      return effects;
    });
    assert.deepEqual(sent, requests);
  });
}

test('each type has its route', () => {
  assert.deepEqual(
    [nds, pcds, ecds, cds].map((typeUrl) => responseRoute(policy, typeUrl)),
    ['agent', 'agent', 'convert', 'pass'],
  );
  const plain = { agentTypes: [], convertsExtensions: false };
  assert.deepEqual(
    [nds, pcds, ecds, cds].map((typeUrl) => responseRoute(plain, typeUrl)),
    ['pass', 'pass', 'pass', 'pass'],
  );
});

test('the agent requests each of its types once per stream, and never before Envoy requests listeners', async () => {
  const input = fc.oneof(
    fc
      .tuple(fc.constantFrom(cds, lds, ecds), fc.constantFrom('', '1'))
      .map(([typeUrl, version]) => requested(typeUrl, version)),
    fc.constantFrom<StreamInput>({ kind: 'health', health: healthy }, { kind: 'health', health: unhealthy }),
  );
  const asksForListeners = (each: StreamInput): boolean => each.kind === 'requested' && each.request.typeUrl === lds;
  await fc.assert(
    fc.property(fc.array(input), (inputs) => {
      const opens = inputs.findIndex(asksForListeners);
      let state = initialStream;
      const sent = inputs.map((each) => {
        const [next, effects] = transition(policy, state, each);
        state = next;
        return effects.map(({ typeUrl }) => typeUrl);
      });
      assert.deepEqual(sent.slice(0, opens === -1 ? sent.length : opens).flat(), []);
      assert.equal(sent.flat().filter((each) => each === nds).length, opens === -1 ? 0 : 1);
    }),
  );
});
