/** What a challenge's page needs in order to show the flawed lines, and to check a fix. It is JSON data. */
import type { Problem } from '../../../grading/compiler/program.ts';
import type { Repair } from '../../../grading/course/playground.ts';
import { type Excerpt, excerptOf, type FlawedProgram, type MarkedProgram } from './flawed-program.ts';

/** All that the page has until the player starts to edit. */
export interface ShownRepair extends Pick<Repair, 'runsOn' | 'question' | 'reference'> {
  readonly excerpt: Excerpt;
}

/** Throws a CourseError. */
export const shownRepair = ({ runsOn, question, reference }: Repair, program: FlawedProgram): ShownRepair => ({
  runsOn,
  question,
  reference,
  excerpt: excerptOf(program),
});

/** For the challenges of one lab or chapter. */
export interface FixKit {
  /** The script that runs `serveFixes`. */
  readonly workerCode: string;
  readonly programs: { readonly [challenge: string]: FlawedProgram };
}

/** The program with the player's lines. It must not run if it has `problems`. */
export interface Compiled extends MarkedProgram {
  readonly problems: readonly Problem[];
}

/** What the page posts to the worker. It gets a `Verdict` for `judge`, and a `Position` for `position`. */
export type FixCommand = {
  readonly challenge: string;
  readonly program: MarkedProgram;
  readonly moves: readonly string[];
} & (
  | { readonly kind: 'position' }
  /** `graph`: that of the flawed program, gzipped. */
  | { readonly kind: 'judge'; readonly graph: Blob }
);
