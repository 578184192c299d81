// `fairway move manifests`: flags and help.
import { Command, InvalidArgumentError, Option } from 'commander';
import { UsageError } from '../../../core/std/errors.ts';
import { examples } from '../../shared/examples.ts';
import type { Io } from '../../shared/io.ts';
import { istioNamespaceOption, namespaceOption } from '../../shared/namespace-flag.ts';
import type { AccountOptions } from './objects.ts';

const image = new Option(
  '--image <prefix...>',
  'allowed images of proxies, before and after a move: an image, or its beginning up to a /, : or @',
);

export function build(io: Io): Command {
  return new Command('manifests')
    .summary('Print an account that may move pods')
    .description(
      'Print the manifests of a service account that may move pods, for `kubectl apply`. A ValidatingAdmissionPolicy limits it to the changes of `fairway move`. A second one delays the roll-out of a single replica while its proxy restarts. They need Kubernetes 1.30 or newer.',
    )
    .addOption(image.argParser(addImage).makeOptionMandatory())
    .addOption(namespaceOption('existing namespace for the account').default('fairway-system'))
    .addOption(istioNamespaceOption())
    .addHelpText(
      'after',
      examples({
        "Create the account for proxies with Istio's images":
          'fairway move manifests --image docker.io/istio/proxyv2 | kubectl apply -f -',
        'Allow the images of two registries, and choose the namespace':
          'fairway move manifests --image docker.io/istio/proxyv2 registry.example/mesh/ --namespace platform',
      }),
    )
    .action(async (_flags: AccountOptions, command: Command) => {
      refuseOtherFlags(command);
      const { printAccount } = await import('./run.ts');
      // `fairway move` has --namespace too, and Commander then gives the value to the outer command.
      printAccount(command.optsWithGlobals<AccountOptions>(), io);
    });
}

/** Commander accepts the flags of `fairway move` here too. */
function refuseOtherFlags({ parent }: Command): void {
  const other = parent?.options.find(
    (option) => option.long !== '--namespace' && parent.getOptionValueSource(option.attributeName()) === 'cli',
  );
  if (other !== undefined)
    throw new UsageError(`fairway move manifests does not have the flag ${other.long}`, {
      hint: 'it only prints manifests: fairway move manifests --help lists its flags',
    });
}

export function addImage(text: string, previous: readonly string[] = []): readonly string[] {
  if (!/^[\w[][\w.:/@[\]-]*$/.test(text))
    throw new InvalidArgumentError('Give an image or its beginning, such as docker.io/istio/proxyv2.');
  return [...previous, text];
}
