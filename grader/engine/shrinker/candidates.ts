/** What the shrinker can try on a run: lists of choices, in the order in which it tries them. */
import type { Json, NodeId } from '#contract';
import { mayBeLeftOut, unnamed } from '../simulator/deviations.ts';
import type { ChoicePoint } from '../simulator/observer.ts';
import type { WorldPlan } from '../simulator/plan.ts';
import type { Choice } from '../trace/transcript.ts';
import type { Choices, Trial } from './trial.ts';

type MessageChoice = Extract<ChoicePoint, { kind: 'message' }>;

const out = (identity: string): Choice => ({ identity, deviation: 'out' });
const late = (identity: string): Choice => ({ identity, deviation: { delay: 'late' } });

const messagesIn = ({ choicePoints }: Trial): readonly MessageChoice[] =>
  choicePoints.filter((item): item is MessageChoice => item.kind === 'message');

/** Messages that a filter affected at random. */
const filtered = (trial: Trial): readonly MessageChoice[] => messagesIn(trial).filter(({ filter }) => filter > 0);

/**
 * Pins the filters' random decisions as choices, so that leaving out one message does not change the fate of others.
 */
export function filterDecisions(trial: Trial): readonly Choice[] {
  const taken = filtered(trial);
  if (taken.length === 0) return [];
  return [
    { identity: 'messages', deviation: { filter: 0 } },
    ...taken.map(({ identity, filter }) => ({ identity, deviation: { filter } })),
  ];
}

/** Each of these messages as if the filter had left it alone. */
export const unfiltered = (trial: Trial): readonly Choice[] =>
  filtered(trial).map(({ identity }) => ({ identity, deviation: { filter: 0 } }));

/** Each put, get and torn write that went wrong, as if it had succeeded. */
export function disks(plan: WorldPlan, { choicePoints }: Trial): readonly Choice[] {
  const torn = plan.nodes.flatMap(({ id, disk }) =>
    disk === undefined ? [] : [{ identity: `torn ${id}`, deviation: 'old' }],
  );
  const each = choicePoints.flatMap((item) =>
    item.kind === 'disk' ? [{ identity: item.identity, deviation: 'good' }] : [],
  );
  return [...torn, ...each];
}

/** The moves of a walk, latest first, because a move can often go once those that depend on it have gone. */
export const moves = ({ choicePoints }: Trial): readonly Choice[] =>
  choicePoints.flatMap(({ kind, identity }) => (kind === 'move' ? [out(identity)] : [])).reverse();

/** Whole disks on which nothing goes wrong. */
export const goodDisks = (plan: WorldPlan): readonly Choice[] =>
  plan.nodes.flatMap(({ id, disk }) => (disk === undefined ? [] : [{ identity: `disk ${id}`, deviation: 'good' }]));

/** In a `scripted` run, when a held message arrives is part of the schedule, and a rule may rely on it. */
export function faults(plan: WorldPlan, { end }: Trial, scripted: boolean): readonly Choice[] {
  const struck = (plan.faults ?? []).flatMap(({ at }, i) => (at * 1000 <= end ? [out(`fault ${i + 1}`)] : []));
  const filters = (plan.network.filters ?? []).flatMap((filter, i) =>
    mayBeLeftOut(filter) && !(scripted && filter.then.kind === 'hold') ? [out(`filter ${i + 1}`)] : [],
  );
  return [...struck, ...filters];
}

interface Planned {
  readonly identity: string;
  readonly node: NodeId;
  /** µs */
  readonly at: number;
}

const planned = ({ requests = [] }: WorldPlan, choices: Choices = new Map()): readonly Planned[] =>
  requests.map(({ node, at }, i) => {
    const identity = `request ${i + 1}`;
    const moved = choices.get(identity);
    return { identity, node, at: 1000 * (typeof moved === 'number' ? moved : at) };
  });

/** Requests that arrived before the run ended, latest first. */
export function requests(plan: WorldPlan, { end, choicePoints }: Trial): readonly Choice[] {
  const asked = choicePoints.flatMap((item) => (item.kind === 'asked' ? [item] : []));
  return [...planned(plan), ...asked]
    .filter(({ at }) => at <= end)
    .sort((a, b) => b.at - a.at)
    .map(({ identity }) => out(identity));
}

/**
 * A message's identity is its number on its link. Leaving out a chunk of requests gives later messages smaller numbers,
 * so the choices about them must move too. On links from a node that had such requests, they move by the number of
 * messages that it sent while handling them. On links to it, they move by one for each request if it was answered, and
 * otherwise not at all: both are tried.
 */
export function renumbered(
  plan: WorldPlan,
  trial: Trial,
  before: Choices,
  choices: Choices,
  chunk: readonly Choice[],
): readonly Choices[] {
  const gone = planned(plan, before).filter(({ identity }) => chunk.some((choice) => choice.identity === identity));
  const chosen = messagesIn(trial).filter(({ identity }) => choices.has(identity));
  if (gone.length === 0 || chosen.length === 0) return [];
  const sentAt = ({ node, at }: Planned, message: MessageChoice) =>
    message.from === node && wholeMillis(message.sent) === wholeMillis(at);
  const all = messagesIn(trial).filter((message) => gone.some((request) => sentAt(request, message)));
  const dropped = new Set(all);
  return [true, false].map((answered) => {
    const map = new Map(choices);
    for (const { identity } of chosen) map.delete(identity);
    for (const message of chosen) {
      if (dropped.has(message)) continue;
      const own = all.filter(
        ({ identity, nth }) => nth < message.nth && withoutNumber(identity) === withoutNumber(message.identity),
      ).length;
      const others = gone.filter(({ node, at }) => node === message.to && at <= message.sent).length;
      const fewer = own > 0 || !answered ? own : others;
      map.set(`${withoutNumber(message.identity)}${message.nth - fewer}`, choices.get(message.identity) ?? null);
    }
    return map;
  });
}

/** `message c1/1>s ask 12` without its number. */
const withoutNumber = (identity: string): string => identity.slice(0, identity.lastIndexOf(' ') + 1);

/** Whole milliseconds: the shrinker may have rounded requests down to them. */
const wholeMillis = (micros: number): number => Math.floor(micros / 1000);

/** Each unusual value replaced by the test's ordinary one. */
export const ordinaryValues = ({ offers = [] }: Trial): readonly Choice[] =>
  offers.flatMap(({ kind, identity }) => (kind === 'unusual' ? [{ identity, deviation: 'ordinary' }] : []));

/** For each size of the world, such as the number of its servers: the smaller ones, smallest first. */
export const smallerSizes = ({ offers = [] }: Trial): readonly (readonly (readonly Choice[])[])[] =>
  offers.flatMap((offer) =>
    offer.kind === 'size' ? [offer.smaller.map((size) => [{ identity: offer.identity, deviation: size }])] : [],
  );

export const nodes = (plan: WorldPlan): readonly Choice[] => unnamed(plan.nodes).map(({ id }) => out(`node ${id}`));

export const healing = ({ healAt = 0 }: WorldPlan): readonly (readonly Choice[])[] =>
  healAt > 0 ? [[{ identity: 'healing', deviation: healAt }]] : [];

/** Latest first: a message that arrives near the end is the easiest to delay past it. */
const arrived = (trial: Trial): readonly MessageChoice[] =>
  messagesIn(trial)
    .filter(({ at }) => at <= trial.end)
    .sort((a, b) => b.at - a.at);

/**
 * If delays do not vary, no message can arrive later than it did, and a long script would waste all its replays finding
 * that out.
 */
export const delaysVary = ({ network: { delay, filters = [] } }: WorldPlan): boolean =>
  typeof delay !== 'number' || filters.some(({ then }) => then.kind !== 'drop');

export function kindsLate(trial: Trial): readonly Choice[] {
  const all = arrived(trial);
  const types = new Set(all.map(({ type }) => `messages ${type}`));
  const links = new Set(all.map(({ from, to, type }) => `messages ${from}>${to} ${type}`));
  return [...types, ...links].map(late);
}

export const messagesLate = (trial: Trial): readonly Choice[] => arrived(trial).map(({ identity }) => late(identity));

/** How many earlier times to try for each instant that has requests. */
const PARTS = 8;
/** How many times to redraw the delays. */
const DRAWS = 20;

/**
 * The same world with its delays redrawn, `DRAWS` times each: first with at most one workload request per node,
 * then with two, then with all. Choices about single messages are dropped, except those about filters.
 */
export function redrawn({ choicePoints }: Trial, choices: Choices): readonly Choices[] {
  const asked = choicePoints.flatMap((item) => (item.kind === 'asked' ? [item.identity] : []));
  const surpluses = [1, 2].map((most) => asked.filter((identity) => Number(identity.split(' ').at(-1)) > most));
  const retained = [...choices].filter(
    ([identity]) => !identity.startsWith('message') || isAboutFilter(choices.get(identity)),
  );
  const before = choices.get('draws');
  const from = typeof before === 'number' ? before : 0;
  const omissions = [...surpluses.filter((surplus) => surplus.length > 0), []];
  return omissions.flatMap((omitted) =>
    Array.from({ length: DRAWS }, (_, salt) => {
      const map = new Map([...retained, ...omitted.map((identity): [string, Json] => [identity, 'out'])]);
      return map.set('draws', from + salt + 1);
    }),
  );
}

const isAboutFilter = (deviation: Json | undefined): boolean =>
  typeof deviation === 'object' && deviation !== null && Object.hasOwn(deviation, 'filter');

/** For each instant that has requests, earliest first: moves all of them earlier together. */
export function earlierRequests(
  plan: WorldPlan,
  choices: Choices,
  { end }: Trial,
): readonly (readonly (readonly Choice[])[])[] {
  const left = planned(plan, choices).filter(({ identity, at }) => choices.get(identity) !== 'out' && at <= end);
  const moments = [...new Set(left.map(({ at }) => at))].sort((a, b) => a - b);
  return moments.map((moment) => {
    const together = left.filter(({ at }) => at === moment);
    return Array.from({ length: PARTS }, (_, part) => {
      const ms = Math.floor((moment * part) / PARTS / 1000);
      return together.map(({ identity }) => ({ identity, deviation: ms }));
    });
  });
}

export const clocks = (plan: WorldPlan): readonly Choice[] =>
  plan.nodes.flatMap(({ id, clock }) => (clock === undefined ? [] : [{ identity: `clock ${id}`, deviation: 'plain' }]));

/** One delay for all messages, or at least whole milliseconds. */
export function delays({ network: { delay } }: WorldPlan): readonly (readonly Choice[])[] {
  return [typicalDelay(delay), 'whole'].map((wanted) => [{ identity: 'messages', deviation: { delay: wanted } }]);
}

function typicalDelay(delay: WorldPlan['network']['delay']): number {
  if (typeof delay === 'number') return delay;
  return Math.round('mean' in delay ? delay.mean : (delay[0] + delay[1]) / 2);
}

/** Drops choices about messages that are not sent, and about requests after the end of the run. */
export function needed(plan: WorldPlan, trial: Trial, choices: Choices): Choices {
  const late = new Set(planned(plan, choices).flatMap(({ identity, at }) => (at > trial.end ? [identity] : [])));
  const sent = new Set(messagesIn(trial).map(({ identity }) => identity));
  const isNeeded = (identity: string) => (identity.startsWith('message ') ? sent.has(identity) : !late.has(identity));
  return new Map([...choices].filter(([identity]) => isNeeded(identity)));
}
