/** Records the term's grades, and writes its table. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, parse } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import { type Files, hashOfFile, isWithin } from '../../../student/hand-in/files.ts';
import { csvOf } from '../csv.ts';
import { RECORDS, readRecords } from '../records/store.ts';
import { historiesIn } from '../records/traces.ts';
import { replaceFiles, writtenIn } from '../results/own-files.ts';
import { gradeCell } from './grade.ts';
import {
  lossesBetween,
  type RecordPlace,
  recordedAt,
  recordGrades,
  recordPlaceIn,
  refuseLosses,
  wasRecordedAt,
} from './record.ts';
import { resultFolders } from './saved.ts';
import { gradesToRecord, type Term, type TermSource } from './term.ts';
import { exportsFolderOf, termExports } from './term-exports.ts';

/** Where the table goes by default: into a folder with several labs' results, or else next to the first folder. */
export function tablePathOf({ folders, isTyped }: TermSource): string {
  const [first = '', second] = folders;
  const isAboveLabs = !isTyped || (second === undefined && resultFolders(folders).length > 1);
  return join(isAboveLabs ? first : dirname(first), 'gradebook.csv');
}

/** `path`: that of the table. */
export const historyPlaceOf = (path: string): RecordPlace => ({
  folder: dirname(path),
  file: `${parse(path).name}-history.csv`,
});

const filesOf = (term: Term, path: string): Files =>
  new Map([[basename(path), termCsv(term)], ...termExports(term, path)]);

/** Whether the table at this path, or one of its exports, was written before the last change to a grade. */
export function isTableStale(path: string, term: Term): boolean {
  const written = writtenIn(dirname(path));
  return [...filesOf(term, path)].some(([name, content]) => written[name]?.join() !== hashOfFile(content));
}

/**
 * Records the grades, and writes the table and its exports. A file that the teacher has edited moves to edited/. Throws
 * a UsageError, before it writes anything, if it would replace another file or lower a grade without `allowLower`.
 */
export function writeGradebook(path: string, shown: string, term: Term, allowLower = false): void {
  const folder = dirname(path);
  const name = basename(path);
  const place = historyPlaceOf(path);
  if (term.inputs.some((it) => isWithin(path, it)) || !mayWriteTable(name, place))
    throw new UsageError(`${shown} is not a table that \`gradebook\` wrote. Choose another file with --out.`);
  const cells = term.rows.flatMap(({ name, id, aliases, grades }) =>
    term.columns.flatMap(({ id: columnId, title }, nth) => {
      const grade = grades[nth];
      return grade === undefined ? [] : { column: title, columnId, work: { name, id, aliases }, grade };
    }),
  );
  if (!allowLower) {
    // A lab has a record of its own, in which `class` may already have lowered a grade. That record cannot vouch for
    // a grade that it never had, as when the lab has been graded again in a new folder.
    const labs = new Map(
      [...term.classes.keys()].map((out, nth) => [term.columns[nth]?.id, wasRecordedAt(recordPlaceIn(out))]),
    );
    const others = recordedAt(place).filter((it) => !labs.get(it.columnId)?.(it));
    const inLabs = [...term.classes].flatMap(([out, grades]) => lossesBetween(recordedAt(recordPlaceIn(out)), grades));
    refuseLosses([...inLabs, ...lossesBetween(others, cells)]);
  }
  for (const lab of term.labs) replaceFiles(lab.out, recordGrades(recordPlaceIn(lab.out), gradesToRecord(term, lab)));
  const history = recordGrades(place, cells);
  const files = new Map([...history, ...filesOf(term, path)]);
  replaceFiles(folder, files, { removes: (it) => it.startsWith(`${exportsFolderOf(path)}/`) });
}

function mayWriteTable(name: string, { folder, file }: RecordPlace): boolean {
  const { ledgers, written } = readRecords(folder) ?? {};
  if (!existsSync(join(folder, name))) return name !== RECORDS;
  if (ledgers?.[file] !== undefined && written?.[name] !== undefined) return true;
  // After records were given up, only the history next to it shows whose table it is.
  return name.endsWith('.csv') && historiesIn(folder).includes(file);
}

function termCsv({ columns, rows, hasFreeDays }: Term): string {
  const titles = columns.map(({ title, percent }) => `${title} (${percent} %)`);
  const head = ['name', 'id', ...titles, 'total', 'bonus', ...(hasFreeDays ? ['free late days left'] : []), 'notes'];
  const lines = rows.map(({ name, id, grades, total, bonus, freeDays }) => {
    const notes = columns.flatMap(({ title }, nth) =>
      grades[nth]?.notes.length ? `${title.replace(/^lab/, 'Lab')}: ${grades[nth].notes.join(' ')}` : [],
    );
    return [name, id, ...grades.map(gradeCell), total, bonus, ...(hasFreeDays ? [freeDays] : []), notes.join(' ')];
  });
  return csvOf([head, ...lines], true);
}
