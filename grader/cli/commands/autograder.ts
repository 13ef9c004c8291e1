/** `lockstep autograder <lab> <platform>` makes what a teacher uploads; `lockstep autograde` is what then runs there. */
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Host } from '../../classroom/index.ts';
import { CourseError, UsageError } from '../../course/errors.ts';
import { scoreWords, shortLab } from '../../reports/index.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { courseKey } from '../official-key.ts';
import { paragraph } from '../say.ts';

interface Arguments {
  readonly lab: string;
  readonly platform: Host;
}

/** The file by which an autograder's folder is known, and what to do with it. */
const steps: Record<Host, { readonly mark?: string; readonly words: string }> = {
  gradescope: {
    words:
      'Upload it under "Configure Autograder" of a programming assignment with 100 points. Give it at least 2 CPUs and 3 GB in the settings. It holds the secret of its seeds: give it to no student.',
  },
  prairielearn: {
    mark: 'tests/run.sh',
    words:
      'Copy this folder into questions/ of your course. It holds the secret of its seeds, so that repository must be private.',
  },
  classroom50: {
    mark: 'autograder.py',
    words:
      'Copy its files into CLASSROOM/autograders/ASSIGNMENT/ of your classroom50 repository, and give the assignment the runtime {"node": "22"}. Those files are public, so it grades with the seeds that students have, and without the solution\'s nodes. For the points that count, run `npx lockstep class` on what `gh teacher download` fetches.',
  },
};

export async function autograder(
  args: Arguments & { readonly out: string | undefined },
  context: Context,
): Promise<ExitCode> {
  const { terminal, cwd } = context;
  const [course, classroom] = [await context.course(), await context.classroom()];
  const lab = await course.lab(args.lab);
  const { mark, words } = steps[args.platform];
  const { out = `.lockstep/${args.platform}-${shortLab(lab.id)}${mark === undefined ? '.zip' : ''}` } = args;
  const path = resolve(cwd, out);
  if ((mark === undefined) !== /\.zip$/i.test(out))
    throw new UsageError(
      `For ${args.platform}, --out names ${mark === undefined ? 'a file that ends in .zip' : 'a folder'}.`,
    );
  if (mark !== undefined && existsSync(path) && !existsSync(join(path, mark)) && readdirSync(path).length > 0)
    throw new UsageError(`${out} holds other files. Name a new or an empty folder with --out.`);
  const files = new Map(await classroom.autograderFiles(args.platform, lab, () => courseKey(course.root, context)));
  // The teacher may have edited the question, and PrairieLearn knows it by the id in it.
  for (const name of ['info.json', 'question.html']) if (existsSync(join(path, name))) files.delete(name);
  if (mark === undefined) await classroom.writeZip(path, files);
  else classroom.writeFiles(path, files);
  terminal.out(`The autograder is in ${out}\n${paragraph(terminal, words)}`);
  return exit.ok;
}

/** Ends with 0 whatever the points are: to a platform, anything else means that the autograder has failed. */
export async function autograde(args: Arguments & { readonly folder: string }, context: Context): Promise<ExitCode> {
  const { terminal, env, signal } = context;
  const [course, classroom] = [await context.course(), await context.classroom()];
  const folder = resolve(context.cwd, args.folder);
  const { request, choices } = await classroom.hostedRequest(args.platform, await course.lab(args.lab), folder, env);
  // A container sees all cores of its machine, but has the memory of its own.
  const judge = await context.openJudge({ workers: Math.min(2, classroom.defaultJobs()) });
  const outcome = await judge.grade({ ...request, signal }).finally(() => judge.close());
  if (outcome.kind === 'course-bug') throw new CourseError(outcome.text);
  if (outcome.kind === 'interrupted') return exit.interrupted;
  classroom.writeFiles(folder, classroom.hostedResults(args.platform, { ...outcome.report, choices }, env));
  terminal.out(`${scoreWords(outcome.report)}.\n`);
  return exit.ok;
}
