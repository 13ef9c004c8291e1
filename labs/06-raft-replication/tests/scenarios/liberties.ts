/** The scenarios that try the liberties of `../liberties.ts`, or give a program the occasion to take them. */
import { type NodePlan, type Rule, type Script, script, type Test, times } from '#course';
import * as raft from '#lab/shared/raft';
import type { part } from '../parts.ts';
import { readConfirmed } from '../rules/replies.ts';
import { INTERVAL, reliable, servers } from '../worlds/clusters.ts';
import { LARGE } from '../worlds/domain.ts';
import { withPlayedFollower } from '../worlds/played-follower.ts';
import {
  applies,
  asks,
  commits,
  EVENTUALLY,
  expectApplied,
  isOfTerm,
  leads,
  MOMENT,
  messagesOf,
  PATIENCE,
  put,
  REPAIR,
  read,
  scriptedLeader,
} from '../worlds/script-words.ts';

const { ask, heal, hold, isolate, may, reboot, wait } = script;

interface Setting {
  readonly scenario: ReturnType<typeof part>['scenario'];
  /** s1, with entries of these terms, and this many played voters. */
  readonly cluster: (log: number[], played: number) => readonly NodePlan[];
  /** What the scenarios are about, if they expect nothing themselves. */
  readonly ownRule: Rule;
  /** The rule that a command is applied. */
  readonly liveness: Rule;
}

export function libertyScenarios(setting: Setting): Test[] {
  const { scenario, cluster, ownRule } = setting;
  const withStaleTail = { ownRule, world: reliable(cluster([1, 1, 1], 4)) };
  const { sendsEntries } = scriptedLeader('p1', 2, [1, ...Array(LARGE.batch).fill(2)]);
  return [
    scenario({
      ...withStaleTail,
      id: 'commit-ahead',
      title: 'a leader sends entries that it has already committed, one by one, to a follower with a stale tail',
      script: [
        sendsEntries(0, 1, 3),
        reboot('s1'),
        wait(1),
        sendsEntries(1, 1, 3),
        sendsEntries(1, 2, 5),
        sendsEntries(2, 3, 5),
      ],
    }),
    scenario({
      ...withStaleTail,
      id: 'heartbeat-ahead',
      title: 'a follower with a stale tail receives requests with one entry and with none, at several indices',
      script: [
        sendsEntries(4, 5),
        sendsEntries(4, 4),
        sendsEntries(3, 4),
        sendsEntries(2, 2),
        sendsEntries(0, 1, 3),
        sendsEntries(1, 1, 3),
        sendsEntries(1, 2, 2),
      ],
    }),
    scenario({
      ...withStaleTail,
      id: 'small-batches',
      title: 'a follower receives batches that conflict with its log, overlap it and extend it',
      script: [sendsEntries(0, 3), sendsEntries(2, 5), sendsEntries(5, 7, 7)],
    }),
    scenario({
      ...withStaleTail,
      id: 'large-batch',
      title: `a follower receives ${LARGE.batch} entries in one request`,
      script: sendsEntries(1, 1 + LARGE.batch),
    }),
    hintsLeftOut(setting),
    scenario({ ...raft.bothRefuse, ownRule, world: reliable(cluster([], 2)) }),
  ];
}

function hintsLeftOut({ scenario, cluster, liveness }: Setting): Test {
  const command = put('ann', 1, 'a');
  return scenario({
    id: 'hints-left-out',
    title: 'one follower refuses a request from the leader’s earlier term, and the other’s log is too short',
    ownRule: liveness,
    world: withPlayedFollower(reliable(cluster([1, 1], 2))),
    script: [
      heal('late'),
      leads('s1'),
      raft.says('p2', raft.appendReply(2, false)),
      ask('s1', command),
      expectApplied('s1', command, REPAIR),
      wait(INTERVAL),
    ],
  });
}

export const oldRoundRefused = (scenario: Setting['scenario']): Test =>
  scenario({
    id: 'old-round-refused',
    title: 'a leader restarts and stands again; a follower’s refusals of its old requests arrive after a read',
    ownRule: readConfirmed,
    world: withPlayedFollower(reliable(servers([{ term: 1 }], 2))),
    script: [
      heal('late'),
      leads('s1'),
      asks('s1', put('ann', 1, 'a')),
      times(3, (i) => asks('s1', read('bob', i + 1))),
      hold({ from: 's1', where: isOfTerm(2) }),
      asks('s1', read('bob', 4)),
      reboot('s1'),
      leads('s1'),
      asks('s1', put('ann', 2, 'b')),
      heal('late'),
      hold({ from: 'p1' }),
      wait(MOMENT),
      ask('s1', read('cy', 1)),
      wait(INTERVAL + MOMENT),
      heal('late'),
      wait(2 * INTERVAL),
    ],
  });

// ── Occasions to take a liberty ─────────────────────────────────────────────────────────────────────────────────────

/** The terms of a log that does not fit into the largest batch of a played leader. */
export const backlog: readonly number[] = Array(LARGE.batch + 1).fill(1);

/** s1 and s2 commit their logs while s3 is cut off. `meanwhile` starts when s3 is back, and has yet to catch up. */
export function returnsToBacklog(meanwhile: Script = []): Script {
  const command = put('ann', 1, 'a');
  return [
    isolate('s3'),
    leads('s1'),
    commits('s1', command),
    heal(),
    meanwhile,
    may(applies('s3', command), EVENTUALLY),
  ];
}

export const longBacklog = {
  id: 'long-backlog',
  title: `a follower returns, and lacks over ${backlog.length} committed entries`,
  script: returnsToBacklog(),
};

/**
 * s1 starts in term 2. It receives these messages of term 1 without a leader, after a vote, with a leader, and as a
 * candidate.
 */
export function fromOldLeader(messages: readonly raft.RaftMessage[]): Script {
  const arrive = [messages.map((it) => raft.says('p1', it)), wait(MOMENT)];
  const timesOut = may(raft.becomes('s1', 'candidate'), PATIENCE);
  const votes = raft.says('p2', { type: 'requestVote', term: 2, lastLogIndex: 0, lastLogTerm: 0 });
  return [arrive, votes, arrive, raft.says('p2', raft.heartbeat(2)), arrive, timesOut, arrive];
}

const oldLeader = messagesOf(1, [1, 1]);

export const oldRequests = {
  id: 'old-requests',
  title: 'a server receives requests from the leader of an earlier term',
  script: fromOldLeader([raft.heartbeat(1, 7), oldLeader.append(0, 1), oldLeader.append(1, 2)]),
};
