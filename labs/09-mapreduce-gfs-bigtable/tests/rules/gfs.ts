/** The rules of part B. They look at what clients are told, at the leases, and at the contents of the replicas. */
import {
  causeOf,
  type DetailedViolation,
  type Evidence,
  entry,
  type Facts,
  firstOf,
  type Micros,
  type Millis,
  micros,
  millisBetween,
  type NodeId,
  Overdue,
  optionsAt,
  own,
  type Ref,
  type Rule,
  type Subject,
  showMs,
  showValue,
  typed,
  Violation,
  type ViolationKind,
  violationKind,
} from '#course';
import type { Replica } from '../../messages.ts';
import * as why from '../causes/gfs.ts';
import type { Acknowledged, GfsTypes } from '../protocol.ts';
import { showRecord } from './names.ts';

const { property } = typed<GfsTypes>();

const step = { class: 'safety', kind: 'always' } as const;
const guarantee = { ...step, isGuarantee: true } as const;
const leases = { source: 'GFS §3.1', lecture: 'the-google-file-system' };
const appends = { source: 'GFS §3.3', lecture: 'record-append' };

export const holds = ({ records }: Replica, { id, offset }: Acknowledged): boolean => records[offset]?.id === id;

interface Chunk {
  readonly wanted: number;
  /** Only of the chunkservers that are up: a crash may cut off the status, but not the write before it. */
  readonly replicas: { [node: NodeId]: Replica };
  /** The status in which each of them showed that replica. */
  readonly statusRefs: { [node: NodeId]: Ref };
  readonly acknowledged: (Acknowledged & { readonly ref: Ref })[];
  /** By version: the chunkservers that all of its leases name. */
  readonly members: { [version: number]: NodeId[] };
  /** By version: the first lease that left it with only those members. */
  readonly leaseRefs: { [version: number]: Ref };
  isExercised: boolean;
}

type On<Kind extends keyof Facts> = (chunk: Chunk, fact: Facts<GfsTypes>[Kind]) => Chunk | Violation;
const unchanged = (chunk: Chunk) => chunk;

/** A fold that keeps `Chunk` up to date, and calls these after each change. */
const tracking = (after: { status?: On<'status'>; output?: On<'output'>; send?: On<'send'> }) => {
  const { status = unchanged, output = unchanged, send = unchanged } = after;
  return {
    initial: (context: Parameters<typeof optionsAt<GfsTypes['options']>>[0]): Chunk => ({
      wanted: optionsAt(context, 's1').replicas.length,
      isExercised: false,
      replicas: {},
      statusRefs: {},
      acknowledged: [],
      members: {},
      leaseRefs: {},
    }),
    on: {
      crash(chunk, { node }) {
        delete chunk.replicas[node];
        delete chunk.statusRefs[node];
        return chunk;
      },
      status(chunk, fact) {
        if (fact.after === null) return chunk;
        chunk.replicas[fact.node] = fact.after;
        chunk.statusRefs[fact.node] = fact.ref;
        return status(chunk, fact);
      },
      output(chunk, fact) {
        if (fact.value.type !== 'appended') return chunk;
        const { id, version, offset } = fact.value;
        if (chunk.acknowledged.some((it) => it.id === id && it.offset === offset)) return chunk;
        chunk.acknowledged.push({ id, version, offset, ref: fact.ref });
        return output(chunk, fact);
      },
      send(chunk, fact) {
        const { to, message } = fact;
        if (message.type === 'lease') {
          const named = [...new Set([to, ...message.secondaries])];
          const before = chunk.members[message.version];
          const members = (before ?? named).filter((it) => named.includes(it));
          chunk.members[message.version] = members;
          if (members.length !== before?.length) chunk.leaseRefs[message.version] = fact.ref;
        }
        return send(chunk, fact);
      },
    } satisfies { [Kind in 'crash' | 'status' | 'output' | 'send']: On<Kind> },
  };
};

/** A replica does not have an acknowledged record. `found`: the id at its offset, or null for padding. */
interface Lack {
  readonly node: NodeId;
  readonly record: Acknowledged;
  readonly found: string | null | undefined;
}

function lackOf(node: NodeId, { records }: Replica, { id, version, offset }: Acknowledged): Lack {
  const slot = records[offset];
  return { node, record: { id, version, offset }, found: slot === null ? null : slot?.id };
}

function showLack({ record: { id, offset }, found }: Lack): string {
  const what = found === undefined ? 'nothing' : found === null ? 'padding' : showRecord(found);
  return `has ${what} at offset ${offset}, where ${showRecord(id)} was acknowledged`;
}

const lacksRecord = violationKind(
  (lack: Lack & { readonly version: number }) =>
    `${lack.node} is a replica of version ${lack.version}, but ${showLack(lack)} in version ${lack.record.version}.`,
);

const handsOutStale = violationKind((lack: Lack) => `The master hands out ${lack.node}, which ${showLack(lack)}.`);

const hasTooFewReplicas = violationKind(
  ({ record, count, wanted }: { record: Acknowledged; count: number; wanted: number }) =>
    `The append of ${showRecord(record.id)} is acknowledged in version ${record.version}, ` +
    `which has ${count} of the ${wanted} replicas that the chunk needs.`,
);

function judgeReplica(chunk: Chunk, node: NodeId, ref: Ref): Violation | undefined {
  const replica = chunk.replicas[node];
  if (replica === undefined) return undefined;
  const versions = Object.entries(chunk.members).flatMap(([it, nodes]) => (nodes.includes(node) ? Number(it) : []));
  const newest = Math.max(0, ...versions.filter((it) => it <= replica.version));
  const lost = chunk.acknowledged.find(
    (it) => !holds(replica, it) && (it.version <= newest || versions.includes(it.version)),
  );
  if (lost === undefined) return undefined;
  const subject = {
    kind: 'status',
    in: chunk.statusRefs[node] ?? ref,
    path: ['records', lost.offset, 'id'],
    expected: { is: lost.id },
  } as const;
  // If the acknowledgement shows it, the primary may be to blame instead, and that is one of the members.
  const others =
    lost.ref === ref ? (chunk.members[lost.version] ?? []).filter((it) => it !== node && own(chunk.replicas, it)) : [];
  const nodes = [node, ...others];
  // The master may have put a stale replica into a later version.
  const blames = lost.version < newest ? [...nodes, 'm'] : nodes;
  return new Violation(
    { facts: [lost.ref, ref], subject, nodes, blames },
    lacksRecord({ ...lackOf(node, replica, lost), version: Math.max(newest, lost.version) }),
  );
}

/** The master's lease names too few. If there is none, the version is made up, but not by a scripted client. */
function evidenceOfSmallVersion({ leaseRefs, replicas }: Chunk, version: number, client: NodeId, ref: Ref): Evidence {
  const lease = leaseRefs[version];
  if (lease !== undefined) return { facts: [ref], subject: { kind: 'send', in: lease, path: ['secondaries'] } };
  const nodes = [...Object.keys(replicas), client].filter((it) => it !== 'p' && it !== 'm');
  return { facts: [ref], subject: { kind: 'output', path: ['version'] }, nodes };
}

export const appendsReplicated = property<Chunk>({
  id: 'appends-replicated',
  ...guarantee,
  ...appends,
  rule:
    'An acknowledged record is on every current replica, at the offset that the client was given, and stays there. ' +
    'It is acknowledged only in a version that has at least the full number of replicas.',
  cause: [causeOf(hasTooFewReplicas, why.smallLease), causeOf(lacksRecord, why.missingRecord)],
  goal: 'an append is acknowledged',
  exercised: ({ acknowledged }) => acknowledged.length > 0,
  ...tracking({
    status: (chunk, { node, ref }) => judgeReplica(chunk, node, ref) ?? chunk,
    output(chunk, { node: client, ref }) {
      const { id, version, offset } = chunk.acknowledged.at(-1) as Acknowledged;
      const { length: count } = chunk.members[version] ?? [];
      if (count < chunk.wanted)
        return new Violation(
          evidenceOfSmallVersion(chunk, version, client, ref),
          hasTooFewReplicas({ record: { id, version, offset }, count, wanted: chunk.wanted }),
        );
      return Object.keys(chunk.replicas).flatMap((node) => judgeReplica(chunk, node, ref) ?? [])[0] ?? chunk;
    },
  }),
});

export const noStaleReplica = property<Chunk>({
  id: 'no-stale-replica',
  ...step,
  source: 'GFS §4.5',
  lecture: 'stale-replicas',
  rule: 'The master never hands out a replica that lacks an acknowledged record.',
  cause: [causeOf(handsOutStale, why.missingRecord)],
  goal: 'the master hands out replicas after one that had an acknowledged record was replaced',
  exercised: ({ isExercised }) => isExercised,
  ...tracking({
    send(chunk, { node: master, message, ref }) {
      if (message.type !== 'locations') return chunk;
      const isReplaced = (node: NodeId) => !message.replicas.includes(node);
      chunk.isExercised ||= chunk.acknowledged.some(({ version }) => chunk.members[version]?.some(isReplaced));
      for (const node of message.replicas) {
        const replica = own(chunk.replicas, node);
        const lost = replica && chunk.acknowledged.find((it) => !holds(replica, it));
        if (!replica || !lost) continue;
        const subject = {
          kind: 'send',
          path: ['replicas', message.replicas.indexOf(node)],
          expected: { isNot: node },
        } as const;
        // The replica may have confirmed a record or a version that it does not have.
        return new Violation(
          { facts: [lost.ref, ref], subject, blames: [master, node] },
          handsOutStale(lackOf(node, replica, lost)),
        );
      }
      return chunk;
    },
  }),
});

export const completeReplicas = (replicas: readonly Replica[], acknowledged: readonly Acknowledged[]): number =>
  replicas.filter((replica) => replica.version > 0 && acknowledged.every((it) => holds(replica, it))).length;

export const reReplicated = property<Chunk>({
  id: 're-replicated',
  class: 'liveness',
  kind: 'eventually',
  source: 'GFS §4.3',
  lecture: 'stale-replicas',
  rule: 'In the end, the chunk has its full number of replicas again, even if no client asks for it.',
  cause: [why.missingReplica],
  ...tracking({}),
  missing({ replicas, acknowledged, wanted }) {
    const count = completeReplicas(Object.values(replicas), acknowledged);
    if (count >= wanted) return undefined;
    const because = `The chunk needs ${wanted} live replicas with every acknowledged record, but has ${count}.`;
    const absent = { kind: 'send', types: ['newVersion', 'clone'] } as const;
    return new Overdue({ nodes: ['m'], must: `restore ${wanted} replicas`, absent, since: 'last-fault' }, because);
  },
});

interface Leases {
  /** In µs, like `endsAt`. */
  readonly length: number;
  readonly granted: { node: NodeId; version: number; endsAt: Micros; ref: Ref }[];
  readonly versions: { [node: NodeId]: number };
  /** The appends that have been given an offset, and by whom. */
  readonly ordered: { [append: string]: NodeId };
}

/** Clocks are read to the microsecond. */
const SLACK = 5;

const grantsEarly = violationKind(
  ({ to, rival, early }: { to: NodeId; rival: NodeId; early: Millis }) =>
    `${to} is granted a lease ${showMs(early)} before ${rival}'s ends.`,
);

/** A chunkserver acts as the primary for the record with this id. */
interface Ordering {
  readonly node: NodeId;
  readonly id: string;
  readonly version: number;
}

const showOrdering = ({ node, id, version }: Ordering) =>
  `${node} gives ${showRecord(id)} an offset in version ${version}`;

const ordersWithoutLease = violationKind((it: Ordering) => `${showOrdering(it)}, for which it has no lease.`);
const ordersInOldVersion = violationKind((it: Ordering) => `${showOrdering(it)}, which is no longer its own version.`);
const ordersLate = violationKind(
  (it: Ordering & { readonly late: Millis }) => `${showOrdering(it)}, ${showMs(it.late)} after its lease ended.`,
);

export const onePrimary = property<Leases>({
  id: 'one-primary',
  ...step,
  ...leases,
  rule: 'At most one primary acts at a time: it stops when its lease ends, and the master waits until then.',
  cause: [
    causeOf(grantsEarly, why.fastMaster, { when: ['clock drift'] }),
    causeOf(grantsEarly, why.earlyGrant),
    causeOf(ordersLate, why.latePrimary),
    causeOf([ordersWithoutLease, ordersInOldVersion], why.leaseOfOtherVersion),
  ],
  goal: 'a second primary orders an append',
  exercised: ({ ordered }) => new Set(Object.values(ordered)).size > 1,
  initial: (context) => ({ length: 1000 * optionsAt(context, 's1').lease, granted: [], versions: {}, ordered: {} }),
  on: {
    status(state, { node, after }) {
      state.versions[node] = after?.version ?? 0;
      return state;
    },
    send(state, { node, to, message, at, ref }) {
      // A crash may come between a heartbeat and the status that shows its version.
      if (message.type === 'heartbeat') state.versions[node] = Math.max(message.version, state.versions[node] ?? 0);
      if (message.type !== 'lease' && message.type !== 'write') return state;
      const { version } = message;
      const isOutdated = (it: { node: NodeId; version: number }) => (state.versions[it.node] ?? 0) > it.version;
      const holder = message.type === 'lease' ? to : node;
      const lease = state.granted.find((it) => it.node === holder && it.version === version);
      if (message.type === 'lease') {
        const rival = state.granted.find((it) => it.node !== to && it.endsAt > at + SLACK && !isOutdated(it));
        if (rival !== undefined) {
          const early = millisBetween(at, rival.endsAt);
          return new Violation(
            { facts: [rival.ref, ref], subject: { kind: 'send' } },
            grantsEarly({ to, rival: rival.node, early }),
          );
        }
        const endsAt = micros(at + state.length);
        if (lease) Object.assign(lease, { endsAt, ref });
        else state.granted.push({ node: to, version, endsAt, ref });
        return state;
      }
      const append = `${node} ${version} ${message.offset} ${message.record.id}`;
      if (state.ordered[append]) return state;
      state.ordered[append] = node;
      const ordering = { node, id: message.record.id, version };
      const subject = { kind: 'send' } as const;
      if (lease === undefined) return new Violation({ facts: [ref], subject }, ordersWithoutLease(ordering));
      if (isOutdated(lease)) return new Violation({ facts: [lease.ref, ref], subject }, ordersInOldVersion(ordering));
      if (at - lease.endsAt <= SLACK) return state;
      const late = millisBetween(lease.endsAt, at);
      return new Violation({ facts: [lease.ref, ref], subject }, ordersLate({ ...ordering, late }));
    },
  },
});

interface Reads {
  readonly data: { [id: string]: string };
  readonly acknowledged: { id: string; ref: Ref }[];
  /** By read: how many appends had been acknowledged when it began. */
  readonly began: { [id: string]: number };
  isExercised: boolean;
}

/** A client's read, and the id of a record. */
interface WrongRead {
  readonly node: NodeId;
  readonly read: string;
  readonly id: string;
}

const showRead = ({ node, read }: WrongRead) => `${node}'s read ${showValue(read)}`;

const inventsData = violationKind(
  (it: WrongRead) => `${showRead(it)} returns ${showRecord(it.id)} with data that nobody has appended.`,
);
const returnsTwice = violationKind((it: WrongRead) => `${showRead(it)} returns ${showRecord(it.id)} twice.`);
const missesRecord = violationKind(
  (it: WrongRead) => `${showRead(it)} lacks ${showRecord(it.id)}, which was acknowledged before the read began.`,
);

export const readsComplete = property<Reads>({
  id: 'reads-complete',
  ...guarantee,
  source: 'GFS §2.7.2',
  lecture: 'record-append',
  rule:
    'A read returns each record that was acknowledged before it began. It never returns a record twice, or one that ' +
    'nobody has appended.',
  cause: [causeOf(returnsTwice, why.repeatedInRead), causeOf(missesRecord, why.missedInRead)],
  goal: 'a read follows an acknowledged append',
  exercised: ({ isExercised }) => isExercised,
  initial: () => ({ data: {}, acknowledged: [], began: {}, isExercised: false }),
  on: {
    request(state, { request }) {
      if (request.type === 'read') entry(state.began, request.id, state.acknowledged.length);
      else if (request.type === 'append') entry(state.data, request.id, request.data);
      else if (request.message.type === 'append')
        entry(state.data, request.message.record.id, request.message.record.data);
      return state;
    },
    output(state, { node, value, ref }) {
      if (value.type === 'appended') {
        state.acknowledged.push({ id: value.id, ref });
        return state;
      }
      const wrong = (kind: ViolationKind<WrongRead>, id: string, field: Omit<Subject, 'kind'>, first = ref) =>
        new Violation(
          { facts: [first, ref], subject: { kind: 'output', ...field } },
          kind({ node, read: value.id, id }),
        );
      const seen = new Set<string>();
      for (const [index, { id, data }] of value.records.entries()) {
        const appended = own(state.data, id);
        if (appended === undefined) return wrong(inventsData, id, { path: ['records', index] });
        if (appended !== data)
          return wrong(inventsData, id, { path: ['records', index, 'data'], expected: { is: appended } });
        if (seen.has(id)) return wrong(returnsTwice, id, { path: ['records', index, 'id'], expected: { isNot: id } });
        seen.add(id);
      }
      const due = state.acknowledged.slice(0, own(state.began, value.id) ?? 0);
      state.isExercised ||= due.length > 0;
      const lost = due.find(({ id }) => !seen.has(id));
      if (lost === undefined) return state;
      return wrong(missesRecord, lost.id, { path: ['records'] }, lost.ref);
    },
  },
});

export const clientsAnswered = property<{ node: NodeId; id: string; type: string; ref: Ref }[]>({
  id: 'clients-answered',
  class: 'liveness',
  kind: 'eventually',
  ...appends,
  rule: 'In the end, every append and every read is answered.',
  cause: [why.stalledRequest],
  initial: () => [],
  on: {
    request: (open, { node, request, ref }) =>
      request.type === 'send' ? open : [...open, { node, id: request.id, type: request.type, ref }],
    output: (open, { node, value }) =>
      open.filter(
        (it) => it.node !== node || it.id !== value.id || (it.type === 'read') !== (value.type === 'records'),
      ),
  },
  missing([first]) {
    if (first === undefined) return undefined;
    const { node, type, id, ref } = first;
    return new Overdue(
      {
        nodes: [node],
        must: `answer the ${type} ${showValue(id)}`,
        absent: { kind: 'output', pattern: { type: type === 'read' ? 'records' : 'appended', id } },
        since: ref,
      },
      `${node} never answered the ${type} ${showValue(id)}.`,
    );
  },
});

export const leaseExtended: Rule = {
  id: 'lease-extended',
  class: 'result',
  ...leases,
  rule: 'Without faults, the primary keeps its lease, so every append is answered promptly.',
  cause: [why.interruptedLease],
};

/** The id of the record that a violation is about, if any, and the offset at which a replica lacks it. */
export function recordIn(violation: DetailedViolation | undefined): { id?: string; offset?: number } {
  const lack = lacksRecord.detailsOf(violation) ?? handsOutStale.detailsOf(violation);
  if (lack !== undefined) return lack.record;
  const kinds = [ordersWithoutLease, ordersInOldVersion, ordersLate, inventsData, returnsTwice, missesRecord];
  const { id } =
    hasTooFewReplicas.detailsOf(violation)?.record ?? firstOf(kinds, (kind) => kind.detailsOf(violation)) ?? {};
  return id === undefined ? {} : { id };
}

export const gfsSafety = [onePrimary, appendsReplicated, noStaleReplica, readsComplete];
