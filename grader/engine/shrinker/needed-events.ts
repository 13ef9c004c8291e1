/**
 * Finds the events of a failing run that its failure needs, by delta debugging (Zeller & Hildebrandt 2002) over the
 * recorded schedule. The run itself stays as it is: the result only says which of its events to draw.
 */
import { groupBy } from '../base/groups.ts';
import { messageType } from '../simulator/messages.ts';
import type { TraceEvent } from '../trace/events.ts';

export interface NeededSearch {
  /** The whole run, by number. */
  readonly events: readonly TraceEvent[];
  /** Such an event is never left out. */
  readonly isFixed: (event: TraceEvent) => boolean;
  /**
   * Replays only the events with these numbers. `done` has those that could happen, and `failsAlike` says whether the
   * failure came about in the same way.
   */
  readonly replay: (numbers: readonly number[]) => {
    readonly done: ReadonlyMap<number, unknown>;
    readonly failsAlike: boolean;
  };
  /** The search stops when it has replayed this many events. */
  readonly budget: number;
}

/**
 * The numbers of events that reproduce the failure, in order. Unless the budget ran out, no single one can be left out.
 * Undefined if a replay of all the events does not reproduce it.
 */
export function neededEvents({ events, isFixed, replay, budget }: NeededSearch): number[] | undefined {
  let kept = events;
  let spent = 0;
  const tryOnly = (candidate: readonly TraceEvent[]): boolean => {
    const { done, failsAlike } = replay(candidate.map(({ n }) => n));
    spent += done.size + 1;
    if (failsAlike) kept = candidate.filter((event) => done.has(event.n) || isFixed(event));
    return failsAlike;
  };
  const tryWithout = (group: readonly TraceEvent[]): void => {
    if (spent >= budget) return;
    const omitted = new Set(group);
    const rest = kept.filter((event) => !omitted.has(event));
    if (rest.length < kept.length) tryOnly(rest);
  };
  // Latest first, because an event can often go once the events that depend on it have gone.
  const removable = () => kept.filter((event) => !isFixed(event)).reverse();

  if (!tryOnly(events)) return undefined;
  for (const grouping of groupings) {
    const groups = [...groupBy(removable(), grouping).values()].sort((a, b) => b.length - a.length);
    for (const group of groups) if (group.length > Math.max(2, kept.length / GROUPS_MAX)) tryWithout(group);
  }
  for (let size = Math.ceil(removable().length / 4); size > 1; size = Math.floor(size / 2)) {
    const candidates = removable();
    for (let i = 0; i < candidates.length; i += size) tryWithout(candidates.slice(i, i + size));
  }
  for (let before = Number.POSITIVE_INFINITY; kept.length < before;) {
    before = kept.length;
    for (const event of removable()) tryWithout([event]);
  }
  return kept.map(({ n }) => n);
}

/** A group is worth a replay only if it has more than one in this many of the events. */
const GROUPS_MAX = 40;

/** Bystanders and routines, such as heartbeats, are spread all over a long run, so halving it would miss them. */
const groupings: readonly ((event: TraceEvent) => string)[] = [
  nodeOf,
  triggerOf,
  (event) => `${nodeOf(event)} ${triggerOf(event)} ${changesNode(event)}`,
  (event) => `${nodeOf(event)} ${triggerOf(event)} ${senderOf(event)}`,
];

function nodeOf(event: TraceEvent): string {
  return 'node' in event ? event.node : '';
}

function senderOf(event: TraceEvent): string {
  return event.kind === 'handler' && event.cause.kind === 'deliver' ? event.cause.from : '';
}

function triggerOf(event: TraceEvent): string {
  if (event.kind !== 'handler') return event.kind;
  const { cause } = event;
  if (cause.kind === 'deliver') return `deliver ${messageType(cause.message)}`;
  if (cause.kind === 'request') return `request ${messageType(cause.request)}`;
  return cause.kind === 'timer' ? `timer ${cause.name.replace(/\d+/g, '')}` : 'start';
}

function changesNode(event: TraceEvent): boolean {
  if (event.kind !== 'handler') return false;
  return event.status !== undefined || event.effects.some(({ kind }) => ['write', 'put', 'output'].includes(kind));
}
