/** What a build takes and returns. */

import type { Literals } from '../../engine/simulator/inputs.ts';
import type { Site } from '../../engine/tracer/sites.ts';
import type { Problem } from '../loader/program.ts';

export type { Problem, Program } from '../loader/program.ts';

/** A place in the student's source at which coverage is measured. */
export interface Probe {
  readonly file: string;
  readonly line: number;
  /** The lines with its own code, which excludes that of the probes inside it. Several probes may share a line. */
  readonly lines: readonly number[];
  /** Set if it calls `storage.get`. */
  readonly readsStorage?: boolean;
  /** The outermost function around it, such as "Server.onTimer", with its first and last line. */
  readonly function: { readonly name: string; readonly from: number; readonly to: number };
}

/** A probe in code that only prints. */
export interface PrintProbe extends Probe {
  /** Whether it is at the call that prints, as opposed to a condition around it, or a part of an argument. */
  readonly isCall: boolean;
}

/** The same program, but it reports its probes and sites (`LoadHooks.reach` and `sites`), and so runs more slowly. */
export interface ProbedProgram {
  readonly code: string;
  /** By number. */
  readonly probes: readonly Probe[];
  /** Their numbers follow those of `probes`. */
  readonly prints: readonly PrintProbe[];
  readonly sites: readonly Site[];
  /** `usedNamesIn` for all files, including the given ones. */
  readonly usedNames: readonly string[];
}

export interface BuiltProgram {
  /** A function expression: see `wrap.ts` for what it takes and returns. */
  readonly code: string;
  /** Position number (see `instrument.ts`) → place in the student's source. `file` is an index into `files`. */
  readonly positions: readonly (readonly [file: number, line: number])[];
  readonly files: readonly string[];
  /** The files whose nodes are the student's, and not the test's or the solution's. */
  readonly own: readonly string[];
  /** `Prints.offsets` from `prints.ts`. */
  readonly prints: { readonly [file: string]: readonly number[] };
  /** File → the files from which it imports values. */
  readonly imports: { readonly [file: string]: readonly string[] };
  readonly literals?: Literals;
  /** True when nothing outside the program's nodes can change: see `stateless.ts`. */
  readonly stateless: boolean;
  /** Only in a build that measures coverage. */
  readonly probed?: ProbedProgram;
}

export type BuildResult =
  | { readonly kind: 'built'; readonly program: BuiltProgram }
  | {
      readonly kind: 'rejected';
      readonly problems: readonly Problem[];
      /** The files that cannot run, each with a problem in it or in a file that it imports. */
      readonly unusable: ReadonlyMap<string, Problem>;
      /** The program without them. */
      readonly rest: BuiltProgram;
    };
