/** What a quiz's folder records, so that a later run cannot take away a sheet that may have been printed. */
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import { plural } from '../../../views/reports/style.ts';
import type { QuizRecord, Remembered } from '../records/records.ts';
import { readRecords } from '../records/store.ts';
import { rememberedIn } from '../results/folder.ts';
import { isUnused } from '../results/own-files.ts';
import type { Sheet } from './pages.ts';

/** Whether the folder is new, or has this quiz or exam, or has lost its records and been recovered. */
export function isFolderFor(name: string, folder: string): boolean {
  const records = readRecords(folder);
  if (records === undefined) return isUnused(folder);
  const present = records.quiz ?? records.exam;
  if (present !== undefined) return present.name === name;
  return !records.grading && !records.extensions && !records.written;
}

/** The same options, with paths that are relative to another folder. */
export function rebased(options: Remembered, from: string, to: string): Remembered {
  const moved = (path: string) => relative(to, resolve(from, path));
  return {
    ...options,
    batches: options.batches?.map((it) => ({ ...it, path: moved(it.path) })),
    roster: options.roster && moved(options.roster),
    adjustments: options.adjustments && moved(options.adjustments),
  };
}

/**
 * The options of the last run of `class` in `out`, with the batches that only the quiz in `folder` has read. Without
 * such a run, those of the last quiz. `typed`: the absolute path of the uploads, unless they are to be added.
 */
export function optionsFor(folder: string, out: string, typed: string | undefined): Remembered {
  const ofClass = rememberedIn(out);
  const ofQuiz = rebased(readRecords(folder)?.quiz?.options ?? {}, folder, out);
  // If a batch is gone, `refuseLostSheets` names those who were in it.
  const own = (ofQuiz.batches ?? []).filter(({ path }) => existsSync(resolve(out, path)));
  const graded = ofClass.batches;
  if (graded === undefined) return { ...ofQuiz, batches: own };
  const added = own.filter(({ path }) => !graded.some((it) => it.path === path));
  if (own.length === 0 || own[0]?.path === graded[0]?.path) return { ...ofClass, batches: [...graded, ...added] };
  // The two have read different downloads.
  return graded.some(({ path }) => resolve(out, path) === typed) ? ofClass : { ...ofClass, batches: own };
}

/** Throws a UsageError if a student who had a sheet would have none. `whyNot`: student id → a sentence. */
export function refuseLostSheets(
  { codes }: QuizRecord,
  sheets: readonly Sheet[],
  whyNot: ReadonlyMap<string, string>,
): void {
  const lost = new Set(codes.map(([id]) => id));
  for (const { student } of sheets) lost.delete(student.id);
  if (lost.size === 0) return;
  throw new UsageError(
    [
      `Nothing was changed, because this would remove ${plural(lost.size, 'sheet')} that an earlier run made:`,
      ...[...lost].map((id) => `  ${id}: ${whyNot.get(id) ?? 'Not among these uploads.'}`),
      'To make sheets for these uploads in addition to the earlier ones, run the command again with --add.',
      'If you want these changes, run it again with --replace. The old sheets then move to earlier/.',
    ].join('\n'),
  );
}
