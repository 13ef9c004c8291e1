/**
 * The examiner's changes to marks and rubrics. Each says what it was based on, and is refused if that has changed, so
 * two examiners cannot overwrite each other. The caller must hold the lock on the folder. Every function throws a
 * `Conflict` or another UsageError before it writes anything, or an `Unwritten`.
 */
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../grading/course/errors.ts';
import { itemUsedBy, type MarkEdit, type Marking, type RowEdit, type RubricEdit } from '../../../web/desk/api.ts';
import { normalText, numberIn } from '../csv.ts';
import { TO_CHECK } from '../gradebook/marks.ts';
import { hashOf } from '../grading/version.ts';
import { Conflict } from '../records/lock.ts';
import { readRecords, writeRecords } from '../records/store.ts';
import type { Assessment, Question } from './assessment.ts';
import { type MarksRow, MarksSheet } from './marks-sheet.ts';

/** Throws a UsageError. */
export function questionIn({ questions, name }: Assessment, id: string): Question {
  const question = questions.find((it) => it.id === id);
  if (question === undefined) throw new UsageError(`There is no question "${id}" in ${name}.`);
  return question;
}

/** `what` continues "Nothing was changed, because". */
const conflict = (what: string) => new Conflict(`Nothing was changed, because ${what} in another tab or by a command.`);

/** With a decimal point; '' stays as it is. */
function checkedMark(typed: string, maximum: number, alternatives = ''): string {
  const mark = numberIn(typed.trim());
  if (typed.trim() === '') return '';
  if (mark !== undefined && mark <= maximum) return String(mark);
  throw new UsageError(`"${typed}" is not a mark. Write a number from 0 to ${maximum}${alternatives}.`);
}

/** A page may base a change on its own last one, which it knows only as it was typed. */
const normalised = ({ mark, comment }: Marking): Marking => ({
  mark: String(numberIn(mark.trim()) ?? mark.trim()),
  comment: normalText(comment),
});

export function markAnswers(assessment: Assessment, { question: id, answers, to }: MarkEdit): void {
  const question = questionIn(assessment, id);
  const sheet = new MarksSheet(assessment);
  const marking = { mark: checkedMark(to.mark, question.maximum), comment: normalText(to.comment) };
  for (const { key, mark, comment } of answers) {
    const answer = question.answers.find((it) => it.key === key);
    const row = answer && sheet.rowOf(answer);
    if (answer === undefined || row === undefined) throw conflict('this answer has been replaced');
    if (!isDeepStrictEqual(normalised(sheet.markingOf(question, answer)), normalised({ mark, comment })))
      throw conflict('this answer has been marked');
    sheet.setMarking(question, answer, marking);
    sheet.resultOf(row); // the gradebook must be able to read it
  }
  sheet.save();
}

/** A changed item changes the mark and the comment of every answer that has it. A removed one leaves them alone. */
export function editRubric(assessment: Assessment, { question: id, rubric, index, item: typed }: RubricEdit): void {
  const question = questionIn(assessment, id);
  if (!isDeepStrictEqual(question.rubric, rubric)) throw conflict('the rubric has been changed');
  const item = typed && {
    points: Number(checkedMark(String(typed.points), question.maximum)),
    text: normalText(typed.text),
  };
  if (item?.text === '') throw new UsageError('An item of the rubric needs a text. The students will see it.');
  if (rubric.some((it, nth) => nth !== index && isDeepStrictEqual(it, item)))
    throw new UsageError('The rubric already has that item.');
  const old = rubric[index];
  if (old !== undefined && item !== undefined) {
    const sheet = new MarksSheet(assessment);
    for (const answer of question.answers) {
      const marking = sheet.markingOf(question, answer);
      if (itemUsedBy(marking, rubric) !== old) continue;
      const changed: Marking = {
        mark: String(item.points),
        comment: item.text + marking.comment.slice(old.text.length),
      };
      sheet.setMarking(question, answer, changed);
    }
    // The marks come first: after a crash between the two writes, making the same change again completes it.
    sheet.save();
  }
  const { folder } = assessment;
  const changed = rubric.toSpliced(index, 1, ...(item === undefined ? [] : [item]));
  writeRecords(folder, { rubrics: { ...readRecords(folder)?.rubrics, [id]: changed } });
}

/** The answers of the row's student, in the order of their questions. */
export const answersIn = ({ questions }: Assessment, { owner }: MarksRow) =>
  questions.flatMap((question) =>
    question.answers.flatMap((answer) => (answer.student === owner ? { question, answer } : [])),
  );

/** See `AssessmentRow.version`. */
export function versionOfRow(assessment: Assessment, sheet: MarksSheet, row: MarksRow): string {
  const answers = answersIn(assessment, row).map(({ question, answer }) => [
    answer.key,
    sheet.markingOf(question, answer),
  ]);
  return hashOf([answers, sheet.get(row, 'mark'), sheet.get(row, TO_CHECK)]);
}

export function editRow(assessment: Assessment, { id, version, change }: RowEdit): void {
  const sheet = new MarksSheet(assessment);
  const row = sheet.rows.find((it) => sheet.get(it, 'id') === id);
  if (row === undefined || versionOfRow(assessment, sheet, row) !== version)
    throw conflict('this row has been changed');
  if (change === 'checked') sheet.set(row, TO_CHECK, '');
  else {
    const word = change.mark.trim().toLowerCase();
    const outOf = numberIn(sheet.get(row, 'out of')) ?? 0;
    const isWord = word === 'missing' || word === 'excused';
    sheet.setMark(row, 'mark', isWord ? word : checkedMark(word, outOf, ', "missing" or "excused"'));
  }
  sheet.resultOf(row); // as above
  sheet.save();
}
