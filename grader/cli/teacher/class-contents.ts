/** Describes the files that `class` has written, and what to do with each. */

import type { GradedClass } from '../../teacher/class/class.ts';
import type { OpenClass } from '../../teacher/class/open-class.ts';
import { RECORDS } from '../../teacher/class/records/store.ts';
import { unreturnedAmong, unreturnedWords } from '../../teacher/class/results/feedback.ts';
import type { Result } from '../../teacher/class/results/result.ts';
import { countUnmatched, enrolledIn } from '../../teacher/class/results/roll.ts';
import { plural } from '../../views/reports/style.ts';

type Line = readonly [name: string, words: string];

export function contentsOf(graded: GradedClass, opened: OpenClass): Line[] {
  const { results, similarity, hasEdited, hasEarlier } = graded;
  const { pairs, published, earlier } = similarity;
  const alike =
    `${plural(pairs.length, 'pair')} of similar programs, ${published.length} similar to a program in solutions/` +
    `${opened.comparison.programs.length === 0 ? '' : `, ${earlier.length} to one from an earlier term`}`;
  return [
    ['review.txt', reviewWords(results)],
    ['similarity.txt', alike],
    ['grades.csv', 'the grades, for a spreadsheet; junit.xml has each rule'],
    ['uploads.csv', 'what became of each entry of the submissions'],
    ['history.csv', 'every change to a grade'],
    ['class.html', 'how the class did, and its commonest mistakes, to show in a lecture'],
    ['feedback/', `a folder for each student${feedbackAdvice(graded, opened)}`],
    ...exportLines(graded, opened),
    ...feedbackLines(graded, opened),
    [RECORDS, 'the recorded grades. Back it up, and do not edit it'],
    ...(hasEarlier ? [['earlier/', 'the feedback for students who are no longer in the class'] as const] : []),
    ...(hasEdited ? [['edited/', 'files you edited that were replaced by newer results'] as const] : []),
  ];
}

function reviewWords(results: readonly Result[]): string {
  const concerned = results.filter(({ concerns }) => concerns.length > 0);
  const students = enrolledIn(concerned).length;
  const uploads = countUnmatched(concerned);
  const counts = [
    ...(students === 0 ? [] : [plural(students, 'student')]),
    ...(uploads === 0 ? [] : [plural(uploads, 'unmatched upload')]),
  ];
  return counts.length === 0 ? 'nothing to review' : `${counts.join(' and ')} to review before you release grades`;
}

function feedbackAdvice({ withheldUntil }: GradedClass, { terms }: OpenClass): string {
  if (withheldUntil !== undefined) return ', but reports are withheld (see below)';
  const unknown = terms.due === undefined ? ', and Lockstep knows of no deadline' : '';
  return `. It reveals seeds${unknown}, so return it only when nobody can hand in any more`;
}

const imports = {
  moodle: '"Upload grading worksheet", with "Allow updating records" ticked',
  canvas: 'Grades, "Import"',
};

const assumptions = {
  moodle:
    'It is only right for an individual assignment with a maximum grade of 100, and with Moodle in English. ' +
    'Otherwise, pass the grading worksheet with --roster',
  canvas: "It assumes an individual assignment worth 100 points. Otherwise, pass Canvas's gradebook with --roster",
};

function exportLines({ results, exported }: GradedClass, { sheet, platform }: OpenClass): Line[] {
  const anonymous =
    'the export is anonymous, and Canvas would give the grades to the wrong students. Enter them in SpeedGrader, ' +
    'or post the grades to reveal the names and download the submissions again';
  if (sheet === undefined && platform === 'canvas') return [['no canvas.csv', anonymous]];
  if (sheet === undefined && platform === 'moodle')
    return [['no moodle.csv', 'pass the grading worksheet with --roster']];
  if (sheet === undefined) return [];
  const { changed, isRepeated } = exported;
  const isOmitted = ({ grade, entry }: Result) => !entry || !['graded', 'excused'].includes(grade.status);
  const omitted = enrolledIn(results).filter(isOmitted).length;
  const sentences = [
    `all grades, for the first upload: ${imports[sheet.platform]}`,
    sheet.maximum === 100 ? [] : `Scaled to a maximum of ${sheet.maximum}`,
    sheet.isDownloaded ? [] : assumptions[sheet.platform],
    omitted === 0 ? [] : `Omits ${plural(omitted, 'student')}`,
  ];
  const later =
    changed === undefined
      ? `the same${isRepeated ? ', because nothing has changed' : ''}. After a regrade, it has only the rows to update`
      : `only the ${plural(changed, 'row')} to update, if you have uploaded this lab's grades before`;
  return [
    [`${sheet.platform}-all.csv`, sentences.flat().join('. ')],
    [`${sheet.platform}.csv`, later],
  ];
}

function feedbackLines({ results }: GradedClass, { platform }: OpenClass): Line[] {
  if (!results.some(({ returned }) => returned)) return [];
  const action = platform === 'moodle' ? 'Upload multiple feedback files in a zip' : 'Re-upload submissions';
  const others = unreturnedAmong(results);
  return [[`${platform}-feedback.zip`, `for "${action}"${others.length === 0 ? '' : `. ${unreturnedWords(others)}`}`]];
}
