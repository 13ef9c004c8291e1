/**
 * Runs the nodes of an ordinary world with a `NodeRunner`, so that a path which a search has found becomes an ordinary
 * run. As in the search, only timers move the clocks, and the node runner makes the draws. This world must therefore do
 * only what the search did.
 */
import type { Json } from '#contract';
import { toMicros } from '../../base/time.ts';
import type { NodeBackend, WorldView } from '../../simulator/backend.ts';
import { type CallKind, START, TIMER } from '../../simulator/effects.ts';
import type { NodeState } from '../../simulator/node-state.ts';
import type { Answer, NodeRunner } from '../nodes/node-runner.ts';

interface LastHandler {
  readonly answer: Answer;
  /** Writes that the store had settled before this handler. */
  readonly settled: number;
}

/** Thrown when a state has become unreadable since the search: the program gave a different answer the second time. */
export class Unreadable extends Error {}

/** A node's clock, in microseconds since its boot. */
interface Clock {
  shows: number;
  /** When each timer is due. */
  readonly due: Map<string, number>;
}

export class StateBackend implements NodeBackend {
  /** The `note` of each handler so far. */
  readonly notes: Answer['note'][] = [];
  private readonly nodeRunner: NodeRunner;
  private readonly last: (LastHandler | undefined)[] = [];
  private readonly clocks: (Clock | undefined)[] = [];

  constructor(nodeRunner: NodeRunner) {
    this.nodeRunner = nodeRunner;
  }

  begin(_world: WorldView): void {}

  handle(node: NodeState, kind: CallKind, subject: Json, from: number): void {
    const state = kind === START ? this.left(node) : this.current(node);
    const clock = this.clock(node, kind, subject);
    const question = { node: node.index, kind, state, subject, from, clock: clock.shows };
    let [answer] = this.nodeRunner.answer([{ ...question, outcomes: node.outcomes }]);
    // The program has changed since the search, and draws more numbers, so ask again without outcomes.
    if (answer?.lacksOutcome) [answer] = this.nodeRunner.answer([question]);
    if (answer === undefined) throw new Error('a question without an answer');
    this.last[node.index] = { answer, settled: node.store.settled };
    this.notes.push(answer.note);
    const { run } = node;
    for (const effect of answer.effects) {
      if (effect.kind === 'write') node.store.write(effect.op);
      run.effects.push(effect);
    }
    run.nodeError = answer.nodeError;
    for (const effect of answer.effects) {
      if (effect.kind === 'set-timer') clock.due.set(effect.name, clock.shows + toMicros(effect.ms));
      if (effect.kind === 'cancel-timer') clock.due.delete(effect.name);
    }
  }

  /** The node's clock in the handler that is about to start. */
  private clock(node: NodeState, kind: CallKind, subject: Json): Clock {
    const known = this.clocks[node.index];
    const clock = known === undefined || kind === START ? { shows: 0, due: new Map<string, number>() } : known;
    this.clocks[node.index] = clock;
    if (kind === TIMER) {
      const name = subject as string; // timers carry their name
      clock.shows = Math.max(clock.shows, clock.due.get(name) ?? 0);
      clock.due.delete(name);
    }
    return clock;
  }

  status(node: NodeState): Json | undefined {
    const status = this.last[node.index]?.answer.status ?? null;
    return node.status !== null && node.codecs.status.same(status, node.status) ? undefined : status;
  }

  private current(node: NodeState): number {
    const answer = this.last[node.index]?.answer;
    if (answer === undefined) throw new Error(`${node.id} has not booted`);
    if (answer.state < 0) throw new Unreadable(answer.unreadable ?? `${node.id} has no state after a node error`);
    return answer.state;
  }

  /**
   * The number of the storage content after the last crash. It depends on how many of the last handler's writes took
   * effect.
   */
  private left(node: NodeState): number {
    const last = this.last[node.index];
    if (last === undefined) return 0;
    const { effects, left } = last.answer;
    let writes = node.store.settled - last.settled;
    let counted = 0;
    for (; writes > 0; counted++) {
      const effect = effects[counted];
      if (effect === undefined) throw new Error(`${node.id} wrote more than its handler asked for`);
      if (effect.kind === 'write') writes--;
    }
    return left[counted] as number; // one for each effect, plus one before the first
  }
}
