/** Writes a sheet of questions for each student, a key for the examiner, and a file for the marks. */
import { setMaxListeners } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Judge } from '../../../grading/judge/api.ts';
import { officialKeyOf, officialSeed } from '../../../grading/judge/lab/official.ts';
import type { JudgeOptions } from '../../../grading/judge/workers/open-judge.ts';
import { listFolder } from '../../../grading/loader/clutter.ts';
import { withGiven } from '../../../grading/loader/read-program.ts';
import { type Content, contentAt, shownFrom, writeFile } from '../../../student/hand-in/files.ts';
import { teamOf } from '../../../student/hand-in/team.ts';
import { mutationsOf } from '../../check/mutants.ts';
import { defaultCpuLimit, watchCpu } from '../grading/cpu-limit.ts';
import { readCache, writeCache } from '../grading/store.ts';
import { hashOf, versionOf } from '../grading/version.ts';
import { assertSparesInputs, type OpenUploads, openUploads, type UploadOptions, type Where } from '../open-uploads.ts';
import { replaceFiles } from '../results/own-files.ts';
import type { Submission } from '../submissions/submission.ts';
import { makeQuiz, quizJudgeOptions } from './make-quiz.ts';
import { writeMarksFile } from './marks-file.ts';
import { quizPage, runPath, type Sheet, transcriptOf } from './pages.ts';
import type { Question } from './questions.ts';

export interface QuizOptions
  extends Pick<UploadOptions, 'submissions' | 'part' | 'roster' | 'adjustments' | 'layout' | 'out'> {
  /** Each round has different questions. Default: 1. */
  readonly round?: number | undefined;
}

export interface OpenQuiz extends OpenUploads {
  /** "quiz 06", "quiz 06 round 2" */
  readonly name: string;
  /** Where its files go. */
  readonly folder: string;
  /** See `Sheet.folder`. */
  readonly fromCourse: string;
}

/** Finds the programs as `class` last did, with the same roster, batches and adjustments. Throws a UsageError. */
export async function openQuiz(
  lab: Manifest,
  { out, round = 1, ...options }: QuizOptions,
  where: Where,
): Promise<OpenQuiz> {
  const { cwd } = where;
  const opened = await openUploads(lab, options, where);
  const name = `quiz ${opened.assignment.name}${round === 1 ? '' : ` round ${round}`}`;
  const folder = resolve(cwd, out ?? join(dirname(opened.out), name.replaceAll(' ', '-')));
  assertSparesInputs(opened.inputs, folder, ['sheets', 'runs'], cwd);
  const isEmpty = !existsSync(folder) || (statSync(folder).isDirectory() && listFolder(folder).length === 0);
  if (!isEmpty && readCache(folder, 'quiz') !== name)
    throw new UsageError(`${shownFrom(cwd, folder)} contains other files. Choose a new or empty folder with --out.`);
  return { ...opened, name, folder, fromCourse: relative(where.root, folder).replaceAll('\\', '/') };
}

export interface QuizRequest extends OpenQuiz {
  readonly key: string;
  /** How many sheets to make at a time. */
  readonly jobs: number;
  readonly openJudge: (options: JudgeOptions) => Promise<Judge>;
  readonly signal: AbortSignal;
  readonly onProgress: (done: number) => void;
}

export interface Quiz {
  readonly sheets: readonly Sheet[];
  /** Those who get no sheet, each with a sentence that says why. */
  readonly skipped: readonly { readonly student: Submission; readonly why: string }[];
  /** The sheets that differ from those of an earlier run, which may have been printed. */
  readonly replaced: readonly Sheet[];
}

/** Undefined if it was interrupted; the next run then resumes. Throws an `Unwritten`. */
export async function writeQuiz(request: QuizRequest): Promise<Quiz | undefined> {
  const { submissions, folder, name, assignment, signal } = request;
  writeCache(folder, 'quiz', name);
  const outcomes = await outcomesOf(request);
  if (signal.aborted) return undefined;
  const sheets: Sheet[] = [];
  const skipped: Quiz['skipped'][number][] = [];
  for (const student of submissions) {
    const outcome = outcomes.get(student) ?? '';
    if (typeof outcome === 'string') skipped.push({ student, why: outcome });
    else sheets.push(outcome);
  }

  const title = `Lab ${assignment.name}: ${assignment.lab.title}`;
  const files = new Map<string, Content>([
    ['sheets.html', await quizPage(title, sheets, 'sheet')],
    ['key.html', await quizPage(title, sheets, 'key')],
  ]);
  for (const sheet of sheets) {
    files.set(`sheets/${sheet.student.folder}.html`, await quizPage(title, [sheet], 'sheet'));
    for (const [nth, question] of sheet.questions.entries())
      files.set(runPath(sheet, nth), Buffer.from(transcriptOf(question)?.base64 ?? '', 'base64'));
  }
  // A sheet that was printed must not lose its key.
  const codes = new Map(readCache<[string, string][]>(folder, 'codes'));
  const replaced = sheets.filter(({ student, code }) => (codes.get(student.id) ?? code) !== code);
  const kept = new Set(sheets.map(({ code }) => code));
  if ([...codes.values()].some((code) => !kept.has(code))) keepEarlierKey(folder);
  replaceFiles(folder, 'quiz', files);
  writeCache(
    folder,
    'codes',
    sheets.map(({ student, code }) => [student.id, code]),
  );
  writeMarksFile(
    join(folder, 'marks.csv'),
    submissions.filter(({ isEnrolled }) => isEnrolled),
    sheets,
  );
  return { sheets, skipped, replaced };
}

function keepEarlierKey(folder: string): void {
  const key = contentAt(folder, 'key.html');
  let nth = 1;
  while (existsSync(join(folder, `earlier-key-${nth}.html`))) nth++;
  if (key !== undefined) writeFile(join(folder, `earlier-key-${nth}.html`), key);
}

async function outcomesOf(request: QuizRequest): Promise<Map<Submission, Sheet | string>> {
  const { submissions, jobs, signal } = request;
  setMaxListeners(0, signal);
  const version = versionOf(request.assignment.lab);
  const outcomes = new Map<Submission, Sheet | string>();
  const waiting = [...submissions];
  const lane = async () => {
    const judge = await request.openJudge(quizJudgeOptions);
    try {
      for (let student = waiting.shift(); student !== undefined && !signal.aborted; student = waiting.shift()) {
        outcomes.set(student, await sheetFor(student, request, version, judge));
        request.onProgress(outcomes.size);
      }
    } finally {
      waiting.length = 0; // after an error, the other lanes stop too
      await judge.close();
    }
  };
  const ended = await Promise.allSettled(Array.from({ length: Math.min(jobs, submissions.length) }, lane));
  for (const it of ended) if (it.status === 'rejected') throw it.reason;
  return outcomes;
}

/** A string says why there is no sheet. */
async function sheetFor(
  student: Submission,
  request: QuizRequest,
  version: string,
  judge: Judge,
): Promise<Sheet | string> {
  const { assignment, folder, name, key } = request;
  const { lab, parts } = assignment;
  const { found } = student;
  if (!student.isEnrolled) return 'Not on the roster.';
  if (found.kind !== 'found') return found.why;
  if (found.isSkeleton) return 'The upload is the untouched skeleton.';
  if (student.versions !== undefined)
    return (
      `The program could be ${student.versions.map(({ path }) => path).join(' or ')}. ` +
      'Choose one with an adjustment of the kind "upload".'
    );
  const files = new Map(found.handIn.files);
  // The members of a group share a program, but not a sheet.
  const seed = officialSeed(officialKeyOf(key, teamOf([student.id])), lab.id, name, 0);
  const id = hashOf([version, parts, found.handIn, seed]);
  let questions = readCache<readonly Question[]>(folder, id);
  if (questions === undefined) {
    const program = withGiven({ label: 'handed in', files, problems: found.handIn.problems }, lab);
    const mutations = await mutationsOf(files);
    const { onGuest, ...cpu } = watchCpu(defaultCpuLimit(lab));
    const signal = AbortSignal.any([request.signal, cpu.signal]);
    try {
      questions = await makeQuiz({ lab: lab.id, program, parts, seed, mutations, onGuest, signal }, judge);
    } catch (error) {
      // One program that the judge cannot handle must not cost the class its sheets.
      return `The questions could not be made: ${(error as Error).message}`; // only errors are thrown
    } finally {
      cpu.end();
    }
    if (questions === undefined) return 'The program had to be stopped, because it takes too long or too much memory.';
    writeCache(folder, id, questions);
  }
  if (questions.length === 0) return 'No part of the program runs well enough to ask about.';
  const printed = JSON.stringify(questions, (field, value) => (field === 'transcript' ? undefined : value));
  return { student, files, questions, folder: request.fromCourse, code: hashOf([student.id, printed]).slice(0, 6) };
}
