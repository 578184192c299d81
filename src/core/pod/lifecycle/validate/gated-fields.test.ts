import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Gates, type KubeletVersion, policyOf } from '../policy.ts';
import { dropGatedFields } from './gated-fields.ts';
import { specProblems } from './pod.ts';

const base = { name: 'a', image: 'a:1' };
const side = { ...base, name: 'side' };
const setup = { ...base, name: 'setup' };
const main = (fields: object) => ({ containers: [{ ...base, ...fields }] });
const rules = [{ action: 'Restart', exitCodes: { operator: 'In', values: [42] } }];
const sleep = { sleep: { seconds: 5 } };
const exec = { exec: { command: ['true'] } };

/** The dropped fields, and the spec without them. */
const cases: readonly (readonly [
  name: string,
  version: KubeletVersion,
  gates: Partial<Gates>,
  spec: object,
  dropped: readonly string[],
  accepted: object,
])[] = [
  [
    'restart rules of a main container',
    '1.34',
    {},
    main({ restartPolicy: 'Never', restartPolicyRules: rules }),
    ['spec.containers[0].restartPolicy', 'spec.containers[0].restartPolicyRules'],
    main({}),
  ],
  [
    'modes and options of volumes',
    '1.37',
    {},
    {
      ...main({ volumeMounts: [{ name: 'v', mountPath: '/v', bindMountOptions: ['noexec'] }] }),
      volumes: [
        { name: 'v', emptyDir: { mode: 448 } },
        { name: 's', secret: { secretName: 's', defaultUser: 1 } },
      ],
    },
    [
      'spec.volumes[0].emptyDir.mode',
      'spec.volumes[1].secret.defaultUser',
      'spec.containers[0].volumeMounts[0].bindMountOptions',
    ],
    {
      ...main({ volumeMounts: [{ name: 'v', mountPath: '/v' }] }),
      volumes: [{ name: 'v' }, { name: 's', secret: { secretName: 's' } }],
    },
  ],
  [
    'restart rules are on',
    '1.35',
    {},
    main({ restartPolicy: 'Never', restartPolicyRules: rules }),
    [],
    main({ restartPolicy: 'Never', restartPolicyRules: rules }),
  ],
  [
    'a sidecar keeps Always, another init container loses its policy',
    '1.34',
    {},
    {
      ...main({}),
      initContainers: [
        { ...side, restartPolicy: 'Always' },
        { ...setup, restartPolicy: 'Never' },
      ],
    },
    ['spec.initContainers[1].restartPolicy'],
    { ...main({}), initContainers: [{ ...side, restartPolicy: 'Always' }, setup] },
  ],
  [
    'a stop signal that is alone',
    '1.37',
    {},
    main({ lifecycle: { stopSignal: 'SIGUSR1' } }),
    ['spec.containers[0].lifecycle.stopSignal'],
    main({}),
  ],
  [
    'a sleep beside another hook',
    '1.33',
    { PodLifecycleSleepAction: false },
    main({ lifecycle: { preStop: sleep, postStart: exec } }),
    ['spec.containers[0].lifecycle.preStop.sleep'],
    main({ lifecycle: { postStart: exec } }),
  ],
  [
    "the pod's resources",
    '1.33',
    {},
    { ...main({}), resources: { limits: { cpu: '1' } } },
    ['spec.resources'],
    main({}),
  ],
  [
    'HTTP/2 without TLS for a probe',
    '1.37',
    {},
    main({ livenessProbe: { httpGet: { port: 80, protocol: 'HTTP2' } } }),
    ['spec.containers[0].livenessProbe.httpGet.protocol'],
    main({ livenessProbe: { httpGet: { port: 80 } } }),
  ],
  [
    'null',
    '1.34',
    {},
    main({ restartPolicy: null, restartPolicyRules: [] }),
    [],
    main({ restartPolicy: null, restartPolicyRules: [] }),
  ],
];

for (const [name, version, gates, spec, dropped, accepted] of cases) {
  test(`gated fields of ${version}: ${name}`, () => {
    const server = policyOf({ version, gates });
    const result = dropGatedFields('spec', spec, server);
    assert.deepEqual([result.dropped.map(({ path }) => path), result.spec], [dropped, accepted]);
    const problems = specProblems('spec', spec, server);
    assert.deepEqual(
      problems.map(({ severity, path }) => `${severity} ${path}`),
      dropped.map((path) => `warning ${path}`),
    );
  });
}

test('the warning names the gate and the version that has it on', () => {
  const { dropped } = dropGatedFields('spec', main({ restartPolicy: 'Never' }), policyOf({ version: '1.34' }));
  assert.deepEqual(
    dropped.map(({ message, hint }) => [message, hint]),
    [
      [
        'dropped: the feature gate ContainerRestartRules is off',
        'Kubernetes 1.35 has it on; for an earlier cluster that has it on, add --feature-gates ContainerRestartRules=true',
      ],
    ],
  );
});
