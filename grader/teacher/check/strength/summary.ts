/**
 * The table of all labs, between two markers. It is derived from each lab's page and trial report, and grades nothing.
 */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { CourseError } from '../../../grading/course/errors.ts';
import { labFolders } from '../../../grading/loader/labs.ts';
import { readText } from '../../../grading/loader/read-text.ts';
import { strengthFile } from './page.ts';
import { isStale, recordedVerdicts } from './staleness.ts';
import { loadTrial, type Trial, trialFile } from './trial.ts';

/** Relative to the root of the course. */
const summaryFile = 'solutions/README.md';

const BEGIN = '<!-- strength: npx lockstep strength -->';
const END = '<!-- end of strength -->';
const HEADS = [
  'lab',
  'first blind trial: wrong programs caught',
  'correct programs accepted',
  'mutants killed',
  'variants caught',
  'false alarms',
  'measured',
];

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

function rowOf(lab: string, trial: Trial | undefined, root: string): string[] {
  const blind =
    trial === undefined
      ? ['no blind trial', '']
      : [link(`${trial.caught} of ${trial.wrong}`, trialFile(lab)), `${trial.accepted} of ${trial.correct}`];
  const page = readText(join(root, strengthFile(lab)));
  if (page.kind !== 'text') return [lab.slice(0, 2), ...blind, 'not measured', '', '', ''];
  return [link(lab.slice(0, 2), strengthFile(lab)), ...blind, ...measuredCells(page.text, lab, root)];
}

function totalOf(trials: readonly Trial[]): string[][] {
  if (trials.length === 0) return [];
  const sum = (key: 'caught' | 'wrong' | 'accepted' | 'correct') => trials.reduce((total, it) => total + it[key], 0);
  return [
    ['all', `**${sum('caught')} of ${sum('wrong')}**`, `**${sum('accepted')} of ${sum('correct')}**`, '', '', '', ''],
  ];
}

/** Path → the summary page with an up-to-date table. Empty if the course has no such page, or no table on it. */
export function summaryPage(root: string): Map<string, string> {
  const file = readText(join(root, summaryFile));
  if (file.kind !== 'text' || !file.text.includes(BEGIN)) return new Map();
  const { text } = file;
  const from = text.indexOf(BEGIN);
  const to = text.indexOf(END);
  if (to < from) throw new CourseError(`${summaryFile} is missing the line that ends the table: ${END}`);
  // A new lab has no row yet, so creating one does not make the table out of date.
  const labs = labFolders(root)
    .map((lab) => ({ lab, trial: loadTrial(lab, root) }))
    .filter(({ lab, trial }) => trial !== undefined || existsSync(join(root, strengthFile(lab))));
  const rows = [
    HEADS,
    HEADS.map(() => '---'),
    ...labs.map(({ lab, trial }) => rowOf(lab, trial, root)),
    ...totalOf(labs.flatMap(({ trial }) => trial ?? [])),
  ];
  const table = rows.map((cells) => `| ${cells.join(' | ')} |\n`).join('');
  return new Map([[summaryFile, `${text.slice(0, from)}${BEGIN}\n${table}${text.slice(to)}`]]);
}
