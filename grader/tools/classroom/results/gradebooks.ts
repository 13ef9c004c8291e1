/**
 * The points of a class as CSV, one row per result, in order. Bonus points are separate from the lab's 100. A student
 * without a grade never gets a 0: the cell is empty, or the row is left out.
 */
import { stringify } from 'csv-stringify/sync';
import type { Manifest } from '#grading';
import { scoreWords, shortLab } from '#views';
import { concerns, openPoints, type Result } from './result.ts';

type Cell = string | number | undefined;

/** A spreadsheet would evaluate a name that starts with = + - or @, so such a name is prefixed with '. */
const csvOf = (rows: readonly (readonly Cell[])[], bom = false): string =>
  stringify([...rows], { escape_formulas: true, record_delimiter: 'windows', bom });

export const concernWords = (result: Result): string[] => [
  ...new Set(result.concerns.map(({ kind }) => concerns[kind][0])),
];

/** For a spreadsheet: with a byte order mark, without which Excel garbles names. */
export function gradesCsv({ parts }: Manifest, results: readonly Result[]): string {
  const head = [
    'name',
    'id',
    'points',
    'bonus',
    ...parts.map(({ id }) => `part ${id}`),
    'not established',
    'late',
    'review',
  ];
  const rows = results.map((result) => {
    const { name, id, score, isLate } = result;
    const points = [score?.points, score?.bonus, ...parts.map((_, place) => score?.parts[place]?.points)];
    return [name, id, ...points, score && openPoints(score), isLate ? 'late' : '', concernWords(result).join(', ')];
  });
  return csvOf([head, ...rows], true);
}

/** For Grades → Import. The bonus is an assignment with 0 possible points, which is Canvas's form of extra credit. */
export function canvasCsv(lab: Manifest, results: readonly Result[]): string {
  const withBonus = (cells: Cell[], bonus: Cell) => (lab.parts.some((part) => part.bonus) ? [...cells, bonus] : cells);
  const title = `Lab ${shortLab(lab.id)}`;
  return csvOf([
    withBonus(['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section', title], `${title} bonus`),
    withBonus(['Points Possible', '', '', '', '', 100], 0),
    ...results.flatMap(({ name, id, score }) =>
      score ? [withBonus([name, id, '', '', '', score.points], score.bonus)] : [],
    ),
  ]);
}

/**
 * For "Upload grading worksheet", in English. Moodle skips a grade above the maximum, so only the comment has the
 * bonus.
 */
export function moodleCsv(results: readonly Result[]): string {
  const rows = results.flatMap(({ name, id, score }) =>
    // PHP treats a backslash before a quote as an escape.
    score ? [[`Participant ${id}`, name.replaceAll('\\', ''), score.points, '', `${scoreWords(score)}.`]] : [],
  );
  return csvOf([['Identifier', 'Full name', 'Grade', 'Last modified (grade)', 'Feedback comments'], ...rows]);
}
