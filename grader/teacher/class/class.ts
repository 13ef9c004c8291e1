/** Turns the submissions of a class into a folder of results. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { tryWriting, type Unwritten, writeFile } from '../../student/hand-in/files.ts';
import { noAdjustments } from './gradebook/adjustments.ts';
import { decisionOf, gradeOf, type Work } from './gradebook/grade.ts';
import {
  type Change,
  lossesBetween,
  type Recorded,
  record,
  recordedAt,
  recordOf,
  refuseLosses,
} from './gradebook/record.ts';
import { noteExtensions } from './gradebook/released.ts';
import { saveWork } from './gradebook/saved.ts';
import { type ClassRequest, cachedReport, gradeClass } from './grading/grade-class.ts';
import type { OpenClass } from './open-class.ts';
import { classPage } from './results/class-page.ts';
import { type Exported, exportOf, gradesByHand } from './results/exports.ts';
import { writeFeedback } from './results/feedback.ts';
import { type Changed, notePoints, writeResults } from './results/folder.ts';
import { EDITED, replaceFiles } from './results/own-files.ts';
import { type Policy, type Result, withGroupsChecked } from './results/result.ts';
import { type Account, accountsOf } from './results/uploads.ts';
import type { Similarity } from './similarity/compare.ts';
import { compareClass } from './similarity/compare-class.ts';

export interface GradedClass extends Changed {
  readonly results: readonly Result[];
  readonly accounts: readonly Account[];
  readonly similarity: Similarity;
  /** Undefined if it could not be written. */
  readonly exported: Exported | undefined;
  /** Whether files that the teacher edited have been moved to edited/, in this run or an earlier one. */
  readonly hasEdited: boolean;
}

export interface RunRequest extends Omit<ClassRequest, 'policy'>, OpenClass {
  /** Whether recorded grades may be lowered or removed. */
  readonly allowLower?: boolean | undefined;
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
    if (!existsSync(adjustmentsFile)) writeFile(adjustmentsFile, noAdjustments);
    noteExtensions(request);
  });
  const byHand = gradesByHand(out, request);
  const recorded = recordedAt(recordOf(out));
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

  // After a failed write, the cache may still have the report of an earlier program.
  for (const [nth, result] of isCacheComplete ? graded.entries() : []) {
    request.onFeedback?.(nth);
    const { found } = request.submissions[nth] ?? {};
    const program = found?.kind === 'found' ? { files: new Map(found.handIn.files) } : undefined;
    await writing(() => writeFeedback(out, lab, result, result.score && cachedReport(out, result), program));
  }
  const { results, similarity, text } = await compareClass(request, withGroupsChecked(graded));
  if (signal.aborted) return undefined;
  await writing(() => record(recordOf(out), grades));
  const changed = await writing(() => notePoints(out, results, request.remembered));
  await writing(() => saveWork(out, { lab: lab.id, parts: assignment.parts, hasTermIds }, works));
  const accounts = accountsOf(request, results);
  const decisions = new Map([...adjustments].map(([id, own]) => [id, decisionOf(own)]));
  const exported = await writing(() => exportOf(out, { ...request, results, byHand, decisions }));
  if (exported) {
    const all = { ...request, lab: request.counted, results, accounts, exports: exported.files };
    await writing(() => writeResults(out, all));
  }
  const page = await classPage(lab, results, (student) => cachedReport(out, student));
  await writing(() => replaceFiles(out, 'page', new Map([['class.html', page]])));
  await writing(() => replaceFiles(out, 'similarity', new Map([['similarity.txt', text]])));
  return {
    results,
    accounts,
    similarity,
    exported,
    before: undefined,
    isNew: false,
    ...changed,
    hasEdited: existsSync(join(out, EDITED)),
  };
}

function refuseLossesIn({ isReplacing }: OpenClass, losses: readonly Change[]): void {
  const hasVanished = isReplacing && losses.some(({ after }) => after?.work.upload === undefined);
  const advice = 'To grade these uploads in addition to the earlier ones, run the command again with --add.';
  refuseLosses(losses, hasVanished ? [advice] : []);
}

function staleTimesOf({ id, upload, isAdded }: Work, recorded: readonly Recorded[]): Work['staleTimes'] {
  const { work, grade } = (isAdded && recorded.find((it) => it.work.id === id)) || {};
  if (work?.upload === undefined || work.upload === upload) return work?.staleTimes;
  return [work.staleTimes ?? [], work.submitted ?? [], grade?.times ?? []].flat();
}
