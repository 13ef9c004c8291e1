/** Turns the submissions of a class into a folder of results. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { tryWriting, writeFile } from './files.ts';
import { noAdjustments } from './gradebook/adjustments.ts';
import { decisionOf, gradeOf } from './gradebook/grade.ts';
import { saveWork } from './gradebook/term.ts';
import { type ClassRequest, cachedReport, gradeClass } from './grading/grade-class.ts';
import type { OpenClass } from './open-class.ts';
import { classPage } from './results/class-page.ts';
import { type Exported, exportOf, gradesByHand } from './results/exports.ts';
import { type Changed, notePoints, writeResults } from './results/folder.ts';
import { EDITED, replaceFiles } from './results/own-files.ts';
import { type Policy, type Result, withGroupsChecked } from './results/result.ts';
import type { Similarity } from './similarity/compare.ts';
import { compareClass } from './similarity/compare-class.ts';

export interface GradedClass extends Changed {
  readonly results: readonly Result[];
  readonly similarity: Similarity;
  /** Undefined if it could not be written. */
  readonly exported: Exported | undefined;
  /** Whether files that the teacher edited have been moved to edited/, in this run or an earlier one. */
  readonly hasEdited: boolean;
}

/** Returns undefined if interrupted. Write errors go to `onUnwritten`, and the results are still returned. */
export async function runClass(request: Omit<ClassRequest, 'policy'> & OpenClass): Promise<GradedClass | undefined> {
  const { lab, parts, out, terms, adjustments, adjustmentsFile, graders, signal, onUnwritten } = request;
  const writing = <T>(write: () => T) => tryWriting(write, onUnwritten);
  if (!existsSync(adjustmentsFile)) await writing(() => writeFile(adjustmentsFile, noAdjustments));
  const byHand = gradesByHand(out, request);
  const policy: Policy = (work) =>
    gradeOf({ ...work, byHand: byHand.get(work.id) }, terms, adjustments.get(work.id) ?? []);
  const graded = await gradeClass({ ...request, policy }).finally(() => graders.close());
  if (graded === undefined) return undefined;
  const { results, similarity, text } = await compareClass(request, withGroupsChecked(graded));
  if (signal.aborted) return undefined;
  const changed = await writing(() => notePoints(out, results));
  const decisions = new Map([...adjustments].map(([id, own]) => [id, decisionOf(own)]));
  const exported = await writing(() => exportOf(out, { ...request, results, byHand, decisions }));
  if (exported)
    await writing(() => writeResults(out, { ...request, lab: request.counted, results, exports: exported.files }));
  const hasTermIds = request.roster?.hasTermIds ?? request.platform !== 'moodle';
  const works = results.map(({ work, grade }) => ({ work: { ...work, byHand: byHand.get(work.id) }, grade }));
  await writing(() => saveWork(out, { lab: lab.id, parts, hasTermIds }, works));
  const page = await classPage(lab, results, (student) => cachedReport(out, student));
  await writing(() => replaceFiles(out, 'page', new Map([['class.html', page]])));
  await writing(() => replaceFiles(out, 'similarity', new Map([['similarity.txt', text]])));
  return {
    results,
    similarity,
    exported,
    before: undefined,
    isNew: false,
    ...changed,
    hasEdited: existsSync(join(out, EDITED)),
  };
}
