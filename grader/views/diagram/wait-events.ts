/**
 * Chooses the events to draw when something did not happen. Delta debugging cannot do that, because a correct program
 * hangs too once events are left out. So each function here answers one question that a person would ask of the run.
 */
import type { NodeId } from '#contract';
import { groupBy } from '../../engine/base/groups.ts';
import { isFault } from '../../engine/trace/awaited.ts';
import { eventOf, refOf, sentOf, type TraceEffect, type TraceEvent } from '../../engine/trace/events.ts';
import type { FieldChange } from '../../engine/trace/values.ts';
import type { Counterexample, Wait } from '../../grading/judge/report.ts';
import { isNothing } from './changes.ts';
import { type CitingRun, citedIn } from './cited.ts';
import { printingIndices } from './excerpt.ts';
import { distinctBy, effectsOf, type Step, shapeOf, stepsOf, timerKind } from './kinds.ts';
import { repeating, roundOf, wholeRoundOf } from './repeats.ts';

export type WaitingRun = CitingRun & Pick<Counterexample, 'nodes' | 'played'>;

/** Numbers of events. No event is in both `history` and `round`. */
export interface WaitEvents {
  /** How the run got stuck. */
  readonly history: ReadonlySet<number>;
  /** One round of what it does from then on. Empty if nothing repeats, or if the whole run is drawn. */
  readonly round: ReadonlySet<number>;
  /** False if `round` is only a part of what repeats. */
  readonly isWholeRound: boolean;
  /** The few that are most likely to show the mistake, and so are drawn with their details. */
  readonly detailed: ReadonlySet<number>;
}

const eventsMax = {
  /** A run with no more events than this is drawn whole. */
  whole: 30,
  /** For each question, for the round, and for all of those together. */
  answer: 7,
  round: 10,
  chosen: 28,
  /** A round that is no longer than this is drawn whole. */
  wholeRound: 24,
  /** How many unusual steps are drawn in detail. */
  rarest: 2,
  /** These do not count towards the limits above. */
  faults: 40,
  printing: 8,
  /** If shrinking has left so few dropped or duplicated messages, each of them probably matters. */
  disturbed: 5,
  /** The same goes for so few requests, as in a hand-written schedule. */
  requests: 10,
};

export function waitEvents(run: WaitingRun, wait: Wait): WaitEvents {
  const { events, facts, played = [] } = run;
  const steps = stepsOf(events, played);
  const faults = events.filter(isFault).slice(-eventsMax.faults);
  const history = new Set([...citedIn(run), ...numbersOf(faults), ...numbersOf(playedLosses(run))]);
  const { cycleFrom } = wait;
  const forgetting = removals(steps, wait.since);
  // A model check finds a shortest path, and knows exactly what repeats.
  if (steps.length <= eventsMax.whole || cycleFrom !== undefined) {
    const all = [...history, ...numbersOf(steps), ...numbersOf(events.filter(({ kind }) => kind !== 'handler'))];
    const repeats = (n: number) => cycleFrom !== undefined && n >= cycleFrom;
    return {
      history: new Set(all.filter((n) => !repeats(n))),
      round: new Set(all.filter(repeats)),
      isWholeRound: true,
      detailed: new Set([...numbersOf(forgetting), ...citedIn(run)]),
    };
  }

  const stuck = stuckNodes(run, wait);
  const since = wait.since ?? -1;
  const calmFrom = Math.max(since, faults.at(-1)?.n ?? -1);
  const repeats = repeating(
    steps.filter(({ n }) => n > calmFrom),
    wait.endMicros ?? events.at(-1)?.at ?? 0,
  );
  const whole = wholeRoundOf(repeats, eventsMax.wholeRound);
  const round = whole ?? roundOf(repeats, steps, [...wait.nodes, ...stuck], eventsMax.round);
  const news = newsAmong(steps, repeats);
  const answers = answersAbout(run, wait, { steps, faults, news, repeats, round });
  const disturbed = steps.filter((step) => effectsOf(step).some(isDisturbed));
  if (disturbed.length <= eventsMax.disturbed) for (const { n } of disturbed) history.add(n);
  const requests = steps.filter(isRequest);
  if (requests.length <= eventsMax.requests)
    for (const step of requests) if (!round.includes(step)) history.add(step.n);
  const suspects = [...forgetting, ...rarest(steps, news).slice(0, eventsMax.rarest)];
  const best = roundRobin([forgetting, ...answers]);
  // If there is room left, a step between two others completes their story.
  const links = best.flatMap(({ parent }) => (parent?.parent && best.includes(parent.parent) ? parent : []));
  const chosen = [...new Set([...best, ...links])].filter((step) => !history.has(step.n) && !round.includes(step));
  for (const { n } of chosen.slice(0, eventsMax.chosen - Math.min(round.length, eventsMax.round))) history.add(n);
  for (const n of printingEvents(events, [...history, ...numbersOf(round)], news)) history.add(n);
  // Otherwise the steps of one loop would be split between two diagrams, with the later ones above the earlier.
  const roundFrom = whole === undefined ? Math.min(...numbersOf(round)) : Number.POSITIVE_INFINITY;
  const looping = [...round, ...repeats.filter(({ n }) => n > roundFrom && history.has(n))];
  // A round would have a gap if one of its steps were drawn among the others. But a fact must be in the history.
  for (const { n } of looping) if (!facts.some(({ event }) => event === n)) history.delete(n);
  const rest = [...new Set(numbersOf(looping))].filter((n) => !history.has(n));
  return {
    history,
    round: new Set(rest),
    isWholeRound: whole?.length === rest.length,
    detailed: new Set([...numbersOf(suspects), ...citedIn(run)]),
  };
}

interface Parts {
  readonly steps: readonly Step[];
  readonly faults: readonly TraceEvent[];
  /** The steps that are not routine, latest first. */
  readonly news: readonly Step[];
  readonly repeats: readonly Step[];
  readonly round: readonly Step[];
}

/** For each question, a few steps that answer it, the best first. */
function answersAbout(run: WaitingRun, wait: Wait, { steps, faults, news, repeats, round }: Parts): Step[][] {
  const stuck = stuckNodes(run, wait);
  // A node that stays down has taken its memory and its timers with it.
  const down = downAtTheEnd(run.events);
  const isUp = ({ node }: Step) => !down.has(node);
  const faulty = faults.toReversed().flatMap((fault) => ('node' in fault ? fault.node : []));
  const answers = [
    consequences(steps, wait.since ?? -1),
    news.filter(isUp),
    whereNodesStopped(news.filter(isUp), stuck),
    lastAtEachNode(news.filter(isProgress), stuck),
    lastAtEachNode(news.filter(stores), stuck),
    beforeCrashes(steps, faults),
    lastMentions(steps.filter(isUp), repeats, [...wait.nodes, ...faulty.filter((node) => !down.has(node)), ...down]),
    lastLosses(steps),
    stoppedTimers(steps.filter(isUp), wait),
    lastAssignments(steps.filter(isUp), stuck, repeats),
    rarest(steps, news.filter(isUp)),
    beginningOf(round, steps, news),
  ];
  // One step stands for all of its kind, except that no node stands for one that the rule names.
  const similarityKey = ({ kind, node }: Step) => (wait.nodes.includes(node) ? `${node} ${kind}` : kind);
  // A boot says little, unless it should have set a timer.
  const lacksTimer = ({ node }: Step) => stuck.includes(node) && !wait.timers.some((timer) => timer.node === node);
  return answers.map((list) =>
    distinctBy(list, similarityKey)
      .filter((step) => !isBoot(step) || lacksTimer(step))
      .slice(0, eventsMax.answer),
  );
}

/** The nodes that the rule names, and the one at which the wait began. */
export function stuckNodes({ events }: WaitingRun, { nodes, since }: Wait): NodeId[] {
  const first = events.find(({ n }) => n === since);
  return [...new Set([...nodes, ...(first?.kind === 'handler' ? [first.node] : [])])];
}

const numbersOf = (events: readonly { readonly n: number }[]): number[] => events.map(({ n }) => n);

const isDisturbed = (effect: TraceEffect): boolean =>
  effect.kind === 'send' && (effect.fate === 'dropped' || effect.copies > 1);

/** The last handlers of played nodes whose message to the program was dropped. Without them, a peer seems silent. */
function playedLosses({ events, played = [] }: WaitingRun): TraceEvent[] {
  const isLoss = (it: TraceEffect) => it.kind === 'send' && it.fate === 'dropped' && !played.includes(it.to);
  return events
    .filter((event) => event.kind === 'handler' && played.includes(event.node) && event.effects.some(isLoss))
    .slice(-eventsMax.disturbed);
}

function downAtTheEnd(events: readonly TraceEvent[]): Set<NodeId> {
  const down = new Set<NodeId>();
  for (const event of events) {
    if (event.kind === 'crash') down.add(event.node);
    if (event.kind === 'handler') down.delete(event.node);
  }
  return down;
}

const isRequest = ({ event }: Step): boolean => event.kind === 'handler' && event.cause.kind === 'request';
const isBoot = ({ event }: Step): boolean => event.kind === 'handler' && event.cause.kind === 'start';

/** The first step of each list, then the second of each, and so on, without duplicates. */
function roundRobin(lists: readonly (readonly Step[])[]): Step[] {
  const ranked = lists.flatMap((list) => list.map((step, rank) => ({ step, rank })));
  return [...new Set(ranked.sort((a, b) => a.rank - b.rank).map(({ step }) => step))];
}

/** What became of the request? The steps that event `first` led to, through messages and timers. */
function consequences(steps: readonly Step[], first: number): Step[] {
  const followed = new Set([first]);
  const timers = new Set<string>();
  for (const step of steps) {
    const { n, node, event } = step;
    const isTimed =
      event.kind === 'handler' && event.cause.kind === 'timer' && timers.has(`${node} ${event.cause.name}`);
    const sent = sentOf(event);
    if (n === first || isTimed || (sent !== undefined && followed.has(eventOf(sent)))) followed.add(n);
    for (const effect of effectsOf(step)) {
      if (effect.kind !== 'set-timer') continue;
      if (followed.has(n)) timers.add(`${node} ${effect.name}`);
      else timers.delete(`${node} ${effect.name}`);
    }
  }
  return steps.filter(({ n }) => n !== first && followed.has(n));
}

/** Where did the node forget the request? The first step that removed or emptied something that event `first` set. */
function removals(steps: readonly Step[], first: number | null): Step[] {
  const asked = steps.find(({ n }) => n === first);
  if (asked === undefined) return [];
  const undoes = ({ path, value }: FieldChange) =>
    isNothing(value) &&
    changesOf(asked).some((set) => !isNothing(set.value) && path.every((key, i) => key === set.path[i]));
  return steps
    .filter((step) => step.n > asked.n && step.node === asked.node && changesOf(step).some(undoes))
    .slice(0, 1);
}

/** A change without a text was made by some earlier step, which was not traced. */
function changesOf({ event }: Step): FieldChange[] {
  if (event.kind !== 'handler') return [];
  return event.changes?.filter(({ text }) => text !== undefined) ?? [];
}

const stores = (step: Step): boolean => effectsOf(step).some(({ kind }) => kind === 'write' || kind === 'put');

const isProgress = (step: Step): boolean =>
  step.changed.length > 0 || stores(step) || effectsOf(step).some(({ kind }) => kind === 'output');

const stuckFirst = (steps: readonly Step[], stuck: readonly NodeId[]): Step[] =>
  steps.toSorted((a, b) => Number(stuck.includes(b.node)) - Number(stuck.includes(a.node)));

/** A step that leaves no trace is routine if its node takes it this often, even if it stops before the end. */
const ROUTINE_TIMES = 3;

/** What happened last, apart from routine? Latest first. */
function newsAmong(steps: readonly Step[], repeats: readonly Step[]): Step[] {
  const repeated = new Set(repeats.map(({ kind }) => kind));
  const alike = groupBy(steps, ({ localKind }) => localKind);
  const isRoutine = (step: Step) =>
    repeated.has(step.kind) || (!isProgress(step) && (alike.get(step.localKind)?.length ?? 0) >= ROUTINE_TIMES);
  return steps.filter((step) => step.event.kind === 'handler' && !isRoutine(step)).reverse();
}

/** Where did each node stop? Its last two pieces of news, which are often a call and the reply that it ignored. */
function whereNodesStopped(news: readonly Step[], stuck: readonly NodeId[]): Step[] {
  const byNode = groupBy(stuckFirst(news, stuck), ({ node }) => node);
  return roundRobin([...byNode.values()].map((own) => own.slice(0, 2)));
}

/** How far did each node get, or what did it store last? */
const lastAtEachNode = (news: readonly Step[], stuck: readonly NodeId[]): Step[] =>
  stuckFirst(
    distinctBy(news, ({ node }) => node),
    stuck,
  );

/** What was a node doing when it crashed? The handler that the crash cut short, or else its last progress. */
function beforeCrashes(steps: readonly Step[], faults: readonly TraceEvent[]): Step[] {
  return faults.toReversed().flatMap((fault) => {
    if (fault.kind !== 'crash') return [];
    const own = steps.filter(({ n, node, event }) => n < fault.n && node === fault.node && event.kind === 'handler');
    return (fault.inHandler ? own.at(-1) : own.findLast(isProgress)) ?? [];
  });
}

/** What do the others think of these nodes? The last step about each: its timeout, or a change to its entry. */
function lastMentions(steps: readonly Step[], repeats: readonly Step[], nodes: readonly NodeId[]): Step[] {
  const repeated = new Set(repeats.map(({ kind }) => kind));
  const mentions = ({ event, kind }: Step, node: NodeId) => {
    if (event.kind !== 'handler' || event.node === node || repeated.has(kind)) return false;
    if (event.cause.kind === 'timer' && event.cause.name.split(/\W/).includes(node)) return true;
    return event.changes?.some(({ path, text }) => text !== undefined && path.includes(JSON.stringify(node)));
  };
  return [...new Set(nodes)]
    .slice(0, eventsMax.answer)
    .flatMap((node) => steps.findLast((it) => mentions(it, node)) ?? []);
}

/** Which messages were lost for good? The first of those after which none of the same shape got through their link. */
function lastLosses(steps: readonly Step[]): Step[] {
  const lost = new Set(steps.flatMap(({ event }) => (event.kind === 'lost' ? event.sent : [])));
  const losses = new Map<string, Step>();
  for (const step of steps)
    for (const [place, effect] of effectsOf(step).entries()) {
      if (effect.kind !== 'send') continue;
      const link = `${step.node} ${effect.to} ${shapeOf(effect.message)}`;
      const isLost = effect.fate === 'dropped' || effect.fate === 'cut' || lost.has(refOf(step.n, place + 1));
      if (!isLost) losses.delete(link);
      else if (!losses.has(link)) losses.set(link, step);
    }
  return [...losses.values()].sort((a, b) => b.n - a.n);
}

/** Which timers are no longer set? The step in which each fired for the last time, or was cancelled. */
function stoppedTimers(steps: readonly Step[], { timers }: Wait): Step[] {
  const ends = new Map<string, Step>();
  const running = new Set<string>();
  for (const step of steps) {
    const { node, event } = step;
    const timerKey = (name: string) => `${node} ${timerKind(name)}`;
    const stop = (name: string) => {
      const wasRunning = running.delete(`${node} ${name}`);
      if (wasRunning) ends.set(timerKey(name), step);
    };
    if (event.kind === 'handler' && event.cause.kind === 'timer') stop(event.cause.name);
    for (const effect of effectsOf(step)) {
      if (effect.kind === 'cancel-timer') stop(effect.name);
      if (effect.kind !== 'set-timer') continue;
      running.add(`${node} ${effect.name}`);
      ends.delete(timerKey(effect.name));
    }
  }
  for (const { node, name } of timers) ends.delete(`${node} ${timerKind(name)}`);
  return [...ends.values()].sort((a, b) => b.n - a.n);
}

/** Where did the program's fields get their final values? Counters and clocks, which change all the time, have none. */
function lastAssignments(steps: readonly Step[], stuck: readonly NodeId[], repeats: readonly Step[]): Step[] {
  // The first of a series may still set a field once and for all.
  const routine = new Set([...groupBy(repeats, ({ localKind }) => localKind).values()].flatMap((it) => it.slice(1)));
  const assignments = steps.flatMap((step) =>
    changesOf(step).map(({ path }) => ({ step, field: `${step.node} ${path}` })),
  );
  const lasts = [...groupBy(assignments, ({ field }) => field).values()].flatMap((group) => {
    const last = group.at(-1)?.step;
    return last === undefined || routine.has(last) ? [] : last;
  });
  return stuckFirst(
    lasts.sort((a, b) => b.n - a.n),
    stuck,
  );
}

/** What was unusual? The news whose kind is rarest in the run, such as the one reply with an error. */
function rarest(steps: readonly Step[], news: readonly Step[]): Step[] {
  const alike = groupBy(steps, ({ kind }) => kind);
  const timesOf = ({ kind }: Step) => alike.get(kind)?.length ?? 0;
  return news.toSorted((a, b) => timesOf(a) - timesOf(b));
}

/** When did the loop begin? The first step of the round's newest kind, and the news just before it. */
function beginningOf(round: readonly Step[], steps: readonly Step[], news: readonly Step[]): Step[] {
  const first = distinctBy(steps, ({ kind }) => kind).findLast(
    ({ kind, event }) => event.kind === 'handler' && round.some((it) => it.kind === kind),
  );
  return first === undefined ? [] : [first, ...news.filter(({ n }) => n < first.n).slice(0, 2)];
}

/** One event for each line of the program that prints: one that is `drawn` anyway, or else the last of the `news`. */
function printingEvents(events: readonly TraceEvent[], drawn: readonly number[], news: readonly Step[]): number[] {
  const places = new Map(events.map(({ n }, place) => [n, place]));
  const ranked = [...drawn, ...numbersOf(news)].flatMap((n) => places.get(n) ?? []);
  const numbers = printingIndices(events, ranked).flatMap((place) => events[place]?.n ?? []);
  return numbers.filter((n) => !drawn.includes(n)).slice(0, eventsMax.printing);
}
