/** In which order a report has its failures, and which of them it shrinks. */
import { describe, expect, test } from 'vitest';
import { severityOf, type TestFailure } from '../kinds/test-failure.ts';
import type { Counterexample, PartResult, TestResult } from '../report.ts';
import { failuresOf } from './failures.ts';
import { byImportance } from './importance.ts';

describe('the order of failures', () => {
  type Kind = Parameters<typeof severityOf>[0];
  type Sample = readonly [part: string, id: string, kind: Kind, more?: Partial<TestFailure>];
  const parts = ['A', 'B', 'C', 'D'].map((id) => ({ id, bonus: id === 'D' }) as PartResult);
  const groupsOf = (samples: readonly Sample[]) =>
    byImportance(
      samples.map(([part, id, kind, more], place) => {
        const verdict = kind === 'error' ? 'threw' : kind === 'todo' ? kind : 'violated';
        const failure = {
          id,
          verdict,
          because: '',
          where: null,
          severity: severityOf(kind),
          length: 9,
          ...more,
        } as const;
        return { result: { id: `t${place}`, part } as TestResult, ruleVerdicts: new Map(), failures: [failure] };
      }),
      { parts, unstarted: [] },
    );

  test.each<[string, Sample, Sample]>([
    ['an exception, before a violation', ['B', 'x', 'error'], ['A', 'y', 'safety', { length: 1 }]],
    ['safety, before a shorter run in an earlier part', ['C', 'x', 'safety'], ['A', 'y', 'liveness', { length: 2 }]],
    ['a cause, before its consequence', ['B', 'x', 'safety'], ['A', 'y', 'safety', { isConsequence: true }]],
    ['a step, before a guarantee', ['B', 'x', 'safety'], ['A', 'y', 'safety', { isGuarantee: true }]],
    ['the earlier part', ['A', 'x', 'cost'], ['B', 'y', 'cost', { length: 1 }]],
    ['the shorter run', ['A', 'x', 'cost', { length: 1 }], ['A', 'y', 'cost']],
    ['any required part, before a bonus part', ['C', 'x', 'convention'], ['D', 'y', 'error']],
    ['anything in a finished part, before the next Todo', ['A', 'x', 'convention'], ['B', 'y', 'todo']],
    ['safety in a half-written part, before its Todo', ['A', 'x', 'safety'], ['A', 'y', 'todo']],
    ['a Todo, before the liveness of its part', ['A', 'x', 'todo'], ['A', 'y', 'liveness']],
  ])('%s', (_, first, second) => {
    for (const samples of [
      [first, second],
      [second, first],
    ])
      expect(groupsOf(samples).map(({ all }) => all[0].failure.id)).toEqual(['x', 'y']);
  });

  test('the simplest test comes first, unless an earlier part fails, or it shows only a cost or a convention', () => {
    const kinds: Kind[] = ['error', 'safety', 'liveness', 'result', 'cost', 'convention'];
    const judgedOf = (sample: Sample, kind: TestResult['kind']) => {
      const { test, failure } = groupsOf([sample])[0]!.all[0];
      const result = { ...test, kind, intensity: { events: 9, deliveries: 9, faults: 0 } };
      return { result, ruleVerdicts: new Map(), failures: [failure] };
    };
    const firstOf = (simple: Sample, hard: Sample) =>
      byImportance([judgedOf(hard, 'storm'), judgedOf(simple, 'scenario')], { parts, unstarted: [] })[0]?.all[0].failure
        .id;
    for (const own of kinds) {
      for (const other of kinds)
        for (const part of 'BC') {
          const isMinor = ['cost', 'convention'].includes(own) && kinds.indexOf(other) < kinds.indexOf(own);
          expect(firstOf(['B', 'simple', own], [part, 'hard', other, { length: 1 }])).toBe(isMinor ? 'hard' : 'simple');
        }
      expect(firstOf(['B', 'simple', own], ['A', 'hard', own])).toBe('hard');
    }
  });

  test('a long wait comes after a convention only if each of its runs breaks that first', () => {
    const firstOf = (...follows: string[][]) =>
      groupsOf([
        ...follows.map((ids): Sample => ['A', 'wait', 'liveness', { length: 900, follows: ids }]),
        ['A', 'step', 'convention'],
      ])[0]?.all[0].failure.id;
    expect([firstOf(['step'], ['step']), firstOf(['step'], []), firstOf([])]).toEqual(['step', 'wait', 'wait']);
  });

  test.each(['error', 'liveness'] as const)(
    'a broken step in a script comes before a failure of the kind %s',
    (kind) => {
      const firstOf = (step: Partial<TestFailure>) => {
        const samples: Sample[] = [
          ['A', 'symptom', kind],
          ['B', 'step', 'safety', step],
        ];
        const judged = samples.map((sample, place) => {
          const { test, failure } = groupsOf([sample])[0]!.all[0];
          const isStorm = kind === 'error' && place === 0;
          const intensity = { events: 9, deliveries: 9, faults: 0 };
          const result: TestResult = { ...test, kind: isStorm ? 'storm' : 'scenario', intensity };
          return { result, ruleVerdicts: new Map(), failures: [failure] };
        });
        return byImportance(judged, { parts, unstarted: [] })[0]?.all[0].failure.id;
      };
      expect([firstOf({}), firstOf({ isGuarantee: true }), firstOf({ length: 900 })]).toEqual([
        'step',
        'symptom',
        'symptom',
      ]);
    },
  );

  /** Each run shrinks to as many events as `lengths` gives for its test. */
  function shown(samples: readonly Sample[], lengths: readonly number[], show?: 'all' | { id: string }) {
    const shrunk: string[] = [];
    const { failures } = failuresOf(groupsOf(samples), show, ({ test }) => {
      shrunk.push(test.id);
      return { counterexample: { events: Array(lengths[Number(test.id.slice(1))]).fill(0) } as Counterexample };
    });
    return { shrunk, lengths: failures.map(({ counterexample }) => counterexample?.events.length) };
  }
  const x: Sample = ['A', 'x', 'safety'];
  const y: Sample = ['A', 'y', 'cost'];

  test('only the failure that is shown is shrunk', () => {
    expect(shown([x, x, y], [5, 4, 3])).toEqual({ shrunk: ['t0'], lengths: [5, undefined] });
    expect(shown([x, x, y], [5, 4, 3], { id: 'y' })).toEqual({ shrunk: ['t2'], lengths: [undefined, 3] });
    expect(shown([x, x, y], [5, 4, 3], 'all')).toEqual({ shrunk: ['t0', 't2'], lengths: [5, 3] });
  });

  test('if a run stays long, the next is tried, but not forever', () => {
    expect(shown([x, x, x], [139, 30, 4])).toEqual({ shrunk: ['t0', 't1'], lengths: [30] });
    expect(shown([x, x, x, x], [139, 90, 200, 4])).toEqual({ shrunk: ['t0', 't1', 't2'], lengths: [90] });
  });

  test('no run is shown twice', () => {
    expect(shown([x, y, y], [2, 2, 7], 'all').lengths).toEqual([2, 7]);
    expect(shown([x, y], [2, 2], 'all').lengths).toEqual([2, 0]);
  });

  test('a failure belongs to the earliest part, even if a later one shows it better', () => {
    const { failures } = failuresOf(groupsOf([['B', 'x', 'safety', { length: 1 }], x]), 'none', () => undefined);
    expect(failures).toMatchObject([{ part: 'A', test: 't0' }]);
  });
});
