/**
 * Lets an adversary take over from the test's plan, and decide which messages arrive and which nodes crash or pause
 * (`walk-moves.ts`). Nothing else changes: time passes, timers fire when they are due, clocks never jump, and the
 * clients keep their order. So a walk is a legal run wherever the network is asynchronous. It never heals, and
 * therefore says nothing about liveness.
 */
import { comesBefore } from '../base/heap.ts';
import type { Ref } from '../trace/events.ts';
import type { Facts } from '../trace/facts.ts';
import { crash, restart } from './crashes.ts';
import { pause, resume } from './faults.ts';
import type { HeldMessage, Sent } from './messages.ts';
import type { NodeState } from './node-state.ts';
import { controlEntry, Entry, isWake, LAST } from './queue.ts';
import { RandomAdversary } from './random-moves.ts';
import { cancelSchedule, setLink } from './take-over.ts';
import { type Delivery, moveIdentity, type Walk, type WalkMessage, type WalkMove } from './walk-moves.ts';
import type { Director, WorldState } from './world-state.ts';

/** A move that had an effect. */
export interface MadeMove {
  readonly number: number;
  readonly move: WalkMove;
  /** How many events the run had before it. */
  readonly after: number;
}

/** A move, when it is ready: it is made at this time, in µs. */
interface Ready {
  readonly at: number;
  readonly make: () => void;
}

/** Long enough for the next move to aim a crash at the boot. */
const RESTART_MS = 0.1;

export class WalkDirector implements Director {
  readonly made: MadeMove[] = [];
  /** Oldest first. Those from before the walk are here only if they had arrived, or were still on their way. */
  messages: WalkMessage[] = [];
  /** How many events the run had when the adversary took over; undefined until then. */
  tookOverAfter: number | undefined;
  private world!: WorldState; // set by `begin`
  private readonly walk: Walk;
  /** Directs the run until the adversary takes over. */
  private readonly script: Director | undefined;
  private readonly byName = new Map<string, WalkMessage>();
  /** By the name of the first message of its kind: how many there are. */
  private readonly counts = new Map<string, number>();
  private readonly byRef = new Map<Ref, WalkMessage>();
  private readonly moves = this.allMoves();
  /** The number of the current move; 0 before the first. */
  private number = 0;

  constructor(walk: Walk, script: Director | undefined) {
    this.walk = walk;
    this.script = script;
  }

  get finalFates() {
    return this.script?.finalFates ?? new Map();
  }

  private get activeScript(): Director | undefined {
    return this.tookOverAfter === undefined ? this.script : undefined;
  }

  begin(world: WorldState): void {
    this.world = world;
    this.script?.begin(world);
  }

  settle(): void {
    const { world } = this;
    if (this.tookOverAfter !== undefined) return;
    const isDue = world.event + 1 >= this.walk.after && world.queue.peek()?.kind !== 'start';
    if (isDue && world.outcome === undefined) this.takeOver();
    else this.script?.settle();
  }

  sent(sent: Sent, fact: Facts['send']): 'held' | 'sent' | undefined {
    const { from, to, type } = sent;
    if (from === to) return this.activeScript?.sent(sent, fact);
    const first = { kind: 'deliver', from: from.id, node: to.id, type, sentIn: this.number, nth: 1 } as const;
    const delivery = { ...first, nth: (this.counts.get(nameOf(first)) ?? 0) + 1 };
    this.counts.set(nameOf(first), delivery.nth);
    const due = this.world.now + this.world.network.usualDelayOf(sent);
    const message = { sent, ref: fact.ref, delivery, due, hasArrived: false };
    this.messages.push(message);
    this.byName.set(nameOf(delivery), message);
    this.byRef.set(fact.ref, message);
    return this.tookOverAfter === undefined ? this.script?.sent(sent, fact) : 'sent';
  }

  held(): readonly HeldMessage[] {
    if (this.tookOverAfter === undefined) return this.script?.held() ?? [];
    return this.messages.filter(({ hasArrived }) => !hasArrived);
  }

  delivered(from: NodeState, to: NodeState, fact: Facts['deliver']): void {
    const message = this.byRef.get(fact.sent);
    if (message !== undefined) message.hasArrived = true;
    this.activeScript?.delivered(from, to, fact);
  }

  requested(node: string): void {
    this.activeScript?.requested?.(node);
  }

  output(fact: Facts['output']): void {
    this.activeScript?.output(fact);
  }

  status(fact: Facts['status']): void {
    this.activeScript?.status(fact);
  }

  unfinished() {
    return this.activeScript?.unfinished();
  }

  private takeOver(): void {
    const { world } = this;
    cancelSchedule(world, (entry) => entry.kind === 'control' && !isWake(entry));
    world.setup = { ...world.setup, director: this };
    this.tookOverAfter = world.event + 1;

    const onTheirWay = world.queue.all.filter(({ kind, from, node }) => kind === 'message' && from !== node);
    for (const entry of onTheirWay) world.queue.remove(entry);
    // A diagram has already shown the others as lost.
    const refs = new Set(onTheirWay.map(({ ref }) => ref));
    this.messages = this.messages.filter(({ hasArrived, ref }) => hasArrived || refs.has(ref));
    this.byName.clear();
    for (const message of this.messages) this.byName.set(nameOf(message.delivery), message);

    for (const from of world.states)
      for (const to of world.states) {
        if (!world.network.isCut(from.index, to.index)) continue;
        setLink(world, from, to, { isCut: false, oneWay: !world.network.isCut(to.index, from.index) });
      }
    for (const node of world.states) {
      if (world.outcome === undefined) resume(world, node);
      restart(world, node);
    }
    this.queueLast(world.now, () => this.nextMove());
  }

  /** Whatever else is due at that time comes first. */
  private queueLast(at: number, act: () => void): void {
    this.world.queue.push(controlEntry(at, act, LAST));
  }

  private *allMoves(): Generator<readonly [number, WalkMove]> {
    const { moves, random } = this.walk;
    yield* moves;
    if (random === undefined) return;
    const last = this.number + random.count;
    for (const move of new RandomAdversary(this.world, this.messages, random).moves()) {
      if (this.number >= last) return;
      yield [this.number + 1, move];
    }
  }

  private nextMove(): void {
    const { world } = this;
    for (let next = this.moves.next(); !next.done; next = this.moves.next()) {
      const [number, move] = next.value;
      this.number = number;
      const ready = this.prepare(move);
      if (ready === undefined) continue;
      this.made.push({ number, move, after: world.event + 1 });
      world.setup.observer.choicePoint?.({ kind: 'move', identity: moveIdentity(number) });
      return this.queueLast(Math.max(world.now, ready.at), () => {
        ready.make();
        this.queueLast(world.now, () => this.nextMove());
      });
    }
    world.outcome ??= { kind: 'walked' };
  }

  /** Undefined if the move would do nothing. */
  private prepare(move: WalkMove): Ready | undefined {
    const { world } = this;
    const atOnce = (make: () => void) => ({ at: world.now, make });
    if (move.kind === 'request') return this.nextOfClients() && atOnce(() => this.hurryClients());
    const node = world.findNode(move.node);
    if (node === undefined) return undefined;
    switch (move.kind) {
      case 'deliver': {
        const message = this.byName.get(nameOf(move));
        return message && { at: message.due, make: () => this.deliver(message) };
      }
      case 'wait': {
        const timer = node.timers.get(move.timer);
        return timer && { at: timer.time, make: () => {} };
      }
      case 'crash':
        return atOnce(() => this.crash(node, move.u));
      case 'pause':
        return node.paused ? undefined : atOnce(() => pause(world, node));
      case 'resume':
        return node.paused ? atOnce(() => resume(world, node)) : undefined;
      default:
        return move satisfies never;
    }
  }

  private deliver({ sent: { from, to, message }, ref }: WalkMessage): void {
    this.world.step(new Entry(this.world.now, 0, 'message', to.index, message, from.index, ref));
  }

  /** The next request, or the next time that the workload wakes up. */
  private nextOfClients(): Entry | undefined {
    let next: Entry | undefined;
    for (const entry of this.world.queue.all)
      if ((entry.kind === 'request' || isWake(entry)) && (next === undefined || comesBefore(entry, next))) next = entry;
    return next;
  }

  private hurryClients(): void {
    const next = this.nextOfClients();
    if (next === undefined) return;
    this.world.queue.remove(next);
    this.world.step(next);
  }

  private crash(node: NodeState, u: number | undefined): void {
    if (u === undefined) return crash(this.world, node, RESTART_MS, false);
    node.armed = {
      keep: ({ effects }) => (effects.length > 1 ? 1 + Math.floor(u * effects.length) : undefined),
      restartAfter: RESTART_MS,
      deadline: undefined,
    };
  }
}

/** No id is part of another's name, because it comes with its length. */
const nameOf = ({ from, node, type, sentIn, nth }: Delivery): string =>
  `${sentIn} ${nth} ${from.length} ${node.length} ${from}${node}${type}`;
