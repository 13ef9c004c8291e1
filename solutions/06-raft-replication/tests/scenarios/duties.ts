/**
 * The scenarios that `lab.json` lists under `duties`. Each checks only its duty's rule, so that no other violation ends
 * the run early. They wait long enough for a slow program, and do not care which server does the work.
 */
import { type NodeId, type Script, script, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';

const { commits, expectApplied, put, read, servers, settles, timeout } = raft;
const { ask, crash, heal, hold, isolate, may, pause, restart, resume, sendsMatching, wait } = script;

const partA = raft.part('A', []);
const partB = raft.part('B', []);
const partC = raft.part('C', []);
const partD = raft.part('D', []);

/** s1 times out first, and s2 second. */
const three = servers([{}, timeout(400), timeout(700)]);
const five = servers([{}, timeout(400), timeout(700), timeout(900), timeout(1100)]);

const first = put('ann', 1, 'a');
const second = put('bob', 1, 'b');

const askAll = (nodes: string, request: raft.ClientRequest): Script =>
  nodes.split(' ').map((node) => ask(node, request));

/** s1 commits a command and falls silent. The script continues once its successor is established. */
const failover = (...fault: Script): Script => [
  settles('s1'),
  commits('s1', first),
  wait(2 * raft.INTERVAL),
  fault,
  may(sendsMatching({ type: 'appendEntries' }), raft.EVENTUALLY),
  wait(raft.PATIENCE),
];

/** The follower is down while the leader commits `count` commands, starting with `first`. */
const misses = (node: NodeId, count: number): Script => [
  settles('s1'),
  crash(node),
  times(count, (i) => [askAll('s1 s2', put('ann', i + 1, 'a')), wait(raft.INTERVAL)]),
  wait(raft.PATIENCE),
  restart(node),
];

/** For a leader that repairs a follower only when it has something new to send. */
const moreCommands = Array.from({ length: 4 }, (_, i) => ({
  at: 3000 + i * raft.PATIENCE,
  node: 's1',
  request: put('cy', i + 1, 'c'),
}));

/** Each log lists the terms of its entries. The third server never answers. */
const needsFollower = (leader: readonly number[], follower: readonly number[]) => ({
  ownRule: raft.appliedInTheEnd,
  world: raft.reliable(
    servers(
      [leader, follower].map((log) => ({ term: 3, log })),
      1,
    ),
    { requests: moreCommands },
  ),
  script: [settles('s1'), ask('s1', first), raft.someoneApplies(first)],
});

export const dutyTests: readonly Test[] = [
  partA.scenario({
    id: 'one-of-three-away',
    title: 'one of three servers is cut off, and a command arrives',
    ownRule: raft.appliedInTheEnd,
    world: raft.reliable(three),
    script: [isolate('s3'), settles('s1'), askAll('s1 s2', first), raft.someoneApplies(first)],
  }),

  partA.scenario({
    id: 'one-of-five-away',
    title: 'one of five servers is cut off, and a command arrives',
    ownRule: raft.appliedInTheEnd,
    world: raft.reliable(five),
    script: [isolate('s2'), settles('s1'), askAll('s1 s3 s4 s5', first), raft.someoneApplies(first)],
  }),

  partA.scenario({
    id: 'leader-of-three-replaced',
    title: 'the leader of three servers freezes, and its successor receives a command',
    ownRule: raft.appliedInTheEnd,
    world: raft.reliable(three),
    script: [failover(pause('s1')), askAll('s2 s3', second), raft.someoneApplies(second)],
  }),

  partA.scenario({
    id: 'leader-of-five-replaced',
    title: 'the leader of five servers freezes, and its successor receives a command',
    ownRule: raft.appliedInTheEnd,
    world: raft.reliable(five),
    script: [failover(pause('s1')), askAll('s2 s3 s4 s5', second), raft.someoneApplies(second)],
  }),

  ...[false, true].map((isBusy) =>
    partA.scenario({
      id: isBusy ? 'loss-and-more-commands' : 'loss-and-nothing-more',
      title: `the first requests that carry a command are lost, and ${isBusy ? 'more' : 'no'} commands follow`,
      ownRule: raft.appliedInTheEnd,
      world: raft.reliable(servers([{}, {}]), { requests: isBusy ? moreCommands : [] }),
      script: [
        settles('s1'),
        hold({ where: raft.carries('ann') }),
        askAll('s1 s2', first),
        may(sendsMatching({ where: raft.carries('ann') }), raft.PATIENCE),
        heal(),
        raft.someoneApplies(first),
      ],
    }),
  ),

  partA.scenario({
    id: 'one-missing-entry',
    title: 'a new leader needs a follower that lacks its last entry',
    ...needsFollower([1, 1], [1]),
  }),

  partA.scenario({
    id: 'successor-needs-a-laggard',
    title: 'a follower is cut off from the first leader, and the second leader needs it',
    ownRule: raft.appliedInTheEnd,
    world: raft.reliable(three),
    script: [
      hold({ from: 's1', to: 's3' }),
      failover(pause('s1')),
      askAll('s2 s3', second),
      raft.someoneApplies(second),
    ],
  }),

  partA.scenario({
    id: 'one-stale-entry',
    title: 'a new leader needs a follower whose last entry conflicts with its own',
    ...needsFollower([1, 3], [1, 2]),
  }),

  partA.scenario({
    id: 'old-leader-returns',
    title: 'a leader appends a command that reaches nobody, and freezes; it returns under a new leader',
    ownRule: raft.appliedInTheEnd,
    world: raft.reliable(three),
    script: [
      failover(hold({ from: 's1' }), ...raft.tries('s1', put('cy', 1, 'c')), pause('s1')),
      heal(),
      resume('s1'),
      askAll('s2 s3', second),
      expectApplied('s1', second, raft.EVENTUALLY),
    ],
  }),

  partB.scenario({
    id: 'restart-and-nothing-more',
    title: 'a follower misses a command while it is down, and restarts in an idle cluster',
    ownRule: raft.followerRepaired,
    world: raft.reliable(three),
    script: [misses('s3', 1), expectApplied('s3', first, raft.EVENTUALLY)],
  }),

  partB.scenario({
    id: 'restart-and-more-commands',
    title: 'one of five servers is down from the start, and misses two commands; it restarts, and more commands follow',
    ownRule: raft.followerRepaired,
    world: raft.reliable(five, { requests: moreCommands }),
    script: [crash('s3'), misses('s3', 2), expectApplied('s3', first, raft.EVENTUALLY)],
  }),

  partC.scenario({
    id: 'read-at-the-successor',
    title: 'the leader of three servers crashes, and its successor is asked to read',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(three),
    script: [failover(crash('s1')), askAll('s2 s3', read('cy', 1)), raft.someoneReplies(read('cy', 1))],
  }),

  partC.scenario({
    id: 'write-and-read-at-the-successor',
    title: 'the leader of five servers crashes; its successor commits a command, and is asked to read',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(five),
    script: [
      failover(crash('s1')),
      askAll('s2 s3 s4 s5', second),
      wait(raft.PATIENCE),
      askAll('s2 s3 s4 s5', read('cy', 1)),
      raft.someoneReplies(read('cy', 1)),
    ],
  }),

  partC.scenario({
    id: 'retry-at-the-leader',
    title: 'a reply is lost, and the client sends its command again',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(three),
    script: [
      settles('s1'),
      raft.asks('s1', first),
      wait(raft.MOMENT),
      askAll('s1 s2 s3', first),
      raft.someoneReplies(first),
    ],
  }),

  partC.scenario({
    id: 'retry-at-the-successor',
    title: 'a reply is lost and the leader crashes; the client sends its command to the successor',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(three),
    script: [failover(crash('s1')), askAll('s2 s3', first), raft.someoneReplies(first)],
  }),

  ...[false, true].map((isBusy) =>
    partD.scenario({
      id: isBusy ? 'snapshot-and-more-commands' : 'snapshot-and-nothing-more',
      title: `a follower restarts and needs entries that are discarded, and ${isBusy ? 'more' : 'no'} commands follow`,
      ownRule: raft.earlierRules.liveness,
      world: raft.reliable(servers(Array(3).fill({ compactAfter: isBusy ? 1 : 3 })), {
        requests: isBusy ? moreCommands : [],
      }),
      script: [misses('s3', 10), raft.catchesUpBySnapshot('s3', 3)],
    }),
  ),
];
