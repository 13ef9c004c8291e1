/** Pairs of requests to a healthy cluster, including pointless and invalid ones. */
import { type Test, testsOf } from '#course';
import * as raft from '#lab/07-raft-membership';
import { calmCluster, START, withAnswers } from './calm-cluster.ts';
import { addLearner, type Order, orderAt, promote, reconfigure, remove, transfer } from './orders.ts';

/** One server of each kind: the leader, another voter, a learner, and one that is not a member. */
const SERVERS = ['s1', 's2', 's3', 's4'];
const cluster = { machines: SERVERS.join(' '), configuration: raft.configuration('s1 s2', 's3') };

const gaps = [
  { name: 'while the first is under way', ms: 1.5 * raft.DELAY },
  { name: 'after the first', ms: raft.INTERVAL / 5 },
];

function twoRequests(first: Order, second: Order, gap: number, checkQuorum: boolean) {
  const requests = [...orderAt(START, first, 1), ...orderAt(START + gap, second, 2)];
  // A retry goes to every server, and in part A no leader may be asked to remove itself.
  const retried = checkQuorum ? second : undefined;
  const course = {
    orders: [first, second],
    retried,
    happenings: [{ requests }],
    healAt: START + gap + raft.INTERVAL / 5,
  };
  return calmCluster({ ...cluster, setup: { checkQuorum } }, course);
}

const validChanges = [addLearner('s4'), promote('s3'), remove('s2'), remove('s3')];
const changes = [...SERVERS.map(addLearner), ...SERVERS.map(promote), ...SERVERS.slice(1).map(remove)];
const endingTheTerm = [transfer('s2'), remove('s1')];

/** Every list of voters. */
const voterLists = SERVERS.reduce<string[]>(
  (lists, id) => [...lists, ...lists.map((it) => `${it} ${id}`.trim())],
  [''],
);

export const requestSweeps: readonly Test[] = [
  testsOf('A', raft.protocol).sweep({
    id: 'two-changes',
    title: 'a leader is asked for a change, and then for any other',
    properties: withAnswers(raft.stormRules.shrinking),
    dimensions: { first: validChanges, second: changes, 'the second arrives': gaps },
    world: ({ first, second, 'the second arrives': gap }) => twoRequests(first, second, gap.ms, false),
  }),

  testsOf('C', raft.protocol).sweep({
    id: 'two-requests',
    title: 'a leader is asked to hand over or to leave, before or after another request',
    properties: withAnswers(raft.stormRules.C),
    dimensions: {
      first: [...validChanges, ...endingTheTerm],
      second: [...validChanges, ...SERVERS.map(transfer), remove('s1')],
      'the second arrives': gaps,
    },
    skips: ({ first, second }) => validChanges.includes(first) && validChanges.includes(second),
    world: ({ first, second, 'the second arrives': gap }) => twoRequests(first, second, gap.ms, true),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'any-voters',
    title: 'a leader is asked for any list of voters, and then for something else',
    properties: withAnswers(raft.stormRules.D),
    dimensions: {
      first: voterLists.map(reconfigure),
      second: [reconfigure('s2 s1'), promote('s3')],
      'the second arrives': gaps,
    },
    world: ({ first, second, 'the second arrives': gap }) => twoRequests(first, second, gap.ms, true),
  }),
];
