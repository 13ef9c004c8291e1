/** What shows that a folder once had records. Without it, lost records would look like a first run. */
import { readdirSync } from 'node:fs';
import { contentAt } from '../../../student/hand-in/files.ts';

/** The hidden folder with the spare copy of the records. */
export const KEPT = '.kept';

export const HISTORY_COLUMNS = ['revision', 'name', 'id', 'column', 'before', 'after', 'why'];

/** Sorted. Empty unless it is a folder that can be read. */
export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

/** The names of the histories that `class` or `gradebook` wrote, if they are still next to their tables. */
export function historiesIn(folder: string): string[] {
  const names = namesIn(folder);
  const tableOf = (name: string) => (name === 'history.csv' ? 'grades.csv' : name.replace(/-history\.csv$/, '.csv'));
  return names
    .filter((name) => isHistoryName(name) && names.includes(tableOf(name)))
    .filter((name) => contentAt(folder, name)?.includes(HISTORY_COLUMNS.join()));
}

export const isHistoryName = (name: string): boolean => /(^|-)history\.csv$/.test(name);

export function hadRecords(folder: string): boolean {
  const names = namesIn(folder);
  const hasQuizOrExam = (names.includes('sheets.html') || names.includes('seating.csv')) && names.includes('key.html');
  return names.includes(KEPT) || hasQuizOrExam || historiesIn(folder).length > 0;
}
