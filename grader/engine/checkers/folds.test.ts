import { expect, test } from 'vitest';
import { micros } from '../base/time.ts';
import { Overdue, Violation } from '../trace/violation.ts';
import { Folds } from './folds.ts';
import { inherited, keptRules } from './inherited.ts';
import { type AnyProperty, contextOf, property } from './property.ts';

const about = { source: '', cause: '', lecture: '' };

/** Counts the crashes of s1, and is violated by each from the nth onwards. */
const atMost = (nth: number): AnyProperty =>
  property<number>({
    ...about,
    id: `crash-${nth}`,
    class: 'safety',
    rule: '',
    kind: 'always',
    goal: 's1 crashes',
    watches: (node) => node === 's1',
    initial: () => 0,
    on: {
      crash: (count, { ref }) => (count + 1 >= nth ? new Violation({ facts: [ref] }, 'Crashed.') : count + 1),
    },
    exercised: (count) => count > 0,
  });

/** s1 and p1 crash in turn, for more facts than fit in a batch. */
function run(properties: readonly AnyProperty[], toTheEnd: boolean): Folds {
  const folds = new Folds(properties, contextOf([]), toTheEnd);
  for (let ref = 1; ref <= 5000; ref++)
    if (folds.fact('crash', { ref, at: micros(0), node: ref % 2 ? 'p1' : 's1' })) break;
  return folds;
}

const violationsIn = ({ violated }: Folds) => violated.map(({ property, found }) => `${property.id} at ${found}`);

test('a run stops at its first violation, or else has the first of each property, in the order of their facts', () => {
  const properties = [2400, 9, 3, 2501].map(atMost);
  expect(violationsIn(run(properties, false))).toEqual(['crash-3 at 6']);
  expect(violationsIn(run(properties, true))).toEqual(['crash-3 at 6', 'crash-9 at 18', 'crash-2400 at 4800']);
});

test.each([false, true])('only the first inherited violation counts, and names its rule (toTheEnd: %s)', (toTheEnd) => {
  const kept = keptRules('old', 'lab 1', about);
  const goalOf = atMost(2);
  const properties = inherited({ kept, from: 'lab 1', notes: '', properties: [2400, 9, 3].map(atMost), goalOf });
  const folds = run(properties, toTheEnd);
  expect(violationsIn(folds)).toEqual(['old-safety-kept at 6']);
  expect(folds.violated[0]?.violation.because).toBe('Crashed. This is crash-3, one of the rules from lab 1.');
  expect(properties.map((it) => folds.reached(it))).toEqual([true]);
});

test('an inherited wait keeps all its data', () => {
  const subject = { kind: 'send', in: 2 } as const;
  const late = new Overdue({ nodes: ['s1'], must: 'stop', absent: { kind: 'output' }, since: 2, subject }, 'Late.');
  const waits: AnyProperty = { ...atMost(1), on: { crash: () => late } };
  const kept = keptRules('old', 'lab 1', about);
  const { violated } = run(inherited({ kept, from: 'lab 1', notes: '', properties: [waits], goalOf: waits }), true);
  expect(violated[0]?.violation).toMatchObject({ evidence: late.evidence, awaited: late.awaited });
});

test('a property cannot inherit one that inherits', () => {
  const from = { kept: keptRules('old', 'lab 1', about), from: 'lab 1', notes: '', goalOf: atMost(2) };
  const nested = inherited({ ...from, properties: inherited({ ...from, properties: [atMost(3)] }) });
  expect(() => run(nested, true)).toThrow('old-safety-kept inherits old-safety-kept, which inherits too.');
});
