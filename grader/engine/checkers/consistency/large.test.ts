/** Histories of the size that must be judged, made from a random linearization, and the same with one value moved. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type HistoryPlan, legalHistory, withOneValueMoved } from '#dev/random-histories';
import { checkLinearizable, checkSequential } from './check.ts';
import { answeredAt } from './history.ts';
import { keyValue } from './models.ts';
import { checkSessions, guarantees } from './sessions.ts';

const large = { clients: 50, operations: 10_000, ticksMax: 10, thinkMax: 20 };
const plans: readonly (readonly [name: string, plan: HistoryPlan])[] = [
  ['one register', { ...large, keys: 1, append: false }],
  ['one string with append', { ...large, keys: 1, append: true }],
  ['ten strings with append', { ...large, keys: 10, append: true }],
  ['ten registers, some answers lost', { ...large, keys: 10, append: false, lostPerMille: 5 }],
  ['ten registers, every client always busy', { ...large, keys: 10, append: false, thinkMax: 0 }],
];

test.each(plans)('50 clients, 10,000 operations: %s', (_, plan) => {
  const history = legalHistory(1, plan);
  expect(checkLinearizable(history, keyValue()).kind).toBe('ok');
  const { history: wrong, moved } = withOneValueMoved(history, 0.9)!;
  const verdict = checkLinearizable(wrong, keyValue());
  // The report points at the moved value, or at an earlier answer that it contradicts.
  expect(verdict.kind).toBe('illegal');
  if (verdict.kind === 'illegal')
    expect(answeredAt(wrong[verdict.second]!)).toBeLessThanOrEqual(answeredAt(wrong[moved]!));
});

const anyPlan = fc.record({
  clients: fc.integer({ min: 1, max: 8 }),
  operations: fc.integer({ min: 10, max: 120 }),
  keys: fc.integer({ min: 1, max: 3 }),
  append: fc.boolean(),
  ticksMax: fc.integer({ min: 1, max: 30 }),
  thinkMax: fc.integer({ min: 0, max: 10 }),
  lostPerMille: fc.constantFrom(0, 0, 50, 200),
});

test('generated histories: every legal one is accepted, every one with a moved value is not', () => {
  let moved = 0;
  fc.assert(
    fc.property(fc.integer(), anyPlan, fc.double({ min: 0, max: 0.9, noNaN: true }), (seed, plan, share) => {
      const history = legalHistory(seed, plan);
      expect(checkLinearizable(history, keyValue()).kind).toBe('ok');
      const wrong = withOneValueMoved(history, share);
      if (wrong === undefined) return;
      moved++;
      expect(checkLinearizable(wrong.history, keyValue()).kind).toBe('illegal');
    }),
    { numRuns: 600 },
  );
  expect(moved).toBeGreaterThan(50);
});

test('a linearizable history satisfies every weaker guarantee', () => {
  fc.assert(
    fc.property(fc.integer(), anyPlan, (seed, plan) => {
      const history = legalHistory(seed, { ...plan, operations: Math.min(plan.operations, 60), append: false });
      expect(checkSequential(history, keyValue(), { stepsMax: 50_000 }).kind).not.toBe('illegal');
      expect(checkSessions(history, keyValue(), guarantees, '').kind).toBe('ok');
    }),
    { numRuns: 100 },
  );
});

test('a read of a value that was never written needs no search, however many writes overlap it', () => {
  const writes = Array.from({ length: 40 }, (_, value) => ({
    client: `w${value}`,
    input: { kind: 'write', key: 'x', value } as const,
    asked: 0,
    answer: { at: 1000, output: null },
  }));
  const read = { client: 'r', input: { kind: 'read', key: 'x' } as const, asked: 10, answer: { at: 15, output: 77 } };
  const verdict = checkLinearizable([...writes, read], keyValue(0), { stepsMax: 10_000 });
  expect(verdict).toMatchObject({ kind: 'illegal', second: 40 });
});

test('400 operations, of which 48 or more have no answer', () => {
  const history = legalHistory(1, { ...large, clients: 8, operations: 400, keys: 1, append: false, lostPerMille: 140 });
  expect(history.filter(({ answer }) => answer === undefined).length).toBeGreaterThanOrEqual(48);
  expect(checkLinearizable(history, keyValue()).kind).toBe('ok');
  expect(checkLinearizable(withOneValueMoved(history, 0.9)!.history, keyValue()).kind).toBe('illegal');
});

test('a search that runs out gives neither verdict', () => {
  const history = legalHistory(1, { ...large, keys: 1, append: true });
  expect(checkLinearizable(history, keyValue(), { stepsMax: 100 })).toEqual({
    kind: 'not-established',
    because: 'The search could not decide within 100 steps whether any order explains the 10000 operations.',
  });
});

test.each([
  ['written twice', [1, 1], "Sessions cannot be judged: the value of A's `w x=1` was written twice."],
  ['equal to the initial one', [0], "Sessions cannot be judged: the value of A's `w x=0` was also the initial value."],
])('sessions: a value %s does not say which write was read', (_, values, because) => {
  const history = values.map((value, i) => ({
    client: 'A',
    input: { kind: 'write', key: 'x', value } as const,
    asked: 2 * i,
    answer: { at: 2 * i + 1, output: null },
  }));
  expect(checkSessions(history, keyValue(0), guarantees, 0)).toEqual({ kind: 'not-established', because });
});
