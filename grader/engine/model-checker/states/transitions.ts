/**
 * What one event does to one node. The program is asked once; the answer becomes a row of numbers (`rows.ts`). All rows
 * of one situation form one list: a node on its own, a node with an event, or a node with everything that another node
 * has sent it. The lists leave out steps that change nothing, so the search never looks at those, except where it
 * judges cycles.
 */

import type { NodeId } from '#contract';
import { MESSAGE, START, TIMER } from '../../simulator/effects.ts';
import { isCut, judgesCycles, type WorldModel } from '../model.ts';
import type { Answer } from '../nodes/node-runner.ts';
import { Answers } from './answers.ts';
import type { Events, ExploredEvent } from './event-numbers.ts';
import { LANES } from './hashes.ts';
import { type Local, Locals, mayFire, timersAfter } from './node-states.ts';
import { type Observation, Observations } from './observations.ts';
import type { Observers } from './observers.ts';
import { Outboxes, type Posting } from './outboxes.ts';
import { LIST_HEAD, ROW, WAITING } from './rows.ts';
import { ABSENT, IntList, PairMap } from './tables.ts';

export interface Failure {
  readonly node: number;
  readonly answer: Answer;
}

export class Transitions {
  readonly rows = new IntList(ROW * 1024);
  readonly lists = new IntList(4096);
  readonly failures: Failure[] = [];
  readonly locals = new Locals();
  readonly outboxes: Outboxes;
  readonly ids: readonly NodeId[];
  private readonly model: WorldModel;
  private readonly events: Events;
  private readonly observers: Observers;
  private readonly observations: Observations;
  readonly answers: Answers;
  private readonly ownLists = new PairMap();
  private readonly eventLists = new PairMap();
  private readonly outboxLists = new PairMap();
  private readonly crashable: readonly boolean[];
  private readonly durations: 'any' | 'ordered';
  private readonly clocked: boolean;
  private readonly listsAll: boolean;

  /** `clocked`: some program reads its clock, so clocks are part of the state, and timers move them. */
  constructor(model: WorldModel, events: Events, observers: Observers, clocked: boolean) {
    this.clocked = clocked;
    this.listsAll = judgesCycles(model);
    this.model = model;
    this.events = events;
    this.answers = new Answers(model, events, clocked);
    this.observers = observers;
    this.outboxes = new Outboxes(model.network);
    this.observations = new Observations(
      model.nodes.map((node) => node.id),
      observers.wants,
    );
    this.ids = model.nodes.map((node) => node.id);
    this.durations = model.timers ?? 'any';
    const { crashes } = model;
    this.crashable = this.ids.map((id) => crashes !== undefined && (crashes.among?.includes(id) ?? true));
  }

  // — lists —

  /** Steps that the node takes on its own: timers, a restart, a crash. */
  ownList(local: number): number {
    const known = this.ownLists.get(local, 0);
    if (known !== ABSENT) return known;
    const { node, state, left, timers } = this.locals.at(local);
    const armed = this.durations === 'ordered' ? timers.filter((timer) => mayFire(timers, timer)) : timers;
    const list =
      state < 0
        ? this.list(local, [this.events.start(node, left)])
        : this.list(
            local,
            armed.map(({ name }) => this.events.timer(node, name)),
            this.crashable[node] ? this.events.crash(node) : undefined,
          );
    if (list !== WAITING) this.ownLists.set(local, 0, list);
    return list;
  }

  /** The node's steps for one event: a request or a message. */
  eventList(local: number, event: number): number {
    const known = this.eventLists.get(local, event);
    if (known !== ABSENT) return known;
    const list = this.list(local, [event]);
    if (list !== WAITING) this.eventLists.set(local, event, list);
    return list;
  }

  /** The node's steps for any message in this outbox. For a `set`, where most messages change nothing any more. */
  outboxList(outbox: number, local: number): number {
    const known = this.outboxLists.get(outbox, local);
    if (known !== ABSENT) return known;
    const before = this.locals.at(local);
    const events = this.outboxes.deliverable(outbox, before.node);
    const fresh = events.filter((event) => this.eventLists.get(local, event) === ABSENT);
    if (this.answers.to(before, fresh) === undefined) return WAITING;
    // Many outboxes hold the same message. They share its rows.
    const usual: number[] = [];
    const crashes: number[] = [];
    for (const event of events) {
      const head = this.eventList(local, event);
      const { data } = this.lists;
      let at = head + LIST_HEAD;
      for (let left = data[head] as number; left > 0; left--) usual.push(data[at++] as number); // inside the list
      for (let left = data[head + 1] as number; left > 0; left--) crashes.push(data[at++] as number); // as above
    }
    const list = this.addList(usual, crashes);
    this.outboxLists.set(outbox, local, list);
    return list;
  }

  /** The workload wakes up. No node changes. */
  wakeRow(key: string): number {
    const event = this.events.wake(key);
    const known = this.eventLists.get(0, event);
    if (known !== ABSENT) return known;
    const row = this.row(0, 0, [{ kind: 'wake', key }], event, -1, 0);
    this.eventLists.set(0, event, row);
    return row;
  }

  /** `idle`: the CRASH event, if the node may crash between two handlers. */
  private list(local: number, events: readonly number[], idle?: number): number {
    const before = this.locals.at(local);
    const steps = this.answers.to(before, events);
    if (steps === undefined) return WAITING;
    const usual: number[] = [];
    const crashes: number[] = [];
    const mayCrashInside = this.crashable[before.node] && !this.model.crashes?.betweenHandlers;
    for (const { event, answer } of steps) {
      const whole = this.completedRow(local, before, event, answer);
      if (whole !== undefined) usual.push(whole);
      if (answer !== null && mayCrashInside && answer.nodeError === undefined)
        crashes.push(...this.crashRows(local, before, event, answer));
    }
    if (idle !== undefined) crashes.push(this.idleCrash(local, before, idle));
    return this.addList(usual, crashes);
  }

  private addList(usual: readonly number[], crashes: readonly number[]): number {
    const { lists } = this;
    const at = lists.length;
    for (const number of [usual.length, crashes.length, ...usual, ...crashes]) lists.push(number);
    return at;
  }

  // — rows —

  private row(
    local: number,
    next: number,
    seen: readonly Observation[],
    event: number,
    keep: number,
    posting: number,
    failure = -1,
  ): number {
    const { rows } = this;
    const facts = this.observers.facts(seen);
    const { data } = this.locals.hashes.lanes;
    // Known numbers.
    const delta = (lane: number) =>
      ((data[LANES * next + lane] as number) - (data[LANES * local + lane] as number)) | 0;
    const deltas = next < 0 ? [0, 0, 0] : [delta(0), delta(1), delta(2)];
    const at = rows.length / ROW;
    for (const field of [next, facts, ...deltas, event, keep, failure, posting]) rows.push(field);
    return at;
  }

  /** The row in which the handler runs to completion; undefined when it changes nothing. */
  private completedRow(local: number, before: Local, event: number, answer: Answer | null): number | undefined {
    const what = this.events.at(event);
    const cause = this.observations.cause(before, what);
    if (answer === null) {
      // The node is down, so the event is lost: a message leaves its sender's outbox, a request leaves its queue.
      const taken = cause.filter(({ kind }) => kind === 'take');
      return taken.length === 0 && this.model.network === 'set'
        ? undefined
        : this.row(local, local, taken, event, -1, 0);
    }
    const seen = [...cause, ...this.observations.effects(before, answer, answer.effects.length)];
    const posting = this.posting(before, what, answer, answer.effects.length, false);
    if (answer.state < 0) {
      const failure = this.failures.push({ node: before.node, answer }) - 1;
      return this.row(local, -1, seen, event, -1, posting, failure);
    }
    seen.push(...this.statusSeen(before, answer));
    const clock = this.answers.clockIn(before, what);
    const fired = what.kind === TIMER ? what.subject : null;
    const next = this.locals.of({
      node: before.node,
      state: answer.state,
      left: answer.left.at(-1) ?? before.left,
      boot: before.boot + this.boots(what),
      clock,
      timers: timersAfter(before.timers, fired, answer.effects, this.durations, this.clocked ? clock : undefined),
    });
    const usesUp = what.kind === MESSAGE && this.model.network !== 'set';
    if (next === local && seen.length === 0 && posting === 0 && !usesUp && !this.listsAll) return undefined;
    return this.row(local, next, seen, event, -1, posting);
  }

  /**
   * The rows in which the node crashes inside the handler. A crash before the first effect or after the last one is
   * like an idle crash, except when an observer has seen the event, or would see the status that the crash hides.
   */
  private crashRows(local: number, before: Local, event: number, answer: Answer): number[] {
    const what = this.events.at(event);
    const count = answer.effects.length;
    const first = this.observations.cause(before, what).some((seen) => 'fact' in seen) ? 0 : 1;
    const last = this.statusSeen(before, answer).length > 0 || count === 0 ? count : count - 1;
    const rows = new Map<string, number>();
    for (let keep = first; keep <= last; keep++) {
      const next = this.down(before, answer.left[keep] ?? before.left, this.boots(what));
      const seen = [
        ...this.observations.cause(before, what),
        ...this.observations.effects(before, answer, keep),
        ...this.observations.crash(before),
      ];
      const posting = this.posting(before, what, answer, keep, true);
      const key = `${next} ${posting} ${this.observers.facts(seen)}`;
      if (!rows.has(key)) rows.set(key, this.row(local, next, seen, event, keep, posting));
    }
    return [...rows.values()];
  }

  private statusSeen(before: Local, { status: after }: Answer): Observation[] {
    const last = before.state < 0 ? null : this.answers.statusOf(before);
    if (!this.observers.wants.has('status') || JSON.stringify(last) === JSON.stringify(after)) return [];
    return [{ kind: 'status', fact: { before: last, after, ...this.observations.common(before.node) } }];
  }

  private idleCrash(local: number, before: Local, event: number): number {
    const posting = this.outboxes.posting({ sends: [], own: 'gone' });
    return this.row(local, this.down(before, before.left, 0), this.observations.crash(before), event, -1, posting);
  }

  /** No program can count its boots, so their number distinguishes states only if an observer sees it. */
  private boots({ kind }: ExploredEvent): number {
    return kind === START && this.observers.wants.has('boot') ? 1 : 0;
  }

  private down({ node, boot }: Local, left: number, boots: number): number {
    return this.locals.of({ node, state: -1, left, boot: boot + boots, clock: 0, timers: [] });
  }

  private posting(
    before: Local,
    { kind, from }: ExploredEvent,
    answer: Answer,
    effects: number,
    crashes: boolean,
  ): number {
    const { node } = before;
    const sends = answer.effects.slice(0, effects).flatMap((effect): [number, number][] => {
      if (effect.kind !== 'send' || isCut(this.model, node, effect.to)) return [];
      return [[effect.to, this.events.message(effect.to, effect.message, node)]];
    });
    let own: Posting['own'] = 'kept';
    if (crashes) own = 'gone';
    else if (kind === MESSAGE && from === node) own = 'first-taken';
    return this.outboxes.posting({ sends, own });
  }
}
