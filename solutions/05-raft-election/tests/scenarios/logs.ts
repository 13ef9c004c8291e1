/** Lab 05, part C: servers that boot with different logs. */
import { script, type Test, times } from '#course';
import * as raft from '#lab/05-raft-election';

const { partC, requestVote, says, timeout } = raft;
const { crash, wait } = script;

/** The entry terms of followers (a) to (f) in Figure 7, and when each times out. The stalest goes first. */
const figure7 = [
  { log: [1, 1, 1, 4, 4, 5, 5, 6, 6], ...timeout(380) },
  { log: [1, 1, 1, 4], ...timeout(1200) },
  { log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6], ...timeout(1000) },
  { log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7], ...timeout(800) },
  { log: [1, 1, 1, 4, 4, 4, 4], ...timeout(1100) },
  { log: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3], ...timeout(290) },
];

export const logTests: readonly Test[] = [
  partC.scenario({
    id: 'figure-7',
    title:
      'the six followers of Figure 7: (f) campaigns first and must lose; (a) may win, though two logs are ahead of it',
    ownRule: raft.leaderUpToDate,
    properties: [raft.leaderUpToDate, raft.logReported],
    world: raft.calm(raft.cluster(...figure7.map((it) => ({ ...it, term: 8 }))), 1500),
    // Without these two, (d) wins even among servers that reset their timers too often.
    script: [wait(450), crash('s6'), crash('s1')],
  }),

  partC.scenario({
    id: 'stale-candidate-insists',
    title: 'a candidate that lacks one entry keeps asking in new terms',
    ownRule: raft.staleLogRefused,
    properties: [raft.staleLogRefused, raft.stepsDown, raft.noLateElection, raft.refusalKeepsTimer],
    world: raft.amongScripted(3, 600, { term: 2, log: [1, 2, 2] }),
    script: times(5, (i) => says('p1', requestVote(3 + i, [1, 2]), 90)),
  }),

  partC.scenario({
    id: 'longest-log',
    title: 'a server with twelve entries from term 9 is asked by candidates with one from term 10, and two from term 9',
    ownRule: raft.freshLogAccepted,
    properties: [raft.freshLogAccepted, raft.staleLogRefused],
    world: raft.amongScripted(3, 50, { term: 10, log: Array(12).fill(9) }),
    script: [says('p1', requestVote(11, [10])), says('p2', requestVote(12, [9, 9]))],
  }),
];
