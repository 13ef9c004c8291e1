/** Keeps the history of the student's program (`grading/work/history.ts`) in .lockstep/cache/. */
import { join } from 'node:path';
import type { Manifest } from '../grading/course/manifest.ts';
import { readCached, writeCached } from '../grading/judge/cache.ts';
import type { GradeReport } from '../grading/judge/report.ts';
import { ownFilesOf, type Program } from '../grading/loader/program.ts';
import type { ProgramSource } from '../grading/loader/read-program.ts';
import { readText } from '../grading/loader/read-text.ts';
import { skeletonPath } from '../grading/loader/skeletons.ts';
import {
  type Baselines,
  baselinesOf,
  type History,
  historyAfter,
  noHistory,
  withStart,
} from '../grading/work/history.ts';
import type { Texts } from '../grading/work/lab.ts';
import { historyIn, storedHistory } from '../grading/work/stored-history.ts';

/**
 * `record`: the student's own program. `read`: the same, with an early report. `skeleton`: a program that is graded
 * for points, for which nothing is read that a student could have edited. `none`: one of the course's programs.
 */
type HistoryUse = 'record' | 'read' | 'skeleton' | 'none';

export function historyUseOf({ kind }: ProgramSource, isForPoints = false): HistoryUse {
  if (kind === 'handed-in') return isForPoints ? 'skeleton' : 'record';
  return kind === 'folder' ? 'skeleton' : 'none';
}

/** What the views need besides a report, in order to show its lines (`ReportNotes`). */
export function versionsFor(
  root: string,
  lab: Manifest,
  { program, report }: { readonly program: Program; readonly report: GradeReport },
  use: HistoryUse,
): { readonly files: Texts; readonly baselines?: Baselines } {
  const files = ownFilesOf(program);
  const skeleton = use === 'none' ? undefined : skeletonOf(root, lab);
  if (skeleton === undefined) return { files };
  const grading = { report, files, skeleton };
  const history = use === 'skeleton' ? noHistory : readHistory(root, lab);
  if (use === 'record') writeHistory(root, lab, historyAfter(history, grading));
  return { files, baselines: baselinesOf(history, grading) };
}

/** `carried`: the files that `lockstep start` has taken from the earlier lab. */
export function recordStart(root: string, lab: Manifest, carried: Texts): void {
  const skeleton = skeletonOf(root, lab);
  if (skeleton === undefined) return;
  writeHistory(root, lab, withStart(readHistory(root, lab), { ...skeleton, ...carried }, skeleton));
}

/** Undefined if a copy is missing, as in a lab that is still being written. */
function skeletonOf(root: string, { id, handIn }: Manifest): Texts | undefined {
  const skeleton: Record<string, string> = {};
  for (const name of handIn) {
    const copy = readText(join(root, skeletonPath(id, name)));
    if (copy.kind !== 'text') return undefined;
    skeleton[name] = copy.text;
  }
  return skeleton;
}

const nameOf = ({ id }: Manifest): string => `${id}-history`;

const readHistory = (root: string, lab: Manifest): History => historyIn(readCached(root, nameOf(lab)));

/** The file is replaced atomically. If two commands write at once, one grading goes unrecorded. Errors are ignored. */
function writeHistory(root: string, lab: Manifest, history: History): void {
  writeCached(root, nameOf(lab), storedHistory(history));
}
