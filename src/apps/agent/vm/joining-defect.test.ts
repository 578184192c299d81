import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReadAdmin } from '../../shared/proxy-defects.ts';
import { findJoiningDefect } from './joining-defect.ts';

const rejecting: ReadAdmin = (_, onLines) => Promise.resolve(onLines('cluster_manager.cds.update_rejected: 1\n'));

test('a rejection that the old proxy has had too counts only if the new one stays unready', async () => {
  const after = (waitedMs: number) =>
    findJoiningDefect({ old: rejecting, fresh: rejecting }, { hasStarted: false, waitedMs });
  assert.equal(await after(1000), undefined);
  assert.match((await after(5000)) ?? '', /rejected its configuration/);
});
