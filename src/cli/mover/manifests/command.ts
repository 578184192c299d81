// `fairway mover manifests`: flags and help.
import { Command, InvalidArgumentError } from 'commander';
import { addImage } from '../../move/manifests/command.ts';
import { examples } from '../../shared/examples.ts';
import type { Io } from '../../shared/io.ts';
import { istioNamespaceOption, namespaceOption } from '../../shared/namespace-flag.ts';
import { clusterOption, configOption } from '../../shared/rollout-flags.ts';
import type { ManifestFlags } from './run.ts';

const usage = examples({
  "Install a mover for proxies with Istio's images":
    'fairway mover manifests --image registry.example/fairway:0.1.0 --proxy-image docker.io/istio/proxyv2 | kubectl apply -f -',
  'Print the manifests of a mover for virtual machines':
    'fairway mover manifests --image registry.example/fairway:0.1.0 --machines ec2:eu-west-1 --cluster eu',
});

export function build(io: Io): Command {
  return new Command('manifests')
    .summary('Print the manifests that install the mover')
    .description('Print the manifests that install the mover, with rights for the ways in fairway.yml.')
    .requiredOption('--image <image>', 'image of Fairway', parseImage)
    .option('--proxy-image <prefix...>', 'allowed proxy images, or prefixes of them', addImage)
    .option('--machines <place...>', 'where virtual machines are: ec2:REGION or gce:PROJECT', addCloud)
    .option('--account-annotation <key=value...>', 'annotations of the service account', addAnnotation)
    .option('--dry-run', 'install a mover that only logs what it would do')
    .addOption(configOption())
    .addOption(clusterOption())
    .addOption(namespaceOption('namespace with the ConfigMap fairway-config').default('fairway-system'))
    .addOption(istioNamespaceOption())
    .addHelpText('after', usage)
    .action(async (flags: ManifestFlags) => {
      const { printManifests } = await import('./run.ts');
      await printManifests(flags, io);
    });
}

function parseImage(text: string): string {
  if (!/^\S+$/.test(text)) throw new InvalidArgumentError('Give an image, such as registry.example/fairway:0.1.0.');
  return text;
}

/** The mover's pods have no volume for `folder:`. */
function addCloud(text: string, previous: readonly string[] = []): readonly string[] {
  if (!/^(?:ec2|gce):\S+$/.test(text)) throw new InvalidArgumentError('Give ec2:REGION or gce:PROJECT.');
  return [...previous, text];
}

function addAnnotation(text: string, previous: Readonly<Record<string, string>> = {}): Record<string, string> {
  const [, key, value = ''] = /^([\w./-]+)=(.*)$/.exec(text) ?? [];
  if (key === undefined) throw new InvalidArgumentError('Give KEY=VALUE, such as eks.amazonaws.com/role-arn=ARN.');
  return { ...previous, [key]: value };
}
