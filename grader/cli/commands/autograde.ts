import { resolve } from 'node:path';
import { CourseError } from '../../grading/course/errors.ts';
import { defaultJobs } from '../../grading/judge/workers/open-judge.ts';
import { writeFiles } from '../../student/hand-in/files.ts';
import { hostedRequest, hostedResults, type Platform } from '../../student/hand-in/hosted.ts';
import { scoreWords } from '../../views/reports/text.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';

interface Arguments {
  readonly lab: string;
  readonly platform: Platform;
  readonly folder: string;
}

/**
 * Exits with 0 regardless of the points. If the autograder itself is at fault, it writes no results and exits with
 * another code, which a platform reports as an error and not as a grade.
 */
export async function autograde(args: Arguments, context: Context): Promise<ExitCode> {
  const { terminal, env, signal } = context;
  const course = await context.course();
  const folder = resolve(context.cwd, args.folder);
  const lab = await course.lab(args.lab);
  const { request, choices } = await hostedRequest(args.platform, lab, folder, env, course.root);
  // A container sees all of the machine's cores, but has its own memory limit.
  const judge = await context.openJudge({ workers: Math.min(2, defaultJobs()) });
  const outcome = await judge.grade({ ...request, signal }).finally(() => judge.close());
  if (outcome.kind === 'course-bug') throw new CourseError(outcome.text);
  if (outcome.kind === 'interrupted') return exit.interrupted;
  writeFiles(folder, hostedResults(args.platform, { ...outcome.report, choices }, env));
  terminal.out(`${scoreWords(outcome.report)}.\n`);
  return exit.ok;
}
