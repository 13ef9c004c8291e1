/** What the desk shows of a quiz or an exam. It only reads. */
import type { AssessmentPage, AssessmentRow, Attempt, QuestionPage, ShownAnswer } from '../../web/desk/api.ts';
import type { KeptMoves } from '../class/exam/kept-answers.ts';
import { TO_CHECK } from '../class/gradebook/marks.ts';
import type { Answer, Question } from '../class/marking/assessment.ts';
import { answersIn, versionOfRow } from '../class/marking/edit-marks.ts';
import type { MarksRow, MarksSheet } from '../class/marking/marks-sheet.ts';

/** A total that the examiner has set settles all of a student's questions. */
const unmarkedIn = (question: Question, sheet: MarksSheet): number =>
  listedAnswers(question, sheet).filter(
    (it) => sheet.markingOf(question, it).mark === '' && sheet.get(sheet.rowOf(it), 'mark') === '',
  ).length;

const listedAnswers = ({ answers }: Question, sheet: MarksSheet): Answer[] =>
  answers.filter((it) => sheet.rowOf(it) !== undefined);

export const questionSummaries = (sheet: MarksSheet): AssessmentPage['questions'] =>
  sheet.assessment.questions.map((it) => ({
    id: it.id,
    title: it.title,
    answers: listedAnswers(it, sheet).length,
    unmarked: unmarkedIn(it, sheet),
  }));

/** Throws a UsageError. */
export function assessmentRow(sheet: MarksSheet, row: MarksRow): AssessmentRow {
  const { assessment } = sheet;
  const answers = answersIn(assessment, row).map(({ question, answer }) => ({
    ...sheet.markingOf(question, answer),
    name: question.name,
    maximum: question.maximum,
    texts: answer.texts,
    question: question.id,
    answer: answer.key,
  }));
  const changed = answersIn(assessment, row).flatMap(({ question, answer }) => {
    const { mark } = sheet.markingOf(question, answer);
    const isChanged = answer.automatic !== undefined && mark !== String(answer.automatic);
    return isChanged ? `Lockstep would give ${answer.automatic} for ${question.name}.` : [];
  });
  return {
    id: sheet.get(row, 'id'),
    name: row.owner?.name ?? sheet.get(row, 'name'),
    result: sheet.resultOf(row),
    outOf: sheet.get(row, 'out of'),
    mark: sheet.get(row, 'mark'),
    toCheck: sheet.get(row, TO_CHECK),
    remarks: [...(row.owner?.remarks ?? []), ...changed],
    answers,
    version: versionOfRow(assessment, sheet, row),
  };
}

export function attemptsOf({ runs, attempts }: KeptMoves): Attempt[] {
  const winsLast = runs.toSorted((a, b) => Number(a.isWon) - Number(b.isWon));
  return [
    ...attempts.map((moves, nth) => ({ moves, label: `Attempt ${nth + 1} of ${attempts.length}` })),
    ...winsLast.map(({ moves }) => ({ moves, label: 'The run that was handed in' })),
  ];
}

/** `key`: that of the assessment. */
export function questionPage(sheet: MarksSheet, question: Question, key: string): QuestionPage {
  const { title, maximum, facts, rubric } = question;
  const { questions } = sheet.assessment;
  const place = questions.indexOf(question);
  const others = [...questions.slice(place + 1), ...questions.slice(0, place)];
  // Each field is named, so that nothing about the student can slip in.
  const answers = listedAnswers(question, sheet).map((answer): ShownAnswer => {
    const address = new URLSearchParams({ assessment: key, question: question.id, answer: answer.key });
    return {
      ...sheet.markingOf(question, answer),
      key: answer.key,
      group: answer.group,
      texts: answer.texts,
      sheet: answer.quiz && { code: answer.quiz.sheet.code, href: `key?${address}` },
    };
  });
  return { title, maximum, facts, rubric, answers, next: others.find((it) => unmarkedIn(it, sheet) > 0)?.id };
}
