/** The table of all labs, between two markers. It is derived from each lab's page, and grades nothing. */
import { join, posix } from 'node:path';
import { CourseError } from '../../../grading/course/errors.ts';
import { labFolders } from '../../../grading/loader/labs.ts';
import { readText } from '../../../grading/loader/read-text.ts';
import { strengthFile } from './page.ts';
import { isStale, recordedVerdicts } from './staleness.ts';

/** Relative to the root of the course. */
const summaryFile = 'solutions/README.md';

const BEGIN = '<!-- strength: npx lockstep strength -->';
const END = '<!-- end of strength -->';
const HEADS = ['lab', 'mutants killed', 'variants caught', 'false alarms', 'measured'];

const link = (text: string, path: string) => `[${text}](${posix.relative(posix.dirname(summaryFile), path)})`;

/** The last four cells, read back from what `renderPage` wrote. */
function measuredCells(page: string, lab: string, root: string): string[] {
  const mark = isStale(page, recordedVerdicts(lab, root)) ? ' (stale)' : '';
  const read = (pattern: RegExp) => {
    const found = pattern.exec(page);
    if (found === null) throw new CourseError(`${strengthFile(lab)} has no row that matches ${pattern.source}.`);
    return found.slice(1);
  };
  const [score, mutants] = read(/\| \*\*([\d.]+ %)\*\*: \d+ of (\d+)/);
  const [variants] = read(/variants caught \| (\d+ of \d+)/);
  const [alarms, programs] = read(/false alarms \| ([\d,]+ in [\d,]+ runs?) of (\d+)/);
  const [when] = read(/^Measured on (\S+(?: at commit \S+)?)/m);
  return [`${score} of ${mutants}`, `${variants}`, `${alarms} of ${programs} programs`, `${when}${mark}`];
}

/** None for a lab that was never measured, so creating a lab does not make the table out of date. */
function rowsOf(lab: string, root: string): string[][] {
  const page = readText(join(root, strengthFile(lab)));
  return page.kind === 'text'
    ? [[link(lab.slice(0, 2), strengthFile(lab)), ...measuredCells(page.text, lab, root)]]
    : [];
}

/** Path → the summary page with an up-to-date table. Empty if the course has no such page, or no table on it. */
export function summaryPage(root: string): Map<string, string> {
  const file = readText(join(root, summaryFile));
  if (file.kind !== 'text' || !file.text.includes(BEGIN)) return new Map();
  const { text } = file;
  const from = text.indexOf(BEGIN);
  const to = text.indexOf(END);
  if (to < from) throw new CourseError(`${summaryFile} is missing the line that ends the table: ${END}`);
  const rows = [HEADS, HEADS.map(() => '---'), ...labFolders(root).flatMap((lab) => rowsOf(lab, root))];
  const table = rows.map((cells) => `| ${cells.join(' | ')} |\n`).join('');
  return new Map([[summaryFile, `${text.slice(0, from)}${BEGIN}\n${table}${text.slice(to)}`]]);
}
