/** Writes a sheet of questions for each student, a key for the examiner, and a file for the marks. */
import { setMaxListeners } from 'node:events';
import { dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Judge } from '../../../grading/judge/api.ts';
import { readOutcome, writeOutcome } from '../../../grading/judge/cache.ts';
import { officialKeyOf, officialSeed } from '../../../grading/judge/lab/official.ts';
import type { JudgeOptions } from '../../../grading/judge/workers/open-judge.ts';
import { codeHash, graderSources } from '../../../grading/loader/cache-key.ts';
import { KEY_FILE } from '../../../grading/loader/course-key.ts';
import { withGiven } from '../../../grading/loader/read-program.ts';
import { type Content, contentAt, shownFrom } from '../../../student/hand-in/files.ts';
import { mutationsOf } from '../../check/mutants.ts';
import { MARKS_FILE } from '../gradebook/marks.ts';
import { defaultCpuLimit, watchCpu } from '../grading/cpu-limit.ts';
import { hashOf, versionOf } from '../grading/version.ts';
import {
  assertSparesInputs,
  destinationOf,
  foldersToLock,
  type OpenUploads,
  openUploads,
  type UploadOptions,
  type Where,
} from '../open-uploads.ts';
import { keepCopy } from '../records/durable.ts';
import { keepEvidence } from '../records/evidence.ts';
import { readRecords, writeRecords } from '../records/store.ts';
import { replaceFiles } from '../results/own-files.ts';
import type { Submission } from '../submissions/submission.ts';
import { teamOf } from '../submissions/team.ts';
import { makeQuiz, quizJudgeOptions } from './make-quiz.ts';
import { writeMarksFile } from './marks-file.ts';
import { type KeptSheet, quizPage, runPath, type Sheet, transcriptForQuestion } from './pages.ts';
import type { Question } from './questions.ts';
import { isFolderFor, optionsFor, rebased, refuseLostSheets } from './quiz-record.ts';

export interface QuizOptions
  extends Pick<UploadOptions, 'submissions' | 'add' | 'part' | 'roster' | 'adjustments' | 'layout' | 'out'> {
  /** Each round has different questions. Default: 1. */
  readonly round?: number | undefined;
  /** Whether sheets of an earlier run may be removed, or made again with another course key. */
  readonly replace?: boolean | undefined;
}

export interface OpenQuiz extends OpenUploads, Pick<QuizOptions, 'replace'> {
  /** "quiz 06", "quiz 06 round 2" */
  readonly name: string;
  /** Where its files go. */
  readonly folder: string;
  /** See `Sheet.folder`. */
  readonly fromCourse: string;
}

/** The quiz's name and folder, and what to lock in order to write it. Throws a UsageError. */
export function quizDestinationOf(lab: Manifest, { out, round = 1, ...options }: QuizOptions, where: Where) {
  const ofClass = destinationOf(lab, options, where);
  const name = `quiz ${ofClass.assignment.name}${round === 1 ? '' : ` round ${round}`}`;
  const folder = resolve(where.cwd, out ?? join(dirname(ofClass.out), name.replaceAll(' ', '-')));
  return { name, folder, locked: [...foldersToLock(ofClass), folder] };
}

/** Finds the programs as `class` last did, with the same roster, batches and adjustments. Throws a UsageError. */
export async function openQuiz(
  lab: Manifest,
  { out, round, replace, ...options }: QuizOptions,
  where: Where,
): Promise<OpenQuiz> {
  const { cwd } = where;
  const { name, folder } = quizDestinationOf(lab, { ...options, out, round }, where);
  const typed = options.add ? undefined : resolve(cwd, options.submissions);
  const opened = await openUploads(lab, options, where, (results) => {
    const earlier = optionsFor(folder, results, typed);
    if (options.add && !earlier.batches?.length)
      throw new UsageError(
        `${shownFrom(cwd, folder)} has no record of earlier uploads to add these to. Name the quiz's folder with ` +
          '--out, or run `quiz` on the earlier uploads first.',
      );
    return earlier;
  });
  assertSparesInputs(opened.inputs, folder, ['sheets', 'runs'], cwd);
  if (!isFolderFor(name, folder))
    throw new UsageError(`${shownFrom(cwd, folder)} contains other files. Choose a new or empty folder with --out.`);
  return { ...opened, name, folder, replace, fromCourse: relative(where.root, folder).replaceAll('\\', '/') };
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

/**
 * Undefined if it was interrupted; the next run then resumes. Throws an `Unwritten`. Throws a UsageError, and changes
 * no sheet, if it needs `replace`.
 */
export async function writeQuiz(request: QuizRequest): Promise<Quiz | undefined> {
  const { submissions, folder, name, assignment, replace, signal } = request;
  const before = readRecords(folder)?.quiz ?? { name, codes: [] };
  const key = hashOf(request.key);
  if (!replace && (before.key ?? key) !== key)
    throw new UsageError(
      `The sheets in ${folder} were made with a different course key, so all of them would change. ` +
        `Put that key in ${KEY_FILE} or LOCKSTEP_KEY, or run the command again with --replace.`,
    );
  writeRecords(folder, { quiz: before }); // this claims a new folder, or fails before the slow part
  const outcomes = await outcomesOf(request);
  if (signal.aborted) return undefined;
  const sheets: Sheet[] = [];
  const skipped: Quiz['skipped'][number][] = [];
  for (const student of submissions) {
    const outcome = outcomes.get(student) ?? '';
    if (typeof outcome === 'string') skipped.push({ student, why: outcome });
    else sheets.push(outcome);
  }
  if (!replace) refuseLostSheets(before, sheets, new Map(skipped.map(({ student, why }) => [student.id, why])));

  const title = `Lab ${assignment.name}: ${assignment.lab.title}`;
  const files = new Map<string, Content>([
    ['sheets.html', await quizPage(title, sheets, 'sheet')],
    ['key.html', await quizPage(title, sheets, 'key')],
  ]);
  for (const sheet of sheets) {
    files.set(`sheets/${sheet.student.folder}.html`, await quizPage(title, [sheet], 'sheet'));
    for (const [nth, question] of sheet.questions.entries())
      files.set(runPath(sheet, nth), Buffer.from(transcriptForQuestion(question)?.base64 ?? '', 'base64'));
  }

  const codes = sheets.map(({ student, code }) => [student.id, code] as const);
  const outdated = before.codes.filter(([, code]) => !sheets.some((it) => it.code === code));
  const replaced = sheets.filter(({ student }) => outdated.some(([id]) => id === student.id));
  // A sheet that was printed must not lose its key.
  const answers = contentAt(folder, 'key.html');
  if (answers !== undefined && outdated.length > 0 && answers.toString() !== files.get('key.html'))
    keepCopy(folder, (nth) => `earlier-key-${nth}.html`, answers);
  const kept = sheets.map(({ student: { name, id, folder: file }, files, questions, code }) =>
    keepEvidence<KeptSheet>(folder, { student: { name, id, folder: file }, files: [...files], questions, code }),
  );
  const without = skipped.flatMap(({ student: { name, id, folder: file, isEnrolled }, why }) =>
    isEnrolled ? { name, id, folder: file, why } : [],
  );
  const options = rebased(request.remembered, request.out, folder);
  const after = { name, codes, key, options, sheets: kept, skipped: without };
  // The marks come first, so that those for an old sheet are never taken for a new one's, even after a crash.
  const enrolled = submissions.filter(({ isEnrolled }) => isEnrolled);
  writeMarksFile(
    join(folder, MARKS_FILE),
    enrolled,
    sheets,
    outdated.map(([id]) => id),
  );
  // Until the old codes are forgotten, a run that resumes still knows which sheets were replaced.
  writeRecords(folder, { quiz: { ...after, codes: [...outdated, ...codes] } });
  replaceFiles(folder, files, { removes: isForOneStudent, keeps: isForOneStudent });
  writeRecords(folder, { quiz: after });
  return { sheets, skipped, replaced };
}

const isForOneStudent = (path: string): boolean => /^(sheets|runs)\//.test(path);

/** With what they import, these decide the questions. The version of a lab does not cover them. */
const QUESTION_MAKERS = ['teacher/class/quiz/make-quiz.ts', 'teacher/check/mutants.ts'];

async function outcomesOf(request: QuizRequest): Promise<Map<Submission, Sheet | string>> {
  const { submissions, jobs, signal } = request;
  setMaxListeners(0, signal);
  const version = hashOf([versionOf(request.assignment.lab), codeHash(graderSources(QUESTION_MAKERS))]);
  const outcomes = new Map<Submission, Sheet | string>();
  const waiting = [...submissions];
  const makeSheets = async () => {
    const judge = await request.openJudge(quizJudgeOptions);
    try {
      for (let student = waiting.shift(); student !== undefined && !signal.aborted; student = waiting.shift()) {
        outcomes.set(student, await sheetFor(student, request, version, judge));
        request.onProgress(outcomes.size);
      }
    } finally {
      waiting.length = 0; // after an error, the other loops stop too
      await judge.close();
    }
  };
  const ended = await Promise.allSettled(Array.from({ length: Math.min(jobs, submissions.length) }, makeSheets));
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
  if (!student.isEnrolled) return student.unconfirmed ?? 'Not on the roster.';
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
  const cacheName = hashOf(student.id).slice(0, 32);
  let questions = readOutcome<readonly Question[]>(folder, cacheName, id);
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
    writeOutcome(folder, cacheName, id, questions);
  }
  if (questions.length === 0) return 'No required part of the program runs well enough to ask about.';
  const printed = JSON.stringify(questions, (field, value) => (field === 'transcript' ? undefined : value));
  return { student, files, questions, folder: request.fromCourse, code: hashOf([student.id, printed]).slice(0, 6) };
}
