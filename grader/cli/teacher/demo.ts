/** `lockstep demo <lab> <variant>`, which is what `npm start` runs: grades the solution, and then breaks it. */
import { diffComm } from 'node-diff3';
import { CourseError } from '../../grading/course/errors.ts';
import type { Asked } from '../../grading/judge/api.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import type { Program } from '../../grading/loader/program.ts';
import { shownInKit } from '../../grading/loader/root.ts';
import { playCommand, shortLab } from '../../views/reports/commands.ts';
import { count, plural, styleOf } from '../../views/reports/style.ts';
import { renderBriefly, scoreWords } from '../../views/reports/text.ts';
import { exitCodeOf } from '../commands/grade.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { reportUnlessInterrupted } from '../outcome.ts';
import { progressOn } from '../progress.ts';
import { listing, paragraph } from '../say.ts';
import { lookOf } from '../terminal.ts';

export interface DemoArguments {
  readonly lab: string;
  readonly variant: string;
}

/** It uses no cached results and saves nothing, so what it shows has just happened. */
export async function demo(args: DemoArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const course = await context.course();
  const lab = await course.lab(args.lab);
  const solution = await course.program(lab, { kind: 'solution' });
  const wrong = await course.program(lab, { kind: 'variant', id: args.variant });
  const variant = loadVariants(lab.id, course.root).variants.find(({ id }) => id === args.variant)!; // it was just read
  const { ink, mark } = styleOf(terminal);
  const heading = (text: string) => terminal.out(`${ink.bold(paragraph(terminal, text))}\n`);
  const advice = `Run \`npx lockstep check ${shortLab(lab.id)}\` to see why.`;

  const judge = await context.openJudge({ warm: true });
  const grade = async (program: Program, asked: Asked) => {
    const onProgress = progressOn(terminal, context.now) ?? (() => {});
    const outcome = await judge.grade({ lab: lab.id, program, quick: true, ...asked, signal, onProgress });
    terminal.status(null);
    return reportUnlessInterrupted(outcome, signal);
  };
  try {
    heading(`1. Grading our solution to lab ${shortLab(lab.id)} (${lab.title})`);
    const passed = await grade(solution, {});
    if (passed === undefined) return exit.interrupted;
    if (exitCodeOf(passed) !== exit.ok) throw new CourseError(`The solution gets ${scoreWords(passed)}. ${advice}`);
    const runs = passed.tests.reduce((sum, test) => sum + (test.explored === null ? test.runs.tried : 0), 0);
    const states = passed.tests.reduce((sum, test) => sum + (test.explored?.states ?? 0), 0);
    const effort = `${count(runs)} simulated runs and ${count(states)} model-checked states`;
    terminal.out(
      `${ink.green(paragraph(terminal, `${scoreWords(passed)}, after ${effort}.`, `  ${mark('passed')} `))}\n`,
    );

    const { removed, added } = changesOf(solution, wrong);
    const change = added.length === 0 ? `${plural(removed.length, 'line')} missing` : 'this change';
    heading(`2. Grading the same program with ${change}`);
    for (const line of removed) terminal.out(ink.red(paragraph(terminal, line, '  - ')));
    for (const line of added) terminal.out(ink.green(paragraph(terminal, line, '  + ')));
    terminal.out(`${paragraph(terminal, `${variant.title}.`, '    ')}\n`);
    const failed = await grade(wrong, { test: variant.caughtBy, show: { id: variant.breaks } });
    if (failed === undefined) return exit.interrupted;
    const failure = failed.failures.find(({ counterexample }) => counterexample !== null)?.counterexample;
    if (!failure) throw new CourseError(`${variant.caughtBy} finds no counterexample. ${advice}`);
    terminal.out(`${renderBriefly(failure, lookOf(terminal))}\n`);
  } finally {
    terminal.status(null);
    await judge.close();
  }

  const [first = lab] = await course.labs();
  heading('3. What to do next');
  terminal.out(
    listing(terminal, [
      ['Students', 'Read labs/README.md, and start the first lab:'],
      ['', `npx lockstep watch ${shortLab(first.id)}`],
      ['Teachers', `Follow "Your first week" in ${shownInKit('grader/docs/teaching.md')}.`],
      ['Anyone', 'Crash these nodes yourself, in your browser:'],
      ['', `${playCommand(lab.id)} --solution`],
    ]),
  );
  return exit.ok;
}

/** The lines that differ, without their indentation. */
function changesOf(before: Program, after: Program): { removed: string[]; added: string[] } {
  const linesOf = ({ files }: Program) =>
    [...files.values()].flatMap((text) => text.split('\n').map((it) => it.trim()));
  const hunks = diffComm(linesOf(before), linesOf(after));
  return {
    removed: hunks.flatMap(({ buffer1 = [] }) => buffer1),
    added: hunks.flatMap(({ buffer2 = [] }) => buffer2),
  };
}
