/** Lab 06, part C: the store and its sessions, under one leader. */
import { type Script, script, type Test, times, withSubstitutes } from '#course';
import * as raft from '#lab/06-raft-replication';

const { append, asks, cas, gets, partC, put, read, servers, settles, tries } = raft;
const { ask, heal, hold, reboot, wait } = script;

const command = append('ann', 1, 'a');
const bobPuts = put('bob', 1, 'b');
const oldRead = ask('s1', read('ann', 2));
const oldCommand = ask('s1', command);

/** `meanwhile` happens while ann's latest request waits. */
const followedBy = (latest: raft.ClientRequest, ...meanwhile: Script): Script => [
  ask('s1', latest),
  wait(1),
  meanwhile,
  raft.expectReply('s1', latest),
];

export const storeTests: readonly Test[] = [
  withSubstitutes(({ unusual }) => {
    const texts = ['__proto__', 'constructor', ''].map((it, i) => unusual('client and key', it, `c${i + 1}`));
    return partC.scenario({
      id: 'odd-texts',
      title:
        'on a lone server, clients and keys are called __proto__, constructor or the empty string, ' +
        'and a value is empty',
      ownRule: raft.clientsAnswered,
      properties: [
        raft.storeOperations,
        raft.replyAfterApply,
        raft.exactlyOnce,
        raft.readsWithoutWrites,
        raft.linearizable,
      ],
      world: raft.reliable(servers([{}])),
      script: [
        settles('s1'),
        texts.map((text) => [
          gets('s1', append(text, 1, 'a', text)),
          gets('s1', cas(text, 2, '', 'b', text)),
          gets('s1', put(text, 9, '', text)),
          gets('s1', append(text, 10, 'c', text)),
          asks('s1', append(text, 10, 'c', text)),
          gets('s1', read(text, 11, text)),
        ]),
      ],
    });
  }),

  partC.scenario({
    id: 'same-values',
    title: 'on a lone server, each operation finds that its key already has its new value, its old value, or both',
    ownRule: raft.clientsAnswered,
    properties: [raft.storeOperations],
    world: raft.reliable(servers([{}])),
    script: [
      settles('s1'),
      ['a', ''].map((value, nth) => {
        const client = `c${nth}`;
        const commands = [put(client, 1, value), cas(client, 2, 'b', value), cas(client, 3, value, value)];
        return [...commands, append(client, 4, value), read(client, 5), put(client, 6, value), read(client, 7)].map(
          (request) => gets('s1', request),
        );
      }),
    ],
  }),

  withSubstitutes(({ unusual }) => {
    const one = unusual('client', '1', 'ann');
    const eleven = unusual('client', '11', 'bob');
    return partC.scenario({
      id: 'similar-names',
      title:
        'operation 11 of client "1" and operation 1 of client "11" arrive together, and only one fits in a message',
      ownRule: raft.clientsAnswered,
      world: raft.reliable(servers([{ maxEntries: 1 }, {}])),
      script: [
        settles('s1'),
        ask('s1', append(one, 11, 'a')),
        ask('s1', cas(eleven, 1, 'b', 'c')),
        raft.expectReply('s1', append(one, 11, 'a')),
        raft.expectReply('s1', cas(eleven, 1, 'b', 'c')),
        ask('s1', read(one, 12)),
        ask('s1', read(eleven, 2, 'y')),
        raft.expectReply('s1', read(one, 12)),
        raft.expectReply('s1', read(eleven, 2)),
      ],
    });
  }),

  partC.scenario({
    id: 'impatient-client',
    title:
      'a client retries a command before it is committed; ' +
      'a duplicate and an abandoned command arrive after its next one',
    ownRule: raft.exactlyOnce,
    world: raft.reliable(servers([{}, {}])),
    script: [
      settles('s1'),
      ask('s1', command),
      asks('s1', command),
      asks('s1', append('ann', 3, 'c')),
      tries('s1', command),
      tries('s1', append('ann', 2, 'b')),
      asks('s1', append('ann', 3, 'c')),
      asks('s1', read('ann', 4)),
    ],
  }),

  partC.scenario({
    id: 'old-requests-follow',
    title:
      'a client’s old read and old command arrive just after its next read, and again after each of its next two ' +
      'commands',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(servers([{}, {}], 1)),
    script: [
      settles('s1'),
      asks('s1', command),
      followedBy(read('ann', 3), oldRead, oldCommand),
      // If the old command is applied again, bob's read shows it, and not just the missing reply that follows.
      followedBy(put('ann', 4, 'b'), oldRead, oldCommand, ask('s1', read('bob', 1))),
      // But that read would also rescue a leader that replies only when another request arrives. So here the old
      // command comes last, which takes a wait, because simultaneous requests arrive in any order.
      followedBy(put('ann', 5, 'c'), oldRead, wait(0.1), oldCommand),
    ],
  }),

  partC.scenario({
    id: 'late-repeat',
    title: 'on a lone server, a client retries its command after a minute and a half',
    ownRule: raft.exactlyOnce,
    world: raft.reliable(servers([{ heartbeatInterval: 600, ...raft.timeout(1200) }])),
    script: [
      wait(2000),
      asks('s1', command),
      wait(90_000),
      asks('s1', put('bob', 1, 'b', 'y')),
      asks('s1', command),
      asks('s1', read('cy', 1)),
    ],
  }),

  partC.scenario({
    id: 'lost-replies',
    title: 'two clients retry a cas that would now have the opposite result',
    ownRule: raft.clientsAnswered,
    world: raft.reliable(servers([{}, {}])),
    script: [
      settles('s1'),
      times(2, () => [gets('s1', cas('ann', 1, 'b', 'a')), gets('s1', cas('bob', 1, '', 'b'))]),
      gets('s1', read('cy', 1)),
      gets('s1', read('cy', 1)),
    ],
  }),

  partC.scenario({
    id: 'read-after-a-restart',
    title: 'a lone server applies a single command and restarts; a client reads what it wrote',
    ownRule: raft.linearizable,
    world: raft.reliable(servers([{}])),
    script: [
      settles('s1'),
      asks('s1', bobPuts),
      reboot('s1'),
      settles('s1'),
      asks('s1', put('cy', 1, 'c', 'y')),
      asks('s1', read('bob', 2)),
    ],
  }),

  partC.scenario({
    id: 'cas-behind-a-write',
    title: 'two clients try to create the same key with cas, the second while the first is being replicated',
    ownRule: raft.storeOperations,
    world: raft.reliable(servers([{}, {}])),
    script: [
      settles('s1'),
      asks('s1', put('cy', 1, 'c', 'y')),
      hold({ to: 's2' }),
      tries('s1', cas('ann', 1, '', 'a')),
      tries('s1', cas('bob', 1, '', 'b')),
      heal('late'),
      wait(raft.PATIENCE),
      asks('s1', read('cy', 2)),
    ],
  }),
];
