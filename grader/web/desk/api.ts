/** What the desk's page and its server say to each other. All of it is JSON data, and every string is plain text. */
import type { Position } from '../playground/challenge/position.ts';

/** The page posts the argument to `api/NAME`. An error comes back as text, with the status 400, 409 or 500. */
export interface DeskApi {
  overview(request: null): Overview;
  student(request: { readonly id: string }): StudentPage;
  /** The files that were graded. `id`: see `LabWork`. */
  program(request: { readonly lab: string; readonly id: string }): Files;
  adjust(request: AdjustmentEdit): StudentPage;
  undoDismissal(request: DismissalEdit): Overview;
  /** `assessment`, here and below: the `key` of an `AssessmentSummary`. */
  assessment(request: { readonly assessment: string }): AssessmentPage;
  question(request: QuestionAddress): QuestionPage;
  mark(request: MarkEdit): null;
  editRubric(request: RubricEdit): QuestionPage;
  editRow(request: RowEdit): AssessmentPage;
  /** What the student did on the stage. The last one is the run that they handed in, or else their last attempt. */
  attempts(request: AnswerAddress): readonly Attempt[];
  /** An exam's stage after these moves, which have the student's node names. */
  position(request: AnswerAddress & { readonly moves: readonly string[] }): Position;
  run(request: Job): JobResult;
}

export type Files = readonly (readonly [name: string, text: string])[];

/** A file in the results. `href` is relative to the page. */
export interface Download {
  readonly name: string;
  readonly href: string;
  readonly purpose: string;
}

export interface Overview {
  readonly title: string;
  /** Why there is no table, if there is none. */
  readonly problem: string | undefined;
  readonly columns: readonly { readonly title: string; readonly percent: number }[];
  readonly rows: readonly OverviewRow[];
  /** Sentences about the totals. */
  readonly notes: readonly string[];
  readonly labs: readonly LabSummary[];
  readonly assessments: readonly AssessmentSummary[];
  /** The term's table and its exports, and whether they lack a change. */
  readonly downloads: readonly Download[];
  readonly isStale: boolean;
}

export interface OverviewRow {
  readonly id: string;
  readonly name: string;
  readonly aliases: readonly string[];
  /** One for each column: the points out of 100, or a word that says why there are none. */
  readonly cells: readonly (string | number)[];
  readonly total: number | undefined;
  readonly bonus: number | undefined;
  /** `isUrgent`: the student has no grade there until a person decides. */
  readonly flags: readonly { readonly column: string; readonly label: string; readonly isUrgent: boolean }[];
}

export interface LabSummary {
  /** The assignment's: "05", "09B". */
  readonly name: string;
  readonly title: string;
  /** Whether its feedback and exports lack a change. */
  readonly isStale: boolean;
  /** The uploads that count for nobody on the roster, and have not been dismissed. */
  readonly strays: readonly string[];
  /** The adjustments that dismiss an upload. `version` changes whenever `lines` do. */
  readonly dismissals: { readonly lines: readonly Line[]; readonly version: string };
  /** About returning its feedback. */
  readonly advice: string | undefined;
  readonly classPage: string | undefined;
  readonly folder: string;
  readonly downloads: readonly Download[];
}

export interface AssessmentSummary {
  readonly key: string;
  /** "exam 05", "quiz 06 round 2" */
  readonly name: string;
  readonly students: number;
  /** How many of them have no mark yet. */
  readonly incomplete: number;
  /** Why it cannot be marked now. */
  readonly problem: string | undefined;
}

export interface StudentPage {
  readonly id: string;
  readonly name: string;
  readonly total: number | undefined;
  readonly freeDays: number | undefined;
  readonly columns: readonly StudentColumn[];
}

export interface StudentColumn {
  readonly title: string;
  readonly percent: number;
  readonly cell: string | number;
  readonly bonus: number;
  /** Everything that makes the grade differ from the tests' points, and the comments. */
  readonly notes: readonly string[];
  readonly history: readonly { readonly before: string; readonly after: string; readonly why: string }[];
  readonly lab: LabWork | undefined;
  readonly assessment: (AssessmentRow & { readonly key: string }) | undefined;
}

export interface LabWork {
  readonly name: string;
  readonly title: string;
  readonly isStale: boolean;
  /** The student's id on this lab's roster, which may have changed since. */
  readonly id: string | undefined;
  readonly group: string | undefined;
  readonly upload: string | undefined;
  /** This time and `due` are on the course's clock, after any adjustment. */
  readonly submitted: string | undefined;
  readonly due: string | undefined;
  readonly isLate: boolean;
  /** Whether an upload has been chosen or dismissed since the lab was last updated. */
  readonly awaitsRegrade: boolean;
  /** `line`: an adjustment that would settle it. The text then ends where a button for that can go on. */
  readonly concerns: readonly { readonly heading: string; readonly text: string; readonly line: Line | undefined }[];
  /** What the tests gave, before scaling and the late policy. */
  readonly tests: { readonly points: number; readonly of: number; readonly bonus: number } | undefined;
  /** Empty if the graded files were not kept. */
  readonly parts: readonly PartCalculation[];
  /** The address of the report, if it is in the cache. */
  readonly report: string | undefined;
  readonly specification: string;
  readonly similar: readonly SimilarProgram[];
  readonly lines: readonly Line[];
  /** Changes whenever `lines` do. */
  readonly version: string;
  /** The labels of the class's uploads, for an adjustment of that kind. */
  readonly uploads: readonly string[];
}

export interface PartCalculation {
  readonly title: string;
  readonly points: number;
  readonly of: number;
  /** Where the other points went. `rule`: its id, and its anchor in the specification. */
  readonly losses: readonly { readonly points: number; readonly rule?: string; readonly text: string }[];
}

export interface SimilarProgram {
  readonly text: string;
  readonly isNearCopy: boolean;
  /** The other author, if they are in this class. */
  readonly id: string | undefined;
  /** "acceptor.ts:12" in the student's program, and in the other one. */
  readonly places: readonly (readonly [string, string])[];
}

/** The `student` in a line of the kind `upload` that dismisses an upload, because it is from nobody in the class. */
export const NOBODY = 'nobody';

/** A line of the adjustments, as it is written. `student`: an id, a name, a group, * or `NOBODY`. */
export interface Line {
  readonly student: string;
  readonly kind: string;
  readonly value: string;
  readonly reason: string;
}

export interface AdjustmentEdit {
  /** The assignment's name, and the id of the student on whose page the edit was made. */
  readonly lab: string;
  readonly id: string;
  /** See `LabWork`. */
  readonly version: string;
  /** `remove`: an index into the student's lines. */
  readonly change: { readonly add: Line } | { readonly remove: number };
}

/** `version` and `remove` refer to the `dismissals` of a `LabSummary`. */
export interface DismissalEdit extends Pick<AdjustmentEdit, 'lab' | 'version'> {
  readonly change: { readonly remove: number };
}

export interface AssessmentPage extends AssessmentSummary {
  readonly questions: readonly {
    readonly id: string;
    readonly title: string;
    readonly answers: number;
    readonly unmarked: number;
  }[];
  readonly rows: readonly AssessmentRow[];
  /** The files that count for nobody. `href`: the address of its text. */
  readonly rejected: readonly { readonly label: string; readonly why: string; readonly href: string | undefined }[];
  /** If the course file does not count it: the advice on how to do so. */
  readonly uncounted: string | undefined;
  /** Where the feedback is, and whether it lacks a change. */
  readonly folder: string;
  readonly isStale: boolean;
  readonly downloads: readonly Download[];
}

/** A row of marks.csv. */
export interface AssessmentRow {
  readonly id: string;
  readonly name: string;
  /** The total, "missing" or "excused"; '' while the row is incomplete. */
  readonly result: string;
  readonly outOf: string;
  /** The cells of the columns `mark` and `to check`. */
  readonly mark: string;
  readonly toCheck: string;
  readonly remarks: readonly string[];
  readonly answers: readonly (Marking & QuestionLink)[];
  /** Changes whenever the row's marks or the student's answers do. */
  readonly version: string;
}

export interface QuestionLink {
  /** "cause 1" */
  readonly name: string;
  readonly maximum: number;
  /** What the student wrote, unless it is on paper. */
  readonly texts: readonly string[];
  /** The id of the question, and the key of the answer. */
  readonly question: string;
  readonly answer: string;
}

export interface RowEdit {
  readonly assessment: string;
  readonly id: string;
  readonly version: string;
  /** `mark`: a total that replaces the sum, "missing", "excused" or ''. `checked` clears `toCheck`. */
  readonly change: { readonly mark: string } | 'checked';
}

export interface QuestionAddress {
  readonly assessment: string;
  readonly question: string;
}

export interface AnswerAddress extends QuestionAddress {
  /** Its `key`. */
  readonly answer: string;
}

export interface Attempt {
  readonly label: string;
  readonly moves: readonly string[];
}

/** It has no name or id of any student. */
export interface QuestionPage {
  readonly title: string;
  readonly maximum: number;
  /** What was asked, and the model answer. */
  readonly facts: readonly (readonly [term: string, text: string])[];
  readonly rubric: readonly RubricItem[];
  readonly answers: readonly ShownAnswer[];
  /** The id of the next question that has an unmarked answer. */
  readonly next: string | undefined;
}

export interface RubricItem {
  readonly points: number;
  readonly text: string;
}

/** The cells of marks.csv for one answer. `mark` is '' until it is given. */
export interface Marking {
  readonly mark: string;
  readonly comment: string;
}

export interface ShownAnswer extends Marking {
  /** It says nothing about the student, and changes if their answers do. */
  readonly key: string;
  /** Identical answers have the same one. */
  readonly group: string;
  /** For an exam: the student's sentences. */
  readonly texts: readonly string[];
  /** For a quiz: the id that is printed on the sheet, and the address of its key for this question. */
  readonly sheet: { readonly code: string; readonly href: string } | undefined;
}

export interface MarkEdit extends QuestionAddress {
  /** The answers to change, as the page showed them. */
  readonly answers: readonly (Marking & { readonly key: string })[];
  readonly to: Marking;
}

export interface RubricEdit extends QuestionAddress {
  /** As the page showed it. */
  readonly rubric: readonly RubricItem[];
  /** The item to replace or remove, or the rubric's length to add one. */
  readonly index: number;
  readonly item: RubricItem | undefined;
}

/** What the desk can have done. Apart from `feedback`, each is a command that the teacher could also type. */
export type Job =
  | { readonly kind: 'class'; readonly lab: string; readonly allowLower?: boolean }
  | { readonly kind: 'gradebook'; readonly allowLower?: boolean }
  | { readonly kind: 'appeal'; readonly lab: string; readonly id: string }
  | { readonly kind: 'feedback'; readonly assessment: string; readonly allowLower?: boolean };

export interface JobResult {
  /** '' if no command was needed. */
  readonly command: string;
  readonly output: string;
  readonly isOk: boolean;
}

/** A comment may go on after an item's text, so this is the longest that fits. */
export function itemStarting(comment: string, rubric: readonly RubricItem[]): RubricItem | undefined {
  const fitting = rubric.filter(({ text }) => `${comment} `.startsWith(`${text} `));
  return fitting.sort((a, b) => b.text.length - a.text.length)[0];
}

/** The item that has both this mark and the start of this comment. */
export function itemUsedBy({ mark, comment }: Marking, rubric: readonly RubricItem[]): RubricItem | undefined {
  const worth = rubric.filter(({ points }) => mark === String(points));
  return itemStarting(comment, worth);
}
