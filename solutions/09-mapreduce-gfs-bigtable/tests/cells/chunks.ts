/** The cells of part B. */
import { cellsOf, compared, type Impossible, type Receiver, type Relation, whether } from '#course';
import type { GfsTypes } from '#lab/09-mapreduce-gfs-bigtable';
import type { GfsMessage, Of, Replica } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { messagesOf, ofType } from './history.ts';

type Node = Receiver<GfsTypes>;
type On<Type> = Relation<Of<GfsMessage, Type>, GfsTypes>;

const toMaster = cellsOf<GfsTypes>('master');
const toChunkserver = cellsOf<GfsTypes>('chunkserver');
const toClient = cellsOf<GfsTypes>('client');

// ── The master ──────────────────────────────────────────────────────────────────────────────────────────────────────

/** The highest version that it has named in this boot, or else the one that the chunk starts with. */
const latestVersion = ({ sent }: Node) =>
  Math.max(1, ...sent.map(({ message }) => ('version' in message ? message.version : 0)));

const latestLease = ({ sent }: Node) => ofType(sent, 'lease').at(-1);

const masterPhase: Relation<unknown, GfsTypes> = {
  values: ['just booted', 'changing the version', 'leasing'],
  of(_, node) {
    if (!node.sent.some(({ message }) => 'version' in message)) return 'just booted';
    return latestLease(node)?.message.version === latestVersion(node) ? 'leasing' : 'changing the version';
  },
};

const placeInLease: On<'heartbeat'> = {
  values: ['the last primary', 'its secondary', 'another'],
  of(_, node) {
    const lease = latestLease(node);
    if (lease?.to === node.from) return 'the last primary';
    return lease?.message.secondaries.includes(node.from) ? 'its secondary' : 'another';
  },
};

const masterCells = [
  toMaster(
    'heartbeat',
    {
      phase: masterPhase,
      version: compared(({ version }, node) => [version, latestVersion(node)]),
      sender: placeInLease,
    },
    [
      {
        when: { phase: 'just booted', sender: ['the last primary', 'its secondary'] },
        because: 'It has granted no lease in this boot.',
      },
      {
        when: { phase: ['changing the version', 'leasing'], version: 'higher' },
        because: 'Only the master makes versions, and it never goes back to an earlier one, even after a crash.',
      },
      {
        when: { phase: 'leasing', version: 'equal', sender: 'another' },
        because: 'The version tells which replicas are stale (GFS §4.5), so a lease names every server that has it.',
      },
    ],
  ),
  toMaster('heartbeat', {
    phase: masterPhase,
    'version against the sender’s previous': compared(({ version }, { received, from }) => [
      version,
      ofType(received, 'heartbeat').findLast((it) => it.from === from)?.message.version ?? 0,
    ]),
  }),
  toMaster('locate', { phase: masterPhase }),
];

// ── A chunkserver ───────────────────────────────────────────────────────────────────────────────────────────────────

const replicaOf = ({ status }: Node) => status as Replica;

/** Its latest heartbeat tells its time to within a period. */
function hasRunOut({ sentAt }: Of<GfsMessage, 'lease'>, { sent, options }: Node): boolean {
  const now = messagesOf(sent, 'heartbeat').at(-1)?.sentAt ?? sentAt;
  return now >= sentAt + options.lease * (1 - options.drift);
}

const ownLeases = (node: Node) =>
  messagesOf(node.received, 'lease').filter(({ version }) => version === replicaOf(node).version);

const role: Relation<unknown, GfsTypes> = {
  values: ['spare', 'secondary', 'primary', 'expired primary'],
  of(_, node) {
    if (replicaOf(node).version === 0) return 'spare';
    const leases = ownLeases(node);
    if (leases.length === 0) return 'secondary';
    return leases.every((it) => hasRunOut(it, node)) ? 'expired primary' : 'primary';
  },
};

const version = compared<{ version: number }, GfsTypes>((message, node) => [message.version, replicaOf(node).version]);

const slot: On<'write'> = {
  values: ['has this record', 'has another record', 'is padding', 'is the next', 'leaves a gap'],
  of({ offset, record }, node) {
    const { records } = replicaOf(node);
    if (offset >= records.length) return offset === records.length ? 'is the next' : 'leaves a gap';
    if (records[offset] === null) return 'is padding';
    return records[offset]?.id === record.id ? 'has this record' : 'has another record';
  },
};

/** Whatever the message's version, this is about the write at its offset in the receiver's own version. */
const ownWrite: On<'written'> = {
  values: ['awaits the sender', 'is confirmed by the sender', 'was not sent in this boot'],
  of({ offset }, node) {
    const isAboutIt = (it: { version: number; offset: number }) =>
      it.version === replicaOf(node).version && it.offset === offset;
    const isSent = ofType(node.sent, 'write').some(({ to, message }) => to === node.from && isAboutIt(message));
    if (!isSent) return 'was not sent in this boot';
    const written = ofType(node.received, 'written');
    const isConfirmed = written.some(({ from, message }) => from === node.from && isAboutIt(message));
    return isConfirmed ? 'is confirmed by the sender' : 'awaits the sender';
  },
};

const contents: Relation<unknown, GfsTypes> = {
  values: ['empty', 'with padding', 'without padding'],
  of(_, node) {
    const { records } = replicaOf(node);
    if (records.length === 0) return 'empty';
    return records.includes(null) ? 'with padding' : 'without padding';
  },
};

const onlyToReplicas: Impossible = {
  when: { role: 'spare' },
  because: 'It is sent only to a server that has had a replica, and a replica is never given up.',
};

const onlyOfReportedVersion: Impossible = {
  when: { version: 'higher' },
  because: 'It names a version that the receiver is known to have stored, and a replica’s version never falls.',
};

const chunkserverCells = [
  toChunkserver('newVersion', { role, version }, [onlyToReplicas]),
  toChunkserver('clone', { role, version }, [onlyToReplicas, onlyOfReportedVersion]),
  toChunkserver('copy', { role, version }, [
    { when: { role: 'spare', version: ['lower', 'equal'] }, because: 'A spare has version 0, and a copy at least 1.' },
  ]),
  toChunkserver('copy', {
    version,
    length: compared(({ records }, node) => [records.length, replicaOf(node).records.length]),
  }),
  toChunkserver('lease', { role, version, 'run out': whether(hasRunOut) }, [onlyToReplicas, onlyOfReportedVersion]),
  toChunkserver('lease', {
    'sentAt against its previous lease': compared(({ sentAt }, { received }) => [
      sentAt,
      messagesOf(received, 'lease').at(-1)?.sentAt ?? -Infinity,
    ]),
  }),
  toChunkserver(
    'append',
    {
      role,
      'has the record': whether(({ record }, node) => replicaOf(node).records.some((it) => it?.id === record.id)),
    },
    [{ when: { role: 'spare', 'has the record': 'yes' }, because: 'A spare has no records.' }],
  ),
  toChunkserver('write', { role, version }, [
    onlyToReplicas,
    onlyOfReportedVersion,
    {
      when: { role: ['primary', 'expired primary'], version: 'equal' },
      because: 'Our masters give each new primary a new version (GFS §4.5), so no other server writes in this one.',
    },
  ]),
  toChunkserver('write', { version, slot }, [onlyOfReportedVersion]),
  toChunkserver('written', { role, version }, [onlyToReplicas, onlyOfReportedVersion]),
  toChunkserver('written', { version, 'its own write': ownWrite }, [onlyOfReportedVersion]),
  toChunkserver('read', { role, contents }, [onlyToReplicas]),
];

// ── A client ────────────────────────────────────────────────────────────────────────────────────────────────────────

const idOf = (message: GfsMessage) => (message.type === 'append' ? message.record.id : Object(message).id);

const answers: Relation<GfsMessage, GfsTypes> = {
  values: ['its latest message', 'its latest message again', 'an earlier message'],
  of(answer, { sent, received }) {
    const latest = sent.at(-1)?.message;
    if (latest === undefined || idOf(latest) !== idOf(answer)) return 'an earlier message';
    const isRepeated = received.some(({ message }) => message.type === answer.type && idOf(message) === idOf(answer));
    return isRepeated ? 'its latest message again' : 'its latest message';
  },
};

const fromServerAskedLast = whether<unknown, GfsTypes>(
  (_, { sent, from, options }) => sent.findLast(({ to }) => to !== options.master)?.to === from,
);

const clientCells = [
  toClient('locations', {
    'has the id of': answers,
    'same primary as before': whether(
      ({ primary }, { received }) => messagesOf(received, 'locations').at(-1)?.primary === primary,
    ),
  }),
  ...(['appended', 'failed', 'data'] as const).map((type) =>
    toClient(type, { 'has the id of': answers, 'from the server asked last': fromServerAskedLast }),
  ),
];

export const chunkCells = [...masterCells, ...chunkserverCells, ...clientCells];
