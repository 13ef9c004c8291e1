/** What the Results pane and the Run pane decide without a DOM. `report.browser.test.ts` shows them in Chromium. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { cannotRun, halfWay, noBonus, skeleton, typo } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import type { HandlerEvent } from '../../engine/trace/events.ts';
import type { OpenedRun } from '../../grading/judge/report.ts';
import { renderHtml } from '../../web/report/html.ts';
import { EventFilter } from './event-filter.ts';
import { headlineOf } from './headline.ts';
import { tokensOf } from './tokens.ts';

test('the tokens of any text add up to its lines', () => {
  const piece = fc.constantFrom('/*', '*/', '//', '"', "'", '`', '\\', '\n', 'if', 'a(', '1', ' ', '界');
  fc.assert(
    fc.property(fc.string({ unit: piece }), (source) => {
      const lines = tokensOf(source).map((tokens) => tokens.map(({ text }) => text).join(''));
      expect(lines).toEqual(source.split('\n'));
    }),
  );
});

const delivery = (n: number, type: string, more: Partial<HandlerEvent> = {}): HandlerEvent => ({
  kind: 'handler',
  n,
  at: n,
  node: 'a',
  cause: { kind: 'deliver', from: 'b', message: { type }, sent: 0 },
  effects: [],
  ...more,
});

test('idle events are hidden once they are routine, and a filter finds what was printed', () => {
  const events = Array.from({ length: 9 }, (_, n) => delivery(n, 'beat'));
  events[4] = delivery(4, 'beat', { notes: [{ text: 'HERE', after: 0 }] });
  events[6] = delivery(6, 'rare', { node: 'b' });
  const run: OpenedRun = { test: 't', seed: 1, isNamed: true, ending: '', nodes: ['a', 'b'], events, transcript: null };
  const filters = new EventFilter(run);
  const numbers = (change: object) => filters.apply({ ...filters.initial, ...change }).map(({ n }) => n);
  expect(numbers({})).toEqual([0, 1, 4, 6, 8]);
  expect([numbers({ text: ' here' }), numbers({ node: 'b' }), numbers({ scope: 'all' }).length]).toEqual([[4], [6], 9]);
});

test('an idle event stays if the report points to it', () => {
  const events = Array.from({ length: 9 }, (_, n) => delivery(n, 'beat'));
  const sample = sampleReport(halfWay).failures[0]!.counterexample!;
  const { scopes } = new EventFilter({ ...sample, events, facts: [], focus: 4, cause: 'In #6, a does nothing.' });
  expect(scopes.get('busy')?.map(({ n }) => n)).toEqual([0, 1, 4, 6, 8]);
});

test('a page leaves a huge run to its saved transcript, unless it starts with that run', async () => {
  const sample = sampleReport(halfWay);
  const events = Array.from({ length: 10_000 }, (_, n) => delivery(n, 'beat'));
  const huge = sample.failures.flatMap(({ counterexample, ...failure }) =>
    counterexample ? { ...failure, id: `huge-${failure.id}`, counterexample: { ...counterexample, events } } : [],
  );
  const report = { ...sample, failures: [...sample.failures, ...huge.slice(0, 1)] };
  const pages = await Promise.all(
    [{ runsFolder: 'runs' }, { runsFolder: 'runs', show: huge[0]?.id }, {}].map((it) => renderHtml(report, it)),
  );
  expect(pages.map((page) => page.includes('"n":9999'))).toEqual([false, true, true]);
});

test('the headline is the first topic, and a bonus that was left out is no failure', () => {
  const reports = [skeleton, halfWay, noBonus, {}].map((endings) => sampleReport(endings));
  expect(reports.map(headlineOf)).toEqual([
    { standing: 'todo', text: expect.stringMatching(/^Still to do: count the events/) },
    { standing: 'failed', text: 'one-holder: p2 was granted while p1 still held the resource.' },
    { standing: 'passed', text: expect.stringMatching(/^No test failed\. \d+ of \d+ points/) },
    { standing: 'passed', text: expect.stringMatching(/^No test failed/) },
  ]);
  expect(headlineOf({ ...sampleReport(cannotRun), problems: [{ ...typo, fix: '', source: '' }] }).text).toContain(
    typo.text,
  );
});
