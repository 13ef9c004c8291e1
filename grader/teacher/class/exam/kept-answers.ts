/**
 * Keeps what was handed in. Every file is kept whole, on its own. The desk reads `ExamAnswers` for each mark that it
 * saves, so that has only as much as an honest hand-in can: one forged file must not slow down the marking of all.
 */
import { shorten } from '../../../engine/trace/text.ts';
import { ATTEMPT_MOVES_MAX, attemptsIn } from '../../../web/exam/attempts.ts';
import { keepEvidence } from '../records/evidence.ts';
import type { AcceptedFile, RejectedFile } from './hand-ins.ts';
import type { MarkedExam, MarkedFlaw } from './mark-answers.ts';

export interface ExamAnswers {
  /** Without the remarks that depend on marks.csv. */
  readonly exams: readonly KeptExam[];
  /** `text`: the hash of its content, if that may have somebody's answers. */
  readonly rejected: readonly { readonly label: string; readonly why: string; readonly text: string | undefined }[];
}

export interface KeptExam extends Omit<MarkedExam, 'flaws'> {
  readonly flaws: readonly KeptFlaw[];
  /** The hashes of the whole `Answer`s of each file that counts. */
  readonly handIns: readonly string[];
}

export interface KeptFlaw extends Omit<MarkedFlaw, 'runs' | 'histories'> {
  /** The hash of its `KeptMoves`. */
  readonly moves: string;
}

export interface KeptMoves extends Pick<MarkedFlaw, 'runs'> {
  /** Oldest first. */
  readonly attempts: readonly (readonly string[])[];
}

/** For each flaw. The page lets a student write 1,000 characters. */
const ATTEMPTS_MAX = 500;
const VERSIONS_MAX = 20;
const CAUSE_LENGTH_MAX = 2000;

/** Returns the hash of the `ExamAnswers`. Throws an `Unwritten`. */
export function keepAnswers(
  folder: string,
  all: readonly MarkedExam[],
  files: readonly (AcceptedFile | RejectedFile)[],
): string {
  const keepFlaw = ({ runs, histories, causes, ...rest }: MarkedFlaw): KeptFlaw => ({
    ...rest,
    causes: causes.slice(0, VERSIONS_MAX).map((it) => ({ ...it, cause: shorten(it.cause, CAUSE_LENGTH_MAX) })),
    moves: keepEvidence<KeptMoves>(folder, {
      runs: runs
        .slice(0, VERSIONS_MAX)
        .map((it) => (it.isWon ? it : { ...it, moves: it.moves.slice(0, ATTEMPT_MOVES_MAX) })),
      attempts: histories.slice(0, VERSIONS_MAX).flatMap((it) => attemptsIn(it, ATTEMPTS_MAX)),
    }),
  });
  const accepted = files.filter((it) => it.kind === 'accepted');
  const exams = all.map((marked): KeptExam => {
    const handIns = accepted.flatMap((it) => (it.exam === marked.exam ? keepEvidence(folder, it.answers) : []));
    return { ...marked, flaws: marked.flaws.map(keepFlaw), handIns };
  });
  const rejected = files
    .filter((it) => it.kind === 'rejected')
    .map(({ label, why, text }) => ({ label, why, text: text ? keepEvidence(folder, text) : undefined }));
  return keepEvidence<ExamAnswers>(folder, { exams, rejected });
}
