/** A quiz or an exam as the examiner sees it: questions, and each student's answers to them. */

import { join, relative } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import { shownFrom } from '../../../student/hand-in/files.ts';
import type { RubricItem } from '../../../web/desk/api.ts';
import { MARKS } from '../../../web/exam/page-data.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { versionName } from '../exam/deal.ts';
import { wordsOf } from '../exam/identical.ts';
import type { ExamAnswers, KeptExam, KeptFlaw, KeptMoves } from '../exam/kept-answers.ts';
import { MARKS_FILE, QUIZ_QUESTION } from '../gradebook/marks.ts';
import { hashOf } from '../grading/version.ts';
import { type KeptSheet, MARKS_PER_QUESTION } from '../quiz/pages.ts';
import { readEvidence } from '../records/evidence.ts';
import type { ExamRecord, QuizRecord, RecordedFlaw, StudentExam } from '../records/records.ts';
import { readRecords } from '../records/store.ts';
import type { Member } from '../roster/roster.ts';

export interface Assessment {
  /** "exam 05", "quiz 06 round 2" */
  readonly name: string;
  readonly folder: string;
  /** The path of its marks.csv, and that path as the user knows it. */
  readonly file: string;
  readonly shownFile: string;
  /** Those for whom it was set. */
  readonly students: readonly Examinee[];
  readonly questions: readonly Question[];
  readonly rejected: ExamAnswers['rejected'];
}

export interface Examinee extends Pick<Member, 'name' | 'id' | 'aliases'> {
  /** The name of their folder of feedback. */
  readonly folder: string;
  /** For the examiner only, since they may name others. */
  readonly remarks: readonly string[];
  readonly returned?: KeptExam['returned'];
}

export interface Question {
  /** "votes-carried-over cause", "question 2" */
  readonly id: string;
  readonly title: string;
  /** As in the title of its column in marks.csv: "cause 1". The versions of an exam share their columns. */
  readonly name: string;
  readonly maximum: number;
  readonly facts: readonly (readonly [term: string, text: string])[];
  readonly rubric: readonly RubricItem[];
  /** In the order in which to mark them. */
  readonly answers: readonly Answer[];
}

export interface Answer {
  readonly student: Examinee;
  /** See `ShownAnswer`. */
  readonly key: string;
  readonly group: string;
  readonly texts: readonly string[];
  /** The mark that Lockstep gives it, if any. */
  readonly automatic?: number | undefined;
  readonly exam?: { readonly set: StudentExam; readonly flaw: RecordedFlaw; readonly marked: KeptFlaw };
  readonly quiz?: { readonly sheet: KeptSheet; readonly nth: number };
}

type Content = Pick<Assessment, 'name' | 'students' | 'questions' | 'rejected'>;

/** Throws a UsageError that says what to run if there is nothing to mark yet. */
export function readAssessment(folder: string, cwd: string): Assessment {
  const { exam, quiz, rubrics = {} } = readRecords(folder) ?? {};
  const content = exam ? examIn(folder, exam) : quiz && quizIn(folder, quiz);
  if (content === undefined) throw new UsageError(`${shownFrom(cwd, folder)} has no quiz or exam.`);
  const questions = content.questions.map((it) => ({ ...it, rubric: rubrics[it.id] ?? it.rubric }));
  const file = join(folder, MARKS_FILE);
  return { ...content, questions, folder, file, shownFile: shownFrom(cwd, file) };
}

export const HOW_TO_COUNT = 'To count the marks, add this under "marks:" in course.yaml, with a weight of your choice:';

/** The line that the course file needs in order to count these marks. Undefined if it counts them. */
export function missingEntryFor(
  { name, folder }: Pick<Assessment, 'name' | 'folder'>,
  course: CourseFile | undefined,
  root: string,
): string | undefined {
  const file = join(folder, MARKS_FILE);
  if (course?.marks.some((it) => it.file === file)) return undefined;
  return `- { name: ${name}, weight: 5, file: ${JSON.stringify(relative(root, file).replaceAll('\\', '/'))} }`;
}

/** "05", "06A": the lab or the assignment that a quiz or an exam of this name is about. */
export const subjectOf = (name: string): string => name.split(' ')[1] ?? '';

/** What the student did on the stage. Throws a UsageError. */
export function movesIn({ folder }: Assessment, { exam }: Answer): KeptMoves {
  const moves = exam ? readEvidence<KeptMoves>(folder, exam.marked.moves) : { runs: [], attempts: [] };
  if (moves === undefined)
    throw new UsageError('These moves are missing or damaged. Run `quiz` on the hand-ins again.');
  return moves;
}

const rubrics = {
  run: [
    { points: 2, text: 'Your run exploits the flaw, but stops short of breaking the guarantee.' },
    { points: 1, text: 'Your run sets up what the flaw needs, but does not exploit it.' },
    { points: 0, text: 'Your run does not lead towards the flaw.' },
  ],
  cause: [
    { points: 2, text: 'You say what the flaw lets happen, and why that breaks the guarantee.' },
    { points: 1, text: 'You say what the flaw lets happen, but not why that breaks the guarantee.' },
    { points: 1, text: 'You say why the guarantee breaks, but not what the flaw lets happen.' },
    { points: 0, text: 'You only repeat the flaw or the guarantee.' },
    { points: 0, text: 'This is not the cause.' },
  ],
  quiz: [
    { points: 2, text: 'Your answer is right.' },
    { points: 1, text: 'You answer the first half of the question correctly, but not the second.' },
    { points: 1, text: 'You answer the second half of the question correctly, but not the first.' },
    { points: 0, text: 'Your answer is not right.' },
  ],
};

function examIn(folder: string, record: ExamRecord): Content {
  const { name } = record;
  const found = readEvidence<ExamAnswers>(folder, record.answers?.at(-1));
  if (found === undefined) {
    const state =
      record.batches.length === 0 ? 'have not been read yet' : 'must be read again, and the marks will stay';
    throw new UsageError(
      `The hand-ins ${state}. Run this, with any --round and --out that you used to set the exam: ` +
        `npx lockstep quiz ${subjectOf(name).replace(/[A-Z]+/, ' --part $&')} --exam HAND-INS`,
    );
  }
  const all = found.exams.map((marked) => {
    const { exam, remarks, returned } = marked;
    const student = { name: exam.name, id: exam.id, aliases: exam.aliases, folder: exam.file, remarks, returned };
    return { ...marked, student };
  });
  const questions = record.versions.flatMap((flaws, version) =>
    flaws.flatMap((flaw, nth) => {
      const answersTo = (kind: 'run' | 'cause') =>
        all.flatMap((it) => (it.version === version ? (examAnswer(it, flaw, nth, kind) ?? []) : []));
      return (['run', 'cause'] as const).map(
        (kind): Question => ({
          id: `${flaw.variant} ${kind}`,
          title: `Version ${versionName(version)}, ${kind} ${nth + 1}`,
          name: `${kind} ${nth + 1}`,
          maximum: MARKS[kind],
          facts: [
            ['Flaw', flaw.flaw],
            ['Guarantee', flaw.guarantee],
            ['Model answer', flaw.cause],
          ],
          rubric: rubrics[kind],
          // Identical answers come together, and the order says nothing about the students.
          answers: answersTo(kind).sort((a, b) => (a.group + a.key < b.group + b.key ? -1 : 1)),
        }),
      );
    }),
  );
  return { name, students: all.map(({ student }) => student), questions, rejected: found.rejected };
}

function examAnswer(
  { exam, flaws, hash, student }: KeptExam & { readonly student: Examinee },
  flaw: RecordedFlaw,
  nth: number,
  kind: 'run' | 'cause',
): Answer | undefined {
  const marked = flaws[nth];
  if (marked === undefined) return undefined;
  const key = shortHash([exam.code, hash, nth, kind]);
  const texts = marked.causes.map(({ cause }) => cause);
  const words = texts.map((it) => wordsOf(it, marked, exam));
  // An empty box may need a mark of its own, if the student has a file that does not count.
  const group = kind === 'cause' && words.flat().length > 0 ? shortHash(words) : key;
  const own = kind === 'cause' ? { texts, automatic: marked.causeMark } : { texts: [], automatic: marked.runMark };
  return { student, key, group, ...own, exam: { set: exam, flaw, marked } };
}

function quizIn(folder: string, { name, sheets: kept, skipped = [] }: QuizRecord): Content {
  const sheets = (kept ?? []).flatMap((it) => readEvidence<KeptSheet>(folder, it) ?? []);
  if (sheets.length !== kept?.length)
    throw new UsageError(
      `The desk lacks the sheets of ${name}. If you have handed them out, mark them with key.html, and enter the ` +
        'totals in marks.csv. Otherwise, run `quiz` again, which may choose other questions.',
    );
  const all = sheets.map((sheet) => ({ sheet, student: { ...sheet.student, aliases: [], remarks: [] } }));
  const length = Math.max(0, ...sheets.map(({ questions }) => questions.length));
  const questions = Array.from({ length }, (_, nth): Question => {
    const id = `${QUIZ_QUESTION} ${nth + 1}`;
    // The answers are on paper, so they come in the order in which the sheets were printed.
    const answers = all.flatMap(({ sheet, student }) => {
      const key = shortHash([sheet.code, student.id, nth]);
      return nth < sheet.questions.length ? { student, key, group: key, texts: [], quiz: { sheet, nth } } : [];
    });
    return {
      id,
      title: `Question ${nth + 1}`,
      name: id,
      maximum: MARKS_PER_QUESTION,
      facts: [],
      rubric: rubrics.quiz,
      answers,
    };
  });
  const others = skipped.map(({ why, ...it }) => ({ ...it, aliases: [], remarks: [`They got no sheet. ${why}`] }));
  return { name, students: [...all.map(({ student }) => student), ...others], questions, rejected: [] };
}

const shortHash = (value: unknown): string => hashOf(value).slice(0, 16);
