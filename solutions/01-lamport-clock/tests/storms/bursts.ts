/** Lab 01, part C: many broadcasts among few processes. */

import { type Draw, filters, type MessageFilter, type NodeId, type RequestPlan, textsOf, times, within } from '#course';
import * as clocks from '#lab/01-lamport-clock';
import { castOf, EVENTS_MAX, longWait } from './sizes.ts';

const { anyIds, partC, playedC, processes, promises } = clocks;

const idsOf = (draw: Draw, count: number) => textsOf(draw, promises.ids, count, (index) => `b${index + 1}`, 'requests');

/** Joined to a count without a separator, on either side, one of these ids looks like another. */
const alike = [
  ['n1', 'n11', 'n12', 'n'],
  ['1', '11', '21', '12'],
];

/**
 * A simple program searches its whole backlog after each delivery. To keep that within one handler's limits on steps
 * and call depth, more broadcasts than this wait for several missing ones, which arrive one after the other.
 */
const AT_ONCE_MAX = 200;
const GAP = 25;

function backlogOf(draw: Draw): number {
  const { from, to } = promises.backlog;
  return draw.chance('largest') < 0.25 ? to : within(draw, { from, to: AT_ONCE_MAX }, 'backlog');
}

/** Holds back some of the broadcasts on a link, beginning with the first. The last of them arrives at `until`. */
function gaps(from: NodeId, to: NodeId, backlog: number, until: number): MessageFilter[] {
  const count = backlog > AT_ONCE_MAX ? Math.ceil(backlog / GAP) : 1;
  return times(count, (i) =>
    filters.holdUntil({ from, to, type: 'broadcast', nth: 1 + GAP * i }, until - 10 * (count - 1 - i)),
  );
}

const backlogStorm = playedC.storm({
  id: 'backlog-storm',
  title: 'hundreds of broadcasts wait at one process for an earlier one, sometimes for minutes',
  seeds: 50,
  features: ['bursts', 'large times', 'long waits'],
  properties: clocks.vectorRules,
  world(draw, has) {
    const backlog = backlogOf(draw);
    const size = backlog > AT_ONCE_MAX ? 2 : draw.integer(3, 4, 'size');
    const ids = draw.chance('alike') < 0.6 ? draw.pick(alike, 'ids').slice(0, size) : anyIds(draw, size);
    const { nodes, yours } = castOf(draw, has, ids, 3);
    const [origin = '', ...others] = yours;
    const waiter = others.pop() ?? '';
    const span = draw.between(50, 200, 'span');
    const broadcasts = idsOf(draw, backlog).map((id, i): RequestPlan => {
      const node = i > 0 && draw.chance('reply', i) < 0.3 ? (others[i % others.length] ?? origin) : origin;
      return { at: 1 + (span * i) / backlog, node, request: { type: 'broadcast', id } };
    });
    const greetings = ids
      .filter((node) => !yours.includes(node))
      .map((node) => ({ at: 1, node, request: { type: 'send', id: 'greeting', to: origin } }));
    const arrives = longWait(draw, has, 0.7) || 700;
    const filters: MessageFilter[] = [
      ...gaps(origin, waiter, backlog, arrives),
      { chance: 0.05, then: { kind: 'reorder', by: [1, 5] } },
    ];
    const ending = { healAt: arrives + 10, until: arrives + 200, eventsMax: EVENTS_MAX };
    const requests = [...greetings, ...broadcasts];
    return clocks.whileDelivering({ nodes, network: { delay: [1, 2], filters }, requests, ...ending });
  },
});

/** The run ends on time, so a process that puts its deliveries off until a timer fires is caught with some to do. */
const steadyStorm = partC.storm({
  id: 'steady-storm',
  title: 'messages keep arriving until the run ends',
  seeds: 40,
  features: ['bursts'],
  properties: [clocks.causalDelivery, clocks.deliveredPromptly],
  world(draw) {
    const ids = anyIds(draw, 2);
    const [node = '', to = ''] = ids;
    const count = 250;
    const gap = draw.between(0.3, 1.2, 'gap');
    const sends = draw.pick([0, 0, 0.5], 'sends');
    const requests = idsOf(draw, count).map((id, i) => ({
      at: 1 + gap * i,
      node,
      request: draw.chance('send', i) < sends ? { type: 'send', id, to } : { type: 'broadcast', id },
    }));
    const filters: MessageFilter[] = [{ nth: [1, 3], then: { kind: 'reorder', by: [1, 3] } }];
    return {
      plan: { nodes: processes(ids), network: { delay: 1, filters }, requests, healAt: 10, until: 1 + gap * count },
    };
  },
});

export const burstStorms = [backlogStorm, steadyStorm];
