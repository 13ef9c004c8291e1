/**
 * `conditions.…` of `#course`: things that last, for the dimensions of a sweep. A storm's faults come and go, and so
 * they rescue a program that makes no progress while a peer is slow but steady, or while the load never rests.
 * All times are in ms. A world's `healAt` ends every condition of the network.
 */
import type { Json, NodeId } from '#contract';
import type { FilterAction, RequestPlan } from '../../engine/simulator/plan.ts';
import { type Disturbed, together } from './disturbances.ts';

export interface Condition<Request = never> {
  /** For a report: "s2 is down". */
  readonly name: string;
  /** What it adds to a plan if it lasts for [from, to). Apply that with `disturbed`. */
  readonly during: (from: number, to: number) => Partial<Disturbed<Request>>;
}

/** Nothing happens, which is all that some programs need to time out or to forget. */
export const idle: Condition = { name: 'nothing happens', during: () => ({}) };

/** The messages from one node to another. One that is left out stands for every node. */
export interface Link {
  readonly from?: NodeId;
  readonly to?: NodeId;
}

/** What the network does to a message that is cut off. A FIFO network cannot lose it. */
export type Fate = 'lost' | 'late';

const onLinks = (name: string, links: readonly Link[], actionUntil: (end: number) => FilterAction): Condition => ({
  name,
  during: (from, to) => ({ filters: links.map((link) => ({ ...link, window: [from, to], then: actionUntil(to) })) }),
});

const linksOf = (node: NodeId): Link[] => [{ from: node }, { to: node }];

const cutOffUntil =
  (fate: Fate) =>
  (until: number): FilterAction =>
    fate === 'lost' ? { kind: 'drop' } : { kind: 'hold', until };

const fateWords = { lost: 'are lost', late: 'are held back' } as const;

/** Every message to or from the node takes this long. None is lost, and none overtakes another while it lasts. */
export const slow = (node: NodeId, delay: number): Condition =>
  onLinks(`messages to and from ${node} take ${delay} ms`, linksOf(node), () => ({ kind: 'deliver', delay }));

/** The node keeps running, but nothing reaches or leaves it. Late messages all arrive when the condition ends. */
export const silent = (node: NodeId, fate: Fate = 'lost'): Condition =>
  onLinks(`messages to and from ${node} ${fateWords[fate]}`, linksOf(node), cutOffUntil(fate));

/** The same in one direction, or on one link. */
export function cut(link: Link, fate: Fate = 'lost'): Condition {
  const ends = [link.from && `from ${link.from}`, link.to && `to ${link.to}`].filter(Boolean);
  return onLinks(['messages', ...ends, fateWords[fate]].join(' '), [link], cutOffUntil(fate));
}

export const paused = (node: NodeId): Condition => ({
  name: `${node} is paused`,
  during: (from, to) => ({ faults: [{ kind: 'pause', node, at: from, for: to - from }] }),
});

/** It crashes between two handlers, and restarts at the end. */
export const down = (node: NodeId): Condition => ({
  name: `${node} is down`,
  during: (from, to) => ({ faults: [{ kind: 'crash', node, at: from, restartAfter: to - from }] }),
});

/** Two conditions at the same time. */
export const both = <Request = never>(one: Condition<Request>, other: Condition<Request>): Condition<Request> => ({
  name: `${one.name}, and ${other.name}`,
  during: (from, to) => together([one.during(from, to), other.during(from, to)]),
});

/**
 * A request every so many ms, whether or not the earlier ones have been answered. `nth` counts from 0. Let each write
 * leave a trace, such as a key of its own, or a later write will hide that an earlier one was lost.
 */
export const steadyLoad = <Request = Json>(
  every: number,
  requestOf: (nth: number) => Omit<RequestPlan<Request>, 'at'>,
): Condition<Request> => ({
  name: `a request arrives every ${every} ms`,
  during: (from, to) => ({
    requests: Array.from({ length: Math.ceil((to - from) / every) }, (_, nth) => ({
      at: from + nth * every,
      ...requestOf(nth),
    })),
  }),
});
