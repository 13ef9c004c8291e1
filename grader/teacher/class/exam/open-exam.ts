/** Finds an exam's folder, its record and the lab's flaws, which both setting and marking need. */
import { join, resolve } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { listLabs } from '../../../grading/loader/labs.ts';
import { shownFrom } from '../../../student/hand-in/files.ts';
import { shortLab } from '../../../views/reports/commands.ts';
import { examWorkerCode, hasExam, loadFlaws, type ProvenFlaw } from '../../check/flaws.ts';
import { assignmentOf } from '../../course/assignments.ts';
import { type CourseFile, loadCourseFile } from '../../course/course-file.ts';
import { COURSE_FILE } from '../../course/entries.ts';
import { hashOf } from '../grading/version.ts';
import type { UploadOptions, Where } from '../open-uploads.ts';
import { isFolderFor } from '../quiz/quiz-record.ts';
import type { ExamRecord } from '../records/records.ts';
import { readRecords } from '../records/store.ts';
import { readRoster } from '../roster/read-roster.ts';
import type { Roster } from '../roster/roster.ts';
import { hyphenated } from './deal.ts';

export interface ExamOptions extends Pick<UploadOptions, 'part' | 'roster' | 'layout' | 'out'> {
  /** Default: 1. */
  readonly round?: number | undefined;
  /** Whether to forget the earlier batches of hand-ins. */
  readonly replace?: boolean | undefined;
}

export interface OpenExam extends ExamOptions, Where {
  readonly lab: Manifest;
  readonly course: CourseFile | undefined;
  /** The lab's number, or with `part` the assignment's name: "05", "06A". */
  readonly subject: string;
  /** The ids of the parts whose flaws may be set: those that are assigned, and are not a bonus. */
  readonly parts: readonly string[];
  /** "exam 05", "exam 06A round 2" */
  readonly name: string;
  /** The heading of its pages. */
  readonly title: string;
  readonly folder: string;
  /** Undefined until the exam has been set. */
  readonly record: ExamRecord | undefined;
}

export const examName = (subject: string, round = 1): string =>
  `exam ${subject}${round === 1 ? '' : ` round ${round}`}`;

/** Writes nothing. Throws a UsageError. */
export function openExam(lab: Manifest, options: ExamOptions, where: Where): OpenExam {
  if (!hasExam(lab.id)) {
    const others = listLabs(where.root).flatMap(({ id }) => (hasExam(id) ? shortLab(id) : []));
    throw new UsageError(
      `Lab ${shortLab(lab.id)} has no flaws to set as an exam. ` +
        (others.length > 0 ? `These labs have some: ${others.join(', ')}. ` : 'Nor has any other in this course. ') +
        `For a written quiz, run: npx lockstep quiz ${shortLab(lab.id)} SUBMISSIONS`,
    );
  }
  const course = loadCourseFile(where.root);
  const chosen = options.part !== undefined || !course ? assignmentOf(lab, course, options.part) : undefined;
  const assignments = chosen ? [chosen] : (course?.assignments.filter((it) => it.lab.id === lab.id) ?? []);
  const isAssigned = (id: string) => assignments.some((it) => it.parts?.includes(id) ?? true);
  const parts = lab.parts.filter(({ id, bonus }) => !bonus && isAssigned(id)).map(({ id }) => id);
  const subject = chosen?.name ?? shortLab(lab.id);
  const name = examName(subject, options.round);
  const out = options.out ?? (course && join(course.results, hyphenated(name)));
  if (out === undefined)
    throw new UsageError(
      `There is no ${COURSE_FILE} to say where the results are. Name the exam's folder: --out ../${hyphenated(name)}`,
    );
  const folder = resolve(where.cwd, out);
  const record = readRecords(folder)?.exam;
  if (!isFolderFor(name, folder))
    throw new UsageError(
      record === undefined
        ? `${shownFrom(where.cwd, folder)} contains other files. Choose a new or empty folder with --out.`
        : `${shownFrom(where.cwd, folder)} has ${record.name}, not ${name}. Check the lab, --part, --round and --out.`,
    );
  const title = `${name.replace('exam', 'Exam')}: ${lab.title}`;
  return { ...options, ...where, lab, course, subject, parts, name, title, folder, record };
}

/** `path` is absolute. An exam is sat alone, so groups do not matter. */
export function rosterAt(path: string, { lab, course, cwd }: OpenExam): Roster {
  const assignment = course?.assignments.find((it) => it.lab.id === lab.id) ?? assignmentOf(lab, undefined);
  const roster = readRoster(path, shownFrom(cwd, path), assignment);
  return { ...roster, members: roster.members.map((it) => ({ ...it, group: undefined })) };
}

/** The lab's flaws as they are now, which may not be as they were when the exam was set. */
export interface Material {
  /** By variant. */
  readonly flaws: ReadonlyMap<string, ProvenFlaw>;
  readonly workerCode: string;
  /** Of all that a student is told, and all that decides whether a run wins. */
  readonly hash: string;
}

/** Throws a CourseError. */
export async function loadMaterial(lab: Manifest): Promise<Material> {
  const flaws = await loadFlaws(lab);
  const workerCode = await examWorkerCode(lab);
  const hash = hashOf([workerCode, flaws.map((it) => [it.variant, it.flaw, it.situation, it.guarantee, it.graph])]);
  return { flaws: new Map(flaws.map((it) => [it.variant, it])), workerCode, hash };
}
