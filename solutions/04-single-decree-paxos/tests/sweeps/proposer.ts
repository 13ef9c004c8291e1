/** Lab 04 B, C and D: short sequences of requests to a proposer, and attempts that stall at each hop. */
import {
  type Condition,
  conditions,
  type Disturbed,
  disturbed,
  filters,
  inTurn,
  type NodeId,
  type PlannedWorld,
  type SweepStep,
  sequencesOf,
  stalled,
  typed,
} from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { majorityIn } from '../storms/played.ts';
import { HOP, message, request, restart } from './steps.ts';

const { DELTA } = paxos;
const { endsWhen } = typed<paxos.PaxosTypes>();

/**
 * How long a run goes on after healing, in Δ, which is enough even for a backoff without a cap. A sweep that judges
 * `next-attempt` must not end sooner with `endsWhen`, because that rule takes an attempt that is pending then for
 * overdue.
 */
const CALM = 1200;

/** A duplicate that is this late, in ms, arrives after a lone proposer has finished. */
const LATE = 40 * DELTA;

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
    until: healAt + CALM * DELTA,
  });
  return { plan: disturbed(plan, ...parts) };
}

const lostAccepts: Condition = {
  name: 'only a1 gets the accepts',
  during: (from, to) => ({ filters: [filters.drop({ type: 'accept', to: ['a2', 'a3'], window: [from, to] })] }),
};

const obstacles = [conditions.cut({ to: 'p1' }, 'late'), lostAccepts];

/** The next request comes during phase 1, during phase 2, or after a few timeouts. */
const gaps = [1.25 * HOP, 3.25 * HOP, 35 * DELTA];

function requestsWorld(it: {
  requests: readonly SweepStep[];
  'gap between them in ms': number;
  meanwhile: Condition;
}): PlannedWorld {
  const { parts, end } = inTurn(it.requests, { from: DELTA, gap: it['gap between them in ms'] });
  return world(end, [...parts, it.meanwhile.during(0, end)]);
}

const requestsOf = (...steps: SweepStep[]) => sequencesOf(steps, 1, 3).filter(([first]) => first !== reboot);

interface Stall {
  readonly 'first request': SweepStep;
  readonly 'stalled hop': number;
  readonly 'length of the stall in ms': number;
  readonly meanwhile: readonly SweepStep[];
  readonly afterwards: readonly SweepStep[];
}

/** The messages between p1 and a majority stall, and so only a1 is a step ahead. */
function stallWorld(it: Stall): PlannedWorld {
  const hop = it['stalled hop'];
  const match = hop % 2 === 1 ? { from: 'p1', to: ['a2', 'a3'] } : { from: ['a2', 'a3'], to: 'p1' };
  const stall = stalled({ start: DELTA, delay: HOP, hop, match, for: it['length of the stall in ms'] });
  const meanwhile = inTurn(it.meanwhile, { from: stall.from + HOP, gap: HOP / 4 });
  const afterwards = inTurn(it.afterwards, { from: stall.to + 2 * DELTA, gap: DELTA });
  return world(afterwards.end, [it['first request'].at(DELTA), stall, ...meanwhile.parts, ...afterwards.parts]);
}

/** A rival's proposal, by how far its number is below that of the prepare. */
const reportOf = (n: number, age: number, value: string | null) => (value === null ? null : { n: n - age, value });

/** Three of five acceptors answer, so each of three rivals may have been free to propose any value. */
function reportsWorld(values: readonly (string | null)[], ages: readonly number[]): PlannedWorld {
  const { plan, ...rest } = paxos.withReplies({ proposers: 1, scripted: 3, acceptors: 5 }, CALM, (acceptor, asked) => {
    const nth = acceptors.indexOf(acceptor);
    const value = values[nth];
    const age = ages[nth];
    if (value === undefined || age === undefined || asked.n <= ages.length) return undefined;
    return paxos.agreement(asked, reportOf(asked.n, age, value));
  });
  const inOrder = acceptors.map((from, nth) => filters.delay({ from }, HOP + nth));
  const requests = [{ at: DELTA, node: 'p1', request: paxos.propose('x') }];
  return { ...rest, plan: disturbed(plan, { filters: inOrder, requests }) };
}

const ofPartB = [
  paxos.p2c,
  paxos.uniqueNumbers,
  paxos.onlyProposed,
  paxos.oneValueChosen,
  paxos.nextAttempt,
  paxos.chosenInTheEnd,
];

export const proposerSweeps = [
  paxos.partB.sweep({
    id: 'proposer-requests',
    title: 'one proposer gets every sequence of up to three requests and restarts, while messages are lost or late',
    properties: [...ofPartB, paxos.proposerStatus],
    dimensions: { requests: requestsOf(propose, lead, reboot), 'gap between them in ms': gaps, meanwhile: obstacles },
    world: requestsWorld,
  }),

  paxos.proposerIn('B').sweep({
    id: 'every-report',
    title: 'a proposer that wants x gets three promises, with two or three reports, of any values and in any order',
    properties: [paxos.p2c, paxos.uniqueNumbers, paxos.onlyProposed, paxos.chosenInTheEnd],
    dimensions: {
      'reported values': sequencesOf([null, 'x', 'y'], 3, 3),
      'how far their numbers are below the prepared one': sequencesOf([1, 2, 3], 3, 3).filter(
        (ages) => new Set(ages).size === 3,
      ),
    },
    skips: (it) => it['reported values'].filter((value) => value !== null).length < 2,
    world: (it) => reportsWorld(it['reported values'], it['how far their numbers are below the prepared one']),
  }),

  paxos.partB.sweep({
    id: 'outages',
    title: 'all messages of one type are lost, for dozens of attempts or for hundreds',
    properties: [paxos.chosenInTheEnd],
    dimensions: {
      'lost messages': ['prepare', 'promise', 'accept'],
      'duration in Δ': [paxos.LONG_OUTAGE, 2000],
      distinguishedLearner: [false, true],
    },
    world({ 'lost messages': lost, 'duration in Δ': duration, distinguishedLearner }) {
      const cast = {
        proposers: 1,
        acceptors: 1,
        learners: paxos.promises.learners.to,
        alsoScripted: 'learners',
        distinguishedLearner,
      } as const;
      const healAt = duration * DELTA;
      // The run is long enough even for a backoff without a cap.
      const { plan } = paxos.calm(cast, 30 * duration + CALM, {
        healAt,
        endsWhen: endsWhen({ holds: (statuses) => statuses.some((it) => Boolean(it?.accepted)), for: DELTA }),
      });
      return {
        plan: disturbed(plan, propose.at(DELTA), { filters: [filters.drop({ type: lost, window: [0, healAt] })] }),
      };
    },
  }),

  paxos.partB.sweep({
    id: 'bare-majorities',
    title: 'one proposer gets a value while only the first or the last majority of the acceptors is up',
    properties: ofPartB,
    dimensions: { acceptors: [3, 4, paxos.promises.acceptors.to], 'those that are up': ['first', 'last'] },
    world({ acceptors: count, 'those that are up': which }) {
      const all = paxos.anyAcceptor(count);
      const inOrder = which === 'first' ? all : all.toReversed();
      const up = ['p1', ...inOrder.slice(0, majorityIn(all))];
      const { plan } = paxos.calm({ proposers: 1, acceptors: count }, CALM, { healAt: HOP, up });
      return { plan: disturbed(plan, propose.at(DELTA)) };
    },
  }),

  paxos.partB.sweep({
    id: 'stalled-attempts',
    title: 'an attempt stalls at each hop, while a rival acts or agents restart',
    properties: ofPartB,
    dimensions: {
      'first request': [propose, lead],
      'stalled hop': [1, 2, 3, 4],
      'length of the stall in ms': [3 * DELTA, 40 * DELTA],
      meanwhile: [[proposeAt('p2')], [leadAt('p2')], [reboot, propose], [restart(...acceptors)]],
      afterwards: [[], [propose]],
    },
    // Without a value, there are only two hops.
    skips: ({ 'first request': first, 'stalled hop': hop }) => first === lead && hop > 2,
    world: stallWorld,
  }),

  paxos.partCAsked.sweep({
    id: 'proposer-queries',
    title:
      'one proposer gets every sequence of up to three queries, requests and restarts, while messages are lost or late',
    properties: [paxos.learnedWasChosen, paxos.whoKnowsTells, ...ofPartB],
    dimensions: {
      requests: requestsOf(query, propose, lead, reboot),
      'gap between them in ms': gaps,
      meanwhile: obstacles,
    },
    skips: ({ requests }) => !requests.includes(query),
    world: requestsWorld,
  }),

  paxos.partD.sweep({
    id: 'needless-attempts',
    title: 'on a healthy network, one proposer gets every sequence of up to three queries and requests',
    properties: [paxos.staysReady, paxos.nothingAfterChoice],
    dimensions: { requests: requestsOf(query, propose, lead), 'gap between them in ms': gaps },
    world: (it) => requestsWorld({ ...it, meanwhile: conditions.idle }),
  }),

  paxos.partD.sweep({
    id: 'late-duplicates',
    title: 'one proposer gets a value chosen, and then all messages of one type arrive again',
    properties: [paxos.nothingAfterChoice],
    dimensions: { type: ['prepare', 'promise', 'accept', 'accepted'], 'first request': [propose, lead] },
    world({ type, 'first request': first }) {
      const { parts, end } = inTurn(first === propose ? [propose] : [first, propose], { from: DELTA, gap: 2 * DELTA });
      return world(end + 2 * LATE, [...parts, { filters: [filters.duplicate({ type }, LATE)] }]);
    },
  }),
];
