import { describe, expect, test } from 'vitest';
import { halfWay } from '#dev/sample-endings';
import { reportWithHarm, withCap } from '#dev/sample-harm';
import { sampleReport } from '#dev/sample-reports';
import type { Counterexample, Failure, GradeReport } from '../../grading/judge/report.ts';
import { keyEvents } from '../diagram/key-events.ts';
import { failureCommand } from './commands.ts';
import { plainPage } from './style.ts';
import { renderCounterexample, renderText } from './text.ts';

const wordsOf = (report: GradeReport, verbose = false) =>
  renderText(report, { ...plainPage, verbose }).replace(/\s+/g, ' ');

describe('a step with harm', () => {
  const report = reportWithHarm();
  const [step, guarantee] = report.failures as [Failure, Failure];
  const harm = step.harm as NonNullable<Failure['harm']>;
  const run = harm.counterexample as Counterexample;
  const diagramsIn = (text: string) => text.split('# ms').length - 1;

  test('is followed by its consequence', async () => {
    await expect(renderText(report, { ...plainPage, width: 80 })).toMatchFileSnapshot('golden/consequence.txt');
  });

  test('is not drawn again if its own run violates the guarantee', () => {
    const counterexample = { ...run, events: step.counterexample?.events ?? [] };
    const text = wordsOf({ ...report, failures: [{ ...step, harm: { ...harm, counterexample } }] });
    expect(text).toContain('This run also violates the guarantee one-holder: p2 was granted');
    expect([diagramsIn(text), diagramsIn(wordsOf(report))]).toEqual([1, 2]);
  });

  test('names the guarantee even without its run', () => {
    const text = wordsOf({ ...report, failures: [{ ...step, harm: { ...harm, counterexample: null } }] });
    expect(text).toContain('In one run, your own nodes go on to violate the guarantee one-holder');
    expect(text).not.toContain('Consequence');
  });

  test('leaves the guarantee among the other failures only if that has another run', () => {
    const other = { ...guarantee, counterexample: { ...run, events: run.events.slice(1) } };
    expect(wordsOf({ ...report, failures: [step, other] })).toContain('--show one-holder');
    expect(wordsOf(report)).not.toContain('--show one-holder');
  });

  test('is named and marked in a replay, even if the guarantee does not need its event', () => {
    const replayed = { ...run, needed: [5], violatedStep: { id: 'grant-order', event: 2, because: 'It is early.' } };
    expect([...keyEvents(replayed).numbers]).toContain(2);
    expect(renderCounterexample(replayed)).toMatch(
      /#2 violates grant-order: It is early\..*\n +2 .*\n {2}! [^\n]*violates grant-order\n +4 /s,
    );
  });
});

describe('a cap for safety', () => {
  const quick = sampleReport(halfWay);
  const full: GradeReport = { ...quick, seeds: { ...quick.seeds, kind: 'local' } };

  test('calls the program unsafe only if a run shows harm', () => {
    const isCalledUnsafe = (changes: object) => /unsafe/.test(wordsOf(withCap(full, changes)));
    expect([{ harm: 'one-holder' }, { harm: null }, {}].map(isCalledUnsafe)).toEqual([true, false, false]);
  });

  test('says which harm was shown', () => {
    expect(wordsOf(withCap(full, { harm: 'one-holder' }), true)).toContain(
      '(grant-order, after which your own nodes violate the guarantee one-holder) caps part B',
    );
  });

  test('of version 1.0 claims nothing about harm', () => {
    expect(wordsOf(withCap(full, {}), true)).not.toContain('harm');
  });

  test.for([false, true])('without harm says so, and how far we looked (verbose: %s)', (verbose) => {
    const textOf = (report: GradeReport) => wordsOf(withCap(report, { harm: null, atStake: 7 }), verbose);
    expect(textOf({ ...full, harmSearchRuns: 1200 })).toMatch(/No run shows harm.*1,200 runs.*reason to appeal/);
    expect(textOf(full)).toContain('there was no further search');
    expect(textOf(quick)).toContain('A quick run does not search for harm.');
    expect(textOf(quick)).not.toContain('appeal');
  });

  test('invites no appeal that could gain nothing, or while an unfinished part may hide the harm', () => {
    expect(wordsOf(withCap({ ...full, harmSearchRuns: 1200 }, { harm: null }))).not.toContain('appeal');
    const cap = { harm: null, atStake: 7 };
    const unfinished = wordsOf(withCap({ ...full, unstarted: ['A'] }, cap));
    expect(unfinished).toContain('That says little while a part is unfinished');
    expect(unfinished).not.toContain('appeal');
    const tests = full.tests.filter(({ verdict }) => verdict !== 'todo');
    expect(wordsOf(withCap({ ...full, tests, unstarted: [] }, cap))).toContain('appeal');
  });

  test('for a guarantee that fails only next to our peers does not call it a step', () => {
    const text = wordsOf(withCap(full, { harm: null, hasOurPeers: true }));
    expect(text).toContain('we saw it fail only next to nodes that the test provides');
    expect(text).not.toContain('go on to violate');
  });

  test('that is not imposed is explained, and a quick run warns that it may be', () => {
    const parts = quick.parts.map((it) => (it.id === 'B' ? { ...it, uncappedSteps: ['grant-order'] } : it));
    expect(wordsOf({ ...quick, parts })).toMatch(/grant-order costs only the points.*then there is a cap/);
    expect(wordsOf({ ...full, parts })).not.toMatch(/then there is a cap|appeal/);
  });
});

test('no command or sentence claims that a test and a seed lead to a walk', () => {
  const sample = sampleReport(halfWay);
  const [first] = sample.failures as [Failure];
  const walk = {
    ...first,
    isWalk: true,
    counterexample: { ...(first.counterexample as Counterexample), isWalk: true },
  };
  const report: GradeReport = { ...sample, seeds: { ...sample.seeds, kind: 'official' }, failures: [walk] };
  const textOf = (saved: boolean) => renderText(report, { ...plainPage, verbose: true, saved }).split('Rerun');
  const [before, after] = textOf(true);
  expect(before).not.toMatch(/seed 17|runs failed/);
  expect(after).toMatch(/^ +npx lockstep replay \S+ --live\n/);
  expect(textOf(false)[1]).toMatch(/^ +npx lockstep grade 01 --show one-holder --full\n/);
  expect(failureCommand(report, walk)).toBe('npx lockstep grade 01 --show one-holder --full');
});
