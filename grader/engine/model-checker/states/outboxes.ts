/** Each node's outbox, as a number: the messages that it has sent and that may still arrive. */
import type { ExploredNetwork } from '../model.ts';
import { Hashes } from './hashes.ts';
import { ABSENT, Interner, IntList, PairMap } from './tables.ts';

/** What a handler does to its own node's outbox. */
export interface Posting {
  /** Messages in order, each as its receiver and its event. */
  readonly sends: readonly (readonly [to: number, event: number])[];
  /** The node's messages to itself: all kept, the first one taken, or all lost in a crash. */
  readonly own: 'kept' | 'first-taken' | 'gone';
}

type Lists = readonly (readonly number[])[];

export class Outboxes {
  readonly hashes = new Hashes(4);
  /** For each outbox: bit r is set when a message to node r is in flight. */
  readonly receivers = new IntList();
  private readonly network: ExploredNetwork;
  private readonly numbers = new Interner();
  private readonly nodes: number[] = [];
  private readonly lists: Lists[] = [];
  /** For each outbox: the messages that can arrive next. */
  private readonly firsts: Lists[] = [];
  private readonly postingNumbers = new Interner();
  private readonly postings: Posting[] = [];
  private readonly posted = new PairMap();
  private readonly taken = new PairMap();

  constructor(network: ExploredNetwork) {
    this.network = network;
    this.posting({ sends: [], own: 'kept' });
  }

  /** The events that can come next for this receiver: the head of a queue, all messages of a set. */
  deliverable(outbox: number, to: number): readonly number[] {
    return (this.firsts[outbox] as Lists)[to] as readonly number[]; // known numbers
  }

  /** The events of all its messages, whether or not they can come next. */
  all(outbox: number): readonly number[] {
    return (this.lists[outbox] as Lists).flat(); // a known number
  }

  /** The empty outbox of one of `size` nodes. */
  empty = (node: number, size: number): number =>
    this.of(
      node,
      Array.from({ length: size }, () => []),
    );

  /** The number of a posting; 0 is the one that changes nothing. */
  posting(posting: Posting): number {
    return this.postingNumbers.of(`${posting.own} ${posting.sends.join(' ')}`, () => this.postings.push(posting));
  }

  /** The outbox after a posting. */
  after(outbox: number, posting: number): number {
    if (posting === 0) return outbox;
    const known = this.posted.get(outbox, posting);
    if (known !== ABSENT) return known;
    const { sends, own } = this.postings[posting] as Posting; // known numbers
    const node = this.nodes[outbox] as number; // as above
    let lists = this.lists[outbox] as Lists; // as above
    if (own !== 'kept') lists = lists.with(node, own === 'gone' ? [] : (lists[node] ?? []).slice(1));
    for (const [to, event] of sends) if (own !== 'gone' || to !== node) lists = this.put(lists, node, to, event);
    const next = this.of(node, lists);
    this.posted.set(outbox, posting, next);
    return next;
  }

  /** The outbox with the first such message removed. On a `set`, the message stays. */
  without(outbox: number, to: number, event: number): number {
    if (this.network === 'set') return outbox;
    const known = this.taken.get(outbox, event);
    if (known !== ABSENT) return known;
    const lists = this.lists[outbox] as Lists; // known numbers
    const events = lists[to] ?? [];
    const place = events.indexOf(event);
    const rest = [...events.slice(0, place), ...events.slice(place + 1)];
    const next = this.of(this.nodes[outbox] as number, lists.with(to, rest)); // as above
    this.taken.set(outbox, event, next);
    return next;
  }

  private put(lists: Lists, from: number, to: number, event: number): Lists {
    const events = lists[to] ?? [];
    if (this.network === 'fifo' || from === to) return lists.with(to, [...events, event]);
    const place = events.findIndex((other) => other >= event);
    if (this.network === 'set' && place >= 0 && events[place] === event) return lists;
    const at = place < 0 ? events.length : place;
    return lists.with(to, [...events.slice(0, at), event, ...events.slice(at)]);
  }

  private first(events: readonly number[], own: boolean): readonly number[] {
    if (events.length < 2 || (this.network === 'set' && !own)) return events;
    return this.network === 'fifo' || own ? events.slice(0, 1) : [...new Set(events)];
  }

  private of(node: number, lists: Lists): number {
    return this.numbers.of(`${node} ${lists.map((events) => events.join(' ')).join()}`, () => {
      this.nodes.push(node);
      this.lists.push(lists);
      this.firsts.push(lists.map((events, to) => this.first(events, to === node)));
      this.hashes.add();
      this.receivers.push(lists.reduce((bits, events, r) => (events.length === 0 ? bits : bits | (1 << r)), 0));
    });
  }
}
