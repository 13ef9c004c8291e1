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
import { FLAWS_PER_VERSION } from './deal.ts';

export interface ReceivedFile {
  /** Its path as the user knows it. */
  readonly label: string;
  readonly text: string;
  /** Why it was not read. Continues a sentence that starts with its path. */
  readonly problem?: string | undefined;
  /** Undefined if only the file says whose it is. `exams`: of the students whom the uploader could be. */
  readonly uploader?: { readonly name: string; readonly exams: readonly StudentExam[] } | undefined;
}

export interface AcceptedFile {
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
  /** Those that it may have been meant for, going by its uploader or by a code in it. */
  readonly exams: readonly StudentExam[];
}

export const nameAndId = ({ name, id }: Student): string => (name === id ? name : `${name} (${id})`);

const HandInSchema = Type.Object({
  exam: Type.String(),
  student: Type.String(),
  code: Type.String(),
  answers: Type.Array(Type.Object({ moves: Type.Array(Type.String()), cause: Type.String() }), {
    minItems: FLAWS_PER_VERSION,
    maxItems: FLAWS_PER_VERSION,
  }),
});

export function checkFile(file: ReceivedFile, record: ExamRecord): AcceptedFile | RejectedFile {
  const { label, uploader } = file;
  const reject = (...sentences: string[]): RejectedFile => {
    const exams = record.exams.filter((it) => uploader?.exams.includes(it) || file.text.includes(it.code));
    return { kind: 'rejected', label, why: sentences.join(' '), exams };
  };
  const handIn = parse(file.text);
  if (handIn === undefined) {
    if (/\.html?$/i.test(label)) return reject('It is a web page, not the file that "Download hand-in" saves.');
    return reject(`It ${file.problem ?? 'is damaged, or is not a hand-in'}.`);
  }
  if (handIn.exam !== record.name) return reject(`It is for ${quote(handIn.exam)}, not for ${record.name}.`);

  const exam = record.exams.find(({ code }) => code === handIn.code);
  const claim = `It has the id ${quote(handIn.student)}`;
  const moves = handIn.answers.flatMap((it) => it.moves);
  if (exam === undefined)
    return reject(`${claim}, but its code matches no exam that was set here.`, ...traceMoves(moves, record));
  const origin = `it comes from the exam of ${nameAndId(exam)}`;
  if (handIn.student !== exam.id) return reject(`${claim}, but ${origin}.`, ...traceMoves(moves, record, exam));
  if (uploader !== undefined && !uploader.exams.includes(exam)) {
    const mismatch = `Its uploader is ${quote(uploader.name)}, but ${origin}.`;
    if (uploader.exams.length > 0) return reject(mismatch);
    return reject(mismatch, 'If they are the same person, copy it to a new folder as hand-in.json, and mark that.');
  }
  const answers = handIn.answers.map((it) => ({ moves: it.moves, cause: it.cause.trim() }));
  return { kind: 'accepted', label, exam, answers };
}

const quote = (text: string): string => `"${shorten(text, 60)}"`;

function parse(text: string): HandIn | undefined {
  try {
    const value: unknown = JSON.parse(text.trim()); // also trims the byte order mark that an editor may add
    return Value.Check(HandInSchema, value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** A sentence, if all the node numbers in these moves are those of one exam other than `own`. */
export function traceMoves(moves: readonly string[], { exams }: ExamRecord, own?: StudentExam): string[] {
  const used = [...numbersIn(moves)];
  // In a large class, most numbers are somebody's, so a single one proves nothing.
  const source = exams.find(({ numbers }) => used.every((it) => numbers.includes(it)));
  if (used.length < 2 || source === undefined || source === own) return [];
  return [`Its moves have the node numbers from the exam of ${nameAndId(source)}.`];
}
