/** What a report says when the operations on a row are not linearizable. */
import { expect, test } from 'vitest';
import { checkLinearizable, fc, type History, type Json } from '#course';
import { gradingOf } from '#dev/edited-solution';
import { expectConflict } from '#dev/expect-conflict';
import { referenceSearch } from '#dev/reference-wing-gong';
import { type RowOperation, rowModel } from '../../../labs/09-mapreduce-gfs-bigtable/tests/rules/bigtable.ts';

type Draft = readonly [input: RowOperation, output: Json];
const common = { id: '', row: 'r' };
const put = (column: string, value: string): Draft => [{ ...common, type: 'put', column, value }, 'ok'];
const get = (cells: Record<string, string>): Draft => [{ ...common, type: 'get' }, Object.entries(cells).sort()];
const remove: Draft = [{ ...common, type: 'delete' }, 'ok'];

/** An operation without a duration has no answer. */
const historyOf = (all: readonly (readonly [Draft, asked: number, duration: number | null])[]): History<RowOperation> =>
  all.map(([[input, output], asked, duration], place) => ({
    client: `c${place + 1}`,
    input,
    asked,
    ...(duration !== null && { answer: { at: asked + duration, output } }),
  }));

test('the operations and cells that are named conflict by themselves', () => {
  const column = fc.constantFrom('a', 'b', 'c');
  const value = fc.constantFrom('v1', 'v2');
  const puts = fc.tuple(column, value).map((cell) => put(...cell));
  const draft = fc.oneof(puts, puts, fc.dictionary(column, value, { maxKeys: 2 }).map(get), fc.constant(remove));
  const histories = fc.array(fc.tuple(draft, fc.nat(12), fc.option(fc.nat(6))), { maxLength: 7 }).map(historyOf);
  let illegal = 0;
  fc.assert(
    fc.property(histories, (history) => {
      const verdict = checkLinearizable(history, rowModel());
      expect(verdict.kind).toBe(referenceSearch(history, rowModel()).legal ? 'ok' : 'illegal');
      if (verdict.kind !== 'illegal') return;
      illegal++;
      expect(referenceSearch(history, rowModel(verdict.parts)).legal).toBe(false);
      expectConflict(history, rowModel(), verdict);
    }),
    { numRuns: 2000 },
  );
  expect(illegal).toBeGreaterThan(200);
});

test('a get that mixes two instants is shown with both cells, and no others', () => {
  const history = historyOf([
    [put('c', 'v0'), 0, 1],
    [put('a', 'v1'), 3, 1],
    [put('b', 'v2'), 5, 1],
    [get({ b: 'v2', c: 'v0' }), 2, 9],
  ]);
  expect(checkLinearizable(history, rowModel())).toMatchObject({
    because: "No order explains both c2's `put r a=v1` and c4's `get r {b=v2, no a, …}`.",
  });
});

test('if an unanswered delete takes effect too late, the two gets are shown, and not the last put', () => {
  const history = historyOf([
    [put('a', 'v1'), 0, 1],
    [remove, 2, null],
    [put('b', 'v2'), 3, 1],
    [get({ a: 'v1', b: 'v2' }), 5, 1],
    [get({ b: 'v2' }), 7, 1],
  ]);
  expect(checkLinearizable(history, rowModel())).toMatchObject({ first: 3, second: 4 });
});

test('a refused put is shown with the get that has seen it', () => {
  const history = historyOf([
    [[put('a', 'v1')[0], 'refused'], 0, 9],
    [get({ a: 'v1' }), 2, 1],
  ]);
  expect(checkLinearizable(history, rowModel())).toMatchObject({
    because: "No order explains c1's `put r a=v1 refused`: c2's `get r {a=v1}` has already seen it take effect.",
  });
});

test('a column that is cut at its colon: one put, one get, and nothing about leases', async () => {
  const { programOf, reportOf } = gradingOf('09-mapreduce-gfs-bigtable');
  const program = programOf(
    { kind: 'solution' },
    { 'tablet-server.ts': [['[[it.column, it.value]]', "[[it.column.split(':')[0] as string, it.value]]"]] },
  );
  const report = await reportOf({ program, test: 'lookalike-cells' });
  const { because, facts, cause } = report.failures[0]!.counterexample!;
  expect(because).toMatch(/^No order explains both .*`put \S+ "b:c"=\w+` and .*`get \S+ \{no "b:c", …\}`\./);
  expect(facts.map(({ text }) => text)).toEqual([
    expect.stringMatching(/answers .*`put \S+ "b:c"=/),
    expect.stringMatching(/answers .*`get /),
  ]);
  expect(cause).toMatch(/was put in column "b:c" of row "a" \(#\d+\), which is another cell/);
});
