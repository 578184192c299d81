// `fairway inject`: adds the proxy of a revision to manifests, as the admission webhook does for pods.
import { Command, Option } from 'commander';
import { examples } from '../shared/examples.ts';
import type { Io } from '../shared/io.ts';
import { maxBytesOption } from '../shared/max-bytes.ts';
import { namespaceOption } from '../shared/namespace-flag.ts';
import { clusterOption } from '../shared/rollout-flags.ts';
import type { InjectFlags } from './flags.ts';

export function build(io: Io): Command {
  return new Command('inject')
    .description('Add the sidecar of a revision to manifests of pods and workloads. Other objects stay unchanged.')
    .argument('[paths...]', 'files, folders, or - for standard input')
    .option('--revision <name>', 'the revision (default: the label istio.io/rev of each pod template)')
    .option('--template <file>', 'injection templates: an injector configuration, its ConfigMap, or one template')
    .option('--values <file>', 'Helm values for --template (default: those of its ConfigMap, else Fairway’s)')
    .option('--mesh-config <file>', 'MeshConfig, or its ConfigMap (default: Istio’s defaults)')
    .option('--proxy-image <image>', 'the proxy’s image (default: proxyImage of the revision in fairway.yml)')
    .option('--fleet <file>', 'fairway.yml (default: the one in this folder, if it exists)')
    .addOption(clusterOption())
    .addOption(
      new Option(
        '--native-sidecars <boolean>',
        'whether the proxy is a native sidecar (default: by `kubernetes` of fairway.yml)',
      ).choices(['true', 'false']),
    )
    .addOption(new Option('--compat <injector>', 'inject exactly as Istio’s injector does').choices(['istio']))
    .addOption(namespaceOption('namespace of manifests without one'))
    .addOption(new Option('-o, --output <format>', 'all documents in one format').choices(['yaml', 'json']))
    .option('--compliance-policy <name>', 'fips-140-2 or fips-140-3, for templates that use it')
    .addOption(maxBytesOption())
    .addHelpText(
      'after',
      examples({
        'Add the sidecar of a revision to the manifests of a folder':
          'fairway inject --revision 1-25-2 --proxy-image registry.example/proxyv2:1.25.2 manifests',
        'Inject a pod, and print it as JSON':
          'fairway inject --revision 1-25-2 --proxy-image registry.example/proxyv2:1.25.2 -o json pod.yaml',
      }),
    )
    .action(async (paths: readonly string[], flags: InjectFlags) => {
      const { run } = await import('./run.ts');
      await run(paths, flags, io);
    });
}
