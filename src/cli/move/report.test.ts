import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Io } from '../shared/io.ts';
import { Report } from './report.ts';

const io = { stdout: { write: () => {} }, nowMs: () => 0 } as unknown as Io;

function reportOf(namespace: string): Report {
  const report = new Report(io, namespace, { allNamespaces: true });
  report.prepared('current', { kind: 'current' });
  report.prepared('refused', { kind: 'refused', refusal: { because: 'it is not ready' } });
  return report;
}

test('the total counts the pods of all namespaces, except deleted ones', () => {
  const [shop, mail] = [reportOf('shop'), reportOf('mail')];
  shop.result('web', { kind: 'done', canGoBack: true });
  mail.result('old', { kind: 'gone' });
  mail.left(3);
  assert.equal(Report.total([shop, mail]), 'total of 2 namespaces: 1 pod moved, 2 had the revision already, 5 left');
});

test('the total of a dry run counts the pods that would move', () => {
  const shop = reportOf('shop');
  shop.wouldMove(2, 5);
  assert.equal(Report.total([shop]), 'total of 1 namespace: 2 pods would move, 1 had the revision already, 4 left');
});

for (const [choice, expected] of [
  [{ config: '.' }, '-n shop --back'],
  [{ kubeconfig: 'k', context: 'eu', workloads: ['sts/db'] }, '--kubeconfig k --context eu -n shop sts/db --back'],
  [{ selector: 'a in (b)', config: 'f', cluster: 'eu' }, "-n shop -l 'a in (b)' --back --config f --cluster eu"],
  [{ selector: 'istio.io/rev=old' }, '-n shop pod/db-0 --back'],
] as const)
  test(`the way back chooses the same cluster and pods: ${expected}`, () => {
    const lines: string[] = [];
    const report = new Report({ ...io, stdout: { write: (text) => lines.push(String(text)) } }, 'shop', choice);
    report.result('db-0', { kind: 'done', canGoBack: true });
    report.finish();
    assert.equal(lines.at(-1), `to go back: fairway move ${expected}\n`);
  });

test('a line break in the reason of a pod does not begin a line', () => {
  let text = '';
  const report = new Report({ ...io, stdout: { write: (part: string) => void (text += part) } } as Io, 'shop', {});
  report.prepared('web', { kind: 'refused', refusal: { because: 'denied\n::error::x' } });
  assert.equal(text, 'web: cannot move: denied\\u000a::error::x\n');
});
