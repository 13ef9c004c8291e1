import { expect, test } from 'vitest';
import { type Metric, type Rule, type StatisticalTest, statisticalTest } from '../../course/suite.ts';
import type { Tally } from '../runs/tally.ts';
import { passed, violated, withError } from '../verdict.ts';
import { Metrics, reproducedBy } from './metrics.ts';

const rule = (id: string): Rule => ({
  id,
  rule: `${id} is right`,
  class: 'result',
  source: '',
  cause: '',
  lecture: '',
});
const held = (id: string, mean: number, tolerance: number, atMost = false): Pick<Metric, 'held'> => ({
  held: { rule: rule(id), reference: { mean, tolerance, runs: 4000, atMost } },
});

type State = { readonly s?: number; readonly m: number };

const two: StatisticalTest = statisticalTest({
  id: 'two',
  title: '',
  part: 'A',
  protocol: { id: '', message: {} as never, roles: {} },
  runs: 4,
  world: () => ({ plan: { nodes: [], network: { delay: 1 }, until: 1 } }),
  fold: { initial: () => ({}), on: {} },
  metrics: [
    { of: (state: State) => state.s, unit: 'of the sites', ...held('residue', 0.01, 0.002) },
    {
      of: (state: State) => state.m,
      unit: 'messages',
      ...held('traffic', 3, 0.1),
      published: { value: '3.0', source: '§2' },
    },
    { of: (state: State) => state.m + 1, unit: 'cycles' },
  ],
});

const ran = (tried: number, ruleVerdict = passed) =>
  ({ tried, onOwnRule: () => ruleVerdict }) as Pick<Tally, 'tried' | 'onOwnRule'> as Tally;

function judged(states: readonly State[], tally = ran(states.length), test = two) {
  const metrics = new Metrics(test);
  for (const state of states) metrics.add({ state, metrics: test.metrics.map((it) => it.of(state)) });
  return metrics.judge(tally);
}

const verdicts = ({ ruleVerdicts }: ReturnType<typeof judged>) =>
  [...ruleVerdicts].map(([id, { verdict }]) => `${id} ${verdict}`).join(', ');
const times = (count: number, state: State) => Array.from({ length: count }, () => state);

test.each([
  ['all right', times(4, { s: 0.011, m: 3.05 }), 'residue passed, traffic passed'],
  ['one wrong: the other keeps its points', times(4, { s: 0.013, m: 3.05 }), 'residue violated, traffic passed'],
  ['too little is wrong too', times(4, { s: 0.01, m: 2.8 }), 'residue passed, traffic violated'],
  ['a run without one of them', [{ m: 3 }, ...times(3, { s: 0.01, m: 3 })], 'residue not-established, traffic passed'],
])('%s', (_, states, expected) => {
  expect(verdicts(judged(states))).toBe(expected);
});

test('small values are shown with four digits, and metrics without a reference are shown too', () => {
  const { shown, wrong } = judged([{ s: 0.012345, m: 3 }, { s: 0.009, m: 3.5 }, ...times(2, { s: 0.01, m: 3.5 })]);
  expect(
    shown?.map(({ unit, mean, spread, reference, tolerance, published }) => [
      unit,
      mean,
      spread,
      reference,
      tolerance,
      published,
    ]),
  ).toEqual([
    ['of the sites', 0.01034, 0.00123, 0.01, 0.002, null],
    ['messages', 3.375, 0.2165, 3, 0.1, '3.0 (§2)'],
    ['cycles', 4.375, 0.2165, null, null, null],
  ]);
  expect(wrong.map(({ id }) => id)).toEqual(['traffic']);
});

test('after an exception every metric has its verdict, and none is shown', () => {
  const found = judged([{ s: 0.01, m: 3 }], ran(2, withError({ kind: 'threw', text: 'it threw' })));
  expect(verdicts(found)).toBe('residue threw, traffic threw');
  expect(found.shown).toBe(null);
  expect(found.wrong).toEqual([]);
});

test('if the runs themselves fail, no metric is called wrong or shown, even if every run has a value', () => {
  const found = judged(times(4, { s: 0.01, m: 3 }), ran(4, violated('It is wrong.')));
  expect(found).toMatchObject({ shown: null, wrong: [] });
});

test('a rule with two metrics passes only if both are correct', () => {
  const [first, second] = two.metrics as [Metric, Metric];
  const same = { ...two, metrics: [first, { ...second, ...held('residue', 3, 0.1) }] };
  expect(verdicts(judged(times(4, { s: 0.01, m: 3 }), ran(4), same))).toBe('residue passed');
  expect(verdicts(judged(times(4, { s: 0.01, m: 4 }), ran(4), same))).toBe('residue violated');
});

test('a checked median can be wrong even if the mean is correct', () => {
  const reference = { mean: 3, median: 2, tolerance: 0.5, runs: 4000 };
  const one = { ...two, metrics: [{ of: ({ m }: State) => m, unit: 'ms', held: { rule: rule('time'), reference } }] };
  expect(verdicts(judged([{ m: 6 }, ...times(3, { m: 2 })], ran(4), one))).toBe('time passed');
  expect(verdicts(judged(times(4, { m: 3 }), ran(4), one))).toBe('time violated');
});

test.each([
  [[8, 8, 8, 8], '8 ms'],
  [[6, 6, 6, 10], 'at least 7 ms (1 run was cut off at 10)'],
  [[10, 10, 10, 10], 'at least 10 ms (4 runs were cut off at 10)'],
])('the mean of %j is %s', (values, words) => {
  const row = { table: '', name: '', published: { p5: 3, p50: 3, p90: 3, p99: 3, max: 3, mean: 3 }, cutOff: 10 };
  const metrics = [{ of: (state: State) => state.m, unit: 'ms', row, ...held('time', 3, 1) }];
  const states = values.map((m) => ({ m }));
  expect(judged(states, ran(4), { ...two, metrics }).ruleVerdicts.get('time')).toMatchObject({
    because: `The mean of 4 runs is ${words}. It should be between 2 and 4.`,
  });
});

/** After the first runs of 121, with one metric. That many runs allow a spread of twice the tolerance. */
function after(values: (number | undefined)[], metric: Partial<Metric>, changes: Partial<StatisticalTest> = {}) {
  const metrics = new Metrics({ ...two, runs: 121, metrics: [{ of: () => 0, unit: 'ms', ...metric }], ...changes });
  for (const value of values) metrics.add({ state: value, metrics: [value] });
  return metrics;
}
const aboutTen = held('time', 10, 2);
const atMostTen = held('time', 10, 2, true);
const withMedian = { held: { rule: rule('time'), reference: { mean: 10, median: 10, tolerance: 2, runs: 4000 } } };
const row = { table: 'Table 1', name: '', published: { p5: 3, p50: 3, p90: 3, p99: 3, max: 3, mean: 3 }, cutOff: 200 };

// Each run adds 2 · tolerance · (distance − tolerance) / variance to the log odds. For an exact mean, that is −0.5.
test.each<[string, (number | undefined)[], Partial<Metric>, (number | undefined)[]]>([
  ['an exact mean', [10], aboutTen, [10, 36, undefined]],
  ['a high mean', [14], aboutTen, [28, 36, 36]],
  ['a low mean', [6], aboutTen, [28, 36, 36]],
  ['a mean below an upper limit', [8], atMostTen, [5, 18, undefined]],
  ['a wide spread', [2, 18], aboutTen, [38, undefined, undefined]],
  ['a mean at the limit', [12], aboutTen, [undefined, undefined, undefined]],
  ['a missing value', [undefined], aboutTen, [1, 4, 4]],
  ['a metric that is only shown', [1], {}, [1, 4, undefined]],
  ['a missing value that is only shown', [undefined], {}, [1, 4, undefined]],
  ['a median', [10], withMedian, [undefined, undefined, undefined]],
  ['a row of percentiles', [10], { row }, [undefined, undefined, undefined]],
])('the runs that %s needs in a quick run, if only means matter, and otherwise', (_, pattern, metric, expected) => {
  const counts = Array.from({ length: 40 }, (_, nth) => nth + 1);
  const valuesOf = (length: number) => Array.from({ length }, (_, nth) => pattern[nth % pattern.length]);
  expect([
    counts.find((runs) => after(valuesOf(runs), metric).areClear(runs)),
    counts.find((runs) => after(valuesOf(runs), metric, { onlyMeansMatter: true }).areFinal(runs)),
    counts.find((runs) => after(valuesOf(runs), metric).areFinal(runs)),
  ]).toEqual(expected);
});

test('the limits themselves pass, and the student is told what is outside them', () => {
  const verdictOn = (metric: Partial<Metric>, ...values: (number | undefined)[]) =>
    after(values, metric).judge(ran(values.length)).ruleVerdicts.get('time');
  expect([verdictOn(aboutTen, 8), verdictOn(aboutTen, 12), verdictOn(atMostTen, 0)]).toEqual([passed, passed, passed]);
  expect(verdictOn(atMostTen, 12.001)?.because).toBe('The mean of 1 run is 12.001 ms. It should be at most 12.');
  expect(verdictOn(withMedian, 1, 28, 1)?.because).toMatch(/^The median of 3 runs is 1 ms\./);
  expect(verdictOn({ ...withMedian, row: { ...row, cutOff: 14 } }, 2, 14, 14)?.because).toContain('at least 14 ms');
  expect(verdictOn(aboutTen)?.verdict).toBe('not-established');
  expect(verdictOn(aboutTen, 10, 10, undefined)?.because).toMatch(/1 of .*3/);
});

test('a median below the cut-off is exact, even if some run was cut off', () => {
  const { ruleVerdicts } = after([1, 1, 28], { ...withMedian, row: { ...row, cutOff: 28 } }).judge(ran(3));
  expect(ruleVerdicts.get('time')?.because).toMatch(/^The median of 3 runs is 1 ms \(1 run was cut off at 28\)/);
});

test('percentiles and tables are shown only if every run has every value', () => {
  const values = Array.from({ length: 100 }, (_, nth) => 100 - nth);
  const table = (states: unknown) => states as never; // it is only passed on
  expect(after(values, { row }, { table }).judge(ran(100))).toMatchObject({
    shown: [{ row: { found: { p5: 5, p50: 50, p90: 90, p99: 99, max: 100, mean: 50.5 } } }],
    table: values,
  });
  expect([judged([{ m: 3 }, { s: 1, m: 3 }]).shown, judged([]).shown]).toEqual([null, null]);
  expect(reproducedBy(two)).toStrictEqual({});
  expect(reproducedBy({ ...two, metrics: [{ of: () => 0, unit: '', row }] })).toEqual({ reproduces: 'Table 1' });
});
