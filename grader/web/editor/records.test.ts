/** What the browser keeps about a lab besides its files. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { Records, type SavedResults, summarise } from './records.ts';
import { FakeArea, storeOf } from './storage.fixture.ts';
import { Store } from './store.ts';
import { labToContinue, summaryKey } from './summary.ts';

test('code is stored exactly as if nothing were cached, and the cache never returns an older value', () => {
  const write = fc.record({ isCached: fc.boolean(), key: fc.constantFrom('a', 'b', 'c'), size: fc.nat(70) });
  fc.assert(
    fc.property(fc.array(write, { maxLength: 20, size: 'max' }), (writes) => {
      const small = () => storeOf(Object.assign(new FakeArea(), { quota: 100 }));
      const caching = small();
      const plain = small();
      const stateOf = (store: Store) => ['a', 'b', 'c'].map((key) => [store.get(key), store.lifetimeOf(key)]);
      for (const [n, { isCached, key, size }] of writes.entries()) {
        const value = String(n).padEnd(size);
        if (isCached) {
          caching.cache(key, value);
          expect([value, undefined]).toContain(caching.cached(key));
        } else for (const store of [caching, plain]) store.set(key, value);
        expect(stateOf(caching)).toEqual(stateOf(plain));
      }
    }),
  );
});

test('with storage switched off, progress lasts as long as the page', () => {
  const blocked = () => {
    throw new Error('SecurityError');
  };
  const records = new Records(new Store(blocked, blocked), '/', '01-a');
  records.progress = { done: ['A1'] };
  records.position = { panes: [], cursor: { file: 'a.ts', line: 1 } };
  expect([records.progress, records.position, records.results]).toEqual([{ done: ['A1'] }, undefined, undefined]);
});

test('the ticks that an earlier page stored are kept, and a damaged summary counts as none', () => {
  const store = storeOf(new FakeArea());
  store.set('lockstep / 01-a progress', '{"done":["A1"]}');
  store.set(summaryKey('/', '01-a'), '{"done":1,"of":2,"isFinished":false,"at":1,"next":"A2&share=x"}');
  const { progress, summary } = new Records(store, '/', '01-a');
  expect([progress, summary]).toEqual([{ done: ['A1'] }, undefined]);
});

test('the last version that passed gives way only to one that is at least as good', () => {
  const records = new Records(storeOf(new FakeArea()), '/', '01-a');
  const keptAfter = (text: string, done: string[], hasFailure: boolean, tests = 'old') => {
    records.offerPassed({ files: { 'a.ts': text }, skeleton: {}, done, tests, at: 0 }, hasFailure);
    return records.passed?.files['a.ts'];
  };
  expect(keptAfter('skeleton', [], false)).toBeUndefined();
  expect(keptAfter('first', ['A1'], false)).toBe('first');
  expect(keptAfter('tidied', ['A1'], false)).toBe('tidied');
  expect(keptAfter('wrong A2', ['A1'], true)).toBe('tidied');
  expect(keptAfter('further', ['A1', 'A2'], true)).toBe('further');
  expect(keptAfter('reset', ['A1'], false)).toBe('further');
  expect(keptAfter('broken', ['A1'], true, 'new')).toBe('further');
  expect(keptAfter('fewer steps', ['A1'], false, 'new')).toBe('fewer steps');
});

test('every grading is kept, but a narrow one replaces neither the ticks nor the version that passed', async () => {
  const lab = '00-warm-up';
  const program = readProgram(lab, { kind: 'after-step', id: 'A1' });
  const outcome = await gradeLocally({ lab, program, quick: true, failFast: true });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  const records = new Records(storeOf(new FakeArea()), '/', lab);
  const keptAfter = (text: string, request: SavedResults['request'], done: string[]) => {
    const results = { report: outcome.report, engineNotes: [], files: { 'a.ts': text }, request, tests: 't' };
    records.keep(results, { done }, summarise({ done }, ['A1'], ['A'], 0), {});
    expect(records.results).toEqual(results);
    return [records.progress.done, records.summary?.done, records.passed?.files['a.ts']];
  };
  const kept = [['A1'], 1, 'good'];
  expect(keptAfter('good', {}, ['A1'])).toEqual(kept);
  expect(keptAfter('in an older tab', { show: 'hello' }, [])).toEqual(kept);
  expect(keptAfter('in an older tab', { test: 'hello' }, [])).toEqual(kept);
  expect(keptAfter('lucky', { seed: 1 }, ['A1'])).toEqual(kept);
});

test('the history outlasts a reload, ignores the older files of another tab, and gives way to code', async () => {
  const lab = '00-warm-up';
  const program = readProgram(lab, { kind: 'after-step', id: 'A1' });
  const outcome = await gradeLocally({ lab, program, quick: true, failFast: true });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  const area = Object.assign(new FakeArea(), { quota: 100_000 });
  const reloaded = () => new Records(storeOf(area), '/', lab);
  const keep = (text: string, request: SavedResults['request']) => {
    const results = { report: outcome.report, engineNotes: [], files: { 'a.ts': text }, request, tests: 't' };
    reloaded().keep(results, { done: [] }, summarise({ done: [] }, [], [], 0), {});
  };
  keep('good', {});
  keep('older', { show: 'hello' });
  expect(reloaded().history.passes).toContainEqual({ id: 'A1', kind: 'last', files: { 'a.ts': 'good' } });
  const store = storeOf(area);
  for (let size = 90_000; store.lifetimeOf('code') === 'browser'; size += 50) store.set('code', 'x'.repeat(size));
  expect(reloaded().history.passes).toEqual([]);
});

test('a lab is finished when its required parts are, and not merely their steps', () => {
  const after = (...done: string[]) => summarise({ done }, ['A1', 'A2', 'B1'], ['A'], 0);
  expect(after('A1', 'A2', 'B1', 'B')).toMatchObject({ done: 2, of: 2, isFinished: false });
  expect(after('A1', 'A2', 'A').isFinished).toBe(true);
});

const begun = (at: number) => ({ done: 1, of: 2, isFinished: false, at });
const finished = (at: number) => ({ ...begun(at), isFinished: true });

test.each([
  { summaries: [undefined, undefined], expected: undefined },
  { summaries: [begun(1), begun(3), begun(2)], expected: 1 },
  { summaries: [begun(1), finished(3), finished(2), undefined], expected: 3 },
  { summaries: [begun(1), finished(2)], expected: 0 },
  { summaries: [finished(1), finished(2)], expected: undefined },
])('the home page continues with the latest lab that is not finished (%#)', ({ summaries, expected }) => {
  expect(labToContinue(summaries.map((summary, place) => ({ summary, place })))?.place).toBe(expected);
});
