import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { pino } from 'pino';
import type { Cluster } from '../../ports/cluster.ts';
import { configMapSource, followFiles } from './rules.ts';

const configMapWith = (own: string) => ({
  data: {
    'rollouts.yml': `production: {${own === '' ? 'b-2' : 'a-1'}: 100}\n`,
    'fairway.yml': `mover: {pace: now}\nclusters: {eu: {}, us: {${own}}}\n`,
  },
});

for (const [flags, own, waits] of [
  [{}, 'rollouts: us.yml', true],
  [{}, 'exclude: [shop]', true],
  [{}, 'proxiesPerMinute: 5', false],
  [{ cluster: 'eu' }, 'rollouts: us.yml', false],
] as const)
  for (const isEdit of [true, false])
    test(`with ${JSON.stringify(flags)} and ${own} ${isEdit ? 'in an edit' : 'at the start'}, the mover ${waits ? 'does not follow' : 'follows'} the shared rules`, async () => {
      let edit = (): void => assert.fail();
      const cluster = {
        send: () => Promise.resolve({ status: 200, body: configMapWith(isEdit ? '' : own) }),
        follow: (_resource: unknown, _what: unknown, sink: { readonly put: (object: object) => void }) => {
          edit = () => sink.put(configMapWith(own));
          return { stop: () => {} };
        },
      } as unknown as Cluster;
      const ports = { cluster, log: pino({ enabled: false }), isOnce: false };
      const source = await configMapSource({ namespace: 'fairway-system', configMap: 'rules', ...flags }, ports);
      const errors: unknown[] = [];
      const files = followFiles(await source.read(), source, (error) => errors.push(error));
      if (isEdit) edit();
      await setImmediate();
      const { fleet, rules } = files();
      assert.deepEqual([fleet.mover.freezes.length, errors.length], waits ? [1, 1] : [0, 0]);
      assert.equal(fleet.mover.pace === 0, !waits, 'rollbacks go on');
      assert.match(JSON.stringify(rules.assignmentOf('web')), waits && isEdit ? /b-2/ : /a-1/);
    });
