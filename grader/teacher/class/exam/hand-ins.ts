/**
 * Decides which files count for whom. A file counts only for the student whose code it has, so nothing that somebody
 * else hands in can take its place. Remarks say what was found, and accuse nobody.
 */
import { Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { shorten } from '../../../engine/trace/text.ts';
import type { Answer, HandIn } from '../../../web/exam/page-data.ts';
import { numbersIn } from '../../../web/exam/renaming.ts';
import type { ExamRecord, StudentExam } from '../records/records.ts';
import type { Student } from '../roster/roster.ts';
import type { Platform } from '../submissions/layouts.ts';
import { FLAWS_PER_VERSION, hyphenated } from './deal.ts';

export interface ReceivedFile {
  /** Its path as the user knows it. */
  readonly label: string;
  readonly text: string;
  /** Why it was not read. Continues a sentence that starts with its path. */
  readonly problem?: string | undefined;
  /** Undefined if only the file says whose it is. `exams`: of the students whom the uploader could be. */
  readonly uploader?: { readonly name: string; readonly exams: readonly StudentExam[] } | undefined;
  /** Present if it was uploaded to a platform that can return feedback. `name`: see `Upload.feedbackName`. */
  readonly returned?: { readonly platform: Platform; readonly name: string } | undefined;
}

export interface AcceptedFile extends Pick<ReceivedFile, 'returned'> {
  readonly kind: 'accepted';
  readonly label: string;
  readonly exam: StudentExam;
  readonly answers: readonly Answer[];
}

export interface RejectedFile {
  readonly kind: 'rejected';
  readonly label: string;
  /** Sentences. */
  readonly why: string;
  /** Those that it may have been meant for, going by its uploader, a code in it, or an unreadable file's name. */
  readonly exams: readonly StudentExam[];
  /** Others whom it concerns, because it has their id or their node numbers. */
  readonly mentioned?: readonly StudentExam[];
  /** Its content, if that may have somebody's answers. */
  readonly text?: string;
}

export const nameAndId = ({ name, id }: Student): string => (name === id ? name : `${name} (${id})`);

const AnswerSchema = Type.Object({
  moves: Type.Array(Type.String()),
  cause: Type.String(),
  history: Type.Optional(Type.Array(Type.Union([Type.String(), Type.Integer({ minimum: 0 })]))),
});

const HandInSchema = Type.Object({
  exam: Type.String(),
  student: Type.String(),
  code: Type.String(),
  answers: Type.Array(AnswerSchema, { minItems: FLAWS_PER_VERSION, maxItems: FLAWS_PER_VERSION }),
});

export function checkFile(file: ReceivedFile, record: ExamRecord): AcceptedFile | RejectedFile {
  const { label, uploader } = file;
  const handIn = parse(file.text);
  const moves = handIn?.answers.flatMap(movesOf) ?? [];
  const reject = (...sentences: string[]): RejectedFile => {
    const exams = record.exams.filter(
      (it) =>
        uploader?.exams.includes(it) ||
        file.text.includes(it.code) ||
        (handIn === undefined && isNamedAfter(it, label)),
    );
    // Another exam has other node numbers, which may be those of somebody in this one by chance.
    const source = handIn?.exam === record.name ? sourceOfMoves(moves, record) : undefined;
    const mentioned = record.exams.filter((it) => (it.id === handIn?.student || it === source) && !exams.includes(it));
    // A web page has no answers: they are in the browser's storage. A binary file could not be shown.
    const isReadable = !/\.html?$/i.test(label) && !file.text.includes('\0');
    const mayBeWork = exams.length > 0 || /"(code|answers|cause)"/.test(file.text);
    const text = isReadable && mayBeWork ? file.text : '';
    return { kind: 'rejected', label, why: sentences.join(' '), exams, mentioned, text };
  };
  if (handIn === undefined) {
    if (/\.html?$/i.test(label)) return reject('It is a web page, not the file that "Download hand-in" saves.');
    return reject(`It ${file.problem ?? 'is damaged, or is not a hand-in'}.`);
  }
  if (handIn.exam !== record.name) return reject(`It is for ${quote(handIn.exam)}, not for ${record.name}.`);

  const exam = record.exams.find(({ code }) => code === handIn.code);
  const claim = `It has the id ${quote(handIn.student)}`;
  if (exam === undefined)
    return reject(`${claim}, but its code matches no exam that was set here.`, ...traceMoves(moves, record));
  const origin = `it comes from the exam of ${nameAndId(exam)}`;
  if (handIn.student !== exam.id) return reject(`${claim}, but ${origin}.`, ...traceMoves(moves, record, exam));
  if (uploader !== undefined && !uploader.exams.includes(exam)) {
    const mismatch = `Its uploader is ${quote(uploader.name)}, but ${origin}.`;
    if (uploader.exams.length > 0) return reject(mismatch);
    return reject(mismatch, 'If they are the same person, copy it to a new folder as hand-in.json, and mark that.');
  }
  const answers = handIn.answers.map((it) => ({
    moves: it.moves,
    cause: it.cause.trim(),
    ...(it.history && { history: it.history }),
  }));
  return { kind: 'accepted', label, exam, answers, returned: file.returned };
}

/** The page names its download after the student's file, and a browser may add " (1)". */
const isNamedAfter = ({ file }: StudentExam, label: string): boolean =>
  label.replace(/( ?\(\d+\))?\.json$/i, '').endsWith(`-${hyphenated(file)}`);

const quote = (text: string): string => `"${shorten(text, 60)}"`;

function parse(text: string): HandIn | undefined {
  try {
    const value: unknown = JSON.parse(text.trim()); // also trims the byte order mark that an editor may add
    return Value.Check(HandInSchema, value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Every move that an answer has, won or not. */
export const movesOf = ({ moves, history = [] }: Answer): string[] => [
  ...moves,
  ...history.filter((it) => typeof it === 'string'),
];

/** The exam that has all the node numbers in these moves. */
export function sourceOfMoves(moves: readonly string[], { exams }: ExamRecord): StudentExam | undefined {
  const used = [...numbersIn(moves)];
  // In a large class, most numbers are somebody's, so a single one proves nothing.
  return used.length < 2 ? undefined : exams.find(({ numbers }) => used.every((it) => numbers.includes(it)));
}

/** A sentence, if that is an exam other than `own`. */
function traceMoves(moves: readonly string[], record: ExamRecord, own?: StudentExam): string[] {
  const source = sourceOfMoves(moves, record);
  if (source === undefined || source === own) return [];
  return [`Its moves have the node numbers from the exam of ${nameAndId(source)}.`];
}
