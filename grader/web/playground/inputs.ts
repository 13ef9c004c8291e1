/** What a page hands to the playground: a program, and a run to open. This file also runs in a browser. */
import type { Transcript } from '../../engine/trace/transcript.ts';
import type { BuiltProgram, Problem } from '../../grading/compiler/program.ts';
import { splitChoices } from '../../grading/course/make-world.ts';
import type { PlayedRun } from './frame.ts';

export interface PageProgram {
  /** "handed in", "solution", … */
  readonly label: string;
  /** Where its files are, for messages. */
  readonly folder: string;
  readonly sourceHash: string;
  /** With problems, this is the part of the program that still runs. */
  readonly built: BuiltProgram;
  readonly problems: readonly Problem[];
}

/** The run in a saved file, or that of a counterexample. */
export function runIn(saved: Pick<Transcript, 'test' | 'seed' | 'property' | 'choices'>): PlayedRun {
  const { choices, actions } = splitChoices(saved.choices);
  return { test: saved.test, seed: saved.seed, choices, rule: saved.property, actions };
}
