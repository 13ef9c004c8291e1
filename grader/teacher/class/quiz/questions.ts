/** Questions about a program, with their answers. All of it is JSON data, and its strings come from the program. */
import type { Probe } from '../../../grading/compiler/program.ts';
import type { Counterexample } from '../../../grading/judge/report.ts';
import type { Mutation } from '../../check/mutation.ts';

/** How many questions a sheet has, if the program offers that many. */
export const QUESTIONS = 3;

/** A name, and a value as text. */
export type Binding = readonly [name: string, value: string];

/** What a node's next handler can read. */
export interface Situation {
  readonly node: string;
  readonly className: string;
  /** What the world gives it, such as `options` and `now()`. */
  readonly given: readonly Binding[];
  readonly fields: readonly Binding[];
  readonly storage: readonly Binding[];
}

/** A question about one event of a run in which the program works. */
interface AboutEvent extends Situation {
  /** The handler's writes, messages and outputs, in order: "sends vote(term=2) to s1, s3". */
  readonly effects: readonly string[];
  /** The functions that run. */
  readonly functions: readonly string[];
  readonly event: number;
  readonly transcript: Counterexample['transcript'];
}

/** What does this handler do? */
export interface HandlerQuestion extends AboutEvent {
  readonly kind: 'handler';
  /** "s2 receives ask(id=q1) from c1" */
  readonly cause: string;
  /** Each field or part of a field that changes, with its new value. */
  readonly changes: readonly Binding[];
}

/** What does this node know after a crash? `fields` are from before it. `storage` is part of the answer. */
export interface RestartQuestion extends AboutEvent {
  readonly kind: 'restart';
  /** The fields to ask for, with their values after `onStart`. */
  readonly after: readonly Binding[];
}

/** Which rule does this change break? */
export interface MutationQuestion {
  readonly kind: 'mutation';
  readonly mutation: Mutation;
  readonly function: Probe['function'];
  /** The unchanged program obeys the rule on the same schedule. */
  readonly counterexample: Counterexample;
  /** The other rules that the changed program was seen to violate, as sentences. */
  readonly otherRules: readonly string[];
}

export type EventQuestion = HandlerQuestion | RestartQuestion;
export type Question = EventQuestion | MutationQuestion;

/** The identifiers and other words in code or prose. */
export const wordsIn = (text: string): Set<string> => new Set(text.match(/[\p{L}_$][\p{L}\p{N}_$]*/gu));
