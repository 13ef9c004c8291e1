/** Lab 06, part C: what clients see when leaders die, are replaced, and come back. */
import { type AnyProperty, type NodeId, type Script, script, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';
import { leadsAgain, oldRepliesMeetRead } from './earlier-terms.ts';

const { append, asks, gets, leads, partC, put, read, servers, settles, timeout, tries } = raft;
const { ask, crash, delivered, heal, hold, isolate, may, pause, reboot, release, resume, wait } = script;

/** s1 leads first, and s2 after it. */
const succession = (size = 3, setup: raft.Setup = {}) =>
  servers([setup, { ...setup, ...timeout(400) }, ...Array(size - 2).fill(setup)]);

const command = append('ann', 1, 'a');
const bobPuts = put('bob', 1, 'b');
const reachesFollower = may(delivered({ to: 's2', where: raft.carries('ann') }), raft.PATIENCE);

/**
 * s1 dies after `until`. Another client reads from its successor, before and after the first client retries its
 * command.
 */
const leaderDies = (id: string, when: string, until: Script, size = 3): Test =>
  partC.scenario({
    id: `dies-${id}`,
    title: `the leader dies when a command is ${when}`,
    ownRule: raft.exactlyOnce,
    world: raft.reliable(succession(size)),
    script: [
      settles('s1'),
      until,
      crash('s1'),
      heal(),
      isolate('s1'),
      ['s3', 's4', 's5'].slice(0, size - 2).map((node) => reboot(node)),
      leads('s2'),
      ask('s2', read('bob', 2)),
      asks('s2', command),
      asks('s2', read('cy', 1)),
    ],
  });

/** s2 replaces s1, which is cut off, and writes a new value. */
const replaced: Script = [reboot('s3'), leads('s2'), asks('s2', put('bob', 1, 'new'))];

const staleRead = (id: string, title: string, script: Script, ownRule: AnyProperty = raft.linearizable): Test =>
  partC.scenario({
    id,
    title,
    ownRule,
    world: raft.reliable(succession()),
    script: [leads('s1'), asks('s1', put('ann', 1, 'old')), script, asks('s2', read('dee', 1))],
  });

/** s1 serves reads, and restarts. The last messages of term 1 from `sender` are held back. */
const firstTerm = (sender: NodeId): Script => [
  leads('s1'),
  asks('s1', command),
  times(3, (i) => asks('s1', read('bob', i + 1))),
  hold({ from: sender, where: raft.isOfTerm(1) }),
  tries('s1', read('bob', 4)),
  reboot('s1'),
  reboot('s2'),
];

const oldRounds = (id: string, replies: string, sender: NodeId): Test =>
  partC.scenario({
    id,
    title: `a leader restarts and wins again; ${replies} arrive after a read`,
    ownRule: raft.readConfirmed,
    world: raft.reliable(servers([{}, {}], 1)),
    script: [firstTerm(sender), oldRepliesMeetRead()],
  });

export const clientTests: readonly Test[] = [
  leaderDies('before-sending', 'not yet sent', [hold({ from: 's1' }), tries('s1', command)]),
  leaderDies(
    'on-a-minority',
    'on a minority',
    [hold({ to: ['s3', 's4', 's5'] }), ask('s1', command), reachesFollower, wait(raft.DELAY + 1)],
    5,
  ),
  leaderDies('before-replying', 'at a follower, whose reply never arrives', [
    hold({ to: 's1' }),
    ask('s1', command),
    reachesFollower,
  ]),
  leaderDies('after-a-read', 'read by another client, while its own reply never arrives', [
    raft.commits('s1', command),
    asks('s1', read('bob', 1)),
  ]),
  leaderDies('after-replying', 'acknowledged, but the followers do not know that it is committed', [
    ask('s1', command),
    reachesFollower,
    hold({ from: 's1' }),
    may(raft.replies('s1', command), raft.PATIENCE),
  ]),

  /** etcd#7331, Xraft-KV#40. */
  staleRead('deposed-leader-reads', 'a leader is cut off and replaced, and then asked to read', [
    isolate('s1'),
    replaced,
    tries('s1', read('cy', 1)),
  ]),

  staleRead('paused-leader', 'a leader is paused and replaced; it comes back, reads and writes', [
    pause('s1'),
    isolate('s1'),
    replaced,
    ask('s1', read('cy', 1)),
    ask('s1', put('ann', 2, 'lost')),
    wait(1),
    resume('s1'),
    wait(raft.MOMENT),
    heal(),
    wait(raft.PATIENCE),
  ]),

  staleRead(
    'old-confirmations',
    'the confirmations for one read reach a deposed leader after it has received the next',
    [
      hold({ to: 's1' }),
      tries('s1', read('ann', 2)),
      hold({ from: 's1' }),
      replaced,
      tries('s1', read('ann', 3)),
      release({ to: 's1', type: 'appendReply' }),
      wait(raft.MOMENT),
    ],
    raft.readConfirmed,
  ),

  partC.scenario({
    id: 'new-leader-reads',
    title: 'a new leader is asked to read while its only follower is several entries behind',
    ownRule: raft.linearizable,
    world: raft.reliable(succession(3, { maxEntries: 1 })),
    script: [
      isolate('s3'),
      leads('s1'),
      asks('s1', put('bob', 1, 'old')),
      ask('s1', put('ann', 1, 'new')),
      reachesFollower,
      hold({ from: 's1' }),
      may(raft.replies('s1', command), raft.PATIENCE),
      crash('s1'),
      heal(),
      isolate('s1'),
      leads('s2'),
      ask('s2', read('cy', 1)),
      may(raft.replies('s2', read('cy', 1)), raft.REPAIR),
    ],
  }),

  partC.scenario({
    id: 'retry-of-an-inherited-command',
    title: 'a client retries once, at a new leader that has its command but has not committed it',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(succession()),
    script: [
      settles('s1'),
      ask('s1', command),
      reachesFollower,
      crash('s1'),
      reboot('s3'),
      hold({ type: 'appendReply' }),
      leads('s2'),
      tries('s2', command),
      heal('late'),
      raft.expectReply('s2', command),
    ],
  }),

  partC.scenario({
    id: 'reads-of-a-second-reign',
    title: 'a leader has answered reads, and is replaced; it leads again, and is immediately asked to read and write',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(succession(3, { maxEntries: 1 })),
    script: [
      leadsAgain(times(3, (i) => asks('s1', read('ann', i + 1)))),
      ask('s1', read('cy', 1)),
      ask('s1', put('c1', 1, 'lost')),
      raft.expectReply('s1', put('c1', 1, 'lost'), 'ok', raft.REPAIR),
      asks('s1', read('ann', 4)),
    ],
  }),

  partC.scenario({
    id: 'read-left-over',
    title: 'a leader is deposed after a long term, while a read waits; it leads again, and receives another read',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(servers([{}, {}], 1)),
    script: [
      settles('s1'),
      times(6, (i) => [asks('s1', read('ann', i + 1)), wait(2 * raft.INTERVAL)]),
      hold({ from: 's1' }),
      tries('s1', read('bob', 1)),
      raft.says('p1', raft.heartbeat(2)),
      heal(),
      isolate('p1'),
      reboot('s2'),
      settles('s1'),
      gets('s1', read('cy', 1)),
    ],
  }),

  oldRounds('rounds-of-an-earlier-term', 'the refusals of its old requests', 's1'),
  oldRounds('successes-of-an-earlier-term', 'old successes', 's2'),

  partC.scenario({
    id: 'command-after-old-rounds',
    title: 'a leader restarts and wins again; the refusals of its old requests arrive, and then a command',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(servers([{}, {}])),
    script: [firstTerm('s1'), settles('s1'), heal('late'), wait(raft.MOMENT), gets('s1', put('cy', 1, 'c'))],
  }),

  partC.scenario({
    id: 'only-reads',
    title: 'a new leader with entries from an earlier term receives only reads',
    ownRule: raft.clientsAnswered,
    properties: [raft.fullMajorityReads],
    world: raft.reliable(servers(Array(2).fill({ term: 1, log: [1, 1] }))),
    script: [leads('s1'), asks('s1', read('ann', 1)), times(3, (i) => gets('s1', read('bob', i + 1)))],
  }),

  partC.scenario({
    id: 'read-behind-a-write',
    title: 'a write waits at a leader that is cut off, and a read follows it; the majority goes on without that write',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(servers([{}, timeout(400), {}])),
    script: [
      settles('s1'),
      asks('s1', put('ann', 1, 'a')),
      isolate('s1'),
      tries('s1', bobPuts),
      tries('s1', read('cy', 1)),
      reboot('s3'),
      settles('s2'),
      asks('s2', put('dee', 1, 'd', 'y')),
      ask('s2', read('dee', 2)),
      raft.someoneReplies(read('dee', 2)),
    ],
  }),
];
