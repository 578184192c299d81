import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DefectCheck } from './defect-check.ts';

const serving = { isReady: true, isOpen: true, readyMs: 0, active: 0, quietMs: 0 };
const own = { ...serving, name: 'istio-proxy', isNew: false };
const bridge = { ...serving, name: 'fairway-proxy-1', isNew: true };
const backend = ['route_configs', '  "cluster": "outbound|80||web.team"\n', ''] as const;
const address = [
  '/listeners',
  'virtualInbound::0.0.0.0:15006\na::240.240.0.1:5432\n',
  'a::240.240.0.2:5432\n',
] as const;

for (const [what, [part, answer, ofBridge], isRescue, isDefect] of [
  ['a backend', backend, false, true],
  ['a backend', backend, true, false],
  ['an allocated address', address, true, true],
] as const)
  test(`a bridge that lacks ${what} ${isDefect ? 'stops' : 'does not stop'} ${isRescue ? 'a rescue' : 'an upgrade'}`, async () => {
    const ports = (_: string, port: number, path: string) =>
      Promise.resolve(path.includes(part) ? (port === 15000 ? answer : ofBridge) : '');
    const { defect } = await new DefectCheck(ports, { isRescue }).check(bridge, own, [bridge]);
    assert.equal(defect !== undefined, isDefect);
  });

for (const [what, [part, answer, ofBridge], kind] of [
  ['a rejected listener', ['lds.update_rejected', '', 'listener_manager.lds.update_rejected: 1\n'], 'configuration'],
  ['another address', address, 'in-place'],
] as const)
  test(`${what} is reported as a defect of the kind ${kind}`, async () => {
    const ports = (_: string, port: number, path: string) =>
      Promise.resolve(path.includes(part) ? (port === 15000 ? answer : ofBridge) : '');
    const kinds: string[] = [];
    const report = (each: string) => void kinds.push(each);
    const { defect } = await new DefectCheck(ports, { isRescue: true }, report).check(bridge, own, [bridge]);
    assert.deepEqual([defect !== undefined, kinds], [true, [kind]]);
  });

test('if the old proxy is not ready, the label of the pod shows that it needs HBONE', async () => {
  const defectOf = async (labels: Record<string, string>, listeners: string) => {
    const check = new DefectCheck(() => Promise.resolve(listeners), { isRescue: true });
    return (await check.check(bridge, { ...own, isReady: false }, [bridge], labels)).defect;
  };
  const tunnel = { 'networking.istio.io/tunnel': 'http' };
  assert.match((await defectOf(tunnel, '')) ?? '', /does not accept HBONE/);
  assert.equal(await defectOf(tunnel, 'connect_terminate::0.0.0.0:15008\n'), undefined);
  assert.equal(await defectOf({}, ''), undefined);
});
