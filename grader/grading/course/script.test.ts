import { expect, test } from 'vitest';
import { sends } from './script.ts';

test('`sends` waits for a message with these fields, whatever else it has', () => {
  const watch = sends('a1', 'p1', { type: 'promise', accepted: { n: 3 } });
  const fits = (accepted: { n: number; value: string } | null) =>
    watch.kind === 'sent' && watch.match.where?.({ type: 'promise', n: 5, accepted });
  expect(fits({ n: 3, value: 'x' })).toBe(true);
  expect(fits({ n: 4, value: 'x' })).toBe(false);
  expect(fits(null)).toBe(false);
});
