/** Turns the submissions of a class into a folder of results. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { tryWriting, Unwritten } from '../../student/hand-in/files.ts';
import { noAdjustments } from './gradebook/adjustments.ts';
import { decisionOf, gradeOf, type Work } from './gradebook/grade.ts';
import {
  type Change,
  lossesBetween,
  recordedAt,
  recordGrades,
  recordPlaceIn,
  refuseLosses,
} from './gradebook/record.ts';
import { noteExtensions } from './gradebook/released.ts';
import { noteRevision } from './gradebook/revisions.ts';
import { savedOf } from './gradebook/saved.ts';
import { type ClassRequest, cachedReport, gradeClass } from './grading/grade-class.ts';
import type { OpenClass } from './open-class.ts';
import { writeDurably } from './records/durable.ts';
import type { Recorded } from './records/records.ts';
import { readRecords } from './records/store.ts';
import { classPage } from './results/class-page.ts';
import { type Exported, exportOf, gradesByHand } from './results/exports.ts';
import { writeFeedback } from './results/feedback.ts';
import { type Changed, withPoints, writeResults } from './results/folder.ts';
import { EARLIER, EDITED } from './results/own-files.ts';
import { type Policy, type Result, withGroupsChecked } from './results/result.ts';
import { keepReview } from './results/review.ts';
import { type Account, accountsOf } from './results/uploads.ts';
import { withheldUntil } from './results/withheld.ts';
import type { Similarity } from './similarity/compare.ts';
import { compareClass } from './similarity/compare-class.ts';

export interface GradedClass extends Changed {
  readonly results: readonly Result[];
  readonly accounts: readonly Account[];
  readonly similarity: Similarity;
  readonly exported: Exported;
  /** Set if the reports must wait: the last minute, on the course's clock, in which someone can hand in. */
  readonly withheldUntil: number | undefined;
  /** Whether files that the teacher edited have been moved to edited/, in this run or an earlier one. */
  readonly hasEdited: boolean;
  /** The same for earlier/, and the feedback for students who have left the class. */
  readonly hasEarlier: boolean;
}

export interface RunRequest extends Omit<ClassRequest, 'policy'>, OpenClass {
  /** Whether recorded grades may be lowered or removed. */
  readonly allowLower?: boolean | undefined;
  /** It decides which reports are withheld, and never affects a grade. */
  readonly now: Date;
  /** Whether to withhold none. */
  readonly fullFeedback?: boolean | undefined;
  /** Called before each student's feedback is written. */
  readonly onFeedback?: (done: number) => void;
}

/**
 * Returns undefined if interrupted. Write errors go to `onUnwritten`, and the results are still returned. Throws a
 * UsageError, and changes no result, if it would lower a grade without `allowLower`.
 */
export async function runClass(request: RunRequest): Promise<GradedClass | undefined> {
  const { lab, assignment, out, terms, adjustments, adjustmentsFile, hasTermIds, graders, signal } = request;
  let isCacheComplete = true;
  const onUnwritten = (error: Unwritten) => {
    isCacheComplete = false;
    request.onUnwritten(error);
  };
  const writing = <T>(write: () => T) => tryWriting(write, request.onUnwritten);
  await writing(() => {
    if (!existsSync(adjustmentsFile)) writeDurably(adjustmentsFile, noAdjustments);
    noteExtensions(request);
  });
  const byHand = gradesByHand(readRecords(out)?.exports, request);
  const recorded = recordedAt(recordPlaceIn(out));
  const completed = (work: Work): Work => ({
    ...work,
    byHand: byHand.get(work.id),
    staleTimes: staleTimesOf(work, recorded),
  });
  const policy: Policy = (work) =>
    gradeOf(completed(work), { ...terms, freeDays: request.freeDays.get(work.id) }, adjustments.get(work.id) ?? []);
  const graded = await gradeClass({ ...request, policy, onUnwritten }).finally(() => graders.close());
  if (graded === undefined) return undefined;
  const works = graded.map(({ work, grade }) => ({ work: completed(work), grade }));
  const grades = works.flatMap((it) => (it.work.isEnrolled ? { ...it, column: `lab ${assignment.name}` } : []));
  if (!request.allowLower) refuseLossesIn(request, lossesBetween(recorded, grades));
  const until = request.fullFeedback ? undefined : withheldUntil(request.now, request);
  const isWithheld = until !== undefined;

  const { results, similarity, text } = await compareClass(request, withGroupsChecked(graded));
  if (signal.aborted) return undefined;
  const accounts = accountsOf(request, results);
  const decisions = new Map([...adjustments].map(([id, own]) => [id, decisionOf(own)]));
  const records = readRecords(out);
  const exported = exportOf(records?.exports, { ...request, results, byHand, decisions });
  const { grading, ...changed } = withPoints(records?.grading, results, request.remembered);
  const { cpuLimit, fullFeedback } = request;
  const options = { ...request.comparisonOptions, cpuLimit, fullFeedback };
  const about = { lab: lab.id, parts: assignment.parts, hasTermIds, platform: request.sheet?.platform, options };

  // No file may show a grade that has not been recorded, and no grade is recorded without its evidence.
  const history = await writing(() => {
    const { students, ...kept } = keepReview(request, results, similarity);
    const work = savedOf({ ...about, ...kept }, works, students);
    return recordGrades(recordPlaceIn(out), grades, { grading, work, exports: exported.history });
  });
  if (history !== undefined) {
    await writing(() => noteRevision(request));
    // After a failed write, the cache may still have the report of an earlier program.
    if (isCacheComplete) await writing(() => writeFeedbackFromCache(request, graded, isWithheld));
    const page = await classPage(lab, results, (it) => (isWithheld ? undefined : cachedReport(out, it)));
    const others = new Map([...history, ...exported.files, ['class.html', page], ['similarity.txt', text]]);
    await writing(() => writeResults(out, { ...request, lab: request.counted, results, accounts, others }));
  }
  return {
    results,
    accounts,
    similarity,
    exported,
    withheldUntil: until,
    ...changed,
    hasEdited: existsSync(join(out, EDITED)),
    hasEarlier: existsSync(join(out, EARLIER)),
  };
}

function writeFeedbackFromCache(request: RunRequest, graded: readonly Result[], isWithheld: boolean): Promise<void> {
  const { out, lab, submissions, onFeedback } = request;
  return writeFeedback(out, lab, graded, (result, nth) => {
    onFeedback?.(nth);
    if (isWithheld) return { report: undefined, program: undefined };
    const report = result.score && cachedReport(out, result);
    if (result.score && !report) throw new Unwritten(out, 'its cache was deleted while it was in use');
    const { found } = submissions[nth] ?? {};
    return { report, program: found?.kind === 'found' ? { files: new Map(found.handIn.files) } : undefined };
  });
}

function refuseLossesIn({ isReplacing }: OpenClass, losses: readonly Change[]): void {
  const hasVanished = isReplacing && losses.some(({ after }) => after?.work.upload === undefined);
  const advice = 'To grade these uploads in addition to the earlier ones, run the command again with --add.';
  refuseLosses(losses, hasVanished ? [advice] : []);
}

function staleTimesOf({ id, upload, isAdded }: Work, recorded: readonly Recorded[]): Work['staleTimes'] {
  if (!isAdded) return undefined;
  const { work, grade } = recorded.find((it) => it.work.id === id) ?? {};
  if (work?.upload === undefined || work.upload === upload) return work?.staleTimes;
  return [work.staleTimes ?? [], work.submitted ?? [], grade?.times ?? []].flat();
}
