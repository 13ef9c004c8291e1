/**
 * The interface between a search and the program it explores. A question is: what does this handler do in this local
 * state? The student's program answers in a guest process, a model in this process. The search asks each question once
 * and caches the answer.
 *
 * A local state is everything a program can see: its node's fields and storage. The node runner numbers the local
 * states, and also the storage contents that crashes leave, from 0 in the order in which they first appear. The search
 * itself keeps track of timers, messages in flight and the workload.
 */
import type { Json } from '#contract';
import type { CallKind, Effect } from '../../simulator/effects.ts';
import type { NodeError } from '../../trace/events.ts';

export interface Question {
  /** Index of the node in `nodes`. */
  readonly node: number;
  readonly kind: CallKind;
  /** The local state before the handler. For START, the number of the storage's content (0: as planned). */
  readonly state: number;
  /** Null for START, the request, the message, or the timer's name. */
  readonly subject: Json;
  /** Index of the sender, for MESSAGE; otherwise −1. */
  readonly from: number;
  /** How far the node's own clock has moved since it booted, in microseconds. Default 0. */
  readonly clock?: number;
  /** What `random()` returns in the handler, call by call. If undefined, the numbers depend only on the question. */
  readonly outcomes?: readonly number[] | undefined;
}

export interface Answer {
  /** The local state after the handler; −1 after a node error, or where the state is `unreadable`. */
  readonly state: number;
  readonly effects: readonly Effect[];
  /** The node's status after the handler; null after a node error. */
  readonly status: Json;
  readonly nodeError: NodeError | undefined;
  /**
   * What the storage holds after a crash, by the number of effects before it (0 … all). A crash
   * between two handlers leaves the last of these.
   */
  readonly left: readonly number[];
  /**
   * Set when the state cannot be serialised, for example because a field holds an iterator: a sentence that names the
   * node, handler and field. The protocol may still be correct, so the model check is then not established.
   */
  readonly unreadable: string | undefined;
  /** The handler, or the status after it, read the clock, so clocks are part of the state. */
  readonly readsClock: boolean;
  /** The handler called `random()` more often than the question has outcomes, so it did not run to its end. */
  readonly lacksOutcome: boolean;
  /**
   * The program behaves differently when two fields share one object than when they have two equal ones. Until now such
   * states had the same number. From now on each has its own, so the search must restart.
   */
  readonly tellsApart: boolean;
  /** What a runner that watches the program has seen in the handler. The search ignores it. */
  readonly note?: string | undefined;
}

/** What happened to one node since its last boot. */
export interface LocalHistory {
  readonly node: number;
  /** The number of its storage's content when it booted. */
  readonly left: number;
  /** Same as in the START question. */
  readonly outcomes?: readonly number[] | undefined;
  /** The events after START, and the local states that resulted: after START, then after each event. */
  readonly events: readonly Pick<Question, 'kind' | 'subject' | 'from' | 'clock' | 'outcomes'>[];
  readonly states: readonly number[];
}

export interface NodeRunner {
  /** Answers in the order of the questions. */
  answer(questions: readonly Question[]): readonly Answer[];
  /**
   * Runs the history again in a new instance of the program, without restoring any state, and compares. A difference
   * means that the program keeps state where the search cannot see it; the answer is then a sentence that names the
   * handler and the field.
   */
  audit(history: LocalHistory): string | undefined;
}
