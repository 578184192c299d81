// Tests that containers leave the machine's files unchanged. Each test has a private mount namespace, in which /srv is
// an empty file system in memory.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { cli } from '../rig/fairway-command.ts';

test('changes on separately mounted file systems are discarded', () => {
  const output = outputOf({
    before: `mkdir -p 'a/b, c'; mount -t tmpfs -o mode=1770,uid=7 tmpfs 'a/b, c'; echo one >f; echo two >'a/b, c/f'`,
    script: 'cd /srv; stat -c "%a %u" a/*; cat f a/*/f; rm f a/*/f',
    after: 'cat f a/*/f',
  });
  assert.deepEqual(output, ['1770 7', 'one', 'two', 'one', 'two']);
});

test('a mount that cannot have an overlay is read-only', () => {
  const output = outputOf({
    before: 'echo original >f; touch g; mount --bind f g; mount --bind f /etc/hosts',
    script: 'cat /srv/g; (echo changed >/srv/g) 2>/dev/null || head -1 /etc/hosts',
    after: 'cat f',
  });
  assert.deepEqual(output, ['original', '127.0.0.1 localhost', 'original']);
});

test("the kernel's settings are read-only in the container, and only there", () => {
  const script = 'for f in /sys /sys/fs/cgroup /proc/sys/kernel/hostname; do [ -w $f ] && echo rw || echo ro; done';
  const output = outputOf({ before: 'mount -t tmpfs tmpfs /sys/fs/cgroup', script, after: script });
  assert.deepEqual(output, ['ro', 'ro', 'ro', 'rw', 'rw', 'rw']);
});

test('links in a mount path and a working directory are resolved inside the container', () => {
  const output = outputOf({
    before: `mkdir real; ln -s /srv/real absolute; ln -s ${'../'.repeat(20)}srv/absolute relative`,
    script: 'cat /srv/real/a/key /srv/real/b/key; pwd -P',
    container: {
      workingDir: '/srv/absolute/c',
      volumeMounts: ['/srv/absolute/a', '/srv/relative/b'].map((mountPath) => ({ name: 'config', mountPath })),
    },
    after: 'ls real',
  });
  assert.deepEqual(output, ['value', 'value', '/srv/real/c']);
});

test('links in an image are resolved inside the container', () => {
  const output = outputOf({
    before: `cp --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') image
      echo original >f; mkdir image/etc; ln -s /srv/f image/etc/hosts`,
    script: 'read -r line </etc/hosts; echo "$line"',
    container: { image: 'shell' },
    after: 'cat f',
  });
  assert.deepEqual(output, ['127.0.0.1 localhost', 'original']);
});

test('the command gets variables with names that a shell drops or that the set-up uses', () => {
  const values = { 'a.b': 'x  y', '-i': '', "c'\\#": '${V0}', pid: 'mine', root: '"' };
  const env = Object.entries(values).map(([name, value]) => ({ name, value }));
  const output = outputOf({ before: ':', script: '', container: { command: ['env'], env }, after: ':' });
  for (const { name, value } of env) assert.ok(output.includes(`${name}=${value}`), `${name} in ${output.join()}`);
});

test('a container that is not root can open its output, write to a subPath, and has its groups in hooks', () => {
  const container = {
    securityContext: { runAsUser: 1000 },
    volumeMounts: [{ name: 'empty', mountPath: '/srv/data', subPath: 'd' }],
    lifecycle: {
      postStart: {
        exec: { command: ['sh', '-ec', 'echo >/dev/stderr; id -G >/srv/data/new; mv /srv/data/new /srv/data/ids'] },
      },
    },
  };
  const script = 'until [ -f /srv/data/ids ]; do sleep 0.1; done; cat /srv/data/ids >/dev/stdout';
  assert.deepEqual(outputOf({ script, container, spec: { securityContext: { supplementalGroups: [2000] } } }), [
    '0 2000',
  ]);
});

test('a volume does not hide one below it that is listed first', () => {
  const volumeMounts = [
    { name: 'config', mountPath: '/srv/data/conf' },
    { name: 'empty', mountPath: '/srv/data/' },
  ];
  assert.deepEqual(outputOf({ script: 'cat /srv/data/conf/key', container: { volumeMounts } }), ['value']);
});

test('a ConfigMap is read-only, but a volume that is mounted inside it is writable', () => {
  const volumeMounts = [
    { name: 'config', mountPath: '/srv/conf' },
    { name: 'empty', mountPath: 'srv/conf/a/cache' },
  ];
  const script = 'cd /srv/conf; touch key 2>/dev/null || echo read-only; touch a/cache/x && echo written';
  assert.deepEqual(outputOf({ script, container: { volumeMounts } }), ['read-only', 'written']);
});

test('a field without a value is absent, and a key of a ConfigMap without one is empty', () => {
  const container = { env: null, volumeMounts: null, envFrom: [{ configMapRef: { name: 'config' } }] };
  assert.deepEqual(outputOf({ script: 'env | grep ^unset', container, spec: { securityContext: null } }), ['unset=']);
});

/** `script` runs in the container; `before` and `after` run outside of it, in /srv. */
interface Scenario {
  readonly before?: string;
  readonly script: string;
  readonly container?: object;
  readonly spec?: object;
  readonly after?: string;
}

function outputOf({ before = '', script, container, spec, after = '' }: Scenario): readonly string[] {
  const config = { kind: 'ConfigMap', metadata: { name: 'config' }, data: { key: 'value\n', unset: null } };
  const volumes = [
    { name: 'config', configMap: { name: 'config' } },
    { name: 'empty', emptyDir: {} },
  ];
  const containers = [{ name: 'main', command: ['sh', '-c', script], ...container }];
  const pod = { kind: 'Pod', metadata: { name: 'p' }, spec: { restartPolicy: 'Never', volumes, containers, ...spec } };
  const commands = `mount -t tmpfs tmpfs /srv; cd /srv; mkdir image; cat >pods.yaml
    ${before}
    timeout 60 "$@" pod run pods.yaml -q --network host --timing ideal --image shell=/srv/image
    ${after}`;
  const done = spawnSync('unshare', ['--mount', 'sh', '-ec', commands, 'sh', process.execPath, cli], {
    input: [config, pod].map((object) => JSON.stringify(object)).join('\n---\n'),
    env: { ...process.env, FAIRWAY_POD_SOCKET: '/srv/sock', XDG_STATE_HOME: '/srv/state' },
    encoding: 'utf8',
  });
  assert.equal(done.status, 0, done.stdout + done.stderr);
  return done.stdout.replaceAll('p/main | ', '').trimEnd().split('\n');
}
