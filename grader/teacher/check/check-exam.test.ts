import { expect, test } from 'vitest';
import { search, totalIsNever } from '../../dev/support/small-challenge.ts';
import { checkFlaws } from './check-exam.ts';

test('a flaw is refused if luck, another answer or a public challenge wins it', () => {
  // Whoever delivers messages in order cannot avoid the totals 2 and 3.
  const flaws = [2, 3].map((total) => ({
    variant: `total-${total}`,
    ...search({ network: 'fifo', goal: totalIsNever(total) }),
  }));
  const problems: string[] = [];
  const say = (ok: boolean, text: string) => void (ok || problems.push(text));
  checkFlaws(flaws, [{ id: 'three', variant: 'total-3' }], { isFull: false, say });
  expect(problems).toEqual([
    'exam flaw total-2: it takes 3 moves, and random play wins 100.0 % (it must be under 5 %)',
    'exam flaw total-2: the shortest win of total-3 wins it too',
    'exam flaw total-3: it takes 4 moves, and random play wins 100.0 % (it must be under 5 %)',
    'exam flaw total-3: the public challenge three gives away its answer',
  ]);
});
