/** A figure as data: a program, a scenario, a seed, and what the run must show. */
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import type { WorldPlan } from '../../../engine/simulator/plan.ts';
import type { Script } from '../../../engine/simulator/script.ts';
import type { DrawPicture, NodeView as JsonView } from '../../../engine/trace/picture.ts';
import type { PlannedWorld } from '../../../grading/course/suite.ts';
import type { PlayedRun } from '../../../web/playground/frame.ts';
import type { Roles } from './own-program.ts';

/**
 * Identifies events by their descriptions, as `npx lockstep lectures run` lists them. A pattern matches from the start
 * of the description, and `…` (or `...`) matches any text: `'s1 receives voteReply … role=leader'`, `'… heartbeat'`.
 * `'#17'` is the event with that number.
 */
export type Pattern = string;

/** A node after an event. */
export interface NodeView extends JsonView {
  // biome-ignore lint/suspicious/noExplicitAny: only the figure knows the types of its program
  readonly status: any;
  // biome-ignore lint/suspicious/noExplicitAny: as above
  readonly log: (name: string) => readonly any[];
  // biome-ignore lint/suspicious/noExplicitAny: as above
  readonly stored: (key: string) => any;
}

export interface Figure {
  // ── The program: a lab's, or the figure's own ──

  /** "05". The lab's solution is run, unless `variant` is set. */
  readonly lab?: string;
  /** A known-wrong program from `solutions/NN-name/evidence/variants.diff`. */
  readonly variant?: string;
  /** Without a lab: role → class that extends `Node`. */
  readonly roles?: Roles;

  // ── The scenario ──

  /**
   * A test of the lab. Default: the one that catches the variant. With `world`, the test only supplies its protocol and
   * rules. With `breaks`, a storm or a model check gives a short run: the first one that violates the rule, shrunk.
   */
  readonly test?: string;
  /** Shows the run of a storm or a sweep as its seed generates it, even if it violates a rule. */
  readonly unshrunk?: boolean;
  readonly world?: WorldPlan | PlannedWorld;
  readonly script?: Script;
  /** The rules that judge the run. Default: those of `test`. */
  readonly properties?: readonly AnyProperty[];
  /** Default 1; for a shrunk storm with `breaks`, the first seed that violates the rule. */
  readonly seed?: number;
  /** Instead of a scenario: the run that `npx lockstep show` finds for this rule or state. */
  readonly until?: string;
  /** Instead of a scenario: a run that was made by hand. The playground saves a whole figure of this kind. */
  readonly played?: PlayedRun;

  // ── What the caption claims ──

  /** Events that happen in this order. The picture and the caption call them ①, ②, … */
  readonly marks: readonly Pattern[];
  /** Events that never happen in the run … */
  readonly never?: readonly Pattern[];
  /** … or not after the last mark. */
  readonly thenNever?: readonly Pattern[];
  /** The id of a rule that the run violates. Default: it violates none. */
  readonly breaks?: string;
  /** Rules that the run still obeys. */
  readonly keeps?: readonly string[];
  /**
   * Labels the figure "Incorrect program". Default: true if it has a `variant` or `breaks`. Set it to false if a
   * correct program runs outside its assumptions, or is judged by a rule that it never promised to obey.
   */
  readonly isIncorrect?: boolean;

  // ── What is drawn ──

  /** The first event that is drawn; the search for marks starts here. Default: the first of the run. */
  readonly from?: Pattern;
  /** The last event that is drawn: the first after the last mark that matches. Default: the last mark. */
  readonly to?: Pattern;
  /** Draws the first boots too, each with its node's initial state. */
  readonly starts?: boolean;
  /** Events that are left out, unless they are marked. */
  readonly hide?: readonly Pattern[];
  /** The fields to show for a node. Default: its status. Strings are shown as they are, in every language. */
  readonly state?: (view: NodeView) => { readonly [field: string]: unknown };
  /**
   * What a row says about a message, a request or an output; an arrow shows only the `type`. Default: as many of its
   * fields as fit.
   */
  // biome-ignore lint/suspicious/noExplicitAny: as above
  readonly label?: (message: any) => string;
  /** Draws a bar from each request to the node's next output: the operations of a history. */
  readonly operations?: boolean;
  /**
   * Draws the picture of state after each mark instead of a diagram. These are the labels of the panels, one for each
   * mark, such as `['(a)', '(b)']`. The caption must mention each.
   */
  readonly panels?: readonly string[];
  /** The picture of state. Default: the lab's. */
  readonly picture?: DrawPicture;
}

const defined = new WeakSet<object>();

/** Defines a figure. The notes refer to it by its export name: `:::figure splitVote`. */
export function figure(definition: Figure): Figure {
  defined.add(definition);
  return definition;
}

export const isFigure = (value: unknown): value is Figure => defined.has(Object(value));
