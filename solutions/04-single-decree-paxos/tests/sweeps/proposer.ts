/** Lab 04 B, C and D: short sequences of requests to a proposer, and attempts that stall at each hop. */
import {
  type Condition,
  conditions,
  type Disturbed,
  disturbed,
  filters,
  type NodeId,
  type PlannedWorld,
  sequencesOf,
  stalled,
  typed,
} from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { HOP, inTurn, message, request, restart, type Step } from './steps.ts';

const { DELTA } = paxos;
const { endsWhen } = typed<paxos.PaxosTypes>();

/** Every request has a value of its own, so a reused number or a forgotten report shows. */
const proposeAt = (node: NodeId) => request(`propose at ${node}`, node, (time) => paxos.propose(`v${time}`));
const leadAt = (node: NodeId) => request(`lead at ${node}`, node, () => paxos.lead);
const propose = proposeAt('p1');
const lead = leadAt('p1');
const query = message('a query to p1', 'l1', 'p1', { type: 'query' });
const reboot = restart('p1');

const acceptors = paxos.anyAcceptor();

/** From `healAt` on, p1 has no rival, so it needs no backoff, and only a bare majority of acceptors is up. */
function world(healAt: number, parts: readonly Partial<Disturbed>[]): PlannedWorld {
  const { plan } = paxos.calm({ proposers: 2, learners: 1, alsoScripted: 'learners' }, 0, {
    healAt,
    up: ['p1', 'a2', 'a3', 'l1'],
    // Enough even for a backoff without a cap.
    until: 30 * healAt + 1200 * DELTA,
    endsWhen: endsWhen({
      holds(statuses) {
        const [one, other] = statuses.flatMap((it) => it?.accepted ?? []);
        return one !== undefined && one.n === other?.n;
      },
      for: 40 * DELTA,
    }),
  });
  return { plan: disturbed(plan, ...parts) };
}

const lostAccepts: Condition = {
  name: 'only a1 gets the accepts',
  during: (from, to) => ({ filters: [filters.drop({ type: 'accept', to: ['a2', 'a3'], window: [from, to] })] }),
};

const troubles = [conditions.idle, conditions.cut({ from: 'p1' }), conditions.cut({ to: 'p1' }, 'late'), lostAccepts];

/** The next request comes during phase 1, during phase 2, or after a few timeouts. */
const gaps = [1.25 * HOP, 3.25 * HOP, 35 * DELTA];

function requestsWorld(it: { requests: readonly Step[]; 'ms apart': number; meanwhile: Condition }): PlannedWorld {
  const { parts, end } = inTurn(it.requests, { from: DELTA, gap: it['ms apart'] });
  return world(end, [...parts, it.meanwhile.during(0, end)]);
}

const requestsOf = (...steps: Step[]) => sequencesOf(steps, 1, 3).filter(([first]) => first !== reboot);

interface Stall {
  readonly first: Step;
  readonly 'stalled hop': number;
  readonly 'stalled for ms': number;
  readonly meanwhile: readonly Step[];
  readonly afterwards: readonly Step[];
}

/** The messages between p1 and a majority stall, and so only a1 is a step ahead. */
function stallWorld(it: Stall): PlannedWorld {
  const hop = it['stalled hop'];
  const start = DELTA + (it.first === query ? HOP : 0);
  const match = hop % 2 === 1 ? { from: 'p1', to: ['a2', 'a3'] } : { from: ['a2', 'a3'], to: 'p1' };
  const stall = stalled({ start, delay: HOP, hop, match, for: it['stalled for ms'] });
  const meanwhile = inTurn(it.meanwhile, { from: stall.from + HOP, gap: HOP / 4 });
  const afterwards = inTurn(it.afterwards, { from: stall.to + 2 * DELTA, gap: DELTA });
  return world(afterwards.end, [it.first.at(DELTA), stall, ...meanwhile.parts, ...afterwards.parts]);
}

const stalls = {
  'stalled hop': [1, 2, 3, 4],
  'stalled for ms': [3 * DELTA, 40 * DELTA],
  meanwhile: [[proposeAt('p2')], [leadAt('p2')], [reboot, propose], [restart(...acceptors)]],
};

const ofPartB = [
  paxos.p2c,
  paxos.uniqueNumbers,
  paxos.onlyProposed,
  paxos.oneValueChosen,
  paxos.nextAttempt,
  paxos.chosenInTheEnd,
];
const ofPartC = [paxos.learnedWasChosen, paxos.whoKnowsTells, ...ofPartB];

export const proposerSweeps = [
  paxos.partB.sweep({
    id: 'proposer-requests',
    title: 'one proposer gets every sequence of up to three requests and restarts, while messages are lost or late',
    properties: [...ofPartB, paxos.proposerStatus],
    dimensions: { requests: requestsOf(propose, lead, reboot), 'ms apart': gaps, meanwhile: troubles },
    world: requestsWorld,
  }),

  paxos.partB.sweep({
    id: 'stalled-attempts',
    title: 'an attempt stalls at each hop, while a rival acts or agents restart',
    properties: ofPartB,
    dimensions: { first: [propose, lead], ...stalls, afterwards: [[], [propose]] },
    world: stallWorld,
  }),

  paxos.partCAsked.sweep({
    id: 'proposer-queries',
    title: 'one proposer gets every sequence of up to three queries, requests and restarts',
    properties: ofPartC,
    dimensions: { requests: requestsOf(query, propose, lead, reboot), 'ms apart': gaps, meanwhile: troubles },
    skips: ({ requests }) => !requests.includes(query),
    world: requestsWorld,
  }),

  paxos.partCAsked.sweep({
    id: 'stalled-queries',
    title: 'an attempt stalls at each hop, while a rival acts or agents restart, and a learner asks before or after',
    properties: ofPartC,
    dimensions: { first: [query, propose, lead], ...stalls, afterwards: [[], [query]] },
    skips: ({ first, afterwards }) => ![first, ...afterwards].includes(query),
    world: stallWorld,
  }),

  paxos.partD.sweep({
    id: 'needless-attempts',
    title: 'on a healthy network, one proposer gets every sequence of up to three queries and requests',
    properties: [paxos.staysReady, paxos.nothingAfterChoice],
    dimensions: { requests: requestsOf(query, propose, lead), 'ms apart': gaps },
    world: (it) => requestsWorld({ ...it, meanwhile: conditions.idle }),
  }),
];
