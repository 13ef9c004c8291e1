/** Replays one student's runs on our graphs. It is pure. */

import type { History } from '../../../web/exam/attempts.ts';
import { type Answer, MARKS } from '../../../web/exam/page-data.ts';
import { type Rename, renaming } from '../../../web/exam/renaming.ts';
import type { ProvenFlaw } from '../../check/flaws.ts';
import { hashOf } from '../grading/version.ts';
import type { ExamRecord, RecordedFlaw, StudentExam } from '../records/records.ts';
import { flawsAt, versionAt } from './deal.ts';
import { type AcceptedFile, movesOf, nameAndId, type RejectedFile, sourceOfMoves } from './hand-ins.ts';
import type { Material } from './open-exam.ts';

export interface MarkedExam {
  readonly exam: StudentExam;
  /** From 0. */
  readonly version: number;
  /** The labels of the files that count. */
  readonly files: readonly string[];
  /** Of the answers, whichever files they came in, and of whether a file was rejected. */
  readonly hash: string;
  /** Empty without a hand-in. */
  readonly flaws: readonly MarkedFlaw[];
  /** Sentences for the examiner. */
  readonly remarks: readonly string[];
  readonly returned?: AcceptedFile['returned'];
}

/** Everything has the student's node names. A mark is undefined if the examiner has to give it. */
export interface MarkedFlaw {
  readonly flaw: RecordedFlaw;
  /** There are several only if the student's files differ. */
  readonly runs: readonly ReplayedRun[];
  readonly histories: readonly History[];
  readonly causes: readonly { readonly label: string; readonly cause: string }[];
  readonly runMark: number | undefined;
  readonly causeMark: number | undefined;
}

export interface ReplayedRun {
  readonly moves: readonly string[];
  readonly isWon: boolean;
  /** Sentences: what it violates, or why it does not win. */
  readonly outcome: string;
}

/** For each flaw. A long run takes seconds to replay, and one student's archive can hold hundreds. */
const RUNS_MAX = 10;
const NOT_REPLAYED = `That is only assumed, because just the first ${RUNS_MAX} runs were replayed.`;

/** `received`: the whole class's files. A further file can leave a mark to the examiner, but can never lower it. */
export function markAnswers(
  exam: StudentExam,
  received: readonly (AcceptedFile | RejectedFile)[],
  record: ExamRecord,
  material: Material,
): MarkedExam {
  const files = received.filter((it) => it.kind === 'accepted').filter((it) => it.exam === exam);
  const rejected = received.filter((it) => it.kind === 'rejected').filter((it) => it.exams.includes(exam));
  // The file that counts may be an early download, and the rejected one may have the missing answers.
  const blankMark = rejected.length === 0 ? 0 : undefined;
  const labels = files.map(({ label }) => label);
  const contents = new Set(files.map(({ answers }) => hashOf(answers)));
  const answersTo = (nth: number) =>
    files.flatMap(({ label, answers }) => (answers[nth] ? { ...answers[nth], label } : []));
  const flaws = (files.length === 0 ? [] : flawsAt(exam.seat, record)).map((flaw, nth) =>
    markFlaw(flaw, material.flaws.get(flaw.variant), answersTo(nth), renaming(flaw.nodes, exam.numbers), blankMark),
  );

  const remarks = rejected.map(({ label }) => `${label} may be theirs, but does not count.`);
  if (rejected.length > 0 && files.length === 0)
    remarks.push('To download their work again, open their exam in the browser that they used.');
  if (files.length > 1)
    remarks.push(
      `${files.length} files have ${contents.size > 1 ? 'different' : 'the same'} answers: ${labels.join(', ')}.`,
    );
  for (const [nth, { runs }] of flaws.entries())
    for (const { outcome } of runs.filter(({ isWon }) => !isWon)) {
      remarks.push(`A run for flaw ${nth + 1} does not win. ${outcome}`);
      if (material.hash !== record.material)
        remarks.push('The lab or Lockstep has changed since the exam was set, which may be the reason.');
    }
  remarks.push(...remarksOnOthers(exam, received, record));
  const hash = hashOf([flaws.map((_, nth) => hashesOf(answersTo(nth))), rejected.length > 0]);
  const { returned } = files.findLast((it) => it.returned) ?? {};
  const version = versionAt(exam.seat, record);
  return { exam, version, files: labels, hash, flaws, remarks: [...new Set(remarks)], returned };
}

/** Where a file connects two students, both rows say so. */
function remarksOnOthers(
  exam: StudentExam,
  received: readonly (AcceptedFile | RejectedFile)[],
  record: ExamRecord,
): string[] {
  return received.flatMap((file) => {
    if (file.kind === 'rejected') {
      const concerned = [...file.exams, ...(file.mentioned ?? [])];
      const isShared = concerned.length > 1 || file.exams.length === 0;
      return isShared && concerned.includes(exam) ? `${file.label} concerns them. ${file.why}` : [];
    }
    return sourcesOf(file, record).flatMap((source) => {
      if (source === file.exam || (exam !== source && exam !== file.exam)) return [];
      return `${file.label}, from ${nameAndId(file.exam)}, has moves with the node numbers of ${nameAndId(source)}.`;
    });
  });
}

const knownSources = new WeakMap<AcceptedFile, StudentExam[]>();

/** The exams whose node numbers its runs have. Every student's row asks this about every file. */
function sourcesOf(file: AcceptedFile, record: ExamRecord): StudentExam[] {
  const runs = () => file.answers.flatMap((it) => [it.moves, movesOf({ ...it, moves: [] })]);
  const sources = knownSources.get(file) ?? runs().flatMap((moves) => sourceOfMoves(moves, record) ?? []);
  knownSources.set(file, sources);
  return sources;
}

/** A further file changes these only if it has a new run or a new cause, which an early download usually does not. */
function hashesOf(answers: readonly Answer[]): string[] {
  const runs = distinct(answers, 'moves').map(({ moves }) => hashOf(moves));
  const causes = distinct(answers, 'cause').map(({ cause }) => hashOf(cause));
  // After a win, the other attempts do not matter.
  const attempts = runs.length > 0 ? [] : historiesOf(answers).map(hashOf);
  return [...runs, ...causes, ...attempts].sort();
}

/** Without those that are only the start of another, as that of an early download is. */
function historiesOf(answers: readonly Answer[]): History[] {
  const all = answers.map(({ history = [] }) => history).filter((it) => it.some((step) => typeof step === 'string'));
  const longest: History[] = [];
  for (const history of all.toSorted((a, b) => b.length - a.length))
    if (!longest.some((it) => history.every((step, nth) => step === it[nth]))) longest.push(history);
  return longest;
}

function markFlaw(
  flaw: RecordedFlaw,
  current: ProvenFlaw | undefined,
  answers: readonly (Answer & { readonly label: string })[],
  rename: Rename,
  blankMark: number | undefined,
): MarkedFlaw {
  const runs = distinct(answers, 'moves').map(({ moves }, nth) =>
    nth < RUNS_MAX ? replay(moves, current, rename) : { moves, isWon: false, outcome: NOT_REPLAYED },
  );
  const histories = historiesOf(answers);
  const causes = distinct(answers, 'cause').map(({ label, cause }) => ({ label, cause }));
  // An attempt may deserve partial credit. And if a run that won on the page does not win here, a person must find
  // out why.
  const withoutWin = runs.length + histories.length === 0 ? blankMark : undefined;
  const runMark = runs.some(({ isWon }) => isWon) ? MARKS.run : withoutWin;
  const causeMark = causes.length === 0 ? blankMark : undefined;
  return { flaw: rename(flaw), runs, histories, causes, runMark, causeMark };
}

/** One answer for each value that this field has, other than an empty one. */
function distinct<T extends Answer>(answers: readonly T[], field: 'moves' | 'cause'): T[] {
  const filled = answers.filter((it) => it[field].length > 0);
  return [...new Map(filled.map((it) => [JSON.stringify(it[field]), it])).values()];
}

function replay(moves: readonly string[], flaw: ProvenFlaw | undefined, rename: Rename): ReplayedRun {
  if (flaw === undefined) return { moves, isWon: false, outcome: 'The lab no longer has this flaw.' };
  const { moves: made, violation } = rename(flaw.game.position(rename(moves)));
  if (violation !== undefined) return { moves: made, isWon: true, outcome: violation };
  const outcome =
    made.length < moves.length ? `Move ${made.length + 1} is not possible.` : 'The guarantee still holds at its end.';
  return { moves, isWon: false, outcome };
}
