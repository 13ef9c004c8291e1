/**
 * A cache of the program's answers. A question consists of a local state (with the clock, if the program reads it) and
 * an event, and is asked only once. If a suite wants every outcome of `random()`, each outcome is a separate event.
 */
import { START, TIMER } from '../../simulator/effects.ts';
import type { WorldModel } from '../model.ts';
import type { Answer, NodeRunner, Question } from '../nodes/node-runner.ts';
import type { Events, ExploredEvent } from './event-numbers.ts';
import type { Local } from './node-states.ts';
import { ABSENT, Interner, PairMap } from './tables.ts';

/** Thrown when a program reads its clock: the search restarts, with clocks in its states. */
export class ClockRead extends Error {}

/** Thrown when the node runner gives the states new numbers: the search restarts. */
export class Renumbered extends Error {}

/** null: the node is down and does not answer. */
export interface Answered {
  readonly event: number;
  readonly answer: Answer | null;
}

export class Answers {
  /** Pending questions. */
  private wanted: { readonly question: Question; readonly moment: number; readonly event: number }[] = [];
  private readonly events: Events;
  private readonly all: Answer[] = [];
  private readonly answerOf = new PairMap();
  private readonly wantedKeys = new Interner();
  /** The latest status of each local state, by `moment`. */
  private readonly statuses: Answer['status'][] = [];
  /** What `random()` may return at each node. If undefined, the node runner draws the value. */
  private readonly randoms: readonly (readonly number[] | undefined)[];
  private readonly clocked: boolean;
  /** Numbers for pairs of a local state and a clock. */
  private readonly moments = new Interner();

  constructor({ nodes, randoms }: WorldModel, events: Events, clocked: boolean) {
    this.events = events;
    this.clocked = clocked;
    this.randoms = nodes.map(({ id }) => ((randoms?.nodes?.includes(id) ?? true) ? randoms?.outcomes : undefined));
  }

  /** Asks the pending questions. */
  ask(nodeRunner: NodeRunner): void {
    const { wanted } = this;
    this.wanted = [];
    const answers = nodeRunner.answer(wanted.map(({ question }) => question));
    for (const [i, { question, moment, event }] of wanted.entries()) {
      const answer = answers[i] as Answer; // as many answers as questions
      this.answerOf.set(moment, event, this.all.push(answer) - 1);
      if (answer.state >= 0) this.statuses[this.moment(answer.state, question.clock ?? 0)] = answer.status;
      if (answer.tellsApart) throw new Renumbered();
      if (answer.readsClock && !this.clocked) throw new ClockRead();
    }
  }

  private moment(state: number, clock: number): number {
    return this.clocked ? this.moments.of(`${state} ${clock}`) : state;
  }

  /** What the node's clock shows in the handler of this event. Only timers move clocks. */
  clockIn(before: Local, { kind, subject }: ExploredEvent): number {
    const timer = this.clocked && kind === TIMER ? before.timers.find(({ name }) => name === subject) : undefined;
    return kind === START ? 0 : Math.max(before.clock, timer?.due ?? 0);
  }

  /** The node's status before the next event. */
  statusOf({ state, clock }: Local): Answer['status'] {
    return this.statuses[this.moment(state, clock)] ?? null;
  }

  /**
   * The events with their answers, an event for each outcome of `random()`. Undefined if some questions must be asked
   * first.
   */
  to(before: Local, events: readonly number[]): readonly Answered[] | undefined {
    const all: Answered[] = [];
    let isWaiting = false;
    for (const event of events) {
      const answer = this.answerTo(before, event);
      const outcomes = answer?.lacksOutcome ? this.randoms[before.node] : undefined;
      let steps: readonly Answered[] | undefined;
      if (answer === undefined) steps = undefined;
      else if (answer === null || outcomes === undefined) steps = [{ event, answer }];
      else
        steps = this.to(
          before,
          outcomes.map((outcome) => this.events.withOutcome(event, outcome)),
        );
      if (steps === undefined) isWaiting = true;
      else all.push(...steps);
    }
    return isWaiting ? undefined : all;
  }

  /** null: the node is down and does not answer. undefined: the question has to be asked first. */
  private answerTo(before: Local, event: number): Answer | null | undefined {
    const { kind, subject, from, outcomes: drawn } = this.events.at(event);
    if (before.state < 0 && kind !== START) return null;
    const clock = this.clockIn(before, this.events.at(event));
    const moment = kind === START ? 0 : this.moment(before.state, clock);
    const known = this.answerOf.get(moment, event);
    if (known !== ABSENT) return this.all[known] as Answer; // a known index
    this.wantedKeys.of(`${moment} ${event}`, () => {
      const asked = kind === START ? { state: before.left, subject: null } : { state: before.state, subject, clock };
      const outcomes = this.randoms[before.node] === undefined ? undefined : drawn;
      const question = { node: before.node, kind: kind as Question['kind'], from, outcomes, ...asked };
      this.wanted.push({ question, moment, event });
    });
    return undefined;
  }
}
