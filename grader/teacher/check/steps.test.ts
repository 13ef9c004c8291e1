/** How a report guides a student through the steps of a lesson. `lockstep check` goes through all labs. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { stepTodosIn } from '../../grading/course/lesson-steps.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { plainPage } from '../../views/reports/style.ts';
import { renderText } from '../../views/reports/text.ts';
import { topicsOf } from '../../views/reports/topics.ts';

const short = { quick: true, failFast: true, longTests: [] };
const before = (id: string): ProgramSource => ({ kind: 'before-step', id });
const importsTodo: [string, string] = ['{ Node,', '{ Node, todo,'];
const textOf = (report: GradeReport) => renderText(report, plainPage);

describe('in lab 09', () => {
  const { programOf, reportOf } = gradingOf('09-mapreduce-gfs-bigtable');

  test('three steps done lead to the fourth, although no run reaches its todo', async () => {
    const program = programOf(before('A4'), {
      'worker.ts': [importsTodo, ['this.collect(message)', "todo('A4: collect the parts')"]],
    });
    const text = textOf(await reportOf({ program, part: 'A', ...short }));
    expect(text).toMatch(/A1 to A3 work\. Next: A4\..*Shuffle.*sent no `fetch`.*worker\.ts:\d+\s+collect the parts/s);
    expect(text).not.toMatch(/failed|failing|Likely cause|not written anything/);
  });

  test('another design that passes its tests hears nothing of the check that it fails', async () => {
    const program = programOf({ kind: 'alternative', id: 'lazy' });
    expect((await reportOf({ program, part: 'B', onlySteps: true })).nextSteps).toHaveLength(1);
    expect((await reportOf({ program, part: 'B', ...short })).nextSteps).toBeUndefined();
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

  test('a step that is done wrongly stays next', async () => {
    const program = edited(before('B2'), ['this.ask(id);', "this.send('s', { type: 'ask', id });"]);
    const [next] = (await reportOf({ program, part: 'B', ...short })).nextSteps ?? [];
    expect(next).toMatchObject({ id: 'B1', failure: { because: expect.stringContaining('not a third time') } });
  });

  test('a program without todos sees its counterexample first', async () => {
    const report = await reportOf({ program: edited(before('B2')), part: 'B', ...short });
    expect(topicsOf(report)[0]?.kind).toBe('failure');
    expect(textOf(report)).toMatch(/^Part B · \S+ · counterexample/m);
  });

  test('a mistake in a finished part comes before the next step of a later one', async () => {
    const skeleton = programOf({ kind: 'skeleton' });
    const files = new Map(skeleton.files).set('client.ts', edited(before('B2')).files.get('client.ts') ?? '');
    const topics = topicsOf(await reportOf({ program: { ...skeleton, files }, ...short }));
    expect(topics[0]).toMatchObject({ part: { id: 'B' }, failure: { counterexample: expect.anything() } });
    expect(topics.flatMap(({ kind, id }) => (kind === 'next-step' ? id : []))).toEqual(['B2', 'C1', 'D1']);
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
