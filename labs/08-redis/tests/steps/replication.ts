/** The checks of part A. */
import { lessonStep, type NodeId, type Script, script, times } from '#course';
import type { ServerOptions } from '../../messages.ts';
import * as redis from '../index.ts';
import { answers, check, connects, error, listsOnly, NEXT_PERIOD, ok, SOON, tells, value, writes } from './common.ts';

const { ask, crash, discard, expect, heal, hold, never } = script;
const { output, reboot, release, restart, sends, sendsMatching, status, wait } = script;
const { copiesTo, get, set, PERIOD } = redis;

/** The first server is the master, and op is the operator. */
const servers =
  (ids: NodeId[], options: Partial<ServerOptions> = {}) =>
  (hint: string, script: Script) =>
    check('A', hint, [...redis.servers(ids, options), redis.scripted('op')], script);
const one = servers(['a']);
// With so short a backlog, a replica that misses two writes gets a snapshot, whether or not step A5 is right.
const two = servers(['a', 'b'], { backlog: 1 });
const three = servers(['a', 'b', 'c'], { backlog: 1 });
const longBacklog = servers(['a', 'b', 'c']);
const twoMasters = servers(['a', 'b'], { master: null });
const shortBacklog = servers(['a', 'b', 'c'], { backlog: 2 });
const needsOne = servers(['a', 'b'], { minReplicas: 1, maxLag: 5 * PERIOD });
const needsTwo = servers(['a', 'b', 'c'], { minReplicas: 2 });

const reaches = (node: NodeId, offset: number, within: number, situation: string) =>
  expect(status(node, { offset }), within, `${situation}, but ${node} did not reach offset ${offset}.`);
const keepsReporting = (from: NodeId, to: NodeId) =>
  times(3, () =>
    expect(
      sendsMatching({ from, to, type: ['psync', 'ack'] }),
      NEXT_PERIOD,
      `A period passed without a \`psync\` from ${from} to ${to}.`,
    ),
  );
const acknowledges = (offset: number) =>
  expect(sends('b', 'a', { type: 'ack', offset }), SOON, `b reached offset ${offset}, but sent no \`ack\` with it.`);

const waits = (id: number, replicas: number, timeout = 9 * PERIOD) => [
  ask('a', redis.waitCommand(id, replicas, timeout)),
  wait(1),
];
const counts = (id: number, replicas: number, within: number, situation: string) =>
  expect(
    output('a', { type: 'waited', id, replicas }),
    within,
    `${situation}, but a did not answer \`wait\` ${id} with a count of ${replicas}.`,
  );

const takesRole = (node: NodeId, master: NodeId | null) => [
  ask('op', redis.replicaOf(node, master)),
  expect(status(node, { master }), SOON, `${node} got \`replicaOf\`, but its master did not become ${master}.`),
];
const continues = (from: NodeId, situation: string) =>
  expect(
    sends(from, 'b', { type: 'partialResync' }),
    2 * PERIOD,
    `${situation}, but ${from} sent b no \`partialResync\`.`,
  );

/** All servers reach offset 1. */
const inSync = [connects, writes('a', 1, 'x'), wait(SOON)];
/** b gets a's first write, and misses the next ones. */
const fallsBehind = (missed: number) => [
  inSync,
  hold(copiesTo('b')),
  times(missed, (i) => [writes('a', 2 + i, `y${i}`), wait(3)]),
  discard(copiesTo('b')),
  heal('late'),
];
/** a and b are both masters, and accept different writes. Under one ID, that would violate `replica-prefix`. */
const diverges = [connects, takesRole('b', null), writes('a', 1, 'x'), writes('b', 2, 'x')];
/** a overwrites x, and then the messages that were held back arrive. */
const survivesLateCopies = [
  writes('a', 8, 'x'),
  wait(SOON),
  heal('late'),
  wait(SOON),
  answers('b', get(9, 'x'), value('v8'), 'b had the latest write when a late message arrived'),
];

export const replicationSteps = [
  ...lessonStep('A1', 'Serve', 'server.ts', [
    one('What a master does', [
      answers('a', get(1, 'x'), value(null), 'a has no keys'),
      writes('a', 2, 'x'),
      reaches('a', 1, SOON, 'a accepted its first write'),
      writes('a', 3, 'x'),
      reaches('a', 2, SOON, 'a accepted its second write'),
      answers('a', get(4, 'x'), value('v3'), 'a has set x'),
    ]),
    two('What a replica does', [
      answers('b', set(1, 'x'), error('READONLY'), 'b is a replica'),
      answers('b', redis.waitCommand(2, 1, PERIOD), error('READONLY'), 'b is a replica'),
      answers('b', get(3, 'x'), value(null), 'b has no keys'),
    ]),
    one('Losing the empty string', [
      ask('a', { ...set(1, 'x'), value: '' }),
      wait(1),
      answers('a', get(2, 'x'), value(''), 'a has set x to the empty string'),
    ]),
    // Under one ID, these writes would violate `replica-prefix`.
    one(
      'Reusing an ID',
      times(3, (i) => [writes('a', 1 + i, 'x'), reboot('a')]),
    ),
    twoMasters('Reusing an ID', [writes('a', 1, 'x'), writes('b', 2, 'x')]),
  ]),
  ...lessonStep('A2', 'Replicate', 'server.ts', [
    two('The first copy', [
      expect(sends('b', 'a', { type: 'psync' }), SOON, 'b booted as a replica, but sent its master no `psync`.'),
      writes('a', 1, 'x'),
      expect(sendsMatching(copiesTo('b')), SOON, 'b sent `psync`, and a accepted a write, but a sent b no snapshot.'),
      reaches('b', 1, SOON, 'a accepted a write and answered b'),
      acknowledges(1),
    ]),
    three('The stream', [
      wait(SOON),
      times(2, (offset) => [
        writes('a', 1 + offset, 'x'),
        ['b', 'c'].map((to) =>
          expect(
            sends('a', to, { type: 'stream', offset }),
            SOON,
            `a accepted a write at offset ${offset}, but sent ${to} no \`stream\` with that offset.`,
          ),
        ),
        reaches('b', offset + 1, SOON, `a sent b a \`stream\` with offset ${offset}`),
        acknowledges(offset + 1),
        wait(SOON),
      ]),
    ]),
    two('Sending psync only once', [keepsReporting('b', 'a'), crash('a'), keepsReporting('b', 'a')]),
    two('Answering psync', [
      fallsBehind(2),
      reaches('b', 3, 2 * PERIOD, 'b missed two writes and has had time to send `psync`'),
    ]),
    // A replica without an ID cannot make a valid snapshot.
    two('Answering psync', [crash('a'), tells('op', 'b', { type: 'psync', replId: 'another history', offset: 1 })]),
    two('Applying a message that does not fit', [
      fallsBehind(1),
      writes('a', 3, 'z'),
      reaches('b', 3, 2 * PERIOD, 'b missed one write of three and has had time to send `psync`'),
    ]),
    two('Applying a message that does not fit', [
      hold({ ...copiesTo('b'), window: [0, SOON] }),
      connects,
      survivesLateCopies,
    ]),
    two('Applying a message that does not fit', [
      connects,
      hold({ ...copiesTo('b'), window: [0, 4 * PERIOD] }),
      writes('a', 1, 'x'),
      writes('a', 2, 'x'),
      wait(4 * PERIOD),
      survivesLateCopies,
    ]),
    two('Answering psync', [
      inSync,
      reboot('a'),
      writes('a', 2, 'x'),
      connects,
      answers('b', get(3, 'x'), value('v2'), 'b has had time to copy a, which restarted and accepted a write'),
    ]),
    // `replica-prefix` forbids b to keep x if a has lost it, or to add it to the new history.
    two('Keeping part of the old history', [inSync, reboot('a'), connects]),
    two('Applying a message that does not fit', [
      connects,
      hold({ type: 'stream' }),
      writes('a', 1, 'x'),
      reboot('a'),
      connects,
      heal('late'),
      wait(SOON),
    ]),
  ]),
  ...lessonStep('A3', 'Wait', 'server.ts', [
    two('From a write to its confirmation', [
      connects,
      hold({ type: 'psync' }),
      writes('a', 1, 'x'),
      waits(2, 1, 2 * PERIOD),
      counts(2, 1, SOON, 'b had time to acknowledge the write'),
    ]),
    two('Counting only when an ack arrives', [
      inSync,
      crash('b'),
      waits(2, 1),
      counts(2, 1, PERIOD, 'b had already acknowledged the write'),
    ]),
    two('Counting only when an ack arrives', [
      connects,
      hold({ type: 'ack', window: [0, 2.5 * PERIOD] }),
      writes('a', 1, 'x'),
      waits(2, 1),
      counts(2, 1, 2.5 * PERIOD, 'The `ack` was lost, and b had time to report the write in a `psync`'),
    ]),
    two('Ending each wait once', [
      inSync,
      waits(2, 2, 2 * PERIOD),
      waits(3, 2, 4 * PERIOD),
      never(output('a'), 2 * PERIOD - 3, 'a answered a `wait` for two replicas before its timeout, but has only one.'),
      counts(2, 1, PERIOD + 3, 'A `wait` for two replicas timed out'),
      never(output('a', { id: 3 }), PERIOD - 3, 'One `wait` timed out, and a also ended another that had time left.'),
      counts(3, 1, 2.5 * PERIOD, 'The second of two waits timed out'),
    ]),
    three('Ending each wait once', [
      connects,
      writes('a', 1, 'x'),
      waits(2, 2, PERIOD),
      waits(3, 2, PERIOD),
      [2, 3].map((id) => counts(id, 2, PERIOD, 'Both replicas had time to acknowledge the write')),
      never(output('a'), 2 * PERIOD, 'a answered the same `wait` twice.'),
    ]),
    two('Waiting for the wrong offset', [
      inSync,
      hold(copiesTo('b')),
      writes('a', 2, 'y'),
      waits(3, 1, PERIOD),
      counts(3, 0, 2 * PERIOD, "b did not get the client's last write before the timeout"),
    ]),
    two('Waiting for the wrong offset', [
      inSync,
      hold(copiesTo('b')),
      writes('a', 2, 'y', 'other'),
      waits(3, 1),
      counts(3, 1, PERIOD, "b lacks only another client's write"),
    ]),
    two('Waiting for the wrong offset', [
      connects,
      writes('a', 1, 'x'),
      hold(copiesTo('b')),
      waits(2, 1),
      writes('a', 3, 'y'),
      counts(2, 1, PERIOD + SOON, 'b lacks only a write that came after the `wait`'),
    ]),
    two('Waiting for the wrong offset', [
      connects,
      writes('a', 1, 'x', 'other'),
      wait(SOON),
      waits(2, 1),
      counts(2, 1, PERIOD, 'The client has written nothing, and b has reported'),
    ]),
    one('Comparing offsets from different histories', [
      writes('a', 1, 'x'),
      tells('op', 'a', { type: 'psync', replId: 'another history', offset: 9 }),
      tells('op', 'a', { type: 'ack', replId: 'another history', offset: 9 }),
      waits(2, 1, PERIOD),
      counts(2, 0, 2 * PERIOD, 'The only reports before the timeout were about another history'),
    ]),
    one('Counting only when an ack arrives', [
      writes('a', 1, 'x'),
      waits(2, 0),
      counts(2, 0, PERIOD, 'The client asked for no replicas'),
    ]),
  ]),
  ...lessonStep('A4', 'Change roles', 'server.ts', [
    two('What a pong says', [
      inSync,
      ['a', 'b'].map((node) => [
        tells('op', node, { type: 'ping' }),
        expect(sends(node, 'op', { type: 'pong' }), SOON, `${node} did not answer \`ping\` with \`pong\`.`),
      ]),
    ]),
    three('Taking a role', [
      inSync,
      takesRole('b', null),
      writes('b', 2, 'y'),
      writes('b', 3, 'y'),
      takesRole('c', 'b'),
      takesRole('a', 'b'),
      keepsReporting('a', 'b'),
      wait(SOON),
      writes('b', 4, 'y'),
      ['a', 'c'].map((node) => reaches(node, 4, SOON, 'The new master, b, accepted a write')),
    ]),
    two('Keeping the ID at a promotion', diverges),
    // `role-kept` judges each boot.
    two('Forgetting the role in a crash', [
      takesRole('b', null),
      takesRole('a', 'b'),
      reboot('a'),
      reboot('b'),
      writes('b', 1, 'x'),
    ]),
    two('Leaving a role', [
      inSync,
      waits(2, 2, 2 * PERIOD),
      takesRole('a', 'b'),
      expect(output('a', { id: 2 }), PERIOD, 'a became a replica, but did not end its `wait` with UNBLOCKED.'),
      never(
        output('a', { id: 2 }),
        3 * PERIOD,
        'a ended a `wait` when it became a replica, and later answered it again.',
      ),
    ]),
    three('Leaving a role', [
      takesRole('c', null),
      inSync,
      crash('b'),
      takesRole('a', 'c'),
      connects,
      takesRole('a', null),
      writes('a', 2, 'y'),
      waits(3, 1, PERIOD),
      counts(3, 0, 2 * PERIOD, 'No replica has reported since a became a master again'),
    ]),
    three('Leaving a role', [
      hold(copiesTo('b')),
      takesRole('c', null),
      inSync,
      takesRole('b', 'c'),
      release({ from: 'a' }),
      never(status('b', { offset: 1 }), SOON, 'b follows c, but applied a late message from its former master, a.'),
    ]),
    two('Treating a repeated order as a change', [
      inSync,
      waits(2, 2),
      ask('op', redis.replicaOf('a', null)),
      never(output('a', { id: 2 }), PERIOD, 'a was told to be a master, which it already was, and ended a `wait`.'),
    ]),
  ]),
  ...lessonStep('A5', 'Resynchronise partially', 'server.ts', [
    longBacklog('Sending what is missing', [
      fallsBehind(2),
      continues('a', 'b missed 2 writes'),
      reaches('b', 3, SOON, 'a sent a `partialResync`'),
      acknowledges(3),
    ]),
    shortBacklog('The ends of the backlog', [
      fallsBehind(2),
      continues('a', 'b missed 2 writes, and the backlog holds 2'),
      reaches('b', 3, SOON, 'a sent a `partialResync`'),
    ]),
    shortBacklog('The ends of the backlog', [
      fallsBehind(3),
      reaches('b', 4, 2 * PERIOD, 'b missed more writes than the backlog holds, and has had time to ask for them'),
    ]),
    longBacklog('Sending what is missing', [
      fallsBehind(1),
      hold({ ...copiesTo('b'), window: [0, 4.5 * PERIOD] }),
      wait(4 * PERIOD),
      survivesLateCopies,
    ]),
    longBacklog('After a promotion', [
      fallsBehind(2),
      crash('a'),
      takesRole('c', null),
      takesRole('b', 'c'),
      continues('c', 'b missed 2 writes that c had copied before its promotion'),
      reaches('b', 3, SOON, 'c sent a `partialResync`'),
      writes('c', 4, 'z'),
      reaches('b', 4, SOON, 'c brought b up to date, and then accepted a write under its new ID'),
    ]),
    longBacklog('Mishandling a replica that is up to date', [
      inSync,
      takesRole('c', null),
      takesRole('b', 'c'),
      continues('c', 'b is exactly where c was promoted, and needs the new ID'),
      wait(SOON),
      writes('c', 2, 'y'),
      reaches('b', 2, SOON, 'c sent b its new ID, and then accepted a write'),
    ]),
    two('Continuing past the promotion', [
      diverges,
      takesRole('a', 'b'),
      expect(
        listsOnly('a', 'data', [['x', 'v2']]),
        2 * PERIOD,
        'a had a write that its new master b never had, but did not replace its data with a snapshot.',
      ),
    ]),
    twoMasters('Continuing past the promotion', [
      writes('a', 1, 'x'),
      writes('b', 2, 'y'),
      takesRole('b', 'op'),
      takesRole('b', null),
      takesRole('a', 'b'),
      expect(
        listsOnly('a', 'data', [['y', 'v2']]),
        2 * PERIOD,
        'a shares no history with b, but did not load its snapshot.',
      ),
    ]),
    shortBacklog('Keeping the backlog after a snapshot', [
      fallsBehind(2),
      hold({ type: 'stream', window: [0, 2.7 * PERIOD] }),
      hold({ from: 'a', to: 'c' }),
      writes('a', 4, 'z'),
      reaches('b', 4, 2 * PERIOD, 'b missed 3 writes, and has had time to ask for them'),
      takesRole('b', null),
      takesRole('c', 'b'),
      reaches('c', 4, 2 * PERIOD, 'c was one write behind its new master'),
    ]),
  ]),
  ...lessonStep('A6', 'Stop', 'server.ts', [
    needsOne('Which commands are refused', [
      answers('a', set(1, 'x'), error('NOREPLICAS'), 'a needs one replica, and none has reported yet'),
      answers('a', get(2, 'x'), value(null), 'a needs no replicas for a read'),
      answers('b', set(3, 'x'), error('READONLY'), 'b is a replica'),
    ]),
    needsOne('Counting the replicas', [
      connects,
      answers('a', set(1, 'x'), ok, 'a needs one replica and has had time to hear from b'),
    ]),
    needsTwo('Counting the replicas', [
      crash('c'),
      wait(6 * PERIOD),
      answers('a', set(1, 'x'), error('NOREPLICAS'), 'a needs two replicas, and hears only from b'),
    ]),
    needsOne('Misjudging the age of a report', [
      wait(8 * PERIOD),
      crash('b'),
      wait(3 * PERIOD),
      answers('a', set(1, 'x'), ok, 'a has had a report within `maxLag`'),
      wait(4.5 * PERIOD),
      answers('a', set(2, 'x'), error('NOREPLICAS'), 'a has had no report for more than `maxLag`'),
      restart('b'),
      connects,
      answers('a', set(3, 'x'), ok, 'a has had time to hear from b again'),
    ]),
    needsOne('Counting only replicas that are up to date', [
      connects,
      hold(copiesTo('b')),
      writes('a', 1, 'x'),
      wait(8 * PERIOD),
      answers('a', set(2, 'x'), ok, 'a still hears from b, which is merely behind'),
    ]),
    needsOne('Which commands are refused', [
      crash('b'),
      waits(1, 1, PERIOD),
      expect(
        output('a', { type: 'waited', id: 1 }),
        2 * PERIOD,
        '`minReplicas` applies only to writes, but a did not answer a `wait` with `waited`.',
      ),
    ]),
  ]),
];
