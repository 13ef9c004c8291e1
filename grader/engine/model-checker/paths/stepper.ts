/**
 * Lets a person walk through the states of a model check. A move is exactly one step of the search, so a shortest
 * counterexample also has the fewest moves.
 *
 * Moves have names: `fire s1 election`, `request s1`, `crash s2`, `restart s2` and `deliver s1 s2 vote`. The second
 * different `vote` that s1 sends to s2 is `deliver s1 s2 vote 2`. There are no names for a workload's wake-ups, for
 * outcomes of `random()`, or for crashes inside a handler, so the model must have none.
 */
import type { Json } from '#contract';
import { messageType } from '../../simulator/messages.ts';
import type { WorldModel } from '../model.ts';
import { canonical } from '../nodes/canonical.ts';
import { type Machine, STEP, STEP_ROW } from '../states/machine.ts';
import { mayFire } from '../states/node-states.ts';
import { EVENT, FACTS, ROW } from '../states/rows.ts';
import { fillSteps, follow, type PathStep, type ReachedState, stepOf } from './path.ts';

export type MoveStep = Extract<PathStep, { kind: 'deliver' | 'timer' | 'request' | 'crash' | 'restart' }>;

/** Why the model does not allow a move now. */
export type Obstacle = 'pruned' | 'own-message-first' | 'earlier-message' | 'earlier-timer' | 'receiver-down';

export interface NamedMove {
  readonly name: string;
  readonly step: MoveStep;
  /** The message or the request, if the move has one. */
  readonly subject: Json;
  /** For a message: how many equal ones are in flight. On a `set`, this is always 1. */
  readonly copies: number;
  readonly obstacle: Obstacle | undefined;
  /** Why the move violates a property. */
  readonly violation: string | undefined;
  /** Its index among the machine's steps; undefined if it changes nothing. */
  readonly place: number | undefined;
}

export interface Walk extends ReachedState {
  /** The names of all different messages so far, oldest first. The keys are from `identityOf`. */
  readonly messageNames: ReadonlyMap<string, string>;
  readonly violation: string | undefined;
}

/** Equal for the same step in any search of the same model. */
export const identityOf = (step: PathStep): string =>
  canonical(step.kind === 'deliver' ? [step.from, step.to, step.message] : { ...step });

/** The moves of an opening cannot be made. */
export class OpeningError extends Error {}

export class Stepper {
  private readonly machine: Machine;
  private readonly model: WorldModel;
  private readonly crashesMax: number;
  private readonly knownEvents = new Map<number, { readonly step: MoveStep; readonly identity: string }>();

  constructor(machine: Machine, model: WorldModel) {
    this.machine = machine;
    this.model = model;
    this.crashesMax = model.crashes?.most ?? 0;
  }

  /** Makes the moves of `opening`. Throws an OpeningError if one is not allowed, or violates a property. */
  begin(booted: ReachedState, opening: readonly string[]): Walk {
    let walk: Walk = { ...booted, messageNames: this.withNewMessages(new Map(), booted.state), violation: undefined };
    for (const [i, name] of opening.entries()) {
      const allowed = this.moves(walk).filter(({ obstacle }) => obstacle === undefined);
      const move = allowed.find((it) => it.name === name);
      const which = `Move ${i + 1} of the opening, "${name}",`;
      if (move === undefined)
        throw new OpeningError(
          `${which} is not possible. The possible moves are: ${allowed.map((it) => it.name).join(', ')}.`,
        );
      if (move.violation !== undefined) throw new OpeningError(`${which} already wins: ${move.violation}`);
      walk = this.after(walk, move);
    }
    return walk;
  }

  /** All moves, allowed or not: each node's own, and then the messages, oldest first. A violation leaves none. */
  moves({ state, messageNames, violation }: Walk): NamedMove[] {
    if (violation !== undefined) return [];
    const { machine } = this;
    const mayCrash = (state[machine.crashesAt] as number) < this.crashesMax; // inside the state
    const places = new Map<number, number>();
    const count = fillSteps(machine, state, mayCrash);
    for (let place = 0; place < count; place++) places.set(this.fieldOf(place, EVENT), place);

    const messages = this.messagesIn(state);
    const hasOwnMessage = messages.some((it) => machine.events.at(it).from === machine.events.at(it).node);
    const moveOf = (event: number, name: string, copies: number): NamedMove => {
      const place = places.get(event);
      const outcome = place === undefined ? undefined : this.outcomeOf(state, place);
      let obstacle = this.obstacleTo(state, event);
      if (place === undefined && hasOwnMessage) obstacle ??= 'own-message-first';
      if (outcome?.isPruned) obstacle ??= 'pruned';
      const { subject } = machine.events.at(event);
      return { name, step: this.describe(event).step, subject, copies, obstacle, violation: outcome?.violation, place };
    };

    const moves = this.ownEvents(state, mayCrash).map((it) => moveOf(it, moveName(this.describe(it).step), 1));
    for (const [identity, name] of messageNames) {
      const copies = messages.filter((event) => this.describe(event).identity === identity);
      if (copies[0] !== undefined) moves.push(moveOf(copies[0], name, copies.length));
    }
    return moves;
  }

  /** `move`: one of `moves(walk)` that has no obstacle. */
  after(walk: Walk, { place, step, violation }: NamedMove): Walk {
    if (place === undefined) return { ...walk, steps: [...walk.steps, step] };
    const reached = follow(this.machine, walk, { root: 0, steps: [place] }, this.crashesMax);
    return { ...reached, messageNames: this.withNewMessages(walk.messageNames, reached.state), violation };
  }

  /** A field of the row of one of the steps that the machine has just listed. */
  private fieldOf(place: number, field: number): number {
    const { steps, transitions } = this.machine;
    return transitions.rows.data[ROW * (steps[place * STEP + STEP_ROW] as number) + field] as number;
  }

  private outcomeOf(state: Int32Array, place: number): { isPruned: boolean; violation?: string | undefined } {
    const { observers, observersAt } = this.machine;
    const facts = this.fieldOf(place, FACTS);
    if (facts === 0) return { isPruned: false };
    const next = observers.step(state[observersAt] as number, facts); // inside the state
    if (next >= 0) return { isPruned: observers.isPruned(next) };
    return { isPruned: false, violation: observers.violated(next).violations[0]?.because };
  }

  private obstacleTo(state: Int32Array, event: number): Obstacle | undefined {
    const { node, from } = this.machine.events.at(event);
    const { step } = this.describe(event);
    const local = this.localOf(state, node);
    if (step.kind === 'timer') {
      const isNext = local.timers.some((timer) => timer.name === step.name && mayFire(local.timers, timer));
      return isNext ? undefined : 'earlier-timer';
    }
    if (step.kind !== 'deliver') return undefined;
    const deliverable = this.machine.transitions.outboxes.deliverable(this.outboxOf(state, from), node);
    if (!deliverable.includes(event)) return 'earlier-message';
    // The message would be lost. That achieves something only in a queue, where it makes way for the next one.
    return local.state < 0 && this.model.network !== 'fifo' ? 'receiver-down' : undefined;
  }

  private ownEvents(state: Int32Array, mayCrash: boolean): number[] {
    const { events, observers, observersAt } = this.machine;
    const own: number[] = [];
    for (const [node, { id }] of this.model.nodes.entries()) {
      const local = this.localOf(state, node);
      const request = observers.pending(state[observersAt] as number, node); // inside the state
      if (request >= 0) own.push(request);
      for (const { name } of local.timers) own.push(events.timer(node, name));
      if (local.state < 0) own.push(events.start(node, local.left));
      else if (mayCrash && (this.model.crashes?.among?.includes(id) ?? true)) own.push(events.crash(node));
    }
    return own;
  }

  private messagesIn(state: Int32Array): number[] {
    return this.model.nodes.flatMap((_, from) => this.machine.transitions.outboxes.all(this.outboxOf(state, from)));
  }

  private withNewMessages(known: Walk['messageNames'], state: Int32Array): Walk['messageNames'] {
    const added = this.messagesIn(state)
      .map((event) => this.describe(event))
      .filter(({ identity }) => !known.has(identity));
    if (added.length === 0) return known;
    // Except in a queue, their order depends on the games that the machine has seen before. Names must not.
    if (this.model.network !== 'fifo') added.sort((a, b) => (a.identity < b.identity ? -1 : 1));
    const names = new Map(known);
    for (const { step, identity } of added) {
      if (names.has(identity)) continue;
      const taken = new Set(names.values());
      let name = moveName(step);
      for (let nth = 2; taken.has(name); nth++) name = `${moveName(step)} ${nth}`;
      names.set(identity, name);
    }
    return names;
  }

  private describe(event: number) {
    const known = this.knownEvents.get(event);
    if (known !== undefined) return known;
    const step = stepOf(this.machine, event, -1) as MoveStep; // the model has no other steps
    const described = { step, identity: identityOf(step) };
    this.knownEvents.set(event, described);
    return described;
  }

  private localOf(state: Int32Array, node: number) {
    return this.machine.transitions.locals.at(state[node] as number); // inside the state
  }

  private outboxOf(state: Int32Array, node: number): number {
    return state[this.machine.size + node] as number; // inside the state
  }
}

function moveName(step: MoveStep): string {
  if (step.kind === 'deliver') return `deliver ${step.from} ${step.to} ${messageType(step.message)}`;
  if (step.kind === 'timer') return `fire ${step.node} ${step.name}`;
  return `${step.kind} ${step.node}`;
}
