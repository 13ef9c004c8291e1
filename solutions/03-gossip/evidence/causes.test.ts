/** A likely cause, on a run that is written by hand because our storms seldom produce it. */
import { expect, test } from 'vitest';
import { refOf } from '../../../grader/engine/trace/events.ts';
import { notExchanged } from '../../../labs/03-gossip/tests/causes/exchanges.ts';
import type { Run } from '../../../labs/03-gossip/tests/causes/run.ts';

/** n2 stores an entry and sends n1 a checksum, which n1 does not answer. `restart` is relative to the sending. */
function runWith(restart: 'never' | 'before' | 'after'): Run {
  const message = { type: 'checksum', sum: '0', reply: false };
  const stored = { type: 'stored', key: 'x', value: 'v', stamp: { time: 1, site: 'n2' } };
  const usual = { boot: 0, outputs: [], sends: [], event: { cause: { kind: 'request' } } };
  const delivery = { kind: 'deliver', from: 'n2', sent: refOf(2, 0) };
  const handlers = [
    { ...usual, n: 1, node: 'n2', request: { type: 'update', key: 'x', value: 'v' }, outputs: [stored] },
    { ...usual, n: 2, node: 'n2', boot: restart === 'before' ? 1 : 0, sends: [{ to: 'n1', message }] },
    { ...usual, n: 3, node: 'n2', boot: restart === 'never' ? 0 : 1 },
    { ...usual, n: 4, node: 'n1', from: 'n2', message, event: { cause: delivery } },
  ];
  const run = {
    because: 'n1 ends up with nothing for x.',
    nodes: [{ node: 'n1' }, { node: 'n2' }],
    wait: { nodes: ['n1'] },
    handlers,
  };
  return run as unknown as Run; // it has only the fields that the cause reads
}

test('two copies are said to differ only if the entry cannot have been lost in a restart', () => {
  expect(notExchanged(runWith('never'))).toContain('whose copy differs');
  expect(notExchanged(runWith('before'))).toBeUndefined();
  expect(notExchanged(runWith('after'))).toContain('whose copy differs');
});
