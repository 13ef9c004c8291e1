import { expect, test } from 'vitest';
import { type HandlerEvent, refOf } from './events.ts';
import { ineffectiveDeliveries } from './ineffective.ts';

/** One delivery to s2 for each letter, which is its type. A capital letter changes a field. */
const runOf = (letters: string, since: number | null = null) => ({
  events: [...letters].map(
    (letter, n): HandlerEvent => ({
      kind: 'handler',
      n,
      at: 0,
      node: 's2',
      cause: { kind: 'deliver', from: 's1', message: { type: letter.toLowerCase() }, sent: 0 },
      effects: [{ kind: 'set-timer', name: 'election', ms: 200 }],
      ...(letter === letter.toUpperCase() && { changes: [{ path: ['x'], value: '1', text: 'x 0 → 1' }] }),
    }),
  ),
  facts: [],
  wait: { nodes: ['s2'], since },
});

const numbersIn = (run: Parameters<typeof ineffectiveDeliveries>[0]) => ineffectiveDeliveries(run).map(({ n }) => n);

test.each([
  ['aaa', [0, 1, 2]],
  ['aa', []],
  ['aaaA', []],
  ['aAaaa', [2, 3, 4]],
  // The heartbeats have worked once, and the snapshots never.
  ['Hhshshshh', [2, 4, 6]],
])('%s', (letters, expected) => expect(numbersIn(runOf(letters))).toEqual(expected));

test('only deliveries to a stuck node count, and only during the wait', () => {
  expect(numbersIn(runOf('aaaa', 1))).toEqual([1, 2, 3]);
  expect(numbersIn({ ...runOf('aaa'), wait: { nodes: ['s3'], since: null } })).toEqual([]);
  expect(numbersIn({ ...runOf('aaa'), played: ['s2'] })).toEqual([]);
  expect(numbersIn({ ...runOf('aaa'), wait: undefined })).toEqual([]);
});

test('a run that did something else instead is not stuck', () => {
  expect(numbersIn({ ...runOf('aaa'), facts: [{ ref: refOf(2, 1) }] })).toEqual([]);
});
