/** A client's only request waits at the leader while the configuration changes. */
import { askedOnce, type SingleRequest, script, type Test } from '#course';
import * as raft from '#lab/07-raft-membership';

const { crash, heal, hold, may } = script;
const { addLearner, configuration, orders, promote, reconfigure, remove } = raft;

/** The timeout of s1, in ms. It outlasts each change, so that even a leader that checks its quorum stays in office. */
const TIMEOUT = 1000;

/** The rule judges the reply. The script only lets the run go on until that is overdue. */
const requests = [raft.read('bob', 1), raft.put('bob', 1, 'b')].map(
  (request): SingleRequest => ({
    id: request.type,
    title: `a ${request.type}`,
    ask: raft.tries('s1', request),
    answer: [may(raft.replies('s1', request), (raft.REPLY_WITHIN + 1) * TIMEOUT)],
  }),
);

const cluster = (ids: string, first: raft.Configuration, checkQuorum = false) =>
  raft.reliable(raft.machines(ids, first, { all: { checkQuorum }, s1: raft.timeout(TIMEOUT) }));

const settles = [raft.takesOffice('s1'), raft.learnersKeepUp];

/** The old configuration has no quorum, and the new one has. */
const withDead = (dead: readonly string[], change: raft.Change) => ({
  stall: [settles, dead.map(crash)],
  change: orders('s1', change),
});

/** The replies of these voters are lost until the leader has had time to append the change. */
const withSilent = (silent: readonly string[], change: raft.Change) => ({
  stall: [settles, hold({ from: silent })],
  change: [raft.requests('s1', change, 3 * raft.INTERVAL), heal()],
});

const singleChanges = askedOnce(requests, [
  {
    id: 'last-removal',
    title: 'the only other voter, which is dead, is removed',
    world: cluster('s1 s2', configuration('s1 s2')),
    ...withDead(['s2'], remove(1, 's2')),
  },
  {
    id: 'removal',
    title: 'one of two dead voters among four is removed',
    world: cluster('s1 s2 s3 s4', configuration('s1 s2 s3 s4')),
    ...withDead(['s3', 's4'], remove(1, 's4')),
  },
  {
    id: 'promotion',
    title: 'a learner is promoted to make up for a dead voter',
    world: cluster('s1 s2 s3', configuration('s1 s2', 's3')),
    ...withDead(['s2'], promote(1, 's3')),
  },
  {
    id: 'addition',
    title: 'a learner is added',
    world: cluster('s1 s2 s3', configuration('s1 s2')),
    ...withSilent(['s2'], addLearner(1, 's3')),
  },
]);

const jointChanges = askedOnce(requests, [
  {
    id: 'swap',
    title: 'two learners replace the other voter',
    world: cluster('s1 s2 s3 s4', configuration('s1 s2', 's3 s4'), true),
    ...withSilent(['s2'], reconfigure(1, 's1 s3 s4')),
  },
  {
    id: 'joint-removal',
    title: 'both other voters are removed at once',
    world: cluster('s1 s2 s3', configuration('s1 s2 s3'), true),
    ...withSilent(['s2', 's3'], reconfigure(1, 's1')),
  },
]);

export const askedOnceTests: readonly Test[] = [
  ...singleChanges.map((test) => raft.partA.scenario({ ...test, ownRule: raft.clientsStillAnswered })),
  ...jointChanges.map((test) => raft.partD.scenario({ ...test, ownRule: raft.clientsStillAnswered })),
];
