/** The checks of part B. A chunkserver runs among scripted peers, and the master and the client among your nodes. */
import {
  type AnyProperty,
  filters,
  lessonStep,
  type MessageFilter,
  type Script,
  script,
  times,
  withHint,
} from '#course';
import type { GfsMessage, Of, Replica } from '../../messages.ts';
import * as lab from '../index.ts';
import { DELAY, SOON, tells } from './common.ts';

const {
  ask,
  crash,
  crashInside,
  expect,
  heal,
  hold,
  may,
  never,
  output,
  pause,
  reboot,
  restart,
  resume,
  sends,
  sendsMatching,
  status,
  wait,
} = script;
const { PERIOD } = lab;
const { protocol } = lab.partB;

/** What the chunkservers' clocks show at first, in ms. The master's starts from 0. */
const START = 50_000;
const longLease = { lease: 12 * PERIOD, drift: 0.25 };

/** A message of this type that fits is sent, to anybody unless `to` is given. */
const sentWith = <Tag extends GfsMessage['type']>(type: Tag, fits: (it: Of<GfsMessage, Tag>) => boolean, to?: string) =>
  sendsMatching({ type, where: (it) => fits(it as Of<GfsMessage, Tag>), ...(to !== undefined && { to }) });

// ── One chunkserver ──

/** s1 to s3 have replicas, and s4 is a spare. Only `node` runs your code, and its clock has this `rate`. */
function chunkserver(hint: string, script: Script, { node = 's1', rate = 1 } = {}) {
  const nodes = lab
    .gfsNodes(lab.gfsOptions(4, 3, longLease), ['c1', 'c2'])
    .map((it) => (it.id === node ? { ...it, clock: { offset: START, rate } } : { ...it, role: 'scripted' }));
  const plan = { nodes, network: { delay: DELAY }, until: 100 * PERIOD };
  return withHint(hint, { protocol, world: { plan }, script });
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
    SOON,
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
function system(hint: string, script: Script, setting: Setting = {}) {
  const { servers = 3, replicas = 2, properties = [], filters = [], isMasterFast = false } = setting;
  const masterClock = { rate: isMasterFast ? 1 + longLease.drift : 1 };
  const nodes = lab
    .gfsNodes(lab.gfsOptions(servers, replicas, isMasterFast ? longLease : {}))
    .map((it) => ({ ...it, clock: it.id === 'm' ? masterClock : { offset: START } }));
  const plan = {
    nodes: [...nodes, { id: 'p', role: 'scriptedClient' }],
    network: { delay: DELAY, filters },
    until: 300 * PERIOD,
  };
  return withHint(hint, { protocol, world: { plan }, properties, script });
}

const safely = { properties: lab.gfsSafety };
const leaseSafely = { properties: [lab.onePrimary], isMasterFast: true };
const appends = (id: string) => lab.appends('c1', id, 50);
const reads = (id: string) => lab.reads('c1', id, 20);
const locate = tells('p', 'm', { type: 'locate', id: 'where' });

/** A master may grant leases only on demand. They are held back, because step B2 handles them. */
const leaseWanted = [hold({ type: 'lease' }), wait(3 * PERIOD), locate];

/** The spares are down during the first append, so that in any design they need a copy. */
const firstAppend = (spares = ['s3']) => [spares.map(crash), appends('a')];
const replaces = (member: string) => [crash(member), restart('s3')];
const getsCopy = (node: string, situation: string) =>
  expect(
    status(node, (it) => Object(it).version > 1 && Object(it).records.length > 0),
    30 * PERIOD,
    `${situation}, but ${node} did not get a copy of the chunk in a new version.`,
  );

/** The primary in `locations` is not one of the secondaries of the lease. */
function namesTheHolder(): Script {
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
    expect(sentWith('lease', isLease), 15 * PERIOD, 'm granted no lease.'),
    locate,
    expect(
      sentWith('locations', fits, 'p'),
      SOON,
      'm did not answer `locate` with its id, the holder of the lease, and all members including that one.',
    ),
  ];
}

/** s3 is about to replace s2, but dies before its copy arrives. s4 takes over, after `meanwhile`. */
function secondRepair(meanwhile: Script): Script {
  let firstVersion = 0;
  const isCopy = ({ version }: Of<GfsMessage, 'copy'>) => {
    firstVersion = version;
    return true;
  };
  return [
    firstAppend(['s3', 's4']),
    replaces('s2'),
    expect(sentWith('copy', isCopy, 's3'), 30 * PERIOD, 's2 died, but s3 was sent no copy.'),
    crash('s3'),
    meanwhile,
    restart('s4'),
    expect(
      sentWith('copy', ({ version }) => version > firstVersion, 's4'),
      30 * PERIOD,
      's3 died while it was replacing s2, but s4 was sent no copy with a higher version than the one for s3.',
    ),
  ];
}

export const gfs = [
  ...lessonStep('B1', 'Lease', 'master.ts', [
    chunkserver("The chunkserver's heartbeat", [
      times(4, () =>
        expect(
          sends('s1', 'm', { type: 'heartbeat', version: 1 }),
          1.1 * PERIOD,
          'A period passed without a heartbeat from s1 with version 1.',
        ),
      ),
      expect(
        sentWith('heartbeat', ({ sentAt }) => sentAt > START + PERIOD),
        SOON,
        'The `sentAt` of a heartbeat should be what `now()` returns when it is sent.',
      ),
    ]),
    chunkserver(
      "The chunkserver's heartbeat",
      [
        expect(
          sends('s4', 'm', { type: 'heartbeat', version: 0 }),
          SOON,
          'The spare s4 sent no heartbeat with version 0.',
        ),
      ],
      { node: 's4' },
    ),
    system("The master's two answers", [
      leaseWanted,
      expect(
        sentWith('lease', ({ version }) => version > 0),
        15 * PERIOD,
        'm granted no lease for the version of the replicas.',
      ),
      times(2, () => expect(sendsMatching({ type: 'lease' }), 4 * PERIOD, 'm granted a lease, but did not extend it.')),
    ]),
    system(
      'Leasing to every replica',
      [
        crash('s3'),
        leaseWanted,
        ['s1', 's2'].map((node) =>
          never(
            sentWith('lease', ({ secondaries }) => secondaries.length !== 1 || secondaries.includes(node), node),
            2 * PERIOD,
            `The lease for ${node} should name the one other member as its secondary.`,
          ),
        ),
      ],
      { properties: [lab.onePrimary] },
    ),
    system("Sending the master's time", [
      leaseWanted,
      expect(
        sentWith('lease', ({ sentAt }) => sentAt > START + PERIOD),
        15 * PERIOD,
        'No lease carried back the `sentAt` of a recent heartbeat.',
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
          SOON,
          `s1 has a lease and got its first record, but sent ${to} no \`write\` for offset 0.`,
        ),
      ),
      holds('a'),
      append('b'),
      expect(sends('s1', 's2', { type: 'write', offset: 1 }), SOON, 's1 did not give its second record offset 1.'),
    ]),
    chunkserver("The primary's side", [
      append('a'),
      never(
        status('s1', (it) => Object(it).records.length > 0),
        SOON,
        's1 appended a record without a lease.',
      ),
    ]),
    chunkserver("The secondary's side", [
      write(0, 'a'),
      holds('a'),
      expect(
        sends('s1', 's2', { type: 'written', version: 1, offset: 0 }),
        SOON,
        's1 did not confirm the `write` with its version and offset.',
      ),
    ]),
    chunkserver('Counting confirmations', [
      lease(),
      append('a'),
      never(acknowledges, 0.2 * PERIOD, 's1 acknowledged a record that no secondary has confirmed.'),
      append('b', 'c2'),
      [written('s2', 0), written('s2', 0), written('s3', 1)].map((confirmation) => [
        confirmation,
        never(
          acknowledges,
          0.2 * PERIOD,
          's1 acknowledged a record that only one of its two secondaries has confirmed.',
        ),
      ]),
    ]),
    chunkserver("The primary's side", [
      lease(),
      append('a'),
      append('b', 'c2'),
      ['a', 'b'].map((id, offset) => [
        written('s2', offset),
        written('s3', offset),
        expect(
          sends('s1', `c${offset + 1}`, { type: 'appended', id, version: 1, offset }),
          SOON,
          `Both secondaries confirmed offset ${offset}, but s1 did not send \`appended\` to that record's client.`,
        ),
      ]),
    ]),
    chunkserver('Counting confirmations', [
      lease(),
      written('s2', 0),
      never(acknowledges, 0.2 * PERIOD, 's1 acknowledged an append that is not under way.'),
    ]),
    chunkserver('Ignoring the offset', [
      write(2, 'c'),
      holds('null, null, c'),
      write(0, 'a'),
      holds('a, null, c'),
      expect(sends('s1', 's2', { type: 'written', offset: 0 }), SOON, 's1 did not confirm offset 0.'),
      write(2, 'd'),
      holds('a, null, d'),
    ]),
    chunkserver('Keeping records only in memory', [write(0, 'a'), reboot('s1'), write(1, 'b'), holds('a, b')]),
    chunkserver('Keeping records only in memory', [lease(), append('a'), reboot('s1'), write(1, 'b'), holds('a, b')]),
    chunkserver('Keeping records only in memory', [
      crashInside('s1', 1),
      write(0, 'a'),
      never(sendsMatching({ type: 'written' }), SOON, 's1 confirmed a record before it had stored it.'),
    ]),
    chunkserver('Keeping records only in memory', [
      lease(),
      crashInside('s1', 1),
      append('a'),
      never(writes, SOON, 's1 sent a `write` before it had stored the record.'),
    ]),
  ]),
  ...lessonStep('B3', 'Retry', 'client.ts', [
    system(
      'One attempt',
      [
        wait(3 * PERIOD),
        ask('c1', lab.append('a', 'x')),
        expect(sends('c1', 'm', { type: 'locate' }), SOON, 'c1 had a record to append, but sent m no `locate`.'),
        expect(
          sends('c1', ['s1', 's2', 's3'], { type: 'append', record: recordOf('a') }),
          15 * PERIOD,
          'c1 did not send its record to the primary.',
        ),
        expect(output('c1', { type: 'appended', id: 'a' }), 15 * PERIOD, 'c1 did not output `appended`.'),
        appends('b'),
      ],
      safely,
    ),
    system('Retrying only once', [
      hold({ type: 'locate' }),
      ask('c1', lab.append('a')),
      times(4, () =>
        expect(sendsMatching({ type: 'locate' }), 2.5 * PERIOD, 'c1 got no answer from m, but did not ask again.'),
      ),
    ]),
    system('Retrying only once', [
      appends('a'),
      hold({ type: 'append' }),
      ask('c1', lab.append('b')),
      times(3, () => [
        expect(
          sendsMatching({ type: 'locate' }),
          2.5 * PERIOD,
          'c1 got no answer from the primary, but did not ask m again.',
        ),
        expect(
          sentWith('append', ({ record }) => record.id === 'b'),
          SOON,
          'c1 did not send the same record again.',
        ),
      ]),
    ]),
    system('Accepting an old answer', [
      appends('a'),
      hold({ from: 'c1' }),
      ask('c1', lab.append('b')),
      tells('p', 'c1', { type: 'appended', id: 'a', version: 1, offset: 1 }),
      never(output('c1'), SOON, 'c1 is appending "b", but passed on a late answer about "a".'),
    ]),
    system('Accepting an old answer', [
      appends('a'),
      hold({ from: 'c1' }),
      never(sendsMatching({ from: 'c1' }), 3 * PERIOD, 'c1 went on trying after it had answered its request.'),
    ]),
  ]),
  ...lessonStep('B4', 'Read', 'client.ts', [
    chunkserver('The path of a read', [
      write(0, 'a'),
      tells('c1', 's1', { type: 'read', id: 'r' }),
      expect(
        sends('s1', 'c1', { type: 'data', id: 'r', records: [recordOf('a')] }),
        SOON,
        's1 did not answer `read` with its id and the records.',
      ),
    ]),
    system(
      'The path of a read',
      [
        appends('a'),
        reads('r1'),
        reads('r2'),
        expect(sendsMatching({ type: 'locate' }), SOON, 'c1 did not ask m before its second read.'),
        hold({ from: 'c1' }),
        never(sendsMatching({ from: 'c1' }), 3 * PERIOD, 'c1 went on trying after it had answered its read.'),
      ],
      safely,
    ),
    system('The path of a read', [appends('a'), reads('r')], { filters: [filters.drop({ type: 'data', nth: 1 })] }),
    system('The path of a read', [
      appends('a'),
      reads('r1'),
      hold({ from: 'c1' }),
      ask('c1', { type: 'read', id: 'r2' }),
      tells('p', 'c1', { type: 'data', id: 'r1', records: [] }),
      never(output('c1'), SOON, 'c1 passed on a late answer to its previous read.'),
    ]),
    system('Returning duplicates', [appends('a'), reads('r1'), reads('r2'), reads('r3')], {
      ...safely,
      filters: [filters.drop({ type: 'write', nth: 1 }), filters.drop({ type: 'written', nth: 1 })],
    }),
    system('Comparing the data', [appends('a'), appends('b'), reads('r')], safely),
  ]),
  ...lessonStep('B5', 'Expire', 'chunkserver.ts', [
    chunkserver('Where to look at the clock', [
      lease(),
      wait(16 * PERIOD),
      append('a'),
      never(writes, SOON, 's1 started an append long after its lease had ended.'),
    ]),
    chunkserver('Keeping the end', [
      lease(),
      wait(7 * PERIOD),
      append('a'),
      expect(writes, SOON, 's1 ignored an append well before the end of its lease.'),
      lease(1, START + 7 * PERIOD),
      wait(6 * PERIOD),
      append('b'),
      expect(
        sends('s1', 's2', { type: 'write', offset: 1 }),
        SOON,
        's1 ignored an append although its lease had been extended.',
      ),
    ]),
    chunkserver(
      'Trusting your own clock',
      [
        lease(),
        wait(12.1 * PERIOD),
        append('a'),
        never(writes, SOON, 's1, whose clock is slow, started an append just after its lease had ended.'),
      ],
      { rate: 1 - longLease.drift },
    ),
    chunkserver('Counting from the arrival', [
      hold({ type: 'lease' }),
      lease(),
      wait(13 * PERIOD),
      heal('late'),
      wait(0.2 * PERIOD),
      append('a'),
      never(writes, SOON, 's1 used a lease that had ended before it arrived.'),
    ]),
    chunkserver('Where to look at the clock', [
      lease(),
      pause('s1'),
      append('a'),
      wait(13 * PERIOD),
      resume('s1'),
      never(writes, SOON, 's1 used a lease that had ended during its pause.'),
    ]),
  ]),
  ...lessonStep('B6', 'Change version', 'chunkserver.ts', [
    chunkserver('One method for both changes', [
      write(0, 'a'),
      newVersion(3),
      holds('a', 3),
      reboot('s1'),
      expect(
        sends('s1', 'm', { type: 'heartbeat', version: 3 }),
        SOON,
        'After a restart, s1 did not report version 3.',
      ),
    ]),
    chunkserver('One method for both changes', [
      write(1, 'a'),
      copy(3, 'b'),
      holds('b', 3),
      reboot('s1'),
      write(1, 'c', 3),
      holds('b, c', 3),
      expect(sends('s1', 's2', { type: 'written', version: 3 }), SOON, 's1 did not confirm a `write` with version 3.'),
    ]),
    chunkserver('Who gets the copy', [
      clone(1),
      expect(sends('s1', 's4', { type: 'copy', version: 1 }), SOON, 's1 did not send s4 a copy of its empty replica.'),
      write(1, 'b'),
      clone(1),
      expect(
        sends('s1', 's4', { type: 'copy', records: [null, recordOf('b')] }),
        SOON,
        's1 did not send s4 a copy of [null, b].',
      ),
    ]),
    chunkserver('One method for both changes', [
      crashInside('s1', 1),
      copy(2, 'a'),
      restart('s1'),
      clone(2),
      never(
        sentWith('copy', ({ records }) => records.length === 0, 's4'),
        SOON,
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
          0.2 * PERIOD,
          `s1 has version 2, but confirmed a \`write\` of version ${other}.`,
        ),
        clone(other),
        never(
          sendsMatching({ type: 'copy' }),
          0.2 * PERIOD,
          `s1 has version 2, but obeyed a \`clone\` of version ${other}.`,
        ),
        lease(other),
        append('b'),
        never(writes, 0.2 * PERIOD, `s1 has version 2, but used a lease of version ${other}.`),
        lease(2),
        append('c'),
        holds('c', 2),
        written('s2', 0, other),
        written('s3', 0, other),
        never(acknowledges, 0.2 * PERIOD, `s1 has version 2, but counted confirmations of version ${other}.`),
      ]),
    ),
    chunkserver('One method for both changes', [
      newVersion(2),
      lease(2),
      append('a'),
      expect(sends('s1', 's2', { type: 'write', version: 2 }), SOON, 's1 sent no `write` with its new version.'),
      written('s2', 0, 2),
      written('s3', 0, 2),
      expect(sends('s1', 'c1', { type: 'appended', version: 2 }), SOON, 's1 sent no `appended` with its new version.'),
    ]),
    ...[newVersion(2), copy(2, 'a')].map((change) =>
      chunkserver('Keeping the old lease', [
        lease(),
        change,
        append('b'),
        never(writes, SOON, 's1 has moved to version 2, but used its lease of version 1.'),
      ]),
    ),
  ]),
  ...lessonStep('B7', 'Replace', 'master.ts', [
    system('Noticing silence', [
      firstAppend(),
      replaces('s2'),
      expect(sends('m', 's1', { type: 'newVersion' }), 20 * PERIOD, 's2 died, but m sent s1 no `newVersion`.'),
    ]),
    system('Promoting an empty replica', [
      firstAppend(),
      hold({ type: 'copy' }),
      replaces('s2'),
      never(sends('m', 's3', { type: 'newVersion' }), 10 * PERIOD, 'm sent `newVersion` to s3, which has no replica.'),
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
      never(
        sendsMatching({ type: 'newVersion' }),
        8 * PERIOD,
        'm announced a new version, although no chunkserver was silent.',
      ),
    ]),
    system(
      'Noticing silence',
      [
        expect(
          sendsMatching({ type: 'copy', to: 's3' }),
          30 * PERIOD,
          'm has never heard from s2, but did not replace it.',
        ),
      ],
      { filters: [filters.drop({ from: 's2' })] },
    ),
    ...['newVersion', 'clone'].map((type) =>
      system('Let the heartbeats drive the repair', [
        firstAppend(),
        hold({ type }),
        replaces('s2'),
        may(sendsMatching({ type }), 20 * PERIOD),
        heal(),
        getsCopy('s3', `s2 died and one \`${type}\` was lost`),
      ]),
    ),
    system('Choosing the members', [
      firstAppend(),
      crash('s2'),
      wait(8 * PERIOD),
      restart('s3'),
      getsCopy('s3', 's2 died, and later a spare came up'),
    ]),
    system(
      'Choosing the members',
      [
        firstAppend(['s3', 's4']),
        crash('s1'),
        crash('s2'),
        wait(5 * PERIOD),
        restart('s3'),
        restart('s4'),
        wait(3 * PERIOD),
        restart('s2'),
        expect(
          sendsMatching({ from: 's2', type: 'copy' }),
          30 * PERIOD,
          'Both replicas were down, and s2 has returned, but it was not copied.',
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
          8 * PERIOD,
          'm announced a new version, although too few chunkservers are alive.',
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
      may(sendsMatching({ type: 'copy' }), 20 * PERIOD),
      wait(1.5 * PERIOD),
      locate,
      never(
        sentWith('locations', ({ replicas }) => replicas.includes('s3')),
        SOON,
        'm named s3 as a replica before its copy had arrived.',
      ),
      never(
        sentWith('lease', ({ secondaries }) => secondaries.includes('s3')),
        8 * PERIOD,
        'm granted a lease with s3 as a secondary before its copy had arrived.',
      ),
    ]),
    ...['s1', 's2'].map((member) =>
      system(
        'Taking silence for the end of a lease',
        [firstAppend(), wait(5 * PERIOD), replaces(member), appends('b')],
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
    system('Starting without members', [appends('a'), reboot('m'), wait(8 * PERIOD), appends('b')]),
    system(
      'Storing only some changes',
      [
        firstAppend(),
        replaces('s1'),
        appends('b'),
        restart('s1'),
        reboot('m'),
        reads('r'),
        wait(6 * PERIOD),
        appends('c'),
      ],
      { properties: [lab.noStaleReplica, lab.appendsReplicated] },
    ),
    system('Storing only some changes', secondRepair([reboot('m')]), { servers: 4 }),
    system('Starting without members', [
      firstAppend(),
      hold({ type: 'newVersion' }),
      replaces('s2'),
      may(sendsMatching({ type: 'newVersion' }), 20 * PERIOD),
      reboot('m'),
      heal(),
      appends('b'),
    ]),
    ...['s1', 's2'].map((member) =>
      system(
        'Forgetting the running lease',
        [firstAppend(), wait(PERIOD), replaces(member), reboot('m'), appends('b')],
        leaseSafely,
      ),
    ),
  ]),
];
