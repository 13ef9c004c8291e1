/** The world of a model check as a state machine: global states as vectors of numbers, and the steps out of each. */
import type { ProtocolCodecs } from '../../simulator/effects.ts';
import type { WorldModel } from '../model.ts';
import type { NodeRunner } from '../nodes/node-runner.ts';
import { Events } from './event-numbers.ts';
import { Hashes, LANES } from './hashes.ts';
import { Observers } from './observers.ts';
import { EVENT, LIST_HEAD, NEXT, POSTING, ROW, WAITING } from './rows.ts';
import { Transitions } from './transitions.ts';

/** The number of values per step in `Machine.steps`. The constants below are offsets into a step. */
export const STEP = 4;
/** Index of the node that acts; −1 when only the workload does. */
export const NODE = 0;
export const STEP_ROW = 1;
/** Index of the node whose message is consumed; −1 for none. */
export const SENDER = 2;
/** 1 when the step contains a crash, otherwise 0. */
export const CRASHES = 3;

export class Machine {
  readonly events = new Events();
  readonly observers: Observers;
  readonly transitions: Transitions;
  readonly crashHashes = new Hashes(3);
  /** The number of nodes. */
  readonly size: number;
  /**
   * Length of a state: a local number for each node, its outbox for each node, the observers, the number of crashes.
   */
  readonly stateLength: number;
  /** The indexes, in a state, of the observers' state and of the number of crashes. */
  readonly observersAt: number;
  readonly crashesAt: number;
  /** Whether a delivery consumes its message, so that each message has its own steps. */
  private readonly perEvent: boolean;
  /** The steps out of the state that `fill` was last called with. */
  steps = new Int32Array(STEP * 1024);
  private readonly nodeRunner: NodeRunner;

  /** `clocked`: see `Transitions`. */
  constructor(model: WorldModel, protocol: ProtocolCodecs, nodeRunner: NodeRunner, clocked: boolean) {
    this.nodeRunner = nodeRunner;
    this.size = model.nodes.length;
    this.observersAt = 2 * this.size;
    this.crashesAt = this.observersAt + 1;
    this.stateLength = this.crashesAt + 1;
    this.perEvent = model.network !== 'set';
    this.observers = new Observers(model, protocol, this.events);
    this.transitions = new Transitions(model, this.events, this.observers, clocked);
    for (let crashes = 0; crashes <= 255; crashes++) this.crashHashes.add();
  }

  /** The state before the first boots: every node down, with the storage of its plan. */
  unbooted(): Int32Array {
    const { locals, outboxes } = this.transitions;
    const state = new Int32Array(this.stateLength);
    for (let node = 0; node < this.size; node++) {
      state[node] = locals.of({ node, state: -1, left: 0, boot: 0, clock: 0, timers: [] });
      state[this.size + node] = outboxes.empty(node, this.size);
    }
    state[this.observersAt] = this.observers.initial;
    return state;
  }

  /** Asks the questions that `fill` is waiting on. */
  ask(): void {
    this.transitions.answers.ask(this.nodeRunner);
  }

  /**
   * Writes every step that changes something to `steps`, always in the same order. Returns the number of steps, or −1
   * when it needs answers first (`ask`). `crashes`: whether another crash may happen.
   */
  fill(state: Int32Array, crashes: boolean): number {
    const { size, transitions, observers } = this;
    const receivers = transitions.outboxes.receivers.data;
    const observersState = state[this.observersAt] as number; // inside the state
    const waiting = observers.isWaiting(observersState);
    this.count = 0;
    this.ready = true;
    // A node's message to itself takes no time: only a crash of that node can come before it.
    for (let node = 0; node < size; node++) {
      const outbox = state[size + node] as number; // node < size
      if (((receivers[outbox] as number) & (1 << node)) === 0) continue;
      const local = state[node] as number; // as above
      this.deliveries(outbox, local, node, node, crashes);
      if (crashes) this.addRows(transitions.ownList(local), node, -1, true, true); // the idle crash alone
      return this.ready ? this.count : -1;
    }
    for (let node = 0; node < size; node++) {
      const local = state[node] as number; // node < size
      this.addRows(transitions.ownList(local), node, -1, crashes);
      const request = waiting ? observers.pending(observersState, node) : -1;
      if (request >= 0) this.addRows(transitions.eventList(local, request), node, -1, crashes);
      for (let sender = 0; sender < size; sender++) {
        const outbox = state[size + sender] as number; // sender < size
        if (((receivers[outbox] as number) & (1 << node)) === 0) continue;
        if (this.perEvent) this.deliveries(outbox, local, node, sender, crashes);
        else this.addRows(transitions.outboxList(outbox, local), node, -1, crashes);
      }
    }
    if (waiting) for (const key of observers.wakes(observersState)) this.add(-1, transitions.wakeRow(key), -1, 0);
    return this.ready ? this.count : -1;
  }

  /** A node's message to itself has no sender here: the handler's own posting consumes it. */
  private deliveries(outbox: number, local: number, node: number, sender: number, crashes: boolean): void {
    const { transitions } = this;
    for (const event of transitions.outboxes.deliverable(outbox, node))
      this.addRows(transitions.eventList(local, event), node, sender === node ? -1 : sender, crashes);
  }

  /** The rows of the steps that boot this node without a crash: one, or one for each outcome of `random()`. */
  bootRows(state: Int32Array, node: number): readonly number[] {
    const { transitions } = this;
    const local = state[node] as number; // an index of `nodes`
    let list = transitions.ownList(local);
    for (; list === WAITING; list = transitions.ownList(local)) this.ask();
    const { data } = transitions.lists;
    return [...data.subarray(list + LIST_HEAD, list + LIST_HEAD + (data[list] as number))]; // the head of a list
  }

  /** Turns `state` into the state after the step at `at` in `steps`. `observers`: the result of `Observers.step`. */
  apply(state: Int32Array, at: number, observers: number): void {
    const { steps, size, observersAt } = this;
    const { rows, outboxes } = this.transitions;
    const node = steps[at + NODE] as number;
    const row = steps[at + STEP_ROW] as number;
    const sender = steps[at + SENDER] as number; // a step
    if (node >= 0) {
      state[node] = rows.data[ROW * row + NEXT] as number; // inside the row
      // As above.
      state[size + node] = outboxes.after(state[size + node] as number, rows.data[ROW * row + POSTING] as number);
    }
    if (sender >= 0)
      state[size + sender] = outboxes.without(
        state[size + sender] as number,
        node,
        this.events.bare.data[rows.data[ROW * row + EVENT] as number] as number,
      ); // as above
    state[observersAt] = observers;
    state[this.crashesAt] = (state[this.crashesAt] as number) + (steps[at + CRASHES] as number); // in bounds
  }

  /** The nodes' part of a fingerprint. Valid until the next call. */
  nodesSum(state: Int32Array): Int32Array {
    const { size, observersAt, transitions } = this;
    const locals = transitions.locals.hashes.lanes.data;
    const outboxes = transitions.outboxes.hashes.lanes.data;
    let a = 0;
    let b = 0;
    let c = 0;
    for (let i = 0; i < observersAt; i++) {
      const data = i < size ? locals : outboxes;
      const at = LANES * (state[i] as number); // inside the state, here and below
      a = (a + (data[at] as number)) | 0;
      b = (b + (data[at + 1] as number)) | 0;
      c = (c + (data[at + 2] as number)) | 0;
    }
    const { sum } = this;
    sum[0] = a;
    sum[1] = b;
    sum[2] = c;
    return sum;
  }

  private readonly sum = new Int32Array(LANES);

  /** All three lanes of a state's fingerprint. Valid until the next call. */
  fingerprint(state: Int32Array): Int32Array {
    const sum = this.nodesSum(state);
    const add = (data: Int32Array, number: number) => {
      for (let lane = 0; lane < LANES; lane++)
        sum[lane] = (sum[lane] as number) + (data[LANES * number + lane] as number); // a known number
    };
    add(this.observers.hashes.lanes.data, state[this.observersAt] as number); // inside the state
    add(this.crashHashes.lanes.data, state[this.crashesAt] as number); // inside the state
    return sum;
  }

  private count = 0;
  private ready = true;

  private addRows(list: number, node: number, sender: number, crashes: boolean, onlyIdleCrash = false): void {
    if (list === WAITING) this.ready = false;
    if (!this.ready) return;
    const { data } = this.transitions.lists;
    const usual = data[list] as number; // the head of a list
    const all = crashes ? usual + (data[list + 1] as number) : usual; // as above
    // The crash between two handlers comes last in its list.
    for (let i = onlyIdleCrash ? Math.max(usual, all - 1) : 0; i < all; i++)
      this.add(node, data[list + LIST_HEAD + i] as number, sender, i < usual ? 0 : 1); // inside the list
  }

  private add(node: number, row: number, sender: number, crashes: number): void {
    let at = this.count++ * STEP;
    if (at + STEP > this.steps.length) {
      const bigger = new Int32Array(2 * this.steps.length);
      bigger.set(this.steps);
      this.steps = bigger;
    }
    const { steps } = this;
    steps[at++] = node;
    steps[at++] = row;
    steps[at++] = sender;
    steps[at] = crashes;
  }
}
