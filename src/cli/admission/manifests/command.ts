// `fairway admission manifests`: flags and help.

import { Command, InvalidArgumentError, Option } from 'commander';
import { examples } from '../../shared/examples.ts';
import type { Io } from '../../shared/io.ts';
import { clusterOption, configOption } from '../../shared/rollout-flags.ts';
import { modeOption } from '../flags.ts';
import type { ManifestFlags } from './run.ts';

export function build(io: Io): Command {
  return withInjectionFlags(withServerFlags(new Command('manifests')))
    .summary('Print the manifests that install the server')
    .description('Print the manifests that install the admission server, for `kubectl apply`.')
    .addOption(
      new Option('--only <part>', 'part to print: webhooks: the objects that send pods to the server; server: the rest')
        .choices(['server', 'webhooks', 'all'])
        .default('all'),
    )
    .addHelpText(
      'after',
      examples({
        'Install the server, which labels pods':
          'fairway admission manifests --image registry.example/fairway:0.1.0 | kubectl apply -f -',
        'Print the manifests of a server that also injects the pods of a revision':
          'fairway admission manifests --image registry.example/fairway:0.1.0 --inject 1-25-2',
        'Print the manifests of a policy instead of webhooks':
          'fairway admission manifests --image registry.example/fairway:0.1.0 --mode policy',
      }),
    )
    .action(async (flags: ManifestFlags) => {
      const { printManifests } = await import('./run.ts');
      await printManifests(flags, io);
    });
}

function withServerFlags(command: Command): Command {
  return command
    .requiredOption('--image <image>', 'image of Fairway')
    .addOption(modeOption())
    .addOption(configOption())
    .addOption(clusterOption())
    .option('--namespace <name>', 'namespace that is created for the server', 'fairway-system')
    .option('--replicas <n>', 'replicas of the server', parseReplicas, 2)
    .option(
      '--tls-secret <name>',
      'Secret (kubernetes.io/tls) with a certificate that you renew yourself; adding or removing it later breaks the webhooks',
    )
    .option('--ca-file <file>', 'root certificates of --tls-secret, as PEM')
    .option('--api-servers <cidr...>', 'networks of the API servers; a NetworkPolicy blocks all other clients', [])
    .option(
      '--client-ca <file>',
      "root certificates of the API servers' client certificates, as PEM; then others fail",
    );
}

function withInjectionFlags(command: Command): Command {
  const options = [
    new Option('--inject <revision...>', 'revisions whose pods the server injects').default([]),
    new Option(
      '--default-revision <revision>',
      'revision of --inject that also serves the labels istio-injection=enabled and sidecar.istio.io/inject=true',
    ),
    new Option('--every-namespace', 'inject the default revision into pods of all other namespaces, too'),
  ];
  for (const option of options) command.addOption(option.helpGroup('Sidecar injection:'));
  return command;
}

function parseReplicas(text: string): number {
  if (!/^[1-9]\d{0,2}$/.test(text)) throw new InvalidArgumentError('Give a whole number from 1 to 999.');
  return Number(text);
}
