import { expect, test } from 'vitest';
import { mainFunctionOf } from './executed.ts';

type Ran = readonly [name: string, file: string, lines: number];

test.each<[type: string, others: Ran[], expected: string]>([
  ['promise', [['promised', 'a.ts', 6]], 'promised'],
  ['accept', [['accepted', 'a.ts', 1]], 'onMessage'],
  ['read', [['read', 'b.ts', 1]], 'onMessage'],
  ['read', [['onRead', 'b.ts', 1]], 'onRead'],
  [
    'append',
    [
      ['handleAppend', 'a.ts', 2],
      ['append', 'b.ts', 9],
    ],
    'append',
  ],
])('the function that deals with a %s is quoted, not one that forwards it (%#)', (type, others, expected) => {
  const ran = [['onMessage', 'a.ts', 3] as const, ...others].map(([name, file, length]) => ({
    name,
    file,
    from: 1,
    to: length,
    lines: Array.from({ length }, (_, i) => i + 1),
  }));
  const cause = { kind: 'deliver', from: 'b', message: { type }, sent: 0 } as const;
  expect(mainFunctionOf({ kind: 'handler', n: 1, at: 0, node: 'a', cause, effects: [], ran })?.name).toBe(expected);
});
