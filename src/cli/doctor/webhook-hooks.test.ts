import assert from 'node:assert/strict';
import { test } from 'node:test';
import { webhookHookProblems } from './webhook-hooks.ts';

const [app, sql, proxy] = [{ name: 'app' }, { name: 'sql' }, { name: 'istio-proxy' }];
const hooked = { ...app, lifecycle: { preStop: {} } };
const sentHook = { 'f:lifecycle': { 'f:preStop': {} } };

for (const [name, containers, sent, expected] of [
  ['only the proxy', [app, proxy], {}, undefined],
  ['a hook', [hooked, proxy], {}, 'a webhook adds the preStop hook of app'],
  ['a container', [app, sql, proxy], {}, 'a webhook adds the container sql'],
  ['a container to a pod with its own hook', [hooked, sql, proxy], sentHook, undefined],
] as const)
  test(`webhooks have added ${name}`, () => {
    const managedFields = [{ fieldsV1: { 'f:spec': { 'f:containers': { 'k:{"name":"app"}': sent } } } }];
    const [problem] = webhookHookProblems({ metadata: { managedFields }, spec: { containers: [...containers] } });
    assert.equal(problem?.message.split(';')[0], expected);
  });
