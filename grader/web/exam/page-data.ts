/** What goes into a student's exam file, and what comes back. */
import type { NodeId } from '#contract';
import type { History } from './attempts.ts';
import type { NodeNumbers } from './renaming.ts';

/** For each flaw. */
export const MARKS = { run: 3, cause: 2 } as const;

/** The student can read all of this, so nothing secret belongs here. */
export interface ExamData {
  readonly heading: Omit<HandIn, 'answers'>;
  /** The name of the downloaded hand-in. */
  readonly fileName: string;
  readonly numbers: NodeNumbers;
  readonly workerCode: string;
  readonly challenges: readonly ExamChallenge[];
}

/** Its nodes have not been renamed yet. */
export interface ExamChallenge {
  readonly world: string;
  readonly nodes: readonly NodeId[];
  readonly flaw: string;
  readonly situation: string;
  readonly guarantee: string;
  /** Gzipped JSON, in base64. */
  readonly graph: string;
}

export interface HandIn {
  /** "exam 05", "exam 05 round 2" */
  readonly exam: string;
  /** The id on the roster. */
  readonly student: string;
  /** Only this student's file has it, so knowing their id is not enough to hand in as them. */
  readonly code: string;
  readonly answers: readonly Answer[];
}

export interface Answer {
  /** A winning run, with the student's own node names. Empty if they have not won. */
  readonly moves: readonly string[];
  readonly cause: string;
  /** Every move that they made, whether or not it led to a win. A page from version 1.0 does not hand it in. */
  readonly history?: History;
}
