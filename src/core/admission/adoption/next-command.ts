// The text of a namespace's next step, for `adopt` and for the hints of `doctor` and `plan`.
import { uninjectHint, unpinHint } from '../../rollout/reach/index.ts';
import { listNames } from '../../std/list-names.ts';
import { shellWord } from '../../std/shell-flag.ts';
import {
  admitHint,
  dataplaneModeKey,
  injectKey,
  kindAnnotationHint,
  labelGatewaysArguments,
  manualGatewayText,
  reselectHint,
  revisionKey,
} from '../../workload/index.ts';
import type { Adoption, Step } from './adoption.ts';

/** The next step as a command, or as a sentence if there is no command for it. */
export function nextCommand({ namespace, namespaceLabels, step, coverage, affected, now, after }: Adoption): string {
  const names = affected.map((key) => key.slice(namespace.length + 1));
  const keys = namespaceLabels.map((label) => `${label.split('=')[0]}-`).join(' ');
  const revision = namespaceLabels.find((label) => label.startsWith(revisionKey)) ?? '';
  const next = after.find((each) => !now.includes(each)) ?? '';
  const texts: Readonly<Record<Step, string>> = {
    ambient: `choose sidecars or the ambient mode: remove the label ${dataplaneModeKey}${ambientChoice(names, namespaceLabels)}`,
    label: `deploy with their own label: ${listNames(names)}`,
    serve: `deploy with a revision that an injector serves: ${listNames(names)}`,
    gateway: `kubectl ${labelGatewaysArguments(namespace, affected, revision)}`,
    select: reselectHint(affected),
    cover: coverage.kind === 'covered' ? '' : coverage.remedy,
    configure: `first make these objects apply to ${after.join(', ')} too: ${listNames(affected)}`,
    copy: `${listNames(names)}: ${manualGatewayText(next).hint}`,
    repair: `first correct the annotations or injection templates of ${listNames(names)}; \`fairway doctor\` shows why their pods would be rejected`,
    admit: admitHint(next),
    unpin: unpinHint(names),
    uninject: uninjectHint(names, next),
    'keep-classic': kindAnnotationHint(names, false),
    'keep-native': kindAnnotationHint(names, true),
    remove: `kubectl label namespace ${shellWord(namespace)} ${keys}`,
    done: 'done',
  };
  return texts[step];
}

function ambientChoice(names: readonly string[], namespaceLabels: readonly string[]): string {
  return names.length === 0
    ? `, or ${namespaceLabels.join(' and ')}`
    : ` of ${listNames(names)}, or label their pods ${injectKey}=false`;
}
