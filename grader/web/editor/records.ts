/** What the browser keeps about a lab besides its files: ticks, results, the position and the versions that passed. */
import { type Static, Type } from '@sinclair/typebox';
import { partOfStep } from '../../grading/course/lesson-steps.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { type History, historyAfter } from '../../grading/work/history.ts';
import { historyIn, StoredHistory, storedHistory } from '../../grading/work/stored-history.ts';
import { headlineOf } from '../../views/reports/headline.ts';
import type { Files } from '../lab/page-data.ts';
import { type LessonProgress, progressAfter } from '../lab/progress.ts';
import { optional } from '../playground/frame.ts';
import { JudgeReply } from './lab-data.ts';
import { pack, unpack } from './packed.ts';
import { Count, Id, Name, parseAs, ReportPosition, Request, Texts } from './schemas.ts';
import { labKey, type Store } from './store.ts';
import { type LabSummary, readSummary, summaryKey } from './summary.ts';

export const Progress = Type.Unsafe<LessonProgress>(Type.Object({ done: Type.Array(Id), next: Type.Optional(Id) }));

/** A grading: its report, the files that were graded, and `testsIdOf` at the time. */
const SavedResults = Type.Object({ ...JudgeReply.properties, files: Texts, request: Request, tests: Name });
export type SavedResults = Static<typeof SavedResults>;

/** `done`: the steps and parts that these very files passed. `tests`: as above. `at`: ms since 1970. */
export const Passed = Type.Object({ files: Texts, skeleton: Texts, done: Type.Array(Id), tests: Name, at: Count });
export type Passed = Static<typeof Passed>;

/** What was on screen. `step`: a screen of the lesson. `cursor.line` counts from 1. */
const PagePosition = Type.Object({
  step: optional(Id),
  panes: Type.Array(Id),
  cursor: Type.Object({ file: Name, line: Count }),
  report: optional(ReportPosition),
});
export type PagePosition = Static<typeof PagePosition>;

/** Packing larger results would hold up the page. In bytes of JSON. */
const RESULTS_MAX = 20_000_000;

export class Records {
  private readonly store: Store;
  private readonly course: string;
  private readonly lab: string;
  private readonly key: string;

  constructor(store: Store, course: string, lab: string) {
    this.store = store;
    this.course = course;
    this.lab = lab;
    this.key = labKey(course, lab);
  }

  get progress(): LessonProgress {
    return parseAs(Progress, this.store.get(`${this.key} progress`)) ?? { done: [] };
  }

  set progress(progress: LessonProgress) {
    this.store.set(`${this.key} progress`, JSON.stringify(progress));
  }

  get summary(): LabSummary | undefined {
    return readSummary(this.store, this.course, this.lab);
  }

  set summary(summary: LabSummary | undefined) {
    this.store.set(summaryKey(this.course, this.lab), JSON.stringify(summary ?? null));
  }

  /** They are only cached, because grading again brings them back. */
  get results(): SavedResults | undefined {
    const unpacked = unpack(this.store.cached(`${this.key} results`) ?? '', RESULTS_MAX);
    return unpacked.kind === 'text' ? parseAs(SavedResults, unpacked.text) : undefined;
  }

  set results(results: SavedResults | undefined) {
    const json = results && JSON.stringify(results);
    this.store.cache(`${this.key} results`, json !== undefined && json.length <= RESULTS_MAX ? pack(json) : undefined);
  }

  get position(): PagePosition | undefined {
    return parseAs(PagePosition, this.store.cached(`${this.key} position`));
  }

  set position(position: PagePosition) {
    this.store.cache(`${this.key} position`, JSON.stringify(position));
  }

  /** Only cached, so that it never takes room from the code. */
  get history(): History {
    const unpacked = unpack(this.store.cached(`${this.key} history`) ?? '', RESULTS_MAX);
    return historyIn(unpacked.kind === 'text' ? parseAs(StoredHistory, unpacked.text) : undefined);
  }

  set history(history: History) {
    this.store.cache(`${this.key} history`, pack(JSON.stringify(storedHistory(history))));
  }

  /** The last version that passed. Unlike the history, it outlasts a reset and full storage, and is backed up. */
  get passed(): Passed | undefined {
    return parseAs(Passed, this.store.get(`${this.key} passed`));
  }

  /** Records a grading, with the tab's `progress` after it. `skeleton`: the one that the tab's files are based on. */
  keep(results: SavedResults, progress: LessonProgress, summary: LabSummary, skeleton: Files): void {
    const { report, files, request, tests } = results;
    // Any other grading only repeats this tab's ticks, and another tab may have saved newer ones.
    if (request.show === undefined && request.test === undefined) {
      this.progress = progress;
      this.summary = summary;
      const done = passedIn(results, progress);
      this.offerPassed({ files, skeleton, done, tests, at: summary.at }, hasFailure(report));
    }
    this.results = results;
    // To show a run, the page grades the files of its last report again, however old they are.
    if (request.show === undefined) this.history = historyAfter(this.history, { report, files, skeleton });
  }

  /**
   * Keeps a graded version if it passes more than the one that is kept, or as much without a failure. So neither a
   * failed attempt at the next step nor a reset takes its place. Counts under other tests cannot be compared.
   */
  offerPassed(version: Passed, hasFailure: boolean): void {
    if (version.done.length === 0) return;
    const kept = this.passed;
    const gain = version.done.length - (kept?.done.length ?? 0);
    const mayBeAsGood = gain === 0 || version.tests !== kept?.tests;
    if (gain > 0 || (mayBeAsGood && !hasFailure)) this.store.set(`${this.key} passed`, JSON.stringify(version));
  }
}

export const isStep = (id: string): boolean => id !== partOfStep(id);

/** The steps and parts that the graded files pass. None if the grading left out a file, a part or a seed. */
function passedIn({ report, request }: SavedResults, progress: LessonProgress): string[] {
  if (request.part !== undefined || request.seed !== undefined) return [];
  if (report.problems.length > 0 || report.tests.some(({ verdict }) => verdict === 'stopped')) return [];
  // While a later part is half written, a report does not say whether an earlier one is complete.
  const parts = progress.done.filter((id) => !isStep(id));
  return [...progressAfter({ done: parts }, report, []).done];
}

/** Whether a test or an attempt at the next step fails. */
const hasFailure = (report: GradeReport): boolean =>
  headlineOf(report).standing === 'failed' || report.nextSteps?.[0]?.isAttempted === true;

/** `steps`: the ids of the lesson's steps. `required`: those of the parts that the student has to do. */
export function summarise(
  { done, next }: LessonProgress,
  steps: readonly string[],
  required: readonly string[],
  at: number,
): LabSummary {
  const counted = steps.filter((id) => required.includes(partOfStep(id)));
  const isFinished = required.every((id) => done.includes(id));
  const ticked = counted.filter((id) => done.includes(id));
  return { done: ticked.length, of: counted.length, isFinished, next: counted.find((id) => id === next), at };
}
