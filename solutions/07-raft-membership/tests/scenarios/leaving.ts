/** Lab 07 C: a leader that is being removed, and servers that have been removed. */
import { script, type Test } from '#course';
import * as raft from '#lab/07-raft-membership';

const { change, configuration, machines, put, remove, takesOffice, tries } = raft;
const { scenario } = raft.partC;
const { ask, crash, expect, heal, hold, may, reboot, release, sendsMatching, wait } = script;

const all = { checkQuorum: true };
const three = configuration('s1 s2 s3');
/**
 * s1 has appended its own removal, and has restarted before any follower received it. This can happen in every design.
 */
const outsider = machines('s1 s2 s3', three, { all: { ...all, log: [1] }, s1: { log: [1, change(1, 's2 s3')] } });
const outsiderOfTwo = machines('s1 s2', configuration('s1 s2'), {
  all: { ...all, log: [1] },
  s1: { log: [1, change(1, 's2')] },
});
const leaves = remove(1, 's1');

export const leavingTests: readonly Test[] = [
  scenario({
    id: 'outsider-needs-both',
    title: 'an outsider receives one voter’s vote, and the other’s only later; the same happens with acknowledgements',
    ownRule: raft.outsiderElected,
    properties: [raft.outsiderCommits],
    world: raft.reliable(outsider),
    script: [
      hold({ to: 's3' }),
      raft.stands(2),
      wait(10),
      release({ to: 's3' }),
      raft.leads('s1'),
      tries('s1', put('ann', 1, 'a')),
      heal('late'),
      wait(raft.CHANGE),
    ],
  }),

  raft.harmIn('C').scenario({
    id: 'outsider-and-one-voter',
    title: 'an outsider’s entries reach one of its three voters, and the other two hold an election',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(
      machines('s1 s2 s3 s4', configuration('s1 s2 s3 s4'), {
        all: { ...all, log: [1, change(1, 's2 s3 s4')] },
        s3: raft.timeout(400),
      }),
    ),
    script: [
      hold({ from: 's1', to: ['s3', 's4'], type: 'appendEntries' }),
      raft.leads('s1'),
      tries('s1', put('ann', 1, 'a')),
      crash('s1'),
      raft.leads('s3'),
    ],
  }),

  scenario({
    id: 'outsider-leads-on',
    title: 'a server boots with its own removal, and its entries reach one of the two voters only later',
    ownRule: raft.leadsUntilCommitted,
    world: raft.reliable(outsider),
    script: [
      hold({ to: 's3', type: 'appendEntries' }),
      raft.leads('s1'),
      tries('s1', put('ann', 1, 'a')),
      heal('late'),
      wait(raft.CHANGE),
    ],
  }),

  scenario({
    id: 'removal-behind-a-command',
    title:
      'the leader of two servers is asked to remove itself while a command is in flight, and the command is ' +
      'committed first',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2', configuration('s1 s2'), { all, s1: raft.timeout(400) }), {
      requests: raft.askingOthers(leaves, 's2', 1200),
    }),
    script: [
      takesOffice('s1'),
      hold({ to: 's2' }),
      tries('s1', put('bob', 1, 'b')),
      raft.requests('s1', leaves),
      release({ where: (message) => !raft.carriesChange(message) }),
      wait(raft.MOMENT),
      heal('late'),
      raft.expectConfiguration(leaves, 2400),
    ],
  }),

  scenario({
    id: 'outsider-reads',
    title:
      'the leader of two servers has appended its own removal, which the other does not receive; ' +
      'it is asked to read',
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(machines('s1 s2', configuration('s1 s2'), { all })),
    script: [
      takesOffice('s1'),
      hold({ to: 's2' }),
      raft.requests('s1', leaves),
      ask('s1', raft.read('bob', 1)),
      wait(raft.INTERVAL + raft.MOMENT),
    ],
  }),

  scenario({
    id: 'outsider-leaves',
    title: 'a server boots with its own removal from an earlier term, and receives a command and a read',
    ownRule: raft.removedLeaderLeaves,
    world: raft.reliable(outsiderOfTwo),
    script: [
      takesOffice('s1'),
      hold({ to: 's2' }),
      ask('s1', raft.read('bob', 1)),
      wait(raft.MOMENT),
      heal('late'),
      wait(600),
    ],
  }),

  scenario({
    id: 'outsider-under-load',
    title: 'a server boots with its own removal, and a command arrives every 3 ms',
    ownRule: raft.removedLeaderLeaves,
    world: raft.reliable(outsiderOfTwo, { requests: raft.stream(170, 202, 3, (client) => put(client, 1, 'x')) }),
    script: [wait(720)],
  }),

  scenario({
    id: 'all-but-the-removal',
    title:
      'a voter receives its own removal, and learns that all entries before it are committed; ' +
      'then its leader falls silent',
    ownRule: raft.outsiderStands,
    world: raft.reliable(machines('s1 p1 p2', configuration('s1 p1 p2'), { all })),
    script: [
      raft.leaderOf('p1', 1, [1, change(1, 'p1 p2')])(0, 2, 1),
      expect(
        raft.becomes('s1', 'candidate'),
        300,
        'Nobody has told s1 that its removal is committed, but it does not stand for election.',
      ),
    ],
  }),

  scenario({
    id: 'only-the-outsider-can-win',
    title: 'the leader, once a learner, has restarted with its own removal, which the only other voter lacks',
    ownRule: raft.outsiderStands,
    world: raft.reliable(
      machines('s1 s2', configuration('s2', 's1'), {
        all,
        s1: { ...raft.timeout(300), log: [1, change(1, 's1 s2'), 2, change(2, 's2')] },
        s2: { ...raft.timeout(200), log: [1, change(1, 's1 s2'), 2] },
      }),
    ),
    script: [raft.expectLeader('s1', 700)],
  }),

  scenario({
    id: 'outsider-wins-twice',
    title: 'an outsider wins, and restarts before the only remaining voter has received any entry from it',
    ownRule: raft.outsiderStands,
    world: raft.reliable(outsiderOfTwo),
    script: [
      hold({ type: 'appendEntries' }),
      raft.expectLeader('s1', 700),
      wait(raft.MOMENT),
      reboot('s1'),
      reboot('s2'),
      heal(),
      expect(
        raft.becomes('s1', 'candidate'),
        700,
        'The entry that removes s1 has reached nobody, but after a restart s1 does not stand for election.',
      ),
    ],
  }),

  scenario({
    id: 'removed-server-runs-on',
    title: 'a follower never hears of its removal, and keeps timing out',
    ownRule: raft.removedServersIgnored,
    world: raft.reliable(machines('s1 s2 s3', three, { all, s3: raft.timeout(250) })),
    script: [takesOffice('s1'), hold({ to: 's3' }), ask('s1', remove(1, 's3')), wait(800)],
  }),

  scenario({
    id: 'sticky-while-catching-up',
    title:
      'a new server refuses its leader’s first request, and a late request from an old transfer; ' +
      'then a removed server asks for its vote',
    ownRule: raft.removedServersIgnored,
    world: raft.reliable(machines('s1 p1 p2', configuration('p1 p2'), { all })),
    script: [
      raft.leaderOf('p1', 3, [3, change(3, 'p1'), change(3, 'p1', 's1')])(2, 3, 2),
      raft.says('p2', { type: 'requestVote', term: 2, lastLogIndex: 0, lastLogTerm: 0, transfer: true }),
      raft.says('p2', raft.requestVote(5, [3])),
    ],
  }),

  scenario({
    id: 'sticky-after-a-transfer',
    title:
      'a leader is asked to hand over; an election timeout later, a removed server asks the successor for its vote',
    ownRule: raft.removedServersIgnored,
    world: raft.reliable(machines('s1 s2 p1', configuration('s1 s2'), { all, s2: raft.timeout(300) })),
    script: [
      takesOffice('s1'),
      ask('s1', raft.transfer(1, 's2')),
      raft.leads('s2'),
      wait(300),
      ask('p1', { to: 's2', message: raft.requestVote(5) }),
      wait(raft.MOMENT),
    ],
  }),

  scenario({
    id: 'learners-are-no-quorum',
    title: 'the other voter dies, and the leader hears only from its learner',
    ownRule: raft.quorumChecked,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2', 's3'), { all })),
    script: [raft.leads('s1'), crash('s2'), wait(700)],
  }),

  scenario({
    id: 'outsider-without-quorum',
    title: 'a server boots with its own removal, and later one of the two voters dies',
    ownRule: raft.quorumChecked,
    world: raft.reliable(outsider),
    script: [raft.leads('s1'), crash('s3'), wait(700)],
  }),

  scenario({
    id: 'second-voter-dies',
    title: 'a leader that has been alone promotes a learner, which dies before it receives that entry',
    ownRule: raft.quorumChecked,
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2'), { all })),
    script: [
      takesOffice('s1'),
      raft.learnersKeepUp,
      ask('s1', raft.promote(1, 's2')),
      may(sendsMatching({ where: raft.carriesChange }), raft.PROMOTION),
      crash('s2'),
      wait(700),
    ],
  }),

  scenario({
    id: 'removed-and-silent',
    title: 'a dead server is removed, and time passes',
    ownRule: raft.othersLeftAlone,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1', 's2'), { all })),
    script: [crash('s2'), takesOffice('s1'), raft.orders('s1', remove(1, 's2')), wait(800)],
  }),
];
