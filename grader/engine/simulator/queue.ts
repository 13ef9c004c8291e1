/** The entries of the event queue. Using one class for all kinds of entries keeps the heap fast. */
import type { Json } from '#contract';
import type { HeapItem } from '../base/heap.ts';
import type { Ref } from '../trace/events.ts';
import { emptyChain } from './reply-chain.ts';

export type EntryKind = 'start' | 'request' | 'message' | 'timer' | 'continue' | 'control';

export class Entry implements HeapItem {
  order = 0;
  place = -1;
  time: number;
  readonly tie: number;
  readonly kind: EntryKind;
  /** Index of the node concerned; −1 for none. */
  readonly node: number;
  /** The request, the message, the timer's name, or the key of a workload's wake. */
  readonly subject: Json;
  /** The sender's index in `nodes`, for messages. */
  readonly from: number;
  /** The send that put the message on the network. */
  readonly ref: Ref;
  /** What a `control` or `continue` entry does. */
  readonly act: (() => void) | undefined;
  /** When a timer fires on its node's own clock, in local microseconds. */
  due = 0;
  /** The duration that a timer was set for. */
  ms = 0;
  /** For the result of work (`WorkloadRequest.isWork`): the number of the event that started it. */
  workStarted: number | undefined = undefined;
  /** For messages: the replies that led to it. */
  chain = emptyChain;

  constructor(
    time: number,
    tie: number,
    kind: EntryKind,
    node: number,
    subject: Json,
    from: number,
    ref: Ref,
    act?: () => void,
  ) {
    this.time = time;
    this.tie = tie;
    this.kind = kind;
    this.node = node;
    this.subject = subject;
    this.from = from;
    this.ref = ref;
    this.act = act;
  }
}

/** Ties: control entries come before everything else at the same moment, observations after it. */
const FIRST = -1;
export const LAST = 0x1_0000_0000;

export const controlEntry = (time: number, act: () => void, tie: number = FIRST): Entry =>
  new Entry(time, tie, 'control', -1, null, -1, 0, act);

/** A control entry that calls the workload's `onTime`. */
export const wakeEntry = (time: number, key: string, act: () => void): Entry =>
  new Entry(time, FIRST, 'control', -1, key, -1, 0, act);

export const isWake = ({ kind, subject }: Entry): boolean => kind === 'control' && subject !== null;
