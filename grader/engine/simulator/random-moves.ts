/**
 * An adversary that plays at random, in the way that most counterexamples to quorum protocols go: only one *side* of
 * the nodes communicates, often a bare majority, and the side changes just when something new has happened. Old
 * messages return, and nodes crash, also in the middle of a handler. Each walk draws its own probabilities, as in swarm
 * testing (Groce et al. 2012), because no single mixture finds every bug.
 */
import { finish, mix, unit } from '../base/draw.ts';
import { groupBy } from '../base/groups.ts';
import type { NodeState } from './node-state.ts';
import type { Entry } from './queue.ts';
import type { RandomMoves, WalkMessage, WalkMove } from './walk-moves.ts';
import type { WorldState } from './world-state.ts';

/** The probabilities from which each walk picks its own. */
const mixtures = {
  /** After any move, the side changes. */
  regroup: [0.03, 0.08, 0.2],
  /** The same after a move in which a node sends another type of message than before. */
  regroupAtNews: [0, 0.15, 0.4],
  /** When the side changes: a node crashes; those outside pause; the messages in flight can still arrive. */
  crash: [0, 0.15, 0.5],
  pause: [0.5, 1],
  keep: [0, 0.5, 1],
  /** The next move: an old message arrives, perhaps again; a client acts; a timer fires although messages are due. */
  old: [0, 0.05, 0.2, 0.5],
  request: [0.03, 0.15],
  wait: [0.02, 0.1, 0.3],
} as const;

/** The probabilities that all walks share. */
const usual = {
  /** At first: the node that has just acted crashes; the side changes. */
  crashAtFirst: 0.4,
  regroupAtFirst: 0.7,
  /** A side has a bare majority of a role's nodes. */
  majority: 0.6,
  /** A crash waits for a handler; otherwise another one interrupts the boot. */
  inHandler: 0.4,
  inBoot: 0.2,
  /** A client acts when no message is due. */
  requestWhenIdle: 0.4,
  /** The oldest message or the earliest timer is next, and not just any. */
  inOrder: 0.5,
} as const;

/** An old message is one of the latest this many. */
const OLD_MAX = 100;

export class RandomAdversary {
  private readonly world: WorldState;
  /** Oldest first. The list grows as the world runs. */
  private readonly messages: readonly WalkMessage[];
  private readonly faults: RandomMoves['faults'];
  private readonly seed: number;
  private draws = 0;
  private readonly chances: { readonly [name in keyof typeof mixtures]: number };
  private side = new Set<NodeState>();
  /** The messages that have not arrived, and are not meant to be lost. */
  private inFlight: WalkMessage[] = [];
  /** How many of the messages it has seen. */
  private seen = 0;
  /** By sender. */
  private readonly lastTypes = new Map<NodeState, string>();

  constructor(world: WorldState, messages: readonly WalkMessage[], { seed, faults }: RandomMoves) {
    this.world = world;
    this.messages = messages;
    this.faults = faults;
    this.seed = seed;
    const chances = Object.entries(mixtures).map(([name, options]) => [name, this.pick<number>(options)]);
    this.chances = Object.fromEntries(chances);
  }

  /** Never ends. Each move must be made before the next is asked for. */
  *moves(): Generator<WalkMove> {
    const { world, chances } = this;
    this.noteNewMessages();
    // A walk often starts at a violated step, and many of those do harm only if the node then forgets something.
    const latest = this.messages.at(-1)?.sent.from;
    if (latest !== undefined && this.happens(usual.crashAtFirst)) yield* this.crash(latest, false);
    this.side = new Set(world.states.filter(({ paused }) => !paused));
    if (this.happens(usual.regroupAtFirst)) yield* this.regroup();
    for (;;) {
      yield this.nextMove();
      const isNews = this.noteNewMessages();
      if (this.happens(chances.regroup) || (isNews && this.happens(chances.regroupAtNews))) yield* this.regroup();
    }
  }

  /** Returns whether a node has sent another type of message than it did before. */
  private noteNewMessages(): boolean {
    let isNews = false;
    for (const message of this.messages.slice(this.seen)) {
      const { from, type } = message.sent;
      isNews ||= this.lastTypes.get(from) !== type;
      this.lastTypes.set(from, type);
      if (!message.hasArrived) this.inFlight.push(message);
    }
    this.seen = this.messages.length;
    return isNews;
  }

  private *regroup(): Generator<WalkMove> {
    const { world, chances } = this;
    this.side = new Set([...groupBy(world.states, ({ role }) => role).values()].flatMap((nodes) => this.some(nodes)));
    if (!this.happens(chances.keep)) this.inFlight = [];
    const pauses = this.faults.includes('pause') && this.happens(chances.pause);
    for (const node of world.states) {
      if (this.happens(chances.crash)) yield* this.crash(node, this.happens(usual.inHandler));
      const isPaused = pauses && !this.side.has(node);
      if (isPaused !== node.paused) yield { kind: isPaused ? 'pause' : 'resume', node: node.id };
    }
  }

  /** A bare majority of the nodes, or any number but 0. */
  private some(nodes: readonly NodeState[]): NodeState[] {
    const count = this.happens(usual.majority)
      ? Math.floor(nodes.length / 2) + 1
      : 1 + Math.floor(this.chance() * nodes.length);
    const left = [...nodes];
    return Array.from({ length: count }).flatMap(() => left.splice(Math.floor(this.chance() * left.length), 1));
  }

  private *crash({ id }: NodeState, isInHandler: boolean): Generator<WalkMove> {
    if (!this.faults.includes('crash')) return;
    if (!isInHandler) yield { kind: 'crash', node: id };
    if (isInHandler || this.happens(usual.inBoot))
      yield { kind: 'crash', node: id, u: Math.floor(this.chance() * 16) / 16 };
  }

  private nextMove(): WalkMove {
    const { side, chances } = this;
    if (this.happens(chances.old)) {
      const old = this.pick(this.messages.slice(-OLD_MAX).filter(({ sent }) => side.has(sent.to)));
      if (old !== undefined) return old.delivery;
    }
    const due = this.inFlight.filter(({ sent }) => side.has(sent.from) && side.has(sent.to));
    if (this.happens(due.length > 0 ? chances.request : usual.requestWhenIdle)) return { kind: 'request' };
    const message = this.happens(usual.inOrder) ? due[0] : this.pick(due);
    if (message === undefined || this.happens(chances.wait)) return this.wait();
    this.inFlight.splice(this.inFlight.indexOf(message), 1);
    return message.delivery;
  }

  /** Waits for the side's next timer, or for that of one of its nodes. */
  private wait(): WalkMove {
    const earliest = (timers: Iterable<Entry>) => [...timers].sort((a, b) => a.time - b.time)[0];
    const timers = [...this.side].flatMap((node) => earliest(node.timers.values()) ?? []);
    const timer = this.happens(usual.inOrder) ? earliest(timers) : this.pick(timers);
    const node = this.world.nodes[timer?.node ?? -1];
    return node === undefined ? { kind: 'request' } : { kind: 'wait', node, timer: String(timer?.subject) };
  }

  /** In [0, 1). */
  private chance(): number {
    return unit(finish(mix(mix(0, this.seed), this.draws++)));
  }

  private happens(probability: number): boolean {
    return this.chance() < probability;
  }

  private pick<T>(list: readonly T[]): T | undefined {
    return list[Math.floor(this.chance() * list.length)];
  }
}
