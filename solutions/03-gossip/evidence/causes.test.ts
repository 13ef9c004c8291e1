/** A likely cause, on a run that is written by hand because our storms seldom produce it. */
import { expect, test } from 'vitest';
import { refOf } from '../../../grader/engine/trace/events.ts';
import { failingRunOf } from '../../../grader/grading/judge/runs/failing-run.ts';
import { notExchanged } from '../../../labs/03-gossip/tests/causes/exchanges.ts';
import type { Run } from '../../../labs/03-gossip/tests/causes/run.ts';

/** n2 stores an entry and sends n1 a checksum, which n1 does not answer. `restart` is relative to the sending. */
function runWith(restart: 'never' | 'before' | 'after'): Run {
  const message = { type: 'checksum', sum: '0', reply: false };
  const stored = { type: 'stored', key: 'x', value: 'v', stamp: { time: 1, site: 'n2' } };
  const handler = (n: number, node: string, cause: object, effects: object[] = []) => ({
    kind: 'handler',
    n,
    at: n,
    node,
    cause,
    effects,
  });
  const start = (boot: number) => ({ kind: 'start', boot });
  const get = { kind: 'request', request: { type: 'get', id: 'g', key: 'y' } };
  const events = [
    handler(1, 'n1', start(1)),
    handler(2, 'n2', start(1)),
    handler(3, 'n2', { kind: 'request', request: { type: 'update', key: 'x', value: 'v' } }, [
      { kind: 'output', value: stored },
    ]),
    handler(4, 'n2', restart === 'before' ? start(2) : get),
    handler(5, 'n2', { kind: 'request', request: { type: 'cycle', n: 1 } }, [
      { kind: 'send', to: 'n1', message, fate: 'sent' },
    ]),
    handler(6, 'n2', restart === 'after' ? start(2) : get),
    handler(7, 'n1', { kind: 'deliver', from: 'n2', message, sent: refOf(5, 1) }),
  ];
  const parts = {
    violation: { details: { key: 'x' } },
    wait: { nodes: ['n1'] },
    events,
    plans: ['n1', 'n2'].map((id) => ({ id, role: 'site' })),
    cited: [3],
  };
  return failingRunOf(parts as never) as unknown as Run; // it has only the fields that the cause reads
}

test('two copies are said to differ only if the entry cannot have been lost in a restart', () => {
  expect(notExchanged(runWith('never'))).toContain('whose copy differs');
  expect(notExchanged(runWith('before'))).toBeUndefined();
  expect(notExchanged(runWith('after'))).toContain('whose copy differs');
});
