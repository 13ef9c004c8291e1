/** How a report guides a student through the steps of a lesson. `lockstep check` goes through all labs. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { stepTodosIn } from '../../grading/course/lesson-steps.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import type { Program } from '../../grading/loader/program.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { headlineOf } from '../../views/reports/headline.ts';
import { testWords } from '../../views/reports/overview.ts';
import { plainPage } from '../../views/reports/style.ts';
import { renderText } from '../../views/reports/text.ts';
import { topicsOf } from '../../views/reports/topics.ts';
import { checkAccepted, checkMistake, checkProgress } from './check-steps.ts';
import type { LabCheck } from './lab-check.ts';

const short = { quick: true, failFast: true, longTests: [] };
const before = (id: string): ProgramSource => ({ kind: 'before-step', id });
const importsTodo: [string, string] = ['{ Node,', '{ Node, todo,'];
const textOf = (report: GradeReport) => renderText(report, plainPage);

describe('in the Raft labs', () => {
  const election = gradingOf('05-raft-election');

  test('a step that is unsafe without the next one does not undo the part before it', async () => {
    // Without the skeleton's guard, nothing stops the heartbeats of a former leader until B3.
    const unguarded: [string, string] = ["'heartbeat' && this.role === 'leader'", "'heartbeat'"];
    const program = election.programOf(before('B3'), { 'server.ts': [unguarded] });
    const report = await election.reportOf({ program, ...short });
    expect(report.parts[0]?.cap?.cause).toBe('safety');
    expect(topicsOf(report).map(({ id }) => id)).toEqual(['B3']);
    expect(textOf(report)).toMatch(/8 of 11 steps done.*Next: B3.*Part A.*tested after part B/s);
    expect(textOf(report)).not.toMatch(/✘ Part|unsafe/);

    const [failure] = report.failures;
    expect(renderText(report, { ...plainPage, show: failure?.id })).not.toContain('not among');

    const slipped = election.programOf(before('B3'), { 'server.ts': [unguarded, ["todo('B3:", "String('"]] });
    const tried = await election.reportOf({ program: slipped, ...short });
    expect(textOf(tried)).toMatch(/8 of 11 steps done.*B3 does not work yet.*Part A.*tested after part B/s);

    const full = await election.reportOf({ program, longTests: [] });
    expect(textOf(full)).toMatch(/\d+ of 100 points.*✘ Part A.*(unsafe|no harm shown)/s);
  });

  test('code that has only been carried over shows no failures', async () => {
    const { programOf, reportOf } = gradingOf('06-raft-replication');
    const report = await reportOf({ program: programOf(before('A1')), ...short });
    expect(headlineOf(report)).toEqual({ standing: 'todo', text: expect.stringMatching(/^Next: A1/) });
    expect(testWords(report)).not.toContain('failed');
    expect(topicsOf(report)).toHaveLength(1);
    expect(textOf(report)).toMatch(/Write +\S.*server\.ts:\d+/);
  });
});

describe('in lab 00', () => {
  const { programOf, reportOf } = gradingOf('00-warm-up');
  const edited = (source: ProgramSource, ...edits: [string, string][]) => programOf(source, { 'client.ts': edits });

  test("a check goes on after a later step's todo, but stops at any other", async () => {
    const nextWith = async (text: string) => {
      const program = edited({ kind: 'solution' }, importsTodo, ['this.ask(id);', `this.ask(id); todo('${text}');`]);
      return (await reportOf({ program, part: 'B', onlySteps: true })).nextSteps?.[0]?.id;
    };
    expect(await nextWith('B2: later')).toBe('B2');
    for (const text of ['B1: its own', 'A1: earlier', 'mine']) expect(await nextWith(text)).toBe('B1');
  });

  const forgetsTimer = { kind: 'mistake', id: 'B1: Setting the timer only once' } as const;
  const ids = ['A1', 'B1', 'B2', 'C1', 'D1', 'D2'];

  /** The problems that `run` reports, if it is given `instead` of the program that it asks for. */
  async function problemsOf(run: (check: Omit<LabCheck, 'tests'>) => Promise<unknown>, instead?: ProgramSource) {
    const problems: string[] = [];
    await run({
      manifest: loadManifest('00-warm-up'),
      isFull: true,
      grade: (source, asked) => reportOf({ program: programOf(instead ?? source), ...asked, ...short }),
      say: (ok, text) => ok || problems.push(text),
    });
    return problems.join('\n');
  }

  test.each([...ids.keys()])('after %i steps, one step is next and nothing fails', async (count) => {
    expect(await problemsOf((check) => checkProgress(check, ids, count))).toBe('');
  });

  test('`check` notices a program that is not where the lesson says', async () => {
    const afterA1 = (check: Omit<LabCheck, 'tests'>) => checkProgress(check, ids, 1);
    expect(await problemsOf(afterA1, before('B2'))).toContain('B1 should be next, but B2 is next');
    expect(await problemsOf(afterA1, forgetsTimer)).toContain('looks like a failed attempt');
    const other = { id: 'B1: Other', step: 'B1', title: 'Other', edits: [] };
    expect(await problemsOf((check) => checkMistake(check, other), forgetsTimer)).toContain('its first hint is');
    expect(await problemsOf(checkAccepted, forgetsTimer)).toContain('it fails step-b1');
  });

  test('a failed attempt looks different from no attempt, even if its todo is still there', async () => {
    const headline = async (program: Program) => headlineOf(await reportOf({ program, ...short }));
    const failed = { standing: 'failed', text: expect.stringMatching(/^B1 does not work yet\. .*did not ask again/) };
    expect(await headline(edited(before('B1')))).toEqual({ standing: 'todo', text: 'Next: B1. Ask again' });
    expect(await headline(edited(forgetsTimer))).toEqual(failed);
    expect(await headline(edited(forgetsTimer, ['export class', "() => todo('B1: x'); export class"]))).toEqual(failed);
  });

  const reportsTwice = () => edited(before('B2'), ["todo('B2:", "Boolean('"]);

  test('a program without todos sees its counterexample first', async () => {
    const solution = programOf({ kind: 'solution' });
    const files = new Map(solution.files).set('client.ts', reportsTwice().files.get('client.ts') ?? '');
    const report = await reportOf({ program: { ...solution, files }, part: 'B', ...short });
    expect(textOf(report)).toMatch(/^Part B · \S+ · counterexample/m);
  });

  test("a part's last step comes before its failures, and the later parts have no step yet", async () => {
    const [first, ...others] = topicsOf(await reportOf({ program: reportsTwice(), ...short }));
    expect(first).toMatchObject({ id: 'B2', step: { isAttempted: true } });
    expect(new Set(others.map(({ kind }) => kind))).toEqual(new Set(['failure']));
  });

  test('a check can be run by name, and earns nothing', async () => {
    const report = await reportOf({ program: edited(before('B2')), test: 'step-b2' });
    expect(report.of).toBe(0);
    expect(textOf(report)).toMatch(/earns no points.*c1 reported the answer to q1 twice/s);
  });
});

test('todos are found at their lines, except in comments and strings', () => {
  const calls = [
    "todo('A1: x');",
    'if (a) todo("A1: x"); // it\'s',
    'return todo(\n`A1: x`,\n);',
    "f('//', todo('A1: x'))",
  ];
  const others = [
    "// todo('A1: x')",
    "/*\ntodo('A1: x')\n*/",
    `f("todo('A1: x')")`,
    "todo('x')",
    "mytodo('A1: x')",
    '',
  ];
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...calls, ...others)), (pieces) => {
      const lineOf = (place: number) => [...pieces.slice(0, place), ''].join('\n').split('\n').length;
      const wanted = pieces.flatMap((it, place) =>
        calls.includes(it) ? { step: 'A1', file: 'a.ts', line: lineOf(place), text: 'x' } : [],
      );
      expect(stepTodosIn(new Map([['a.ts', pieces.join('\n')]]))).toEqual(wanted);
    }),
  );
});
