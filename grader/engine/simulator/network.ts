/**
 * The network decides what happens to each message. A message's identity is (from, boot, to, type, nth of its type on
 * that link); every draw about it is a hash of that identity, so an extra message elsewhere changes nothing here.
 */
import type { Json } from '#contract';
import { finish, mix, mixText, unit } from '../base/draw.ts';
import { toMicros } from '../base/time.ts';
import type { Fate } from '../trace/events.ts';
import { delayFrom, delayMax } from './delay.ts';
import { type Deviations, deviated, type MessageDeviation } from './deviations.ts';
import { type Matcher, matcher, messageType, type Sent } from './messages.ts';
import type { NodeState } from './node-state.ts';
import type { MessageFilter, NetworkPlan } from './plan.ts';

// Salts, which keep the draws about one message independent.
const TIE = 1;
const DELAY = 2;
const FILTER = 3;
const COPY = 4;
/** The delay in ms once a person takes over a world whose messages take no time. */
const VISIBLE_DELAY = 5;
/** Up to this many nodes, each node counts its sent messages in an array; larger worlds use a map. */
const ARRAY_NODES_MAX = 100;

export class Network {
  private plan: NetworkPlan;
  private deviations: Deviations | undefined;
  private readonly draws: number;
  private filters: readonly { readonly fits: Matcher; readonly filter: MessageFilter }[];
  private readonly size: number;
  private healAt: number;
  private readonly delayMax: number;
  private readonly types = new Map<string, { readonly index: number; readonly hash: number }>();
  private typeSlots = 4;
  /** Last arrival on each link, so that FIFO links and a node's messages to itself keep their order. */
  private readonly lastArrival: Float64Array;
  private readonly lastToSelf: Float64Array;
  /** How many partitions cut each link. Allocated at the first partition, because it has n² entries. */
  private cuts: Uint8Array | undefined;
  private cutCount = 0;
  /** Arrival times (µs) of the copies of the most recently routed message. */
  readonly arrivals: number[] = [];
  /** How many copies there are: `arrivals` may be longer. */
  copies = 0;
  /** Whether the network misbehaved. */
  fault = false;
  /** The probabilistic filter that applied to the message, from 1; 0: none. */
  chanceFilter = 0;

  constructor(plan: NetworkPlan, size: number, healAt: number | undefined, deviations: Deviations | undefined) {
    this.plan = plan;
    this.deviations = deviations?.aboutMessages ? deviations : undefined;
    this.draws = deviations?.draws ?? 0;
    this.filters = (plan.filters ?? []).map((filter) => ({ fits: matcher(filter), filter }));
    this.size = size;
    this.healAt = healAt ?? Number.POSITIVE_INFINITY;
    this.delayMax = delayMax(plan.delay);
    this.lastArrival = new Float64Array(plan.fifo ? size * size : 0);
    this.lastToSelf = new Float64Array(size);
    if (plan.fifo) assertReliable(plan);
  }

  /** Identifies the message: the nth of its type on this link in this boot. */
  identify(from: NodeState, to: NodeState, message: Json): Sent {
    const name = messageType(message);
    const type = this.type(name);
    const nth =
      this.size > ARRAY_NODES_MAX
        ? this.countInMap(from, type.index, to.index)
        : this.countInArray(from, type.index, to.index);
    const identity = mix(mix(mix(mix(from.identity, from.boot), to.place), type.hash), nth);
    return { from, to, message, type: name, nth, identity, tie: finish(mix(identity, TIE)) };
  }

  private countInArray(from: NodeState, type: number, to: number): number {
    const slots = this.size * this.typeSlots;
    let counts = from.sentCounts as Uint32Array | undefined; // in small worlds
    if (counts === undefined || counts.length < slots) {
      counts = this.grow(counts, slots);
      from.sentCounts = counts;
    }
    const slot = type * this.size + to;
    const nth = (counts[slot] as number) + 1; // slot < slots
    counts[slot] = nth;
    return nth;
  }

  /** n arrays of n counts would need more memory than everything else. */
  private countInMap(from: NodeState, type: number, to: number): number {
    from.sentCounts ??= new Map();
    const counts = from.sentCounts as Map<number, number>; // in large worlds
    const slot = type * this.size + to;
    const nth = (counts.get(slot) ?? 0) + 1;
    counts.set(slot, nth);
    return nth;
  }

  /** Decides what happens to the message, and sets the fields above. */
  route(sent: Sent, now: number): Fate {
    this.copies = 0;
    this.fault = false;
    this.chanceFilter = 0;
    if (sent.from === sent.to) return this.arrive(this.toSelf(sent.to.index, now));
    if (this.isCut(sent.from.index, sent.to.index)) {
      this.fault = true;
      return 'cut';
    }
    const deviation = this.deviations?.message(sent);
    if (now < this.healAt) {
      for (let i = 0; i < this.filters.length; i++) {
        const { fits, filter } = this.filters[i] as { fits: Matcher; filter: MessageFilter }; // i < length
        if (!fits(sent, now)) continue;
        if (filter.chance !== undefined && !this.takesByChance(sent, i, filter.chance, deviation)) continue;
        this.chanceFilter = filter.chance === undefined ? 0 : i + 1;
        return this.apply(filter, sent, now, deviation?.delay);
      }
    }
    return this.arrive(this.arrival(sent, now, this.delay(sent, deviation?.delay)));
  }

  /** Every draw about the message is a hash of this. */
  private drawIdentity({ identity }: Sent): number {
    return this.draws === 0 ? identity : mix(identity, this.draws);
  }

  /** `filter`: its index. Choices apply only if the filter's probability is neither 0 nor 1. */
  private takesByChance(sent: Sent, filter: number, chance: number, deviation: MessageDeviation | undefined): boolean {
    if (deviation?.filter !== undefined) return chance >= 1 || (chance > 0 && deviation.filter === filter + 1);
    return unit(finish(mix(mix(this.drawIdentity(sent), FILTER), filter))) < chance;
  }

  private arrive(at: number): Fate {
    this.arrivals[this.copies++] = at;
    return 'sent';
  }

  /** The arrival time of a message that a script held back until now. */
  arrivalOfHeld(sent: Sent, now: number): number {
    return this.arrival(sent, now, this.delay(sent, undefined));
  }

  /** How long the message takes if the network is healthy, in µs. */
  usualDelayOf(sent: Sent): number {
    return this.delay(sent, undefined);
  }

  /** A typical delay for a message, in µs; never 0. */
  get usualDelay(): number {
    return delayFrom(this.plan.delay, 0x8000_0000) || toMicros(VISIBLE_DELAY);
  }

  /** From now on the network only misbehaves when a person tells it to. */
  calm(): void {
    if (this.delayMax === 0) this.plan = { ...this.plan, delay: VISIBLE_DELAY };
    this.filters = [];
    this.deviations = undefined;
    this.healAt = Number.POSITIVE_INFINITY;
  }

  /** On a FIFO link, messages that are sent from now on arrive after `at` µs. */
  keepBehind(from: number, to: number, at: number): void {
    const link = from * this.size + to;
    if (this.plan.fifo) this.lastArrival[link] = Math.max(at, this.lastArrival[link] as number); // link < size²
  }

  isCut(from: number, to: number): boolean {
    // Both are indices into `nodes`.
    return this.cutCount > 0 && ((this.cuts as Uint8Array)[from * this.size + to] as number) > 0;
  }

  /** by: +1 cuts, −1 heals; partitions may overlap. */
  cut(from: number, to: number, by: 1 | -1): void {
    this.cuts ??= new Uint8Array(this.size * this.size);
    // Both are indices into `nodes`.
    this.cuts[from * this.size + to] = (this.cuts[from * this.size + to] as number) + by;
    this.cutCount += by;
  }

  private apply({ then }: MessageFilter, sent: Sent, now: number, wanted: MessageDeviation['delay']): Fate {
    const usual = this.delay(sent, wanted);
    // A number replaces only the usual delay: what this filter adds stays as drawn, but rounded.
    const added = typeof wanted === 'number' ? 'whole' : wanted;
    const own = finish(mix(this.drawIdentity(sent), DELAY));
    this.fault = then.kind !== 'deliver';
    switch (then.kind) {
      case 'deliver':
        return this.arrive(this.arrival(sent, now, deviated(delayFrom(then.delay, own), wanted, then.delay)));
      case 'drop':
        return 'dropped';
      case 'duplicate': {
        this.arrive(this.arrival(sent, now, usual));
        const least = Math.max(usual, toMicros(then.notBefore ?? 0) - now);
        for (let copy = 1; copy <= then.copies; copy++) {
          const later = delayFrom(then.spread, finish(mix(mix(this.drawIdentity(sent), COPY), copy)));
          this.arrive(this.arrival(sent, now, least + deviated(later, added, then.spread)));
        }
        return 'sent';
      }
      case 'hold':
        return this.arrive(this.arrival(sent, now, Math.max(usual, toMicros(then.until) - now)));
      case 'reorder':
        return this.arrive(this.arrival(sent, now, usual + deviated(delayFrom(then.by, own), added, then.by)));
      default:
        return then satisfies never;
    }
  }

  private delay(sent: Sent, wanted: MessageDeviation['delay']): number {
    return deviated(
      delayFrom(this.plan.delay, finish(mix(mix(this.drawIdentity(sent), DELAY), 0))),
      wanted,
      this.plan.delay,
    );
  }

  private arrival(sent: Sent, now: number, delay: number): number {
    let at = now + delay;
    // After healing every message arrives within the network's own delay, including those already in flight.
    if (at > this.healAt) at = Math.min(at, Math.max(now, this.healAt) + Math.min(delay, this.delayMax));
    if (!this.plan.fifo) return at;
    const link = sent.from.index * this.size + sent.to.index;
    at = Math.max(at, (this.lastArrival[link] as number) + 1); // link < size²
    this.lastArrival[link] = at;
    return at;
  }

  private toSelf(node: number, now: number): number {
    const at = Math.max(now, (this.lastToSelf[node] as number) + 1); // an index into `nodes`
    this.lastToSelf[node] = at;
    return at;
  }

  private type(name: string): { readonly index: number; readonly hash: number } {
    let type = this.types.get(name);
    if (type === undefined) {
      type = { index: this.types.size, hash: mixText(0, name) };
      this.types.set(name, type);
      if (this.types.size > this.typeSlots) this.typeSlots = this.types.size;
    }
    return type;
  }

  private grow(old: Uint32Array | undefined, slots: number): Uint32Array {
    const counts = new Uint32Array(slots);
    if (old !== undefined) counts.set(old);
    return counts;
  }
}

function assertReliable(plan: NetworkPlan): void {
  for (const filter of plan.filters ?? []) {
    if (filter.then.kind === 'drop' || filter.then.kind === 'duplicate' || filter.then.kind === 'reorder') {
      throw new Error(
        `A FIFO network is reliable: a filter that ${filter.then.kind}s messages cannot be used on it. ` +
          'Use hold or deliver.',
      );
    }
  }
}
