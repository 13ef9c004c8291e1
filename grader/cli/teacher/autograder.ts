/** `lockstep autograder <lab> <platform>` builds the package that a teacher uploads. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { listFolder } from '../../grading/loader/clutter.ts';
import { withParts } from '../../grading/loader/student-copy.ts';
import { contentAt, writeFiles } from '../../student/hand-in/files.ts';
import type { Platform } from '../../student/hand-in/hosted.ts';
import { assignmentOf, testedParts } from '../../teacher/course/assignments.ts';
import { loadCourseFile, partsIn } from '../../teacher/course/course-file.ts';
import { autograderFiles } from '../../teacher/handout/autograder.ts';
import { keysToScanFor } from '../../teacher/handout/canaries.ts';
import { writeZip } from '../../teacher/handout/zip.ts';
import { shortLab } from '../../views/reports/commands.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { paragraph } from '../say.ts';
import { mentionMissingTests } from './missing-tests.ts';
import { courseKey } from './official-key.ts';

interface Arguments {
  readonly lab: string;
  readonly platform: Platform;
  readonly out?: string;
  readonly part?: string;
}

/** For each platform, the file that identifies an autograder's folder, and the instructions for the teacher. */
const steps: Record<Platform, { readonly mark?: string; readonly words: string }> = {
  gradescope: {
    words:
      'Upload it under "Configure Autograder" in a programming assignment. Give it at least 2 ' +
      'CPUs and 3 GB in the settings. It contains the secret for its seeds, so never share it with students. ' +
      'Its feedback reveals those seeds, so for final grades, run `npx lockstep class` on the exported submissions.',
  },
  prairielearn: {
    mark: 'tests/run.sh',
    words:
      'Copy this folder, with its hidden files, into questions/ in your course. ' +
      'It contains the secret for its seeds, so that repository must be private. ' +
      'Its feedback reveals those seeds, so for final grades, run `npx lockstep class` on the submitted files.',
  },
  classroom50: {
    mark: 'autograder.py',
    words:
      'Copy its files, hidden ones too, into CLASSROOM/autograders/ASSIGNMENT/ in your classroom50 repository, and ' +
      'give the assignment the runtime {"node": "22"}. ' +
      "Those files are public, so it grades with the seeds that students have, and without the solution's " +
      'nodes. For official grades, run `npx lockstep class` on the files that `gh teacher download` fetches.',
  },
};

/** An empty file that says what an autograder is for. It is written first, so a half-written folder has it too. */
const labelOf = (platform: Platform, assignment: string): string => `.${platform}-${assignment}.autograder`;
const ANY_LABEL = /\.\w+-\w+\.autograder/;

/** Whether `path` is unused, or has an earlier autograder for this assignment. `mark`: undefined for a zip archive. */
function isFreeFor(label: string, lab: string, path: string, mark: string | undefined): boolean {
  if (!existsSync(path)) return true;
  const isZip = mark === undefined;
  if (statSync(path).isDirectory() === isZip) return false;
  // A zip archive has the names of its files in plain text.
  const names = isZip ? readFileSync(path, 'latin1') : readdirSync(path).join('\n');
  if (ANY_LABEL.test(names)) return names.includes(label);
  // Earlier versions wrote no label.
  if (isZip) return names.includes('run_autograder') && names.includes(`labs/${lab}/lab.json`);
  return contentAt(path, mark)?.includes(` autograde ${lab} `) ?? listFolder(path).length === 0;
}

export async function autograder(args: Arguments, context: Context): Promise<ExitCode> {
  const { terminal, cwd } = context;
  const course = await context.course();
  const whole = await course.lab(args.lab);
  const plan = loadCourseFile(course.root);
  const assignment = args.part === undefined ? undefined : assignmentOf(whole, plan, args.part);
  const lab = withParts(whole, assignment ? testedParts(assignment) : partsIn(plan).parts?.[whole.id]);
  const name = assignment?.name ?? shortLab(lab.id);
  const { mark, words } = steps[args.platform];
  const { out = `.lockstep/${args.platform}-${name}${mark === undefined ? '.zip' : ''}` } = args;
  const path = resolve(cwd, out);
  if ((mark === undefined) !== /\.zip$/i.test(out))
    throw new UsageError(
      `For ${args.platform}, --out must be ${mark === undefined ? 'a file that ends in .zip' : 'a folder'}.`,
    );
  const label = labelOf(args.platform, name);
  if (!isFreeFor(label, lab.id, path, mark))
    throw new UsageError(
      `${out} already exists and is not a ${args.platform} autograder for lab ${name}. ` +
        `Use --out to choose ${mark === undefined ? 'another file' : 'a new or empty folder'}.`,
    );
  const known = keysToScanFor(course.root, context.env);
  const built = await autograderFiles(args.platform, lab, () => courseKey(course.root, context), known);
  const files = new Map([[label, ''], ...built]);
  // The teacher may have edited the question, and PrairieLearn identifies it by the id it contains.
  for (const name of ['info.json', 'question.html']) if (existsSync(join(path, name))) files.delete(name);
  if (mark === undefined) await writeZip(path, files);
  else writeFiles(path, files);
  const points = lab.parts.flatMap((it) => (it.bonus ? [] : Object.values(it.points))).reduce((a, b) => a + b, 0);
  terminal.out(`The autograder is in ${out}\n${paragraph(terminal, `It gives up to ${points} points. ${words}`)}`);
  mentionMissingTests(lab.id, course.root, context);
  return exit.ok;
}
