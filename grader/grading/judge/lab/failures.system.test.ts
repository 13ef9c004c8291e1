/** Which failures the report on a real program has, and what a quick run skips after one. */
import { afterAll, describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { decodeTranscript } from '../../../engine/trace/transcript.ts';
import type { Program } from '../../loader/program.ts';
import type { CachedResults } from '../api.ts';
import { EVENTS_AIM } from '../kinds/test-failure.ts';
import type { GradeReport } from '../report.ts';
import { replayTranscript } from '../runs/replay.ts';
import { openJudge } from '../workers/open-judge.ts';

describe('in lab 00', () => {
  const { programOf, reportOf } = gradingOf('00-warm-up');

  test('a bonus part without points counts as started once its own file has been edited', async () => {
    const unstarted = async (program: Program) => (await reportOf({ program, quick: true, failFast: true })).unstarted;
    expect(await unstarted(programOf({ kind: 'skeleton' }))).toContain('D');
    expect(await unstarted(programOf({ kind: 'variant', id: 'silent-on-duplicates' }))).toEqual([]);
  });

  test('a Todo does not hide a violation that came before it', async () => {
    const edits: [string, string][] = [
      ['import { Node', 'import { todo, Node'],
      ['if (!this.waiting.delete(id)) return;', "if (!this.waiting.delete(id)) this.setTimer('duplicate', 1);"],
      ['override onTimer(id: string): void {', "$& if (id === 'duplicate') todo('ignore duplicates');"],
    ];
    const program = programOf({ kind: 'solution' }, { 'client.ts': edits });
    const { failures, tests } = await reportOf({ program, tests: ['lost-ask', 'lossy-storm'] });
    expect(tests.map(({ verdict }) => verdict)).toEqual(['passed', 'todo']);
    expect([failures[0]?.verdict, failures.at(-1)?.verdict]).toEqual(['violated', 'todo']);
  });
});

test.each([
  ['04-single-decree-paxos', 'acceptances-are-kept', 'C'],
  ['05-raft-election', 'first-vote-after-boot-unsaved', 'C'],
  ['06-raft-replication', 'commands-put-off-heartbeats', 'B'],
  ['06-raft-replication', 'backs-up-at-every-refusal', 'B'],
])('a quick run goes on while the only counterexample is long: %s, %s', async (lab, id, part) => {
  const { programOf, reportOf } = gradingOf(lab);
  const { failures } = await reportOf({
    program: programOf({ kind: 'variant', id }),
    part,
    quick: true,
    failFast: true,
  });
  expect(failures[0]?.counterexample?.events.length).toBeLessThanOrEqual(EVENTS_AIM);
});

test('a long scenario waits until the program passes the tests before it, although it checks safety', async () => {
  const { programOf, reportOf } = gradingOf('03-gossip');
  const wrong = programOf({ kind: 'solution' }, { 'anti-entropy.ts': [['if (reply) {', 'if (false) {']] });
  const request = { tests: ['direction-push', 'large-copies-pull'], quick: true, failFast: true };
  const verdicts = async (program: Program) =>
    (await reportOf({ program, ...request })).tests.map(({ verdict, why }) => why ?? verdict);
  expect([await verdicts(wrong), await verdicts(programOf({ kind: 'solution' }))]).toEqual([
    ['violated', 'skipped'],
    ['passed', 'passed'],
  ]);
});

describe('in lab 05', () => {
  const LAB = '05-raft-election';
  const { programOf, reportOf } = gradingOf(LAB);
  const edited = (...edits: [string, string][]) => programOf({ kind: 'solution' }, { 'server.ts': edits });
  const forgetful = edited(['this.storage.set(', 'void (']);
  const quick = { quick: true, failFast: true } as const;
  const skippedIn = ({ tests }: GradeReport) =>
    [...new Set(tests.flatMap((it) => (it.why === 'skipped' ? it.part : [])))].sort();

  test('the two leaders are drawn, although every such run violates another rule first', async () => {
    const { failures } = await reportOf({ program: forgetful, part: 'A', quick: true, show: 'all' });
    expect(failures[0]?.id).toBe('survives-crashes');
    const leaders = failures.find(({ id }) => id === 'election-safety')?.counterexample;
    expect(leaders).toMatchObject({
      property: 'election-safety',
      because: expect.stringContaining('both act as leader'),
    });
  });

  test('only the first failures are explained, but each of an official run can be seen without the key', async () => {
    const program = edited(['this.storage.set(', 'void ('], ['this.random()', '0']);
    const request = { program, parts: ['A', 'B'], seeds: 2, states: 100, runs: 1, showsMore: true };
    const local = await reportOf(request);
    expect(local.failures.map((it) => it.counterexample !== null).slice(0, 4)).toEqual([true, true, true, false]);
    const others = (await reportOf({ ...request, official: { key: 'secret', student: 'ada' } })).failures.slice(3);
    expect(others).not.toEqual([]);
    for (const { id, test, seed, counterexample } of others) {
      expect(counterexample?.shrunk).toBeNull();
      const saved = decodeTranscript(Buffer.from(counterexample?.transcript?.base64 ?? '', 'base64'));
      const replayed = saved.kind === 'transcript' && (await replayTranscript(saved.transcript, [LAB]));
      expect(replayed).toMatchObject({ counterexample: { property: id } });
      const again = await reportOf({ program, test, seed, show: 'none' });
      expect(again.failures.map((it) => it.id)).toContain(id);
    }
  });

  test('one exception is one failure, however many tests reach it', async () => {
    const report = await reportOf({ program: edited(['this.storage.set(', 'this.storage.put(']), ...quick });
    expect(report.failures).toMatchObject([{ verdict: 'threw', id: expect.stringMatching(/^server\.ts:\d+$/) }]);
    expect(report.tests.filter(({ verdict }) => verdict === 'threw').length).toBeGreaterThan(20);
  });

  test('a quick run judges the parts before a failure in full, and goes on looking for safety violations', async () => {
    const unsafe = await reportOf({ program: programOf({ kind: 'variant', id: 'longer-log-wins' }), ...quick });
    expect(skippedIn(unsafe)).toEqual(['C', 'D']);
    const stuck = await reportOf({ program: programOf({ kind: 'variant', id: 'two-heartbeats-only' }), ...quick });
    const storms = stuck.tests.filter(({ kind, part }) => kind === 'storm' && part !== 'D');
    expect([storms.filter(({ why }) => why === 'skipped'), skippedIn(stuck).at(-1)]).toEqual([[], 'D']);
  });

  const judge = openJudge({ workers: 3 });
  afterAll(() => judge.close());

  test('what is skipped and shown depends neither on the workers nor on the cache', async () => {
    const request = { lab: LAB, program: forgetful, ...quick };
    const cached: CachedResults = new Map();
    const report = await reportOf(request);
    // On its own, a test is not skipped.
    for (const { id } of report.tests.filter(({ part, why }) => part === 'A' && why === 'skipped'))
      await judge.grade({ ...request, tests: [id], show: 'all', cached });
    expect(cached.size).toBeGreaterThan(0);
    expect(skippedIn(report)).toEqual(['A', 'B', 'C', 'D']);
    expect(await judge.grade(request)).toEqual({ kind: 'graded', report, engineNotes: [] });
    expect(await judge.grade({ ...request, cached })).toEqual({ kind: 'graded', report, engineNotes: [] });
  });
});
