/** Replays one student's runs on our graphs. It is pure. */
import { type Answer, MARKS } from '../../../web/exam/page-data.ts';
import { type Rename, renaming } from '../../../web/exam/renaming.ts';
import type { MoveSummary } from '../../../web/playground/challenge/position.ts';
import type { ProvenFlaw } from '../../check/flaws.ts';
import { hashOf } from '../grading/version.ts';
import type { ExamRecord, RecordedFlaw, StudentExam } from '../records/records.ts';
import { flawsAt, versionAt } from './deal.ts';
import { type AcceptedFile, type RejectedFile, traceMoves } from './hand-ins.ts';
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
}

/** Everything has the student's node names. A mark is undefined if the examiner has to give it. */
export interface MarkedFlaw {
  readonly flaw: RecordedFlaw;
  /** There are several only if the student's files differ. */
  readonly runs: readonly ReplayedRun[];
  readonly causes: readonly { readonly label: string; readonly cause: string }[];
  readonly runMark: number | undefined;
  readonly causeMark: number | undefined;
}

export interface ReplayedRun {
  readonly moves: readonly string[];
  readonly isWon: boolean;
  /** Sentences: what it violates, or why it does not win. */
  readonly outcome: string;
  /** One for each listed move that could be made. */
  readonly summaries: readonly MoveSummary[];
  /** Move 0 is what happened before the first. */
  readonly log: readonly { readonly move: number; readonly text: string }[];
}

/** For each flaw. A long run takes seconds to replay, and one student's archive can hold hundreds. */
const RUNS_MAX = 10;
/** One student's endless run must not make the page for marking too large to open. */
export const LISTED_MOVES_MAX = 200;

/** `received`: the whole class's files. A further file can leave a mark to the examiner, but can never lower it. */
export function markAnswers(
  exam: StudentExam,
  received: readonly (AcceptedFile | RejectedFile)[],
  record: ExamRecord,
  material: Material,
): MarkedExam {
  const files = received.filter((it) => it.kind === 'accepted').filter((it) => it.exam === exam);
  const rejected = received.find((it) => it.kind === 'rejected' && it.exams.includes(exam));
  // The file that counts may be an early download, and the rejected one may have the missing answers.
  const blankMark = rejected === undefined ? 0 : undefined;
  const labels = files.map(({ label }) => label);
  const contents = new Set(files.map(({ answers }) => hashOf(answers)));
  const answersTo = (nth: number) =>
    files.flatMap(({ label, answers }) => (answers[nth] ? { ...answers[nth], label } : []));
  const flaws = (files.length === 0 ? [] : flawsAt(exam.seat, record)).map((flaw, nth) =>
    markFlaw(flaw, material.flaws.get(flaw.variant), answersTo(nth), renaming(flaw.nodes, exam.numbers), blankMark),
  );

  const remarks: string[] = [];
  if (rejected !== undefined) remarks.push(`${rejected.label} may be theirs, but does not count.`);
  if (rejected !== undefined && files.length === 0)
    remarks.push('To download their work again, open their exam in the browser that they used.');
  if (files.length > 1)
    remarks.push(
      `${files.length} files have ${contents.size > 1 ? 'different' : 'the same'} answers: ${labels.join(', ')}.`,
    );
  for (const [nth, { runs }] of flaws.entries())
    for (const { moves, outcome } of runs.filter(({ isWon }) => !isWon)) {
      remarks.push(`A run for flaw ${nth + 1} does not win. ${outcome}`, ...traceMoves(moves, record, exam));
      if (material.hash !== record.material)
        remarks.push('The lab or Lockstep has changed since the exam was set, which may be the reason.');
    }
  const hash = hashOf([flaws.map((_, nth) => hashesOf(answersTo(nth))), rejected !== undefined]);
  return { exam, version: versionAt(exam.seat, record), files: labels, hash, flaws, remarks };
}

/** A further file changes these only if it has a new run or a new cause, which an early download usually does not. */
function hashesOf(answers: readonly Answer[]): string[] {
  const runs = distinct(answers, 'moves').map(({ moves }) => hashOf(moves));
  const causes = distinct(answers, 'cause').map(({ cause }) => hashOf(cause));
  return [...runs, ...causes].sort();
}

function markFlaw(
  flaw: RecordedFlaw,
  current: ProvenFlaw | undefined,
  answers: readonly (Answer & { readonly label: string })[],
  rename: Rename,
  blankMark: number | undefined,
): MarkedFlaw {
  const runs = distinct(answers, 'moves')
    .slice(0, RUNS_MAX)
    .map(({ moves }) => replay(moves, current, rename));
  const causes = distinct(answers, 'cause');
  // The page hands in only runs that won there. If one does not win here, a person must find out why.
  const withoutWin = runs.length === 0 ? blankMark : undefined;
  const runMark = runs.some(({ isWon }) => isWon) ? MARKS.run : withoutWin;
  return { flaw: rename(flaw), runs, causes, runMark, causeMark: causes.length === 0 ? blankMark : undefined };
}

/** One answer for each value that this field has, other than an empty one. */
function distinct<T extends Answer>(answers: readonly T[], field: keyof Answer): T[] {
  const filled = answers.filter((it) => it[field].length > 0);
  return [...new Map(filled.map((it) => [JSON.stringify(it[field]), it])).values()];
}

export function replay(moves: readonly string[], flaw: ProvenFlaw | undefined, rename: Rename): ReplayedRun {
  if (flaw === undefined)
    return { moves, isWon: false, outcome: 'The lab no longer has this flaw.', summaries: [], log: [] };
  const { moves: made, violation, log, history } = rename(flaw.game.position(rename(moves)));
  const summaries = history.slice(0, LISTED_MOVES_MAX);
  if (violation !== undefined) return { moves: made, isWon: true, outcome: violation, summaries, log };
  const outcome =
    made.length < moves.length ? `Move ${made.length + 1} is not possible.` : 'The guarantee still holds at its end.';
  return { moves, isWon: false, outcome, summaries, log };
}
