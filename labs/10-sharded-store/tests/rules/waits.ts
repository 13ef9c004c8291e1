/** How a request gets stuck, and who waits for whom according to the groups. No verdict depends on those waits. */
import { type NodeId, showName, violationKind } from '#course';
import type { ClientRequest, GroupStatus } from '../../messages.ts';
import { attemptIn, keysOf, shardsIn, successOf } from '../worlds/requests.ts';

export type Statuses = { [node: NodeId]: GroupStatus | null };

type Wait = { readonly node: NodeId; readonly waiter: string; readonly on: string };

type Lock = { readonly node: NodeId; readonly key: string; readonly holder: string };

/** Why a request is stuck, or keeps failing, as far as the statuses say. */
export interface Obstacles {
  /** The shards that it needs, and that no group serves. */
  readonly unserved: readonly string[];
  readonly locks: readonly Lock[];
  readonly waits: readonly Wait[];
  /** Then `waits` is the cycle, and nothing else is listed. */
  readonly isDeadlock: boolean;
}

export interface Stuck {
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly obstacles?: Obstacles;
}

/** `first`: the id of an earlier request that may be the one that hangs, or else this one's. */
export const neverAnswers = violationKind(
  ({ client, request: { id }, first, obstacles }: Stuck & { readonly first: string }) => {
    const what = first === id ? `never answered ${id}` : `did not answer all requests from ${first} to ${id}`;
    return `${client} ${what}. ${showObstacles(obstacles)}`.trim();
  },
);

export const neverSucceeds = violationKind(({ client, request, obstacles }: Stuck) => {
  const what = `never answered ${request.id}, or any later attempt at it, with "${successOf(request).type}"`;
  return `${client} ${what}. ${showObstacles(obstacles)}`.trim();
});

/** `request` is the last attempt. */
export const keepsFailing = violationKind(({ request, obstacles }: Stuck) => {
  const { first, attempt } = attemptIn(request.id);
  return `${first} ran alone, but failed ${attempt} times in a row. ${showObstacles(obstacles)}`.trim();
});

export const stuckKinds = [neverAnswers, neverSucceeds, keepsFailing];

/** How many waits, and how many locks, are named. */
const NAMED_MAX = 4;

const groupsIn = (statuses: Readonly<Statuses>) =>
  Object.entries(statuses).flatMap(([node, status]) => (status === null ? [] : { node, ...status }));

const isAttemptAt = ({ id }: ClientRequest, name: string) => attemptIn(name).first === attemptIn(id).first;

/** One for each other transaction that has locked something that this request needs. */
export function locksInTheWay(request: ClientRequest, statuses: Readonly<Statuses>): Lock[] {
  const needed = [...shardsIn(request), ...keysOf(request)];
  const locks = groupsIn(statuses)
    .flatMap(({ node, locks = [] }) => locks.map((lock) => ({ node, ...lock })))
    .filter(({ key }) => needed.includes(request.type === 'move' ? key.charAt(0) : key))
    .filter(({ holder }) => !isAttemptAt(request, holder));
  return distinct(locks, ({ holder }) => holder);
}

export function obstaclesTo(request: ClientRequest, statuses: Readonly<Statuses>, isOpen = true): Obstacles {
  const groups = groupsIn(statuses);
  const unserved = shardsIn(request).filter((shard) => !groups.some(({ shards }) => shards.includes(shard)));
  const locks = locksInTheWay(request, statuses).slice(0, NAMED_MAX);
  const allWaits = groups.flatMap(({ node, waits = [] }) => waits.map((wait) => ({ node, ...wait })));
  const waits = reachableFrom(allWaits, [
    ...allWaits.map(({ waiter }) => waiter).filter((name) => isOpen && isAttemptAt(request, name)),
    ...locks.map(({ holder }) => holder),
    ...shardsIn(request).map((shard) => `shard ${shard}`),
  ]);
  const cycle = cycleAmong(waits);
  if (cycle !== undefined) return { unserved: [], locks: [], waits: cycle, isDeadlock: true };
  return { unserved, locks, waits: waits.slice(0, NAMED_MAX), isDeadlock: false };
}

/** A few sentences, or none. */
export function showObstacles(obstacles: Obstacles | undefined): string {
  if (obstacles === undefined) return '';
  const { unserved, locks, waits, isDeadlock } = obstacles;
  const named = waits.map(({ node, waiter, on }) => `${phrase(waiter)} waits for ${phrase(on)} (says ${node})`);
  if (isDeadlock) return `There is a deadlock: ${named.join(', and ')}.`;
  const sentences = [
    ...unserved.map((shard) => `No group serves shard ${shard}.`),
    ...locks.map(({ node, key, holder }) => `${phrase(holder)} still holds a lock on ${showLocked(key)} at ${node}.`),
    ...(named.length > 0 ? [`At the end, ${named.join(', and ')}.`] : []),
  ];
  return sentences.join(' ');
}

/** The `key` of a lock may be the name of a whole shard. */
export const showLocked = (key: string): string => (/^[a-z]$/.test(key) ? `shard ${key}` : showName(key));

const phrase = (text: string): string => (/^[\w ./-]{1,40}$/.test(text) ? text : showName(text));

/** In part E, all the servers of a group report the same. */
const distinct = <T>(items: readonly T[], keyOf: (item: T) => string): T[] => [
  ...new Map(items.map((item) => [keyOf(item), item])).values(),
];

function reachableFrom(waits: readonly Wait[], starts: readonly string[]): Wait[] {
  const names = new Set(starts);
  const found: Wait[] = [];
  // The loop also visits the names that it adds.
  for (const name of names) {
    for (const wait of waits.filter(({ waiter }) => waiter === name)) {
      found.push(wait);
      names.add(wait.on);
    }
  }
  return distinct(found, ({ waiter, on }) => JSON.stringify([waiter, on]));
}

function cycleAmong(waits: readonly Wait[]): Wait[] | undefined {
  const visited = new Set<Wait>();
  const search = (wait: Wait, before: readonly Wait[]): Wait[] | undefined => {
    if (visited.has(wait)) return undefined;
    visited.add(wait);
    const path = [...before, wait];
    const start = path.findIndex(({ waiter }) => waiter === wait.on);
    if (start >= 0) return path.slice(start);
    return waits.map((next) => (next.waiter === wait.on ? search(next, path) : undefined)).find(Boolean);
  };
  return waits.map((wait) => search(wait, [])).find(Boolean);
}
