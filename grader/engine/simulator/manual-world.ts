/**
 * A world that a person steers with actions. It can be advanced one step at a time, and the same actions always give
 * the same run, so the judge replays it like any other.
 */
import type { Json, NodeId } from '#contract';
import { type Micros, micros, type OrPlain, toMicros } from '../base/time.ts';
import type { Ref } from '../trace/events.ts';
import type { Action, MessageName, Move } from './actions.ts';
import { crash, restart } from './crashes.ts';
import { changeClock, pause, resume } from './faults.ts';
import { messageType } from './messages.ts';
import type { NodeState } from './node-state.ts';
import { Entry } from './queue.ts';
import { cancelSchedule, FOREVER_MS, setLink } from './take-over.ts';
import { requestEntry } from './workload.ts';
import { World } from './world.ts';
import type { WorldSetup } from './world-state.ts';

export interface MessageInFlight extends Required<MessageName> {
  readonly message: Json;
  /** The effect that sent it. */
  readonly sent: Ref;
  /** Undefined while a test's schedule holds it back. */
  readonly arrives: OrPlain<Micros> | undefined;
}

export class ManualWorld extends World {
  /** In time order. More may be added while the world runs, but not in its past. */
  readonly actions: Action[];
  /** How many of `actions` have happened … */
  taken = 0;
  /** … and how many of those did nothing. */
  skipped = 0;
  /** How many entries of the queue were processed at the latest instant that had any. */
  private processed = { at: -1, count: 0 };

  constructor(setup: WorldSetup, actions: readonly Action[]) {
    super(setup);
    this.actions = [...actions];
  }

  /** When the next step happens, even if it only ends the run. */
  get nextAt(): OrPlain<Micros> {
    const action = this.actions[this.taken];
    return Math.min(this.queue.peek()?.time ?? this.end, this.end, action ? toMicros(action.at) : this.end);
  }

  /** Nothing will happen unless a person acts. */
  get isIdle(): boolean {
    return this.nextAt >= toMicros(FOREVER_MS);
  }

  /** The next step is an action. */
  get isActionDue(): boolean {
    const action = this.actions[this.taken];
    if (action === undefined) return false;
    const at = toMicros(action.at);
    const next = this.queue.peek()?.time ?? Number.POSITIVE_INFINITY;
    if (at > this.end) return false;
    if (at !== next) return at < next;
    return action.after !== undefined && this.processedAt(at) >= action.after;
  }

  /** A node's message to itself is next. It never crosses the network, so nobody can interfere with it. */
  get isSelfMessageDue(): boolean {
    const next = this.queue.peek();
    return next?.kind === 'message' && next.from === next.node;
  }

  /** The action that makes this move the very next step. `at` must lie between `now` and `nextAt`. */
  actionFor(move: Move, at: OrPlain<Micros>): Action {
    return { at: at / 1000, ...(this.queue.peek()?.time === at && { after: this.processedAt(at) }), ...move };
  }

  override advance(): void {
    if (!this.isActionDue) {
      const at = this.nextAt;
      this.processed = { at, count: this.processedAt(at) + 1 };
      return super.advance();
    }
    const action = this.actions[this.taken++] as Action; // it is due
    this.now = micros(Math.max(this.now, toMicros(action.at)));
    if (!this.make(action)) this.skipped++;
  }

  /** Delivers a message that nobody sent. This is not an action, so the run can no longer be replayed or judged. */
  inject(from: NodeState, to: NodeState, message: Json): void {
    if (this.outcome === undefined) this.step(new Entry(this.now, 0, 'message', to.index, message, from.index, 0));
  }

  /** Oldest first. */
  inFlight(): MessageInFlight[] {
    const held = (this.setup.director?.held() ?? []).map(({ sent, ref }) => ({
      from: sent.from.index,
      node: sent.to.index,
      subject: sent.message,
      ref,
      time: undefined,
    }));
    const counts = new Map<string, number>();
    return [...held, ...this.queued()]
      .sort((a, b) => a.ref - b.ref)
      .map(({ from, node, subject, ref, time }) => {
        const type = messageType(subject);
        const link = `${from} ${node} ${type}`;
        const nth = (counts.get(link) ?? 0) + 1;
        counts.set(link, nth);
        const ends = { from: this.nodes[from] as NodeId, to: this.nodes[node] as NodeId }; // indices into `nodes`
        return { ...ends, type, nth, message: subject, sent: ref, arrives: time };
      });
  }

  private processedAt(at: OrPlain<Micros>): number {
    return this.processed.at === at ? this.processed.count : 0;
  }

  private queued(): Entry[] {
    return this.queue.all.filter(({ kind }) => kind === 'message').sort((a, b) => a.ref - b.ref || a.time - b.time);
  }

  /** Returns false if the move's node, message or timer does not exist. */
  private make(move: Move): boolean {
    if ('type' in move) return this.moveMessage(move);
    if ('from' in move) return this.moveLink(move);
    if ('node' in move) return this.moveNode(move);
    if (move.kind === 'take-over') this.takeOver();
    else this.outcome = { kind: 'unmet-assumption', because: 'The run was stopped by hand.' };
    return true;
  }

  private moveNode(move: Extract<Move, { node: NodeId }>): boolean {
    const node = this.findNode(move.node);
    if (node === undefined) return false;
    switch (move.kind) {
      case 'crash':
        crash(this, node, undefined, false);
        return true;
      case 'restart':
        restart(this, node);
        return true;
      case 'pause':
        pause(this, node);
        return true;
      case 'resume':
        resume(this, node);
        return true;
      case 'request':
        this.step(requestEntry(this, node.id, this.now, move.request));
        return true;
      case 'fire':
        return this.fire(node, move.timer);
      default:
        return move satisfies never;
    }
  }

  /** Moving the clock keeps `now()` consistent for a program that compares it with a deadline of its own. */
  private fire(node: NodeState, name: string): boolean {
    const timer = node.timers.get(name);
    if (timer === undefined) return false;
    const early = timer.due - node.clock.read(this.now);
    if (early > 0) changeClock(this, node, { step: early / 1000 });
    const earlier = [...node.timers.values()].filter((it) => it !== timer && it.place >= 0 && it.due <= timer.due);
    for (const entry of [...earlier.sort((a, b) => a.due - b.due), timer]) this.process(entry);
    return true;
  }

  private process(entry: Entry): void {
    this.queue.remove(entry);
    if (this.outcome === undefined) this.step(entry);
  }

  private moveLink({ kind, from, to, oneWay = false }: Extract<Move, { kind: 'cut' | 'heal' }>): boolean {
    const a = this.findNode(from);
    const b = this.findNode(to);
    if (a === undefined || b === undefined || a === b) return false;
    setLink(this, a, b, { isCut: kind === 'cut', oneWay });
    return true;
  }

  private moveMessage(move: Extract<Move, MessageName>): boolean {
    const from = this.placeOf.get(move.from);
    const to = this.placeOf.get(move.to);
    const link = this.queued().filter((it) => it.from === from && it.node === to);
    const entry = link.filter(({ subject }) => messageType(subject) === move.type)[(move.nth ?? 1) - 1];
    if (entry === undefined || (from === to && move.kind !== 'deliver')) return false;
    const isOrdered = this.setup.plan.network.fifo === true;
    const place = link.indexOf(entry);
    switch (move.kind) {
      case 'deliver':
        for (const each of link.slice(isOrdered ? 0 : place, place + 1)) this.process(each);
        return true;
      case 'drop':
        this.queue.remove(entry);
        this.nextEvent();
        this.record({
          kind: 'lost',
          why: 'dropped',
          node: move.to,
          from: move.from,
          message: entry.subject,
          sent: entry.ref,
        });
        return true;
      case 'duplicate': {
        const at = entry.time + Math.ceil(this.network.usualDelay / 3);
        this.queue.push(new Entry(at, entry.tie, 'message', entry.node, entry.subject, entry.from, entry.ref));
        return true;
      }
      case 'delay':
        for (const each of link.slice(place, isOrdered ? undefined : place + 1)) {
          this.queue.remove(each);
          each.time += toMicros(move.ms);
          this.queue.push(each);
          this.network.keepBehind(each.from, each.node, each.time);
        }
        return true;
      default:
        return move satisfies never;
    }
  }

  private takeOver(): void {
    this.setup = { ...this.setup, workload: undefined };
    cancelSchedule(this, ({ kind }) => kind === 'control' || kind === 'request');
    for (const node of this.states) {
      node.outcomes = undefined;
      // On a model check's path, timers wait outside the queue.
      for (const timer of this.firesTimers ? [] : node.timers.values()) {
        timer.time = Math.max(this.now, timer.time);
        this.queue.push(timer);
      }
    }
    this.firesTimers = true;
  }
}
