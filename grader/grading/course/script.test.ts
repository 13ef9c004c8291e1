import { expect, test } from 'vitest';
import { instructionsOf } from '../../engine/simulator/script.ts';
import { heal, isolate, reboot, sends, status, wait } from './script.ts';

test('`sends` waits for a message with these fields, whatever else it has', () => {
  const watch = sends('a1', 'p1', { type: 'promise', accepted: { n: 3 } });
  const fits = (accepted: { n: number; value: string } | null) =>
    watch.kind === 'sent' && watch.match.where?.({ type: 'promise', n: 5, accepted });
  expect(fits({ n: 3, value: 'x' })).toBe(true);
  expect(fits({ n: 4, value: 'x' })).toBe(false);
  expect(fits(null)).toBe(false);
});

test('`status` takes fields, which a report can show, or a predicate', () => {
  const byFields = status('a', { role: 'leader' });
  const fits = (role: string) => byFields.kind === 'status' && byFields.where({ role, term: 2 });
  expect([fits('leader'), fits('follower'), byFields.fields]).toEqual([true, false, { role: 'leader' }]);
  expect(status('a', () => true).fields).toBeUndefined();
});

test('scripts nest, and the words for several instructions keep their order', () => {
  expect(instructionsOf([[reboot('a', 'b'), [[]], isolate('a')], heal(), wait(1), heal('late')])).toEqual([
    { kind: 'crash', node: 'a' },
    { kind: 'crash', node: 'b' },
    { kind: 'restart', node: 'a' },
    { kind: 'restart', node: 'b' },
    { kind: 'hold', match: { from: ['a'] } },
    { kind: 'hold', match: { to: ['a'] } },
    { kind: 'discard', match: {} },
    { kind: 'release-all' },
    { kind: 'wait', ms: 1 },
    { kind: 'release-all' },
  ]);
});
