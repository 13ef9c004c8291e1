/** `lockstep debug [lab]`: finds the current counterexample, and runs it once under a debugger. */
import { harmless } from '../../engine/trace/text.ts';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import type { Asked } from '../../grading/judge/api.ts';
import { readCache } from '../../grading/judge/cache.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { savedRunOf } from '../../grading/judge/runs/counterexample.ts';
import { type DebugTarget, prepareDebugRun } from '../../grading/judge/runs/debug-run.ts';
import { failedBefore } from '../../grading/loader/logbook.ts';
import type { Program } from '../../grading/loader/program.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { programFlags, shortLab, sourceFolder } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import { renderProblems } from '../../views/reports/problems.ts';
import { failureOf, topicsOf } from '../../views/reports/topics.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { labOrCurrent, readLogbook } from '../logbook-file.ts';
import { reportUnlessInterrupted } from '../outcome.ts';
import { lookOf } from '../terminal.ts';
import { labOfTranscript, readTranscript } from '../transcript-file.ts';
import { checkNames } from './grade.ts';

export interface DebugArguments extends Pick<Asked, 'part' | 'test' | 'seed'> {
  /** A lab, or a file in .lockstep/. */
  readonly lab: string | undefined;
  readonly source: ProgramSource;
  readonly show?: string | undefined;
  readonly event?: number | 'last' | undefined;
  /** Default: 9229, which debuggers try first. */
  readonly port?: number | undefined;
}

export async function debug(args: DebugArguments, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  if (args.source.kind === 'folder')
    throw new UsageError(
      'The debugger runs a program without the sandbox, so it does not accept --path. ' +
        "If you trust the program, copy its files into the lab's folder.",
    );
  const course = await context.course();
  const saved = args.lab?.endsWith('.lockstep') ? readTranscript(args.lab, context.cwd) : undefined;
  const lab = saved
    ? labOfTranscript(saved, args.lab ?? '', await course.labs())
    : await labOrCurrent(course, args.lab);
  const program = await course.program(lab, args.source);
  const refuse = (problems: Parameters<typeof renderProblems>[0]) => {
    terminal.out(renderProblems(problems, sourceFolder(lab.id, program.label), lookOf(terminal)));
    return exit.missing;
  };

  const found = saved ? { ...saved, run: saved } : await findRun(args, lab, program, context);
  if (found === 'interrupted') return exit.interrupted;
  if (!('run' in found)) return refuse(found);
  const run = await prepareDebugRun({ ...found, event: args.event === 'last' ? undefined : args.event }, program);
  if (!('start' in run)) return refuse(run);

  const say = (text: string, lead = '') => terminal.out(`${hang(lead, harmless(text), terminal.width).join('\n')}\n`);
  say(`Lab ${shortLab(lab.id)}, test ${found.test}. The debugger will stop at:`);
  say(run.stop, '  ');
  await context.attachDebugger(args.port ?? 9229, () => terminal.out(HOW_TO_ATTACH));
  say(run.start((note) => say(note.text)));
  return exit.ok;
}

const HOW_TO_ATTACH = `
Waiting for a debugger. Press Ctrl-C to quit.
  Chrome or Edge   go to chrome://inspect, and click "inspect"
  VS Code          quit, and press F5 instead; or run "Debug: Attach to Node Process"
`;

/** The run that `grade` would show with these arguments, or the problems that keep the program from running. */
async function findRun(args: DebugArguments, lab: Manifest, program: Program, context: Context) {
  const { root } = await context.course();
  const { part, seed, show } = args;
  const judge = await context.openJudge();
  const grade = async (test: string | undefined): Promise<GradeReport | undefined> => {
    const outcome = await judge.grade({
      lab: lab.id,
      program,
      part,
      test,
      seed,
      quick: true,
      failFast: true,
      opensRun: true,
      show: show === undefined ? undefined : { id: show },
      failedBefore: args.source.kind === 'handed-in' ? failedBefore(readLogbook(root), lab.id) : [],
      cached: readCache(context.cwd, lab.id),
      signal: context.signal,
    });
    return reportUnlessInterrupted(outcome, context.signal);
  };
  try {
    await checkNames(args, lab, judge);
    context.terminal.status('Looking for a counterexample …');
    const report = await grade(args.test);
    if (report === undefined) return 'interrupted';
    const target = targetOf(report, args);
    if (target !== undefined) return target;
    if (report.problems.length > 0) return report.problems;
    // A todo has no counterexample, but the test that reaches it has a run.
    const [topic] = topicsOf(report, show);
    const test = topic && (failureOf(topic) ?? report.failures.find(({ part }) => part === topic.part?.id))?.test;
    const again = test === undefined ? report : await grade(test);
    if (again === undefined) return 'interrupted';
    return targetOf(again, args) ?? noRun(report);
  } finally {
    context.terminal.status(null);
    await judge.close();
  }
}

function targetOf(report: GradeReport, { seed = 1, show }: DebugArguments): DebugTarget | undefined {
  const { lab, run: opened } = report;
  const topics = topicsOf(report, show);
  const topic = topics.find(({ id }) => id === show) ?? topics[0];
  const failure = topic && failureOf(topic);
  const chosen = opened?.isNamed
    ? { ...opened, property: null }
    : failure?.counterexample && { ...failure.counterexample, test: failure.test };
  if (!chosen || (chosen.events.length === 0 && chosen.call === undefined)) return undefined;
  const run = savedRunOf(chosen) ?? { seed: chosen.seed ?? seed, choices: [] };
  return { lab: lab.id, test: chosen.test, property: chosen.property, run, args: chosen.call?.args };
}

function noRun({ lab, program, tests }: GradeReport): never {
  throw new UsageError(
    'A quick run finds no counterexample. To step through the run of any test, name it: ' +
      `npx lockstep debug ${shortLab(lab.id)}${programFlags(program)} --test ${tests[0]?.id ?? 'ID'}`,
  );
}
