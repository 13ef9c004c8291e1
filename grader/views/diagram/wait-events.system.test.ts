/** The reports of real programs that hang. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { describeInFull } from '../../engine/trace/describe.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { resolveLab } from '../../grading/loader/labs.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { renderCounterexamplePage } from '../../web/report/html.ts';
import { counterexampleLines } from '../reports/counterexample.ts';
import { plainPage, styleOf } from '../reports/style.ts';
import { waitEvents } from './wait-events.ts';

function hangIn({ failures }: GradeReport) {
  const counterexample = failures.find((it) => it.counterexample?.wait)!.counterexample!;
  const { history, round } = waitEvents(counterexample, counterexample.wait!);
  const described = (numbers: ReadonlySet<number>) =>
    counterexample.events.flatMap((event) => (numbers.has(event.n) ? describeInFull(event) : [])).join('\n');
  const text = counterexampleLines(counterexample, styleOf(plainPage), { verdict: 'violated', folder: '' }).join('\n');
  return { counterexample, history: described(history), round: described(round), text };
}

test.each([
  ['02', 'lock-kept-after-commit', 'text', /locked by t/],
  ['06', 'hint-is-end-of-log', 'round', /s1 receives appendReply.*success=false/],
  ['08', 'one-election', 'history', /timer stand fires/],
  ['09', 'no-empty-file', 'history', /is asked reduced\([^\n]*records=\[\].*receives reply[^\n]*error=missing/s],
  ['09', 'dead-keep-their-output', 'round', /fetch.* is lost: w1 is down/],
] as const)('the mistake of %s %s is in the %s', async (number, id, part, pattern) => {
  const lab = resolveLab(number);
  const { programOf, reportOf } = gradingOf(lab);
  const { caughtBy } = loadVariants(lab).variants.find((it) => it.id === id)!;
  const report = await reportOf({ program: programOf({ kind: 'variant', id }), test: caughtBy, quick: true });
  expect(hangIn(report)[part]).toMatch(pattern);
});

test('a master that crashes just after it has stored a version, and then takes every replica for stale', async () => {
  const { programOf, reportOf } = gradingOf(resolveLab('09'));
  const save = 'this.save({ ...this.versions, latest: this.versions.latest + 1 });';
  const edits: [string, string][] = [
    ['override onStart', 'private chosen: readonly NodeId[] = [];\noverride onStart'],
    ['>= this.versions.leased;', '>= this.versions.latest || this.chosen.includes(node);'],
    [save, `this.chosen = this.members.filter((it) => upToDate.includes(it));\n${save}`],
  ];
  const program = programOf({ kind: 'solution' }, { 'master.ts': edits });
  const { counterexample, history, round, text } = hangIn(await reportOf({ program, test: 'hand-overs', seed: 22 }));
  expect(history).toMatch(/stores versions = \{latest:2,leased:1\}.* m crashes.* m restarts/s);
  expect(round).toMatch(/m receives heartbeat\(version=1/);
  expect(counterexample.facts.map(({ event }) => event)).toEqual([counterexample.wait?.since]);
  expect(text).toMatch(/Waiting +for .*[Ww]hat repeats until the end.*members=\[\]/s);
  expect(text).not.toContain(', primary  ');
  expect(await renderCounterexamplePage(counterexample, { title: '', again: '' })).toMatch(
    /Waiting.*[Ww]hat repeats until the end.*At the end/s,
  );
});
