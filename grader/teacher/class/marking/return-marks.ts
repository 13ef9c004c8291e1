/** What each student gets back from a quiz or an exam. It has no remark, since those may name others. */
import { join } from 'node:path';
import { harmless } from '../../../engine/trace/text.ts';
import { type Content, hashOfFile, remove, underFolder } from '../../../student/hand-in/files.ts';
import { writeZip } from '../../handout/zip.ts';
import { withFullStop } from '../gradebook/adjustments.ts';
import { promptOf } from '../quiz/pages.ts';
import type { Question } from '../quiz/questions.ts';
import { FEEDBACK, plainFeedback, plainText, returnedEntries } from '../results/feedback.ts';
import { replaceFiles, writtenIn } from '../results/own-files.ts';
import type { Assessment, Examinee } from './assessment.ts';
import { answersIn } from './edit-marks.ts';
import { type MarksRow, MarksSheet } from './marks-sheet.ts';

interface Feedback {
  readonly student: Examinee;
  readonly title: string;
  readonly paragraphs: readonly string[];
}

/** For the students whose rows are complete. Throws a UsageError. */
function feedbackFor(assessment: Assessment, sheet: MarksSheet): Feedback[] {
  return sheet.rows.flatMap((row) => {
    const { owner: student } = row;
    if (student === undefined || sheet.resultOf(row) === '') return [];
    return {
      student,
      title: `Feedback on ${assessment.name} for ${student.name}`,
      paragraphs: paragraphsFor(assessment, sheet, row),
    };
  });
}

function paragraphsFor(assessment: Assessment, sheet: MarksSheet, row: MarksRow): string[] {
  const result = sheet.resultOf(row).toLowerCase();
  if (result === 'excused') return [`You are excused from ${assessment.name}.`];
  if (result === 'missing') return ['We received no answers from you, which counts as 0.'];
  const details = answersIn(assessment, row).flatMap(({ question, answer }) => {
    const { mark, comment } = sheet.markingOf(question, answer);
    const name = question.name.replace(/^./, (first) => first.toUpperCase());
    const flaw = question.name.startsWith('run') ? answer.exam?.marked.flaw.flaw : undefined;
    const asked = answer.quiz?.sheet.questions[answer.quiz.nth];
    const paragraphs = [
      asked === undefined ? [] : `We asked: ${settingOf(asked)} ${promptOf(asked).replace(/<\/?code>/g, '')}`,
      flaw === undefined ? [] : `The flaw: ${flaw}`,
      answer.texts.map((text) => `You wrote: ${text.replace(/\s+/g, ' ')}`),
      comment === '' ? [] : `Comment: ${withFullStop(comment)}`,
    ].flat();
    if (mark === '' && paragraphs.length === 0) return [];
    return [mark === '' ? `${name}.` : `${name}: ${mark} of ${question.maximum}.`, ...paragraphs];
  });
  const isSet = sheet.get(row, 'mark') !== '' && details.length > 0;
  const total = `Your mark is ${result} out of ${sheet.get(row, 'out of')}.`;
  return [isSet ? `${total} Your examiner has set this total directly.` : total, ...details].map(harmless);
}

/** Enough to tell which question on the sheet it was. */
function settingOf(question: Question): string {
  switch (question.kind) {
    case 'handler':
      return `${question.cause}.`;
    case 'restart':
      return `${question.node} crashes and restarts, with the fields that are shown on your sheet.`;
    case 'mutation':
      return `Line ${question.mutation.line} of ${question.mutation.file} is changed, as shown on your sheet.`;
    default:
      return question satisfies never;
  }
}

const textPathOf = ({ student }: Feedback): string => `${FEEDBACK}/${student.folder}/feedback.txt`;

/** Whether the feedback that was last written lacks a change to the marks. Throws a UsageError. */
export function isFeedbackStale(assessment: Assessment, sheet: MarksSheet): boolean {
  const written = writtenIn(assessment.folder);
  const all = feedbackFor(assessment, sheet);
  const count = Object.keys(written).filter((path) => path.endsWith('/feedback.txt')).length;
  const isCurrent = (it: Feedback) =>
    written[textPathOf(it)]?.join() === hashOfFile(plainText([it.title, ...it.paragraphs]));
  return count !== all.length || !all.every(isCurrent);
}

/**
 * Writes feedback/, and an archive for the platform that the hand-ins came from. The caller must hold the lock on the
 * folder. Returns how many students have feedback. Throws a UsageError or an `Unwritten`.
 */
export async function returnMarks(assessment: Assessment): Promise<number> {
  const { folder } = assessment;
  const all = feedbackFor(assessment, new MarksSheet(assessment));
  const files: [string, Content][] = [];
  for (const { student, title, paragraphs } of all)
    files.push(...underFolder(`${FEEDBACK}/${student.folder}`, await plainFeedback(title, paragraphs)));
  replaceFiles(folder, new Map(files), { removes: (path) => path.startsWith(`${FEEDBACK}/`) });
  for (const platform of ['moodle', 'canvas'] as const) {
    const archive = join(folder, `${platform}-feedback.zip`);
    const returned = all.flatMap(({ student }) =>
      student.returned?.platform === platform ? { name: student.returned.name, folder: student.folder } : [],
    );
    if (returned.length === 0) remove(archive);
    else await writeZip(archive, returnedEntries(folder, platform, returned));
  }
  return all.length;
}
