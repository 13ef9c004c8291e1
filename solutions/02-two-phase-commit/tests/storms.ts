/** Lab 02, random schedules. Each storm checks all the rules of its part, and each run has its own mix of faults. */
import { pinned, testsOf, unscored, withOldMessages } from '#course';
import * as lab from '#lab/02-two-phase-commit';

/** Disks that fail in every allowed way, at random moments. */
export const diskStorm = testsOf('A', lab.stableProtocol).storm({
  id: 'disk-storm',
  title: 'crashes inside puts and cleanups, torn, null and bad writes, soft read errors, decay and disasters',
  seeds: 56,
  features: ['many pages', 'the most soft read errors', 'the most bad writes'],
  properties: lab.stableRules,
  world: (draw, has) =>
    lab.served(draw, has, {
      softRead: 0.5,
      nullWrite: 0.25,
      badWrite: 0.25,
      torn: 0.7,
      crashes: 25,
      decays: 40,
      disasters: 3,
    }),
});

const commit = testsOf('B', lab.commitProtocol);
const recovery = testsOf('C', lab.commitProtocol);

const commitStorm = commit.storm({
  id: 'commit-storm',
  title:
    'conflicting transactions; links are cut, and messages are lost, duplicated and reordered; then the faults stop',
  seeds: 14,
  features: ['an extreme Δ', 'readers', 'refusals'],
  properties: lab.commitRules,
  world: (draw) => lab.busy(draw, { lost: 0.25, doubled: 0.4, late: 0.4, cuts: 6 }, { transactions: 28 }),
});

const oldMessages = commit.storm({
  id: 'old-messages',
  title: 'some messages of committed and refused transactions arrive again, out of order and much later',
  seeds: 12,
  features: ['an extreme Δ', 'readers', 'refusals'],
  properties: lab.commitRules.map(unscored),
  world(draw) {
    const { plan } = lab.busy(draw, { lost: 0, doubled: 0, late: 0 }, { transactions: 28 });
    // Lost votes abort transactions that have been prepared.
    const filters = [{ type: 'vote', chance: draw.pick([0.2, 0.6], 'lost votes'), then: { kind: 'drop' } }] as const;
    return withOldMessages(draw, { plan: { ...plan, network: { ...plan.network, filters } } });
  },
});

const neverAtRest = commit.storm({
  id: 'never-at-rest',
  title: 'new transactions keep arriving; messages are lost only at the start',
  seeds: 2,
  properties: lab.commitRules,
  world: lab.restless,
});

const crashStorm = recovery.storm({
  id: 'crash-storm',
  title:
    'processes crash between any two effects, messages are lost, duplicated and reordered, and links are cut; ' +
    'then all are up',
  seeds: 14,
  features: ['an extreme Δ', 'readers', 'refusals'],
  properties: lab.recoveryRules,
  world: (draw) => lab.busy(draw, { lost: 0.2, doubled: 0.3, late: 0.3, cuts: 4, crashes: 16 }, { transactions: 36 }),
});

const restarts = recovery.storm({
  id: 'restarts',
  title: 'some node restarts after each transaction, while earlier ones are still open',
  seeds: 10,
  features: ['an extreme Δ', 'readers'],
  properties: [...lab.recoveryRules, lab.asksWriters],
  world: lab.restarting,
});

const secondFaults = recovery.storm({
  id: 'second-faults',
  title: 'while participants find out what they have missed, the processes involved crash, pause or are cut off',
  seeds: 12,
  features: ['an extreme Δ'],
  properties: [...lab.crashRules, lab.ac5EverybodyDecides],
  world: lab.interrupted,
});

const disturbedCommits = recovery.storm({
  id: 'disturbed-commits',
  title: 'each transaction meets two crashes, and some of its messages arrive again much later',
  seeds: 9,
  features: ['an extreme Δ'],
  properties: [...lab.crashRules, lab.ac5EverybodyDecides].map(unscored),
  world: (draw) => withOldMessages(draw, lab.disturbed(draw)),
});

/** At the end, a participant in doubt can ask only the other participants. */
const coordinatorLost = recovery.storm({
  id: 'coordinator-lost',
  title: 'the coordinator crashes permanently in the middle of its work; all participants are up at the end',
  seeds: 20,
  features: ['an extreme Δ', 'readers', 'refusals', 'a coordinator that stays down'],
  properties: [...lab.crashRules, lab.refusalIsRecorded, lab.cooperativeTermination],
  world: (draw) =>
    lab.busy(draw, { lost: 0.15, doubled: 0.2, late: 0.2, crashes: 6 }, { transactions: 42, gone: true }),
});

const features = ['an extreme Δ', 'readers', 'refusals', 'large amounts', 'many participants'];

const playedPeers = testsOf('B', lab.playedProtocol).storm({
  id: 'played-peers',
  title: 'your coordinator or your participant, among played peers whose messages arrive in any state',
  seeds: 50,
  features,
  properties: [...lab.commitRules, lab.decidesInTime, lab.asksCoordinator],
  world: (draw, has) => lab.amongPlayed(draw, has, 'B'),
});

const playedCrashes = testsOf('C', lab.playedProtocol).storm({
  id: 'played-crashes',
  title: 'your coordinator or your participant crashes repeatedly, among played peers that also inquire',
  seeds: 56,
  features: [...features, 'a coordinator that stays down'],
  properties: [
    ...lab.crashRules,
    lab.refusalIsRecorded,
    lab.ac5EverybodyDecides,
    lab.cooperativeTermination,
    lab.ac4NoFailuresCommit,
    lab.decidesInTime,
    lab.asksWriters,
    lab.acknowledgesToCoordinator,
  ],
  world: (draw, has) => lab.amongPlayed(draw, has, 'C'),
});

export const bankStorms = [
  commitStorm,
  neverAtRest,
  playedPeers,
  crashStorm,
  restarts,
  secondFaults,
  coordinatorLost,
  playedCrashes,
  oldMessages,
  pinned(oldMessages, 5), // old-aborts-forgotten: votes yes on a transaction that it aborted long ago
  disturbedCommits,
];
