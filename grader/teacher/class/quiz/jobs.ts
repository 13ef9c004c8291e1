/** What the main thread asks of a worker for a quiz, and what it gets back. */

import type { BuiltProgram } from '../../../grading/compiler/program.ts';
import type { Run } from '../../../grading/course/make-world.ts';
import type { Task } from '../../../grading/judge/api.ts';
import type { Origin } from '../../../grading/judge/runs/counterexample.ts';
import type { EventQuestion, MutationQuestion } from './questions.ts';
import type { Scope } from './required.ts';

export type QuizTask =
  | (SurveyJob & { readonly kind: 'survey' })
  | (MutantJob & { readonly kind: 'mutant' })
  | (CoverJob & { readonly kind: 'cover' });

interface Job extends Task, Pick<Scope, 'parts'> {
  readonly origin: Omit<Origin, 'manifest' | 'picture' | 'stage'>;
}

export interface SurveyJob extends Job {
  readonly seed: number;
  /** If the lab continues others: the words in its specification that theirs do not have. */
  readonly newWords: ReadonlySet<string>;
  /** By the number of a probe. */
  readonly sources: readonly ProbeSource[];
}

interface ProbeSource {
  /** The text of its line and of its function. */
  readonly line: string;
  readonly function: string;
  /** Whether the student wrote that line. */
  readonly isOwn: boolean;
  /** See `propertiesRead`. */
  readonly properties: readonly string[];
}

/** The beginning of a run of a required part's test, in which the program violates no rule. */
export interface Sample {
  readonly test: string;
  readonly run: Run;
  /** How many events it has, and the probes that they reach. */
  readonly length: number;
  readonly probes: readonly number[];
  /** Lower is better: 0 in a part that works, and 1 in any other. */
  readonly tier: number;
}

export interface Survey {
  readonly samples: readonly Sample[];
  /** Runs that end before their first fault or race. */
  readonly calmSamples: readonly Sample[];
  /** The ids of the rules that the program violates in other runs. */
  readonly violated: readonly string[];
  /** The probes that any of the runs reach, including those that fail. */
  readonly reached: readonly number[];
  /** The best come first. */
  readonly questions: readonly EventQuestion[];
}

/** `program` is the mutant, and the samples are those that reach its changed line. */
export interface MutantJob extends Job, Omit<Survey, 'questions' | 'reached'> {
  readonly original: BuiltProgram;
  /** A violation with a higher rank is not shrunk, and gets no question. */
  readonly rankMax: number;
}

/** Asks which probes a run reaches. */
export interface CoverJob extends Task, Pick<Sample, 'test' | 'run'> {}

/** What a failure in a calm run adds to a mutant's rank. */
export const CALM_PENALTY = 4;

/** A mutant that violates a rule, and neither throws nor runs forever. */
export interface Killed {
  /**
   * Lower is better. 0: it violates one of this lab's safety rules, in at most half of the runs, and in no calm one.
   * Without an answer, this is only a lower bound.
   */
  readonly rank: number;
  readonly answer: Pick<MutationQuestion, 'counterexample' | 'otherRules'> | undefined;
  /** With an answer: the run of its counterexample. */
  readonly failing?: Pick<Sample, 'test' | 'run'>;
}
