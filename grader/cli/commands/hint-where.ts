/** `lockstep hint [lab] [about] --where`: names the functions that are the most likely to cause a failure. */

import type { Manifest } from '../../grading/course/manifest.ts';
import type { Asked } from '../../grading/judge/api.ts';
import { readCache } from '../../grading/judge/cache.ts';
import { suspectsIn } from '../../grading/judge/lab/suspects.ts';
import type { Failure, GradeReport } from '../../grading/judge/report.ts';
import { failedBefore } from '../../grading/loader/logbook.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { sourceFolder, whereCommand } from '../../views/reports/commands.ts';
import { renderProblems } from '../../views/reports/problems.ts';
import { styleOf } from '../../views/reports/style.ts';
import { noFailureLines, suspectLines } from '../../views/reports/suspects.ts';
import { failureOf, topicsOf } from '../../views/reports/topics.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { readLogbook } from '../logbook-file.ts';
import { reportUnlessInterrupted } from '../outcome.ts';
import { lookOf } from '../terminal.ts';

/** Which failure is meant. Default: the one that `grade` shows. */
interface Subject {
  /** With `rule`: the part that gives its points. */
  readonly part?: string;
  readonly rule?: string;
}

export async function hintWhere(
  lab: Manifest,
  subject: Subject,
  source: ProgramSource,
  context: Context,
): Promise<ExitCode> {
  const { terminal, signal } = context;
  const course = await context.course();
  const program = await course.program(lab, source);
  const style = styleOf(terminal);
  const say = (lines: readonly string[]) => {
    terminal.status(null);
    terminal.out(`${lines.join('\n').trimEnd()}\n`);
  };
  // As in `grade`, nothing that a student could have edited is read for someone else's program.
  const cached = source.kind === 'folder' ? new Map() : readCache(context.cwd, lab.id);
  const failed = source.kind === 'handed-in' ? failedBefore(readLogbook(course.root), lab.id) : [];
  const judge = await context.openJudge({ warm: true });
  const grade = async (asked: Asked) => {
    const show = subject.rule === undefined ? undefined : { id: subject.rule };
    const outcome = await judge.grade({ lab: lab.id, program, cached, signal, show, failedBefore: failed, ...asked });
    return reportUnlessInterrupted(outcome, signal);
  };
  try {
    terminal.status('Looking for a counterexample …');
    const usual = await grade({ quick: true, failFast: true });
    if (usual === undefined) return exit.interrupted;
    // Another failure may come first, or have caused tests to be skipped. And `grade --path` is always a full run.
    const isFound =
      failureIn(usual, subject) !== undefined || (subject.part === undefined && usual.problems.length > 0);
    const isFull = source.kind === 'folder' && usual.problems.length === 0;
    const report = isFound ? usual : await grade({ part: subject.part, quick: !isFull });
    if (report === undefined) return exit.interrupted;

    const failure = failureIn(report, subject);
    if (failure === undefined && report.problems.length > 0) {
      say([renderProblems(report.problems, sourceFolder(lab.id, program.label), lookOf(terminal))]);
      return exit.missing;
    }
    if (failure === undefined) {
      const what = subject.rule ?? (subject.part && `part ${subject.part}`);
      say(noFailureLines(report, what, failureIn(usual, {}) && whereCommand(lab.id, undefined, program.label), style));
      return exit.ok;
    }

    terminal.status('Comparing failing and passing runs …');
    const runs = failure.verdict === 'todo' ? undefined : await judge.spectrum(lab.id, program, failure);
    if (signal.aborted) return exit.interrupted;
    say(suspectLines(report, failure, runs && { runs, suspects: suspectsIn(runs) }, style));
    return exit.ok;
  } finally {
    terminal.status(null);
    await judge.close();
  }
}

function failureIn(report: GradeReport, { rule, part }: Subject): Failure | undefined {
  if (rule !== undefined) return report.failures.find(({ id }) => id === rule);
  // A file that does not compile need not keep this part from running.
  const topic = topicsOf(report).find(({ kind }) => part === undefined || kind !== 'problems');
  if (topic === undefined || (part !== undefined && topic.part?.id !== part)) return undefined;
  return failureOf(topic) ?? report.failures.find((it) => it.part === topic.part?.id);
}
