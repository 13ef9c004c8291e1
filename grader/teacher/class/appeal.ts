/** Reproduces a student's grade for a lab from the results alone, and explains any difference. */
import { accessSync, constants, existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { readOutcome, writeOutcome } from '../../grading/judge/cache.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { testKeysOf } from '../../grading/loader/cache-key.ts';
import { KEY_FILE } from '../../grading/loader/course-key.ts';
import { kitVersion } from '../../grading/loader/kit.ts';
import { type Content, contentAt, hashOfFile, shownFrom, underFolder, writeFile } from '../../student/hand-in/files.ts';
import { renderHtml } from '../../web/report/html.ts';
import type { SavedClass } from './gradebook/saved.ts';
import { defaultCpuLimit } from './grading/cpu-limit.ts';
import { cachedReport, taskOf } from './grading/grade-class.ts';
import type { Graders } from './grading/graders.ts';
import { seedIdOf } from './grading/seeds.ts';
import { hashOf, versionOf } from './grading/version.ts';
import { openUploads, type Where } from './open-uploads.ts';
import { setAside } from './records/durable.ts';
import type { Grading, SavedStudent } from './records/records.ts';
import { readRecords } from './records/store.ts';
import { EDITED } from './results/own-files.ts';
import { type Score, testedOf } from './results/result.ts';
import { type GradedProgram, programIn } from './results/review.ts';
import { takeFileName } from './submissions/submission.ts';

const APPEALS = 'appeals';

/** Without the optional fields, the files were not kept, and have been read from the uploads again. */
export type CountedProgram = Pick<GradedProgram, 'handIn' | 'seedId'> & Partial<GradedProgram>;

export interface Appeal {
  readonly saved: SavedClass;
  readonly student: SavedStudent;
  readonly program: CountedProgram;
  /** It has the program in program/, and after `regrade` its report. */
  readonly folder: string;
}

const gradingOf = ({ out }: SavedClass) => readRecords(out)?.grading as Grading; // a saved class has been graded

/** Writes out the files that counted. Undefined if the student has no program. Throws a UsageError. */
export async function openAppeal(saved: SavedClass, student: SavedStudent, where: Where): Promise<Appeal | undefined> {
  const { work } = student;
  const isLost = student.program !== undefined || (saved.review === undefined && typeof work.score === 'object');
  const program = programIn(saved.out, student) ?? (isLost ? await fromUploads(saved, student, where) : undefined);
  if (program === undefined) return undefined;
  // With the hash, the files of a later upload never mix with these.
  const path = `${APPEALS}/${takeFileName(work, new Set())}-${hashOf([work.id, program.handIn]).slice(0, 6)}`;
  const files = underFolder(`${path}/program`, new Map(program.handIn.files));
  const appeals = join(saved.out, APPEALS);
  // The results may be a backup, or an assistant may only be allowed to read them.
  const parent = isWritable(existsSync(appeals) ? appeals : saved.out)
    ? saved.out
    : mkdtempSync(join(tmpdir(), 'appeal-'));
  for (const [name, text] of files) restore(parent, name, text);
  return { saved, student, program, folder: join(parent, path) };
}

function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** The teacher may have tried a fix in the file. */
function restore(out: string, path: string, content: Content): void {
  const present = contentAt(out, path);
  if (present !== undefined && hashOfFile(present) !== hashOfFile(content)) setAside(join(out, EDITED), path, present);
  writeFile(join(out, path), content);
}

async function fromUploads(saved: SavedClass, { work }: SavedStudent, where: Where): Promise<CountedProgram> {
  const { out, assignment } = saved;
  const grading = gradingOf(saved);
  const submissions = shownFrom(where.cwd, resolve(out, grading.batches?.[0]?.path ?? ''));
  const problem = `The results in ${shownFrom(where.cwd, out)} lack the files that were graded for ${work.name}.`;
  const options = { submissions, out, part: assignment.name.slice(2) };
  const opened = await openUploads(assignment.lab, options, where).catch((error) => {
    throw error instanceof UsageError
      ? new UsageError(`${problem} The uploads cannot stand in: ${error.message}`)
      : error;
  });
  const { found, team = '' } = opened.submissions.find(({ id }) => id === work.id) ?? {};
  if (found?.kind !== 'found')
    throw new UsageError(`${problem} Their upload is no longer in ${submissions}. Put it back, and try again.`);
  return { handIn: found.handIn, seedId: seedIdOf(grading, team) };
}

export type Regraded =
  | {
      readonly kind: 'graded';
      readonly score: Score;
      /** Sentences. Empty if the points are the recorded ones. */
      readonly differences: readonly string[];
    }
  /** `why`: a sentence. */
  | { readonly kind: 'ungraded'; readonly why: string }
  | { readonly kind: 'interrupted' };

export interface RegradeRequest {
  /** The course key, if there is one. */
  readonly key: string | undefined;
  readonly graders: Graders;
  readonly signal: AbortSignal;
}

/** Runs every test again, with the class's seeds and without a cache. Changes no grade. Throws a UsageError. */
export async function regrade(appeal: Appeal, { key, graders, signal }: RegradeRequest): Promise<Regraded> {
  const { saved, student, program, folder } = appeal;
  const { assignment, out } = saved;
  if (key === undefined || hashOf(key.trim()) !== gradingOf(saved).key)
    throw new UsageError(
      `Lab ${assignment.name} was graded with a course key that is not in ${KEY_FILE} or LOCKSTEP_KEY, and other ` +
        'seeds may give other points. Put that key there, and run the command again.',
    );
  const seeds = { sameSeeds: true, sharedId: program.seedId };
  const task = taskOf({ assignment, key, seeds }, versionOf(assignment.lab), '', program.handIn);
  const cpuLimit = saved.options?.cpuLimit ?? defaultCpuLimit(assignment.lab);
  const outcome = await graders.grade(
    { ...task, cpuLimit, testKeys: await testKeysOf(assignment.lab), results: [] },
    signal,
  );
  if (outcome.kind === 'interrupted') return outcome;
  if (outcome.kind !== 'graded') return { kind: 'ungraded', why: outcome.why };

  const score = testedOf(outcome.report, assignment.parts) as Score; // it comes from a report
  const changes = changesIn(score, appeal);
  writeFile(join(folder, 'report.html'), await reportPageOf(outcome.report, program));
  if (changes.length === 0) writeOutcome(out, cacheNameOf(student), program.task ?? '', outcome.report);
  const differences = changes.length === 0 ? [] : [...changes, causeOf(score, program, task.version)];
  return { kind: 'graded', score, differences };
}

const cacheNameOf = ({ work }: SavedStudent): string => `appeal-${hashOf(work.id).slice(0, 32)}`;

/** The report behind the recorded points, or else one from an appeal that gave the same, if either is cached. */
export function reportFor(
  { out }: SavedClass,
  student: SavedStudent,
  { task }: GradedProgram,
): GradeReport | undefined {
  return cachedReport(out, student.work, task) ?? readOutcome(out, cacheNameOf(student), task);
}

export const reportPageOf = (report: GradeReport, { handIn }: CountedProgram): Promise<string> =>
  renderHtml(report, { files: Object.fromEntries(handIn.files) });

/** "75 of 100", "100 of 100, and a bonus of 20" */
export const scoreText = ({ points, of, bonus }: Pick<Score, 'points' | 'of' | 'bonus'>): string =>
  `${points} of ${of}${bonus === 0 ? '' : `, and a bonus of ${bonus}`}`;

function changesIn(score: Score, { student: { work }, program }: Appeal): string[] {
  if (typeof work.score !== 'object') return ['The tests gave it no points then.'];
  const before = pointsByName(program.score ?? score);
  const after = pointsByName(score);
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter((it) => before.get(it) !== after.get(it));
  const total = scoreText(work.score) === scoreText(score) ? [] : [`The tests gave ${scoreText(work.score)} then.`];
  return [
    ...total,
    ...changed.map((it) => `${it}: ${before.get(it) ?? 'none'} then, and ${after.get(it) ?? 'none'} now.`),
  ];
}

/** A part is listed too, because a cap takes its points without changing those of any rule. */
const pointsByName = ({ parts }: Score): Map<string, number> =>
  new Map(
    parts.flatMap(({ id, points, properties }) => [
      [`Part ${id}`, points] as const,
      ...properties.map((it) => [`Part ${id}, ${it.id}`, it.points] as const),
    ]),
  );

function causeOf(score: Score, program: CountedProgram, version: string): string {
  const remedy = 'To apply the new result, run `class` again, which regrades the whole class alike.';
  if (program.version === undefined)
    return `The upload, the lab or Lockstep may have changed, and these results do not record which. ${remedy}`;
  if (program.kitVersion !== kitVersion())
    return `It was graded with Lockstep ${program.kitVersion}, and this is ${kitVersion()}. ${remedy}`;
  if (program.version !== version) return `The lab, its points or the grader have been changed since. ${remedy}`;
  const wasStopped = (it: Score | undefined) =>
    it === undefined || it.parts.some(({ properties }) => properties.some(({ verdict }) => verdict === 'stopped'));
  if (wasStopped(program.score) || wasStopped(score))
    return `The program had to be stopped in one of the two gradings, which depends on the machine. ${remedy}`;
  return 'The files, seeds and tests are the same, so this is a bug in Lockstep or in the lab. Please report it.';
}
