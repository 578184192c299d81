// Reusing the output for steady data never changes a result.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GoFunction, type GoMap, parseTemplate, type SteadyData, sprig, type Value } from './index.ts';

let calls = 0;
const functions = {
  ...sprig,
  count: new GoFunction(['value'], undefined, ([value]) => {
    calls++;
    return value;
  }),
};
/** `.fixed` and each entry of `.notes` are steady; `.name`, `.ports` and `.notes` as a whole are not. */
const steady: SteadyData = {
  partOf: ([field, key]) =>
    field === 'fixed' ? field : field === 'notes' && key !== undefined ? `note ${key}` : undefined,
  identityOf: (part) => (data) => {
    const map = data as GoMap;
    return part === 'fixed' ? map['fixed'] : (map['notes'] as GoMap)[part.slice(5)];
  },
  lookups: { index: [] },
};

const fixed: Value = { hub: 'registry', on: true, list: ['x', 'y'] };
const inputs: readonly GoMap[] = [
  { name: 'a', ports: [1n], fixed, notes: {} },
  { name: 'b', ports: [], fixed, notes: {} },
  { name: 'b', ports: [2n, 3n], fixed, notes: { size: 'big' } },
  { name: 'c', ports: [2n], fixed: { hub: 'other', on: false, list: [] }, notes: { size: 'small', more: 'm' } },
  { name: 'a', ports: [1n], fixed, notes: { more: 'n' } },
];

const templates: readonly string[] = [
  '{{ .fixed.hub }}/{{ .name }}:{{ index .notes "size" }}',
  '{{ $x := .fixed.hub }}{{ $y := .name }}{{ $x }}{{ $y }}{{ if eq $y "b" }}{{ $x }}{{ end }}',
  '{{ $x := "first" }}{{ range .ports }}{{ $x = "next" }}{{ end }}{{ $x }}',
  '{{ $x := .name }}{{ $x = .fixed.hub }}{{ $x }}',
  '{{ $x := .fixed.hub }}{{ if .fixed.on }}{{ $x = "on" }}{{ end }}{{ $x }}{{ .name }}',
  '{{ with .fixed }}{{ .hub }}{{ $.name }}{{ end }}',
  '{{ with .fixed.list }}{{ range $i, $v := . }}{{ $i }}{{ $v }}{{ end }}{{ else }}{{ .name }}{{ end }}',
  '{{ with .name }}{{ . }}{{ end }}{{ range $k, $v := .notes }}{{ $k }}{{ $v }}{{ end }}',
  '{{ define "p" }}{{ .name }}{{ $.fixed.hub }}{{ end }}{{ template "p" . }}{{ template "p" $ }}',
  '{{ define "p" }}{{ .hub }}{{ end }}{{ template "p" .fixed }}{{ .name }}{{ (index .notes "size") | default .name }}',
  '{{ $all := . }}{{ $all.name }}{{ (.).name }}{{ .notes.size }}{{ index .notes .name }}',
  '{{ $map := .notes }}{{ index $map "size" }}{{ len .notes }}{{ .notes | toJson }}',
  '{{ $m := dict }}{{ $_ := set $m .name 1 }}{{ keys $m }}',
  '{{ $m := dict "a" 1 "b" 2 }}{{ len $m }}{{ $_ := unset $m .name }}{{ keys $m }}',
  '{{ $m := dict }}{{ $alias := $m }}{{ $_ := merge $alias .notes }}{{ toJson $m }}',
  '{{ define "p" }}{{ $_ := mergeOverwrite .m .notes }}{{ end }}{{ $m := dict }}{{ template "p" (dict "m" $m "notes" .notes) }}{{ $m }}',
  '{{ if .fixed.on }}{{ else }}{{ fail "off" }}{{ end }}{{ .name }}',
];

test('reused output equals that of a new execution', () => {
  for (const text of templates) {
    const reusing = parseTemplate(text, { name: 't', functions, steady });
    for (const input of [...inputs, ...inputs]) {
      const expected = outcome(() => parseTemplate(text, { name: 't', functions }).render(input));
      assert.equal(
        outcome(() => reusing.render(input)),
        expected,
        text,
      );
    }
  }
});

test('what reads only steady data is executed once for each of its values', () => {
  const template = parseTemplate('{{ $x := count .fixed.hub }}{{ .name }}{{ count (index .notes "size") }}{{ $x }}', {
    name: 't',
    functions,
    steady,
  });
  const callsFor = (input: GoMap): number => {
    calls = 0;
    template.render(input);
    return calls;
  };
  assert.deepEqual(inputs.map(callsFor), [2, 0, 2, 2, 0]);
});

test('reused output counts towards the limits', () => {
  const limits = { output: 12, steps: 9 };
  const template = parseTemplate('{{ .fixed.hub }}{{ range .ports }}{{ . }}{{ end }}', {
    name: 't',
    functions,
    steady,
    limits,
  });
  assert.equal(template.render({ fixed, ports: [1n], notes: {} }), 'registry1');
  assert.throws(() => template.render({ fixed, ports: [12345n], notes: {} }), /output exceeds 12 characters/);
  assert.throws(() => template.render({ fixed, ports: [1n, 2n, 3n, 4n], notes: {} }), /exceeded 9 steps/);
});

function outcome(render: () => string): string {
  try {
    return render();
  } catch (error) {
    return String(error);
  }
}
