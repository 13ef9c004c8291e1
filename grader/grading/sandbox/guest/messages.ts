/** Messages between judge and guest: the judge sends commands as JSON lines, the guest answers in frames. */
import type { Json } from '#contract';
import type { LocalHistory, Question } from '../../../engine/model-checker/nodes/node-runner.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import type { NodeError, Note } from '../../../engine/trace/events.ts';
import type { SliceLine } from '../../../engine/trace/provenance.ts';
import type { BuiltProgram } from '../../compiler/program.ts';
import type { Run } from '../../course/make-world.ts';
import type { NeededRequest } from './needed.ts';
import type { TraceRequest } from './trace.ts';

export type Command =
  | { readonly kind: 'load'; readonly program: BuiltProgram }
  /** Runs of one test, one after the other; each ends with a `runEnd` frame. */
  | { readonly kind: 'runs'; readonly test: string; readonly runs: readonly Run[]; readonly bounds: Bounds }
  /** The answer is the run's details as JSON text, in the same frames as the answers of a run. */
  | { readonly kind: 'trace'; readonly test: string; readonly request: TraceRequest; readonly bounds: Bounds }
  /** The answer is the numbers of the events that a failure needs, or null, in the same form. */
  | { readonly kind: 'needed'; readonly test: string; readonly request: NeededRequest; readonly bounds: Bounds }
  /** One run, as with `runs`. Its `Coverage` follows in a `covered` frame. */
  | {
      readonly kind: 'cover';
      readonly test: string;
      readonly run: Run;
      readonly bounds: Bounds;
      readonly events: readonly number[];
    }
  /** Starts a model check. Each later `ask` and `audit` refers to the nodes of this test. */
  | { readonly kind: 'explore'; readonly test: string; readonly bounds: Bounds }
  | { readonly kind: 'ask'; readonly questions: readonly Question[] }
  | { readonly kind: 'audit'; readonly history: LocalHistory }
  | CallCommand;

/** Calls an exported function, for a property test. */
export interface CallCommand {
  readonly kind: 'call';
  readonly file: string;
  readonly export: string;
  readonly args: readonly Json[];
  readonly bounds: Bounds;
  /** What else to collect: what the function prints, or the lines on which its result depends. */
  readonly trace?: 'prints' | 'slice' | undefined;
}

export type CallAnswer = {
  readonly engineNote?: string;
  readonly notes?: readonly Note[];
  readonly slice?: readonly SliceLine[];
} & (
  | { readonly kind: 'answered'; readonly value: Json }
  | { readonly kind: 'node-error'; readonly nodeError: NodeError }
);

/**
 * The probes (`compiler/probes.ts`) that a run reaches, in that order, each with the first event that does so. A probe
 * is listed again for each of the command's `events` that reaches it.
 */
export type Coverage = readonly (readonly [probe: number, event: number])[];

/** A guest sends its answers in a frame once they reach this many bytes. */
export const frameBytes = 48 * 1024;

/** The kinds of frames that a guest sends. */
export const frameKinds = {
  /** SES is up; programs may be loaded. */
  ready: 0,
  /** Answers of the current run. */
  chunk: 1,
  /** The last answers of a run. */
  runEnd: 2,
  /** A `CallAnswer`, encoded as `anyJson`. */
  called: 3,
  /** The engine's own message for an exception, encoded as `anyJson`. */
  engineNote: 4,
  /** Complete answers to the questions of an `ask`, in order. An `ask` may take several frames. */
  answers: 5,
  /** The result of an audit: a sentence or null, encoded as `anyJson`. */
  audited: 6,
  /** A `Coverage`, encoded as `anyJson`. */
  covered: 7,
} as const;
