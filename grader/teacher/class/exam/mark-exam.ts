/**
 * Marks the runs in all batches of hand-ins, keeps the answers for the desk, and writes the table of marks. Whose exam
 * is what comes from the folder's record, so marking needs neither the course key nor the roster.
 */
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { harmless } from '../../../engine/trace/text.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import { shownFrom } from '../../../student/hand-in/files.ts';
import { csvOf, readTable } from '../csv.ts';
import { MARKS_FILE } from '../gradebook/marks.ts';
import { assertSparesInputs } from '../open-uploads.ts';
import { writeDurably } from '../records/durable.ts';
import type { ExamBatch, ExamRecord } from '../records/records.ts';
import { writeRecords } from '../records/store.ts';
import { replaceFiles } from '../results/own-files.ts';
import { type AcceptedFile, checkFile, type RejectedFile } from './hand-ins.ts';
import { withIdenticalCauses } from './identical.ts';
import { keepAnswers } from './kept-answers.ts';
import { type MarkedExam, markAnswers } from './mark-answers.ts';
import { fillMarks, type MarksTable } from './marks-table.ts';
import { loadMaterial, type OpenExam, rosterAt } from './open-exam.ts';
import { readFiles } from './read-files.ts';

export interface Marking extends Pick<MarksTable, 'exams' | 'pending'> {
  readonly rejected: readonly RejectedFile[];
  /** The batches, as the user knows them. */
  readonly sources: readonly string[];
}

/** `handIns`: the path as the user typed it. Throws a UsageError, before it writes anything, or an `Unwritten`. */
export async function markExam(opened: OpenExam, handIns: string): Promise<Marking> {
  const { record, folder, cwd } = opened;
  if (record === undefined)
    throw new UsageError(
      `No exam has been set in ${shownFrom(cwd, folder)}. To mark one, use the same --part, --round and --out as ` +
        'when you set it. To set one, leave out the hand-ins.',
    );
  assertSparesInputs([resolve(cwd, handIns)], folder, [], cwd);
  const typed = relative(folder, resolve(cwd, handIns));
  const batches = batchesWith(typed, record, opened);
  const sources: string[] = [];
  let files: (AcceptedFile | RejectedFile)[] = [];
  for (const batch of batches) {
    const path = resolve(folder, batch.path);
    const shown = shownFrom(cwd, path);
    const roster = batch.roster ? rosterAt(resolve(folder, batch.roster), opened) : undefined;
    const received = await readFiles({ path, shown, layout: batch.layout }, record.exams, roster);
    const checked = received.map((it) => checkFile(it, record));
    if (batch.path === typed) assertHasHandIns(checked, shown, record);
    sources.push(shown);
    files = files.concat(checked);
  }

  const rejected = files.filter((it) => it.kind === 'rejected');
  const material = await loadMaterial(opened.lab);
  const all = withIdenticalCauses(record.exams.map((exam) => markAnswers(exam, files, record, material)));
  const marksFile = join(folder, MARKS_FILE);
  const existing = existsSync(marksFile) ? readTable(marksFile, shownFrom(cwd, marksFile)) : undefined;
  const { rows, marked, exams, pending } = fillMarks(existing, all.sort(byVersionAndName), record.marked);
  const found = keepAnswers(folder, all, files);
  const answers = record.answers?.at(-1) === found ? record.answers : [...(record.answers ?? []), found];
  // The table comes after the batches and the answers, so that no mark is ever without its evidence.
  writeRecords(folder, { exam: { ...record, batches, answers } });
  const isOldPage = (path: string) => path === 'marking.html'; // version 1.0 wrote it, and it would now be out of date
  replaceFiles(folder, new Map(), { removes: isOldPage, keeps: isOldPage });
  // If it stops between these two, the next run takes the new marks for the examiner's, and asks for a check.
  writeDurably(marksFile, csvOf(rows, true, existing?.delimiter));
  writeRecords(folder, { exam: { ...record, batches, answers, marked } });
  return { exams, pending, rejected, sources };
}

const byVersionAndName = (a: MarkedExam, b: MarkedExam): number =>
  a.version - b.version || (a.exam.file.toLowerCase() < b.exam.file.toLowerCase() ? -1 : 1);

function batchesWith(path: string, record: ExamRecord, opened: OpenExam): ExamBatch[] {
  const { folder, cwd } = opened;
  const earlier = opened.replace ? [] : record.batches;
  const same = earlier.find((it) => it.path === path);
  const gone = earlier.find((it) => it !== same && !existsSync(resolve(folder, it.path)));
  if (gone !== undefined)
    throw new UsageError(
      `The last run also read the hand-ins in ${shownFrom(cwd, resolve(folder, gone.path))}, which is gone. ` +
        'Put it back, or add --replace if these hand-ins take the place of all earlier ones.',
    );
  const roster = opened.roster ? relative(folder, resolve(cwd, opened.roster)) : same?.roster;
  const batch = { path, roster, layout: opened.layout ?? same?.layout };
  return same === undefined ? [...earlier, batch] : earlier.map((it) => (it === same ? batch : it));
}

const EXAMPLES_MAX = 5;

function assertHasHandIns(files: readonly (AcceptedFile | RejectedFile)[], shown: string, { name }: ExamRecord): void {
  const rejected = files.filter((it) => it.kind === 'rejected');
  if (rejected.length < files.length) return;
  throw new UsageError(
    [
      `Nothing was changed, because no file in ${shown} counts for ${name}. Check the path, the lab and --round.`,
      ...rejected.slice(0, EXAMPLES_MAX).map(({ label, why }) => harmless(`  ${label}: ${why}`)),
    ].join('\n'),
  );
}
