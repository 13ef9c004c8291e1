/** What the page shows of a run at one moment. It is JSON data, because it comes from a worker. Times are in µs. */
import type { NodeId } from '#contract';
import type { Action, Choice, Composite, MessageInFlight, Picture } from '#engine';
import type { Counterexample } from '#grading/portable';

/** Everything that determines a run, apart from the program. */
export interface PlayedRun {
  /** A test of the lab, or `play-` and the id of a world or challenge. */
  readonly test: string;
  readonly seed: number;
  /** For a counterexample: how it was shrunk, and the rule that it violates. */
  readonly choices?: readonly Choice[];
  readonly rule?: string | null;
  readonly actions: readonly Action[];
}

/** A moment of a run that still means something after the program has changed. */
export interface Moment {
  readonly at: number;
  /** How many actions have happened. */
  readonly taken: number;
}

export interface Frame extends Moment {
  /** Nothing happens between `at` and this time, so the page can animate that stretch by itself. */
  readonly nextAt: number;
  /** Nothing will happen unless the user acts. */
  readonly isIdle: boolean;
  /** The position on the timeline, and the furthest one that the run has reached. */
  readonly step: number;
  readonly steps: number;
  readonly actions: readonly Action[];
  /** How many actions did nothing, because the program has changed since they were made. */
  readonly skipped: number;
  /** A test's own schedule is still in charge. */
  readonly isScripted: boolean;
  readonly hasManualTimers: boolean;
  readonly msPerSecond: number;
  readonly rules: readonly string[];
  readonly nodes: readonly FrameNode[];
  readonly messages: readonly FrameMessage[];
  /** Including those that `messages` leaves out. */
  readonly messageCount: number;
  readonly cuts: readonly (readonly [from: NodeId, to: NodeId])[];
  readonly picture: Picture;
  /** The latest events, newest first. */
  readonly events: readonly { readonly n: number; readonly step: number; readonly text: string }[];
  /** The kinds of actions so far that the lab's model rules out. */
  readonly outsideModel: readonly string[];
  readonly ending?: Ending | undefined;
  /** Why the last command was not carried out. */
  readonly refusal?: string | undefined;
}

export interface FrameNode {
  readonly id: NodeId;
  readonly isUp: boolean;
  readonly hasStarted: boolean;
  readonly isPaused: boolean;
  /** Messages, requests and timers that are waiting for it to resume. */
  readonly waiting: number;
  readonly status: string;
  /** Its own fields, now and before the latest event. Absent if it is down, or does not run the student's code. */
  readonly fields?: { readonly now: Composite; readonly before: Composite } | undefined;
  /** Earliest first. `due` is undefined if the timer fires only by hand. */
  readonly timers: readonly { readonly name: string; readonly ms: number; readonly due: number | undefined }[];
  /** The latest output of each of a few types, if it is recent. */
  readonly outputs: readonly { readonly at: number; readonly text: string }[];
  /** The labels of the requests that it can be sent. */
  readonly buttons: readonly string[];
  /** A request as JSON, to edit. */
  readonly sample: string;
}

export interface FrameMessage extends Omit<MessageInFlight, 'message'> {
  /** Stays the same while the message is in flight. */
  readonly key: string;
  readonly text: string;
  readonly left: number;
  readonly mark: Mark;
}

/** How the messages of one type look. `colour`: as in a picture. */
export interface Mark {
  readonly label: string;
  readonly colour: number;
}

export type Ending =
  /** `events` has only the last event. */
  { readonly kind: 'failed'; readonly counterexample: Counterexample } | { readonly kind: 'finished' | 'too-long' };
