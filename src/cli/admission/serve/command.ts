// `fairway admission serve`: flags and help.

import { Command, Option } from 'commander';
import { withClusterAccess } from '../../shared/cluster-flags.ts';
import { examples } from '../../shared/examples.ts';
import type { Io } from '../../shared/io.ts';
import { clusterOption, configMapOption, configOption } from '../../shared/rollout-flags.ts';
import { modeOption } from '../flags.ts';
import type { ServeFlags } from './run.ts';

export function build(io: Io): Command {
  return withCertificateFlags(withClusterFlags(withServerFlags(new Command('serve'))))
    .summary('Run the server')
    .description(
      'Run the admission server until SIGTERM, then finish open requests. The Deployment that `manifests` prints runs this command. With --mode policy, it maintains the tables of the policy and serves no webhooks.',
    )
    .addHelpText(
      'after',
      examples({
        'Run the server with the files of a folder': 'fairway admission serve --config fleet',
        'Run it without a cluster, with a certificate of your own':
          'fairway admission serve --no-cluster --tls-cert tls.crt --tls-key tls.key',
      }),
    )
    .action(async (flags: ServeFlags) => {
      const { serve } = await import('./run.ts');
      await serve(flags, io);
    });
}

function withServerFlags(command: Command): Command {
  return command
    .addOption(modeOption())
    .addOption(configOption())
    .addOption(configMapOption())
    .option('--inject <revision...>', 'revisions whose pods the server injects', [])
    .addOption(new Option('--compat <injector>', "inject exactly as Istio's injector does").choices(['istio']))
    .option('--listen <address>', 'address for the webhooks', ':8443')
    .option('--metrics <address>', 'address for /metrics, /healthz and /readyz', ':9090')
    .option(
      '--drain-delay <duration>',
      'at the end, time from the first failing readiness check until the port closes',
      '5s',
    )
    .addOption(
      new Option('--log-level <level>', 'lowest level that is logged')
        .choices(['debug', 'info', 'warn', 'error'])
        .default('info'),
    )
    .option('--now-offset <duration>', 'for tests: added to the clock', '0s');
}

function withClusterFlags(command: Command): Command {
  return withClusterAccess(command.optionsGroup('Cluster:'))
    .option('--namespace <name>', 'namespace of the server', 'fairway-system')
    .addOption(clusterOption())
    .option(
      '--no-cluster',
      'do not connect to a cluster; then only labels of retired revisions and of those with remutateAfter 0 change',
    );
}

function withCertificateFlags(command: Command): Command {
  return command
    .optionsGroup('Certificate:')
    .option('--tls-cert <file>', 'certificate, as PEM (default: issued by the server and kept in a Secret)')
    .option('--tls-key <file>', 'key of --tls-cert, as PEM')
    .option('--client-ca <file>', 'accept only clients with a certificate from these roots, as PEM')
    .option('--root-life <duration>', 'lifetime of the root certificates that the server issues', '8760h')
    .option('--leaf-life <duration>', 'lifetime of its own certificate', '336h');
}
