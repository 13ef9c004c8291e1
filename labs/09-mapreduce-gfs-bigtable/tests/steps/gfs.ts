/** The checks of part B. A chunkserver runs among scripted peers, and the master and the client among your nodes. */
import { type AnyProperty, lessonStep, type MessageFilter, type NestedScript, script, times, withHint } from '#course';
import type { GfsMessage, Of, Replica } from '../../messages.ts';
import * as lab from '../index.ts';
import { crashAfter, DELAY, expect, may, never, tells, wait } from './common.ts';

const { ask, crash, discard, hold, output, pause, releaseAll, restart, resume, sends, sendsMatching, status } = script;
const { PERIOD, reboot } = lab;
const { protocol } = lab.partB;

/** What the chunkservers' clocks show at first, in ms. The master's starts from 0. */
const START = 50_000;
const longLease = { lease: 12 * PERIOD, drift: 0.25 };

/** A message of this type that fits is sent, to anybody unless `to` is given. */
const sentWith = <Tag extends GfsMessage['type']>(type: Tag, fits: (it: Of<GfsMessage, Tag>) => boolean, to?: string) =>
  sendsMatching({ type, where: (it) => fits(it as Of<GfsMessage, Tag>), ...(to !== undefined && { to }) });

// ── One chunkserver ──

/** s1 to s3 have replicas, and s4 is a spare. Only `node` runs your code, and its clock has this `rate`. */
function chunkserver(hint: string, script: NestedScript, { node = 's1', rate = 1 } = {}) {
  const nodes = lab
    .gfsNodes(lab.gfsOptions(4, 3, longLease), ['c1', 'c2'])
    .map((it) => (it.id === node ? { ...it, clock: { offset: START, rate } } : { ...it, role: 'scripted' }));
  const plan = { nodes, network: { delay: DELAY }, until: 100 * PERIOD };
  return withHint(hint, { protocol, world: { plan }, script: script.flat() });
}

const recordOf = (id: string) => ({ id, data: 'x' });
const lease = (version = 1, sentAt = START) =>
  tells('m', 's1', { type: 'lease', version, secondaries: ['s2', 's3'], sentAt });
const append = (id: string, client = 'c1') => tells(client, 's1', { type: 'append', record: recordOf(id) });
const write = (offset: number, id: string, version = 1) =>
  tells('s2', 's1', { type: 'write', version, offset, record: recordOf(id) });
const written = (from: string, offset: number, version = 1) => tells(from, 's1', { type: 'written', version, offset });
const newVersion = (version: number) => tells('m', 's1', { type: 'newVersion', version });
const clone = (version: number) => tells('m', 's1', { type: 'clone', version, to: 's4' });
const copy = (version: number, id: string) => tells('s2', 's1', { type: 'copy', version, records: [recordOf(id)] });

const writes = sendsMatching({ from: 's1', type: 'write' });
const acknowledges = sendsMatching({ type: 'appended' });

/** `ids`: the records by offset, such as "null, b". */
function holds(ids: string, version = 1) {
  const fits = (it: Replica) =>
    it.version === version && it.records.map((slot) => slot?.id ?? 'null').join(', ') === ids;
  return expect(
    status('s1', (it) => fits(it as Replica)),
    `The replica in the status of s1 should now be [${ids}], in version ${version}.`,
  );
}

// ── The whole system ──

interface Setting {
  /** Default: three, of which s1 and s2 have replicas. */
  readonly servers?: number;
  readonly replicas?: number;
  readonly properties?: readonly AnyProperty[];
  readonly filters?: readonly MessageFilter[];
  /** Whether the lease is long, and the master's clock as fast as it may be. */
  readonly isMasterFast?: boolean;
}

/** Besides c1, there is a scripted client, p. */
function system(hint: string, script: NestedScript, setting: Setting = {}) {
  const { servers = 3, replicas = 2, properties = [], filters = [], isMasterFast = false } = setting;
  const masterClock = { rate: isMasterFast ? 1 + longLease.drift : 1 };
  const nodes = lab
    .gfsNodes(lab.gfsOptions(servers, replicas, isMasterFast ? longLease : {}))
    .map((it) => ({ ...it, clock: it.id === 'm' ? masterClock : { offset: START } }));
  const plan = {
    nodes: [...nodes, { id: 'p', role: 'scripted' }],
    network: { delay: DELAY, filters },
    until: 300 * PERIOD,
  };
  return withHint(hint, { protocol, world: { plan }, properties, script: script.flat() });
}

const safely = { properties: lab.gfsSafety };
const leaseSafely = { properties: [lab.onePrimary], isMasterFast: true };
const loses = (type: string, nth: number | number[]): MessageFilter[] => [{ type, nth, then: { kind: 'drop' } }];
const appends = (id: string) => lab.appends('c1', id, 50);
const reads = (id: string) => lab.reads('c1', id, 20);
const locate = tells('p', 'm', { type: 'locate', id: 'where' });

/** A master may grant leases only on demand. They are held back, because step B2 handles them. */
const leaseWanted = [hold({ type: 'lease' }), wait(3), ...locate];

/** The spares are down during the first append, so that in any design they need a copy. */
const firstAppend = (spares = ['s3']) => [...spares.map(crash), ...appends('a')];
const replaces = (member: string) => [crash(member), restart('s3')];
const getsCopy = (node: string, situation: string) =>
  expect(
    status(node, (it) => Object(it).version > 1 && Object(it).records.length > 0),
    `${situation}, but ${node} did not get a copy of the chunk in a new version.`,
    30,
  );

/** The primary in `locations` is not one of the secondaries of the lease. */
function namesTheHolder(): NestedScript {
  let secondaries: readonly string[] = [];
  const isLease = (it: Of<GfsMessage, 'lease'>) => {
    secondaries = it.secondaries;
    return true;
  };
  const fits = ({ id, primary, replicas }: Of<GfsMessage, 'locations'>) =>
    id === 'where' &&
    !secondaries.includes(primary) &&
    replicas.toSorted().join() === [primary, ...secondaries].sort().join();
  return [
    leaseWanted,
    expect(sentWith('lease', isLease), 'm granted no lease.', 15),
    locate,
    expect(
      sentWith('locations', fits, 'p'),
      'm did not answer `locate` with its id, the holder of the lease, and all members including that one.',
    ),
  ];
}

/** s3 is about to replace s2, but dies before its copy arrives. s4 steps in, after `meanwhile`. */
function secondRepair(meanwhile: NestedScript): NestedScript {
  let firstVersion = 0;
  const isCopy = ({ version }: Of<GfsMessage, 'copy'>) => {
    firstVersion = version;
    return true;
  };
  return [
    firstAppend(['s3', 's4']),
    replaces('s2'),
    expect(sentWith('copy', isCopy, 's3'), 's2 died, but s3 was sent no copy.', 30),
    crash('s3'),
    ...meanwhile,
    restart('s4'),
    expect(
      sentWith('copy', ({ version }) => version > firstVersion, 's4'),
      's3 died while it was replacing s2, but s4 was sent no copy with a higher version than the one for s3.',
      30,
    ),
  ];
}

export const gfs = [
  ...lessonStep('B1', 'Lease', 'master.ts', [
    chunkserver("The chunkserver's heartbeat", [
      times(4, () =>
        expect(
          sends('s1', 'm', { type: 'heartbeat', version: 1 }),
          'A period passed without a heartbeat from s1 with version 1.',
          1.1,
        ),
      ),
      expect(
        sentWith('heartbeat', ({ sentAt }) => sentAt > START + PERIOD),
        'The `sentAt` of a heartbeat should be what `now()` returns when it is sent.',
      ),
    ]),
    chunkserver(
      "The chunkserver's heartbeat",
      [expect(sends('s4', 'm', { type: 'heartbeat', version: 0 }), 'The spare s4 sent no heartbeat with version 0.')],
      { node: 's4' },
    ),
    system("The master's two answers", [
      leaseWanted,
      expect(
        sentWith('lease', ({ version }) => version > 0),
        'm granted no lease for the version of the replicas.',
        15,
      ),
      times(2, () => expect(sendsMatching({ type: 'lease' }), 'm granted a lease, but did not extend it.', 4)),
    ]),
    system(
      'Leasing to every replica',
      [
        crash('s3'),
        leaseWanted,
        ['s1', 's2'].map((node) =>
          never(
            sentWith('lease', ({ secondaries }) => secondaries.length !== 1 || secondaries.includes(node), node),
            `The lease for ${node} should name the one other member as its secondary.`,
            2,
          ),
        ),
      ],
      { properties: [lab.onePrimary] },
    ),
    system("Sending the master's time", [
      leaseWanted,
      expect(
        sentWith('lease', ({ sentAt }) => sentAt > START + PERIOD),
        'No lease carried back the `sentAt` of a recent heartbeat.',
        15,
      ),
    ]),
    system("The master's two answers", namesTheHolder()),
  ]),
  ...lessonStep('B2', 'Append', 'chunkserver.ts', [
    chunkserver("The primary's side", [
      lease(),
      append('a'),
      ['s2', 's3'].map((to) =>
        expect(
          sends('s1', to, { type: 'write', version: 1, offset: 0, record: recordOf('a') }),
          `s1 has a lease and got its first record, but sent ${to} no \`write\` for offset 0.`,
        ),
      ),
      holds('a'),
      append('b'),
      expect(sends('s1', 's2', { type: 'write', offset: 1 }), 's1 did not give its second record offset 1.'),
    ]),
    chunkserver("The primary's side", [
      append('a'),
      never(
        status('s1', (it) => Object(it).records.length > 0),
        's1 appended a record without a lease.',
      ),
    ]),
    chunkserver("The secondary's side", [
      write(0, 'a'),
      holds('a'),
      expect(
        sends('s1', 's2', { type: 'written', version: 1, offset: 0 }),
        's1 did not confirm the `write` with its version and offset.',
      ),
    ]),
    chunkserver('Counting confirmations', [
      lease(),
      append('a'),
      never(acknowledges, 's1 acknowledged a record that no secondary has confirmed.', 0.2),
      append('b', 'c2'),
      ...[written('s2', 0), written('s2', 0), written('s3', 1)].map((confirmation) => [
        ...confirmation,
        never(acknowledges, 's1 acknowledged a record that only one of its two secondaries has confirmed.', 0.2),
      ]),
    ]),
    chunkserver("The primary's side", [
      lease(),
      append('a'),
      append('b', 'c2'),
      ...['a', 'b'].map((id, offset) => [
        ...written('s2', offset),
        ...written('s3', offset),
        expect(
          sends('s1', `c${offset + 1}`, { type: 'appended', id, version: 1, offset }),
          `Both secondaries confirmed offset ${offset}, but s1 did not send \`appended\` to that record's client.`,
        ),
      ]),
    ]),
    chunkserver('Counting confirmations', [
      lease(),
      written('s2', 0),
      never(acknowledges, 's1 acknowledged an append that is not under way.', 0.2),
    ]),
    chunkserver('Ignoring the offset', [
      write(2, 'c'),
      holds('null, null, c'),
      write(0, 'a'),
      holds('a, null, c'),
      expect(sends('s1', 's2', { type: 'written', offset: 0 }), 's1 did not confirm offset 0.'),
      write(2, 'd'),
      holds('a, null, d'),
    ]),
    chunkserver('Keeping records only in memory', [write(0, 'a'), reboot('s1'), write(1, 'b'), holds('a, b')]),
    chunkserver('Keeping records only in memory', [lease(), append('a'), reboot('s1'), write(1, 'b'), holds('a, b')]),
    chunkserver('Keeping records only in memory', [
      crashAfter('s1', 1),
      write(0, 'a'),
      never(sendsMatching({ type: 'written' }), 's1 confirmed a record before it had stored it.'),
    ]),
    chunkserver('Keeping records only in memory', [
      lease(),
      crashAfter('s1', 1),
      append('a'),
      never(writes, 's1 sent a `write` before it had stored the record.'),
    ]),
  ]),
  ...lessonStep('B3', 'Retry', 'client.ts', [
    system(
      'One attempt',
      [
        wait(3),
        ask('c1', lab.append('a', 'x')),
        expect(sends('c1', 'm', { type: 'locate' }), 'c1 had a record to append, but sent m no `locate`.'),
        expect(
          sends('c1', ['s1', 's2', 's3'], { type: 'append', record: recordOf('a') }),
          'c1 did not send its record to the primary.',
          15,
        ),
        expect(output('c1', { type: 'appended', id: 'a' }), 'c1 did not output `appended`.', 15),
        appends('b'),
      ],
      safely,
    ),
    system('Retrying only once', [
      hold({ type: 'locate' }),
      ask('c1', lab.append('a')),
      times(4, () => expect(sendsMatching({ type: 'locate' }), 'c1 got no answer from m, but did not ask again.', 2.5)),
    ]),
    system('Retrying only once', [
      appends('a'),
      hold({ type: 'append' }),
      ask('c1', lab.append('b')),
      ...times(3, () => [
        expect(sendsMatching({ type: 'locate' }), 'c1 got no answer from the primary, but did not ask m again.', 2.5),
        expect(
          sentWith('append', ({ record }) => record.id === 'b'),
          'c1 did not send the same record again.',
        ),
      ]),
    ]),
    system('Accepting an old answer', [
      appends('a'),
      hold({ from: 'c1' }),
      ask('c1', lab.append('b')),
      tells('p', 'c1', { type: 'appended', id: 'a', version: 1, offset: 1 }),
      never(output('c1'), 'c1 is appending "b", but passed on a late answer about "a".'),
    ]),
    system('Accepting an old answer', [
      appends('a'),
      hold({ from: 'c1' }),
      never(sendsMatching({ from: 'c1' }), 'c1 went on trying after it had answered its request.', 3),
    ]),
  ]),
  ...lessonStep('B4', 'Read', 'client.ts', [
    chunkserver('The path of a read', [
      write(0, 'a'),
      tells('c1', 's1', { type: 'read', id: 'r' }),
      expect(
        sends('s1', 'c1', { type: 'data', id: 'r', records: [recordOf('a')] }),
        's1 did not answer `read` with its id and the records.',
      ),
    ]),
    system(
      'The path of a read',
      [
        appends('a'),
        reads('r1'),
        reads('r2'),
        expect(sendsMatching({ type: 'locate' }), 'c1 did not ask m before its second read.'),
        hold({ from: 'c1' }),
        never(sendsMatching({ from: 'c1' }), 'c1 went on trying after it had answered its read.', 3),
      ],
      safely,
    ),
    system('The path of a read', [appends('a'), reads('r')], { filters: loses('data', 1) }),
    system('The path of a read', [
      appends('a'),
      reads('r1'),
      hold({ from: 'c1' }),
      ask('c1', { type: 'read', id: 'r2' }),
      tells('p', 'c1', { type: 'data', id: 'r1', records: [] }),
      never(output('c1'), 'c1 passed on a late answer to its previous read.'),
    ]),
    system('Returning duplicates', [appends('a'), reads('r1'), reads('r2'), reads('r3')], {
      ...safely,
      filters: [...loses('write', 1), ...loses('written', 1)],
    }),
    system('Comparing the data', [appends('a'), appends('b'), reads('r')], safely),
  ]),
  ...lessonStep('B5', 'Expire', 'chunkserver.ts', [
    chunkserver('Where to look at the clock', [
      lease(),
      wait(16),
      append('a'),
      never(writes, 's1 started an append long after its lease had ended.'),
    ]),
    chunkserver('Keeping the end', [
      lease(),
      wait(7),
      append('a'),
      expect(writes, 's1 ignored an append well before the end of its lease.'),
      lease(1, START + 7 * PERIOD),
      wait(6),
      append('b'),
      expect(
        sends('s1', 's2', { type: 'write', offset: 1 }),
        's1 ignored an append although its lease had been extended.',
      ),
    ]),
    chunkserver(
      'Trusting your own clock',
      [
        lease(),
        wait(12.1),
        append('a'),
        never(writes, 's1, whose clock is slow, started an append just after its lease had ended.'),
      ],
      { rate: 1 - longLease.drift },
    ),
    chunkserver('Counting from the arrival', [
      hold({ type: 'lease' }),
      lease(),
      wait(13),
      releaseAll,
      wait(0.2),
      append('a'),
      never(writes, 's1 used a lease that had ended before it arrived.'),
    ]),
    chunkserver('Where to look at the clock', [
      lease(),
      pause('s1'),
      append('a'),
      wait(13),
      resume('s1'),
      never(writes, 's1 used a lease that had ended during its pause.'),
    ]),
  ]),
  ...lessonStep('B6', 'Change version', 'chunkserver.ts', [
    chunkserver('One method for both changes', [
      write(0, 'a'),
      newVersion(3),
      holds('a', 3),
      reboot('s1'),
      expect(sends('s1', 'm', { type: 'heartbeat', version: 3 }), 'After a restart, s1 did not report version 3.'),
    ]),
    chunkserver('One method for both changes', [
      write(1, 'a'),
      copy(3, 'b'),
      holds('b', 3),
      reboot('s1'),
      write(1, 'c', 3),
      holds('b, c', 3),
      expect(sends('s1', 's2', { type: 'written', version: 3 }), 's1 did not confirm a `write` with version 3.'),
    ]),
    chunkserver('Who gets the copy', [
      clone(1),
      expect(sends('s1', 's4', { type: 'copy', version: 1 }), 's1 did not send s4 a copy of its empty replica.'),
      write(1, 'b'),
      clone(1),
      expect(
        sends('s1', 's4', { type: 'copy', records: [null, recordOf('b')] }),
        's1 did not send s4 a copy of [null, b].',
      ),
    ]),
    chunkserver('One method for both changes', [
      crashAfter('s1', 1),
      copy(2, 'a'),
      restart('s1'),
      clone(2),
      never(
        sentWith('copy', ({ records }) => records.length === 0, 's4'),
        'A crash left s1 with the version of a copy, but without its records.',
      ),
    ]),
    chunkserver('Applying a copy twice', [
      copy(3, 'a'),
      write(1, 'b', 3),
      copy(3, 'a'),
      copy(2, 'a'),
      newVersion(2),
      write(2, 'c', 3),
      holds('a, b, c', 3),
    ]),
    ...[1, 3].map((other) =>
      chunkserver('Obeying another version', [
        newVersion(2),
        write(0, 'a', other),
        never(
          sendsMatching({ type: 'written' }),
          `s1 has version 2, but confirmed a \`write\` of version ${other}.`,
          0.2,
        ),
        clone(other),
        never(sendsMatching({ type: 'copy' }), `s1 has version 2, but obeyed a \`clone\` of version ${other}.`, 0.2),
        lease(other),
        append('b'),
        never(writes, `s1 has version 2, but used a lease of version ${other}.`, 0.2),
        lease(2),
        append('c'),
        holds('c', 2),
        written('s2', 0, other),
        written('s3', 0, other),
        never(acknowledges, `s1 has version 2, but counted confirmations of version ${other}.`, 0.2),
      ]),
    ),
    chunkserver('One method for both changes', [
      newVersion(2),
      lease(2),
      append('a'),
      expect(sends('s1', 's2', { type: 'write', version: 2 }), 's1 sent no `write` with its new version.'),
      written('s2', 0, 2),
      written('s3', 0, 2),
      expect(sends('s1', 'c1', { type: 'appended', version: 2 }), 's1 sent no `appended` with its new version.'),
    ]),
    ...[newVersion(2), copy(2, 'a')].map((change) =>
      chunkserver('Keeping the old lease', [
        lease(),
        change,
        append('b'),
        never(writes, 's1 has moved to version 2, but used its lease of version 1.'),
      ]),
    ),
  ]),
  ...lessonStep('B7', 'Replace', 'master.ts', [
    system('Noticing silence', [
      firstAppend(),
      replaces('s2'),
      expect(sends('m', 's1', { type: 'newVersion' }), 's2 died, but m sent s1 no `newVersion`.', 20),
    ]),
    system('Promoting an empty replica', [
      firstAppend(),
      hold({ type: 'copy' }),
      replaces('s2'),
      never(sends('m', 's3', { type: 'newVersion' }), 'm sent `newVersion` to s3, which has no replica.', 10),
    ]),
    ...['s2', 's1'].map((member) =>
      system('Let the heartbeats drive the repair', [
        firstAppend(),
        replaces(member),
        getsCopy('s3', `${member} died`),
      ]),
    ),
    system('Noticing silence', [
      appends('a'),
      hold({ type: 'newVersion' }),
      never(sendsMatching({ type: 'newVersion' }), 'm announced a new version, although no chunkserver was silent.', 8),
    ]),
    system(
      'Noticing silence',
      [expect(sendsMatching({ type: 'copy', to: 's3' }), 'm has never heard from s2, but did not replace it.', 30)],
      { filters: [{ from: 's2', then: { kind: 'drop' } }] },
    ),
    ...['newVersion', 'clone'].map((type) =>
      system('Let the heartbeats drive the repair', [
        firstAppend(),
        hold({ type }),
        replaces('s2'),
        may(sendsMatching({ type }), 20),
        discard({}),
        releaseAll,
        getsCopy('s3', `s2 died and one \`${type}\` was lost`),
      ]),
    ),
    system('Choosing the members', [
      firstAppend(),
      crash('s2'),
      wait(8),
      restart('s3'),
      getsCopy('s3', 's2 died, and later a spare came up'),
    ]),
    system(
      'Choosing the members',
      [
        firstAppend(['s3', 's4']),
        crash('s1'),
        crash('s2'),
        wait(5),
        restart('s3'),
        restart('s4'),
        wait(3),
        restart('s2'),
        expect(
          sendsMatching({ from: 's2', type: 'copy' }),
          'Both replicas were down, and s2 has returned, but it was not copied.',
          30,
        ),
      ],
      { servers: 4 },
    ),
    system('Reusing a version', secondRepair([]), { servers: 4 }),
    system(
      'Choosing the members',
      [
        appends('a'),
        crash('s2'),
        never(
          sendsMatching({ type: 'newVersion' }),
          'm announced a new version, although too few chunkservers are alive.',
          8,
        ),
      ],
      { replicas: 3 },
    ),
  ]),
  ...lessonStep('B8', 'Resume', 'master.ts', [
    ...['s2', 's1'].map((member) => system('Granting the lease', [firstAppend(), replaces(member), appends('b')])),
    system('Naming a member too early', [
      firstAppend(),
      hold({ type: 'copy' }),
      replaces('s2'),
      may(sendsMatching({ type: 'copy' }), 20),
      wait(1.5),
      locate,
      never(
        sentWith('locations', ({ replicas }) => replicas.includes('s3')),
        'm named s3 as a replica before its copy had arrived.',
      ),
      never(
        sentWith('lease', ({ secondaries }) => secondaries.includes('s3')),
        'm granted a lease with s3 as a secondary before its copy had arrived.',
        8,
      ),
    ]),
    ...['s1', 's2'].map((member) =>
      system(
        'Taking silence for the end of a lease',
        [firstAppend(), wait(5), replaces(member), appends('b')],
        leaseSafely,
      ),
    ),
    system(
      'Never raising the leased version',
      [firstAppend(), replaces('s2'), appends('b'), restart('s2'), crash('s3'), appends('c'), reads('r')],
      safely,
    ),
  ]),
  ...lessonStep('B9', 'Recover', 'master.ts', [
    system(
      'Starting without members',
      [firstAppend(), replaces('s1'), appends('b'), hold({ from: 's1' }), restart('s1'), reboot('m'), reads('r')],
      {
        properties: [lab.noStaleReplica],
      },
    ),
    system('Starting without members', [appends('a'), reboot('m'), wait(8), appends('b')]),
    system(
      'Storing only some changes',
      [firstAppend(), replaces('s1'), appends('b'), restart('s1'), reboot('m'), reads('r'), wait(6), appends('c')],
      { properties: [lab.noStaleReplica, lab.appendsReplicated] },
    ),
    system('Storing only some changes', secondRepair([reboot('m')]), { servers: 4 }),
    system('Starting without members', [
      firstAppend(),
      hold({ type: 'newVersion' }),
      replaces('s2'),
      may(sendsMatching({ type: 'newVersion' }), 20),
      reboot('m'),
      discard({}),
      releaseAll,
      appends('b'),
    ]),
    ...['s1', 's2'].map((member) =>
      system(
        'Forgetting the running lease',
        [firstAppend(), wait(1), replaces(member), reboot('m'), appends('b')],
        leaseSafely,
      ),
    ),
  ]),
];
