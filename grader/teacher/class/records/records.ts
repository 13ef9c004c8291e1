/** What the records of a folder contain. Before you change a shape, see `VERSION` in `format.ts`. */
import type { NodeId } from '#contract';
import type { Flaw } from '../../../grading/course/playground.ts';
import type { RubricItem } from '../../../web/desk/api.ts';
import type { NodeNumbers } from '../../../web/exam/renaming.ts';
import type { Time } from '../../course/time.ts';
import type { Cell } from '../csv.ts';
import type { When } from '../gradebook/adjustments.ts';
import type { ByHand, Grade, Work } from '../gradebook/grade.ts';
import type { Seeds } from '../grading/seeds.ts';
import type { Concern } from '../results/result.ts';
import type { Points } from '../results/tables.ts';
import type { Mark, Member, Sheet } from '../roster/roster.ts';
import type { Source } from '../submissions/batch.ts';

/** JSON data. A folder has only the parts that its commands have written. */
export interface Records {
  /** The grades and their history, by the name of the CSV file that shows that history. */
  readonly ledgers?: Readonly<Record<string, Ledger>> | undefined;
  /** These three are in a lab's folder of results. */
  readonly grading?: Grading | undefined;
  readonly work?: Saved | undefined;
  readonly exports?: ExportHistory | undefined;
  /** In the course's folder of results. */
  readonly extensions?: SeenExtensions | undefined;
  /** Also there: the relative path of a lab's folder → the length of its history after the last run of `class`. */
  readonly revisions?: Readonly<Record<string, number>> | undefined;
  readonly quiz?: QuizRecord | undefined;
  readonly exam?: ExamRecord | undefined;
  /** In the folder of a quiz or an exam: by the id of a question, if the examiner has changed its rubric. */
  readonly rubrics?: Readonly<Record<string, readonly RubricItem[]>> | undefined;
  readonly written?: Written | undefined;
}

export interface Recorded {
  /** "lab 05", "exam" */
  readonly column: string;
  /** For a record with several columns. It outlasts the title, which changes when a lab is split. */
  readonly columnId?: string;
  readonly work: Pick<Work, 'name' | 'id' | 'aliases'> & Partial<Work>;
  readonly grade: Grade;
}

export interface Ledger {
  readonly grades: readonly Recorded[];
  /** The rows for each run that changed a grade. */
  readonly history: readonly (readonly Cell[][])[];
}

/** The options of `class` that a later run must not lose by omitting them. Paths are relative to the results. */
export interface Remembered {
  /** Oldest first. */
  readonly batches?: readonly Omit<Source, 'shown'>[] | undefined;
  readonly roster?: string | undefined;
  /** The hashes of the worksheets that were next to the export. Only a new one can compete with `roster`. */
  readonly seen?: readonly string[] | undefined;
  readonly adjustments?: string | undefined;
  readonly due?: Time | undefined;
}

/** How a lab's class was graded. */
export interface Grading extends Remembered, Seeds {
  readonly lab: string;
  /** The hash of the course key. */
  readonly key: string;
  /** The points from the last run, and from the most recent run before it whose points differed. */
  readonly last?: Points;
  readonly before?: Points | undefined;
}

/** Each student's work, from which `gradebook` works the grades out again. Version 1.0 saved no optional field. */
export interface Saved {
  readonly lab: string;
  readonly parts: readonly string[] | undefined;
  /** See `Roster`. */
  readonly hasTermIds: boolean;
  readonly students: readonly SavedStudent[];
  /** The hash of a `ClassReview`; see `evidence.ts`. */
  readonly review?: string | undefined;
  /** The entries that could not be read as uploads. */
  readonly skipped?: readonly string[] | undefined;
  /** The paths of the uploads that the adjustments gave to nobody, as `class` last read them. */
  readonly dismissed?: readonly string[] | undefined;
  /** The names of those whose feedback is not in the platform's archive, if there is one. */
  readonly unreturned?: readonly string[] | undefined;
  /** Where the grades are to be imported. */
  readonly platform?: Sheet['platform'] | undefined;
  readonly options?: RunOptions | undefined;
}

export interface SavedStudent {
  readonly work: Work;
  /** The result of `gradeHash` for the grade in the student's feedback and in the exports. */
  readonly told: string;
  /** The hash of a `GradedProgram`. */
  readonly program?: string | undefined;
  /** The value of the student's adjustment of the kind `upload`, as `class` last read it. */
  readonly claim?: string | undefined;
  /** The kinds of those in `StudentReview`. */
  readonly concerns?: readonly Concern['kind'][] | undefined;
  /** See `Entry.keys`. */
  readonly canvasKeys?: readonly string[] | undefined;
}

/** The options of the last run of `class` that a later run does not remember. The desk passes them again. */
export interface RunOptions {
  /** Relative to the results. */
  readonly earlier?: readonly string[] | undefined;
  readonly released?: readonly string[] | undefined;
  readonly cpuLimit?: number | undefined;
  readonly fullFeedback?: boolean | undefined;
}

export interface ExportedRow {
  /** Every mark that an export has held, oldest first. */
  readonly sent: readonly Mark[];
  /** The places in `sent` of the marks that the platform may have now. -1: none, or another one. */
  readonly possible: readonly number[];
  readonly byHand?: ByHand | undefined;
  /** The result of `decisionOf` at the last export. */
  readonly decision: string;
  /** The grade that the last fresh roster showed, if any. Records from 1.0 lack it. */
  readonly lastSeen?: string | undefined;
}

export interface ExportHistory {
  /** A hash of the roster's grades and comments, to tell when a fresh one has been downloaded. */
  readonly roster: string;
  /** By student id. */
  readonly rows: readonly (readonly [string, ExportedRow])[];
}

export interface Extension {
  readonly assignment: string;
  readonly when: When;
}

/** Every extension that `class` has seen, wherever it wrote its results. */
export interface SeenExtensions {
  /** By the path of the file of adjustments, relative to the course's results. They stay if the file is removed. */
  readonly files: Record<string, readonly Extension[]>;
  /** The latest that a roster has shown, by assignment and student. */
  readonly rosters: Record<string, Extension>;
  /** By assignment: the path of Moodle's worksheet, and a participant number that is on no other assignment's. */
  readonly worksheets: Record<string, { readonly path: string; readonly participant: string | undefined }>;
}

export interface QuizRecord {
  readonly name: string;
  /** The sheets in the folder. While they are being replaced, it has both the old and the new ones. */
  readonly codes: readonly (readonly [student: string, code: string])[];
  /** The hash of the course key. */
  readonly key?: string;
  /** Paths are relative to the quiz's folder. */
  readonly options?: Remembered;
  /** The hashes of the current `KeptSheet`s, in the order in which they are printed. */
  readonly sheets?: readonly string[];
  /** The students on the roster who have no sheet. `folder`: see `Submission`. */
  readonly skipped?: readonly (Pick<Member, 'name' | 'id'> & { readonly folder: string; readonly why: string })[];
}

/** An exam as it was set, and what has been marked. Paths are relative to its folder. */
export interface ExamRecord {
  readonly name: string;
  /** The hash of the `Material` that it was first set with. */
  readonly material: string;
  readonly versions: readonly (readonly RecordedFlaw[])[];
  /** Only ever added to. */
  readonly exams: readonly StudentExam[];
  /** Undefined for the course's own. */
  readonly roster?: string | undefined;
  /** Oldest first. */
  readonly batches: readonly ExamBatch[];
  readonly marked: readonly MarkedRow[];
  /** The hashes of the `ExamAnswers` of each marking that found something new. The last one counts. */
  readonly answers?: readonly string[] | undefined;
}

export interface RecordedFlaw extends Pick<Flaw, 'variant' | 'flaw' | 'guarantee' | 'cause'> {
  readonly nodes: readonly NodeId[];
  readonly fewestMoves: number;
}

export interface StudentExam extends Pick<Member, 'name' | 'id' | 'aliases'> {
  /** From 1. It decides the version. */
  readonly seat: number;
  readonly numbers: NodeNumbers;
  /** See `HandIn`. */
  readonly code: string;
  /** The name of the student's file, without its extension. */
  readonly file: string;
}

export interface ExamBatch extends Omit<Source, 'shown'> {
  readonly roster?: string | undefined;
}

/** A hash of a student's answers when they were last marked, and the marks that Lockstep gave. */
export interface MarkedRow {
  readonly id: string;
  readonly hash: string;
  readonly cells: readonly string[];
}

/**
 * Path → the hashes that a file may have if it is unchanged since Lockstep wrote it. There are two while it is being
 * replaced, and null stands for no file.
 */
export type Written = Readonly<Record<string, readonly (string | null)[]>>;
