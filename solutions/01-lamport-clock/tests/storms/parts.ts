/**
 * Lab 01, the random schedules of each part. The sizes are chosen to give the median run 200 deliveries or slightly
 * more, which keeps hundreds of seeds of each storm cheap.
 */

import {
  type Draw,
  filters,
  type MessageFilter,
  type Mixture,
  maybe,
  type NodeId,
  textsOf,
  times,
  type WorldPlan,
} from '#course';
import * as clocks from '#lab/01-lamport-clock';
import { castOf, EVENTS_MAX, longWait } from './sizes.ts';

const { anyIds, drawTurns, holds, partD, pauses, playedA, playedB, playedC, sizeOf } = clocks;

/** How many events of each kind the workload requests. */
interface Traffic {
  readonly local: number;
  readonly send: number;
  readonly broadcast?: number;
}

/**
 * Half a second of traffic. Some processes are busier, so clocks drift apart and messages have to pull them forward. In
 * some runs, many events happen at the same moment.
 */
function traffic(draw: Draw, nodes: readonly NodeId[], yours: readonly NodeId[], asked: Traffic) {
  const { local, send, broadcast = 0 } = asked;
  const size = nodes.length;
  const busy = draw.integer(0, size - 1, 'busy');
  const moment = draw.chance('crowded') < 0.3 ? 20 : 0.001;
  const total = local + send + broadcast;
  const ids = textsOf(draw, clocks.promises.ids, total, (index) => `e${index + 1}`, 'requests');
  const first = draw.integer(0, total - 1, 'first');
  return times(total, (i) => {
    const index = draw.chance('busier', i) < 0.3 ? busy : draw.integer(0, size - 1, 'node', i);
    const node = nodes[index] ?? '';
    const id = ids[(first + i) % total] ?? '';
    const at = Math.ceil(draw.between(1, 500, 'at', i) / moment) * moment;
    const origin = yours.includes(node) ? node : draw.pick(yours, 'origin', i);
    if (i >= local + send) return { at, node: origin, request: { type: 'broadcast', id } };
    if (i < local || size === 1) return { at, node, request: { type: 'local', id } };
    const to = nodes[(index + draw.integer(1, size - 1, 'to', i)) % size] ?? '';
    return { at, node, request: { type: 'send', id, to } };
  });
}

/**
 * Most messages are fast, but some are slow or reordered, so old information meets new. A fraction of up to `loss` is
 * lost.
 */
function roughly(draw: Draw, has: Mixture, ids: NodeId[], loss: number, asked: Traffic): Omit<WorldPlan, 'until'> {
  const { nodes, yours } = castOf(draw, has, ids, 1);
  return {
    nodes,
    network: {
      delay: { mean: 12, max: 300 },
      filters: [
        // The lab promises that broadcasts are never lost.
        ...maybe(draw, 'loss', [filters.drop({ type: 'event', chance: draw.between(0, loss, 'loss') })]),
        ...maybe(draw, 'reorder', [filters.reorder({ chance: 0.15 }, [10, 200])]),
      ],
    },
    faults: maybe(draw, 'pauses', pauses(draw, ids, 3, 400, 60)),
    requests: traffic(draw, ids, yours, asked),
  };
}

/** Links that are slow for a while, so their messages arrive long after those on other links. */
const slowSpells = (draw: Draw, nodes: readonly NodeId[]): MessageFilter[] =>
  times(4, (i) => {
    const at = draw.between(0, 300, 'slow-at', i);
    return filters.delay(
      { from: draw.pick(nodes, 'slow-from', i), window: [at, at + draw.between(10, 80, 'slow-for', i)], chance: 0.5 },
      [5, 60],
    );
  });

/** The first request of one process reaches its competitors late, while all the others answer them quickly. */
function lateLink(draw: Draw, asking: readonly NodeId[]): MessageFilter[] {
  const from = draw.pick(asking, 'late-from');
  const until = draw.between(30, 150, 'late-until');
  return [filters.holdUntil({ from, to: asking.filter((node) => node !== from), nth: 1, type: 'request' }, until)];
}

/** Individual slow requests. Other processes make requests in the meantime, and must not assume that they are first. */
const slowRequests = (draw: Draw): MessageFilter[] => [
  filters.delay({ type: 'request', chance: draw.between(0.05, 0.3, 'slow-requests') }, [10, 60]),
];

const graphs = [clocks.star, clocks.line, clocks.ring];

/** In half of the runs only a few processes, from anywhere in the order, make requests, so they compete repeatedly. */
function whoAsks(draw: Draw, nodes: readonly NodeId[]): readonly NodeId[] {
  if (nodes.length < 3 || draw.chance('all') < 0.5) return nodes;
  const keen = new Map(nodes.map((node, index) => [node, draw.chance('keen', index)]));
  const some = [...nodes].sort((a, b) => (keen.get(a) ?? 0) - (keen.get(b) ?? 0)).slice(0, draw.integer(2, 4, 'some'));
  return nodes.filter((node) => some.includes(node));
}

/** Chosen to give the run about 200 messages. Each grant needs up to 3(N − 1). */
const turnsEach = (size: number, asking: number): number =>
  Math.max(1, Math.round(220 / (3 * Math.max(size - 1, 1) * asking)));

export const storms = [
  playedA.storm({
    id: 'clock-storm',
    title: 'one to ten processes; messages are lost, delayed and reordered; processes pause',
    seeds: 300,
    features: ['large times'],
    properties: [clocks.clockCondition, clocks.everyEventStamped, clocks.oneOutputPerEvent],
    world(draw, has) {
      const asked = { local: draw.integer(0, 60, 'local'), send: 245 };
      return { plan: { ...roughly(draw, has, anyIds(draw, sizeOf(draw)), 0.2, asked), until: 1000 } };
    },
  }),

  playedB.storm({
    id: 'mutex-storm',
    title: 'one to ten processes; some or all of them keep requesting the resource; links stall and processes pause',
    seeds: 400,
    features: ['large times'],
    properties: clocks.mutexRules,
    world(draw, has) {
      const nodes = anyIds(draw, sizeOf(draw));
      const cast = castOf(draw, has, nodes, 2);
      const asking = whoAsks(draw, cast.yours);
      const turns = turnsEach(nodes.length, asking.length);
      return {
        plan: {
          nodes: cast.nodes,
          network: {
            delay: [0.5, 8],
            fifo: true,
            filters: [
              ...maybe(draw, 'late-link', lateLink(draw, asking)),
              ...maybe(draw, 'holds', holds(draw, asking, 5, 60)),
              ...maybe(draw, 'slow', slowSpells(draw, nodes)),
              ...maybe(draw, 'slow-requests', slowRequests(draw)),
            ],
          },
          faults: maybe(draw, 'pauses', pauses(draw, nodes, 4, 300, 50)),
          healAt: 800,
          until: 4000,
        },
        workload: clocks.mutexWorkload(
          drawTurns(
            draw,
            nodes,
            nodes.map((node) => (asking.includes(node) ? turns : 0)),
            10,
          ),
        ),
      };
    },
  }),

  /**
   * One process keeps making requests and drives the time up. The others request occasionally, with clocks far behind.
   */
  playedB.storm({
    id: 'mutex-uneven',
    title: 'one busy process among others that rarely make requests; one link is slow; some waits are very long',
    seeds: 300,
    features: ['large times', 'long waits'],
    properties: clocks.mutexRules,
    world(draw, has) {
      const ids = anyIds(draw, draw.integer(3, 4, 'size'));
      const { nodes, yours } = castOf(draw, has, ids, 3);
      const busy = draw.pick(yours, 'busy');
      const slow = draw.pick(ids, 'slow');
      const slowTo = ids.find((node) => node !== slow) ?? '';
      // A few runs go on for hundreds of turns.
      const length = ids.length === 3 && draw.chance('many turns') < 0.08 ? 11 : 1;
      const counts = yours.map((node) => length * (node !== busy ? 4 : ids.length === 3 ? 26 : 15));
      const turns = drawTurns(draw, yours, counts, 30);
      // Either the busy process holds the resource for that long, or some process is silent.
      const wait = longWait(draw, has, 0.25);
      const heldAt = draw.chance('holds on') < 0.5 ? draw.integer(0, 3, 'held at') : undefined;
      const silence = {
        kind: 'pause',
        node: draw.pick(ids, 'silent'),
        at: draw.integer(1, 99, 'at'),
        for: wait,
      } as const;
      // The busy process barely waits between its turns.
      const hurried = (turns[busy] ?? []).map((turn, i) => ({
        ...turn,
        think: draw.between(0.1, 3, 'hurry', i),
        hold: turn.hold + (i === heldAt ? wait : 0),
      }));
      return {
        plan: {
          nodes,
          network: {
            delay: [0.5, 4],
            fifo: true,
            filters: [
              ...maybe(draw, 'holds', holds(draw, ids, 4, 40)),
              filters.delay({ from: slow, to: slowTo }, [10, 30]),
            ],
          },
          faults: wait > 0 && heldAt === undefined ? [silence] : maybe(draw, 'pauses', pauses(draw, ids, 3, 300, 40)),
          healAt: wait + 1000,
          until: wait + 5000 * length,
          eventsMax: EVENTS_MAX,
        },
        workload: clocks.mutexWorkload({ ...turns, [busy]: hurried }),
      };
    },
  }),

  playedC.storm({
    id: 'broadcast-storm',
    title: 'one to ten processes send and broadcast faster than the network delivers',
    seeds: 250,
    features: ['large times'],
    properties: clocks.vectorRules,
    world(draw, has) {
      const nodes = anyIds(draw, sizeOf(draw));
      const asked = { local: 20, send: 60, broadcast: Math.ceil(160 / Math.max(nodes.length - 1, 4)) };
      return clocks.whileDelivering({ ...roughly(draw, has, nodes, 0.3, asked), healAt: 900, until: 1500 });
    },
  }),

  partD.storm({
    id: 'physical-storm',
    title: 'one to ten clocks, accurate and inaccurate, on a star, a line, a ring or a random graph',
    seeds: 300,
    properties: clocks.physicalRules,
    world(draw) {
      const nodes = anyIds(draw, sizeOf(draw));
      const random = draw.chance('random') < 0.4;
      const arcs = random ? clocks.randomGraph(draw, nodes) : draw.pick(graphs, 'graph')(nodes);
      return { plan: clocks.drifting(draw, nodes, arcs) };
    },
  }),
];
