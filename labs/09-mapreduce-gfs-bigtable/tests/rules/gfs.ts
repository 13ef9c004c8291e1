/** The rules of part B. They look at what clients are told, at the leases, and at the contents of the replicas. */
import {
  entry,
  type Facts,
  type Micros,
  micros,
  millisBetween,
  type NodeId,
  Overdue,
  optionsAt,
  own,
  type Ref,
  type Rule,
  showMs,
  showValue,
  typed,
  Violation,
} from '#course';
import type { Replica } from '../../messages.ts';
import * as why from '../causes/gfs.ts';
import type { Acknowledged, GfsTypes } from '../protocol.ts';
import { showRecord } from './names.ts';

const { cause, property } = typed<GfsTypes>();

const guarantee = { class: 'safety', isGuarantee: true, kind: 'always' } as const;
const leases = { source: 'GFS §3.1', lecture: 'the-google-file-system' };
const appends = { source: 'GFS §3.3', lecture: 'record-append' };

export const holds = ({ records }: Replica, { id, offset }: Acknowledged): boolean => records[offset]?.id === id;

interface Chunk {
  readonly wanted: number;
  /** Only of the chunkservers that are up: a crash may cut off the status, but not the write before it. */
  readonly replicas: { [node: NodeId]: Replica };
  readonly acknowledged: (Acknowledged & { readonly ref: Ref })[];
  /** By version: the chunkservers that all of its leases name. */
  readonly members: { [version: number]: NodeId[] };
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
      acknowledged: [],
      members: {},
    }),
    on: {
      crash(chunk, { node }) {
        delete chunk.replicas[node];
        return chunk;
      },
      status(chunk, fact) {
        if (fact.after === null) return chunk;
        chunk.replicas[fact.node] = fact.after;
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
          chunk.members[message.version] = (chunk.members[message.version] ?? named).filter((it) => named.includes(it));
        }
        return send(chunk, fact);
      },
    } satisfies { [Kind in 'crash' | 'status' | 'output' | 'send']: On<Kind> },
  };
};

function lacking({ records }: Replica, { id, offset }: Acknowledged): string {
  const found = records[offset];
  const what = found ? showRecord(found.id) : found === null ? 'padding' : 'nothing';
  return `has ${what} at offset ${offset}, where ${showRecord(id)} was acknowledged`;
}

function judgeReplica(chunk: Chunk, node: NodeId, ref: Ref): Violation | undefined {
  const replica = chunk.replicas[node];
  if (replica === undefined) return undefined;
  const versions = Object.entries(chunk.members).flatMap(([it, nodes]) => (nodes.includes(node) ? Number(it) : []));
  const newest = Math.max(0, ...versions.filter((it) => it <= replica.version));
  const lost = chunk.acknowledged.find(
    (it) => !holds(replica, it) && (it.version <= newest || versions.includes(it.version)),
  );
  if (lost === undefined) return undefined;
  const role = `${node} is a replica of version ${Math.max(newest, lost.version)}`;
  return new Violation(
    { facts: [lost.ref, ref] },
    `${role}, but ${lacking(replica, lost)} in version ${lost.version}.`,
  );
}

export const appendsReplicated = property<Chunk>({
  id: 'appends-replicated',
  ...guarantee,
  ...appends,
  rule:
    'An acknowledged record is on every current replica, at the offset that the client was given, and stays there. ' +
    'It is acknowledged only in a version that has at least the full number of replicas.',
  cause: [cause({ saying: ['is acknowledged in version'], text: why.smallLease }), cause({ text: why.missingRecord })],
  goal: 'an append is acknowledged',
  exercised: ({ acknowledged }) => acknowledged.length > 0,
  ...tracking({
    status: (chunk, { node, ref }) => judgeReplica(chunk, node, ref) ?? chunk,
    output(chunk, { ref }) {
      const { id, version } = chunk.acknowledged.at(-1) as Acknowledged;
      const { length } = chunk.members[version] ?? [];
      const few =
        `The append of ${showRecord(id)} is acknowledged in version ${version}, ` +
        `which has ${length} of the ${chunk.wanted} replicas that the chunk needs.`;
      if (length < chunk.wanted) return new Violation({ facts: [ref] }, few);
      return Object.keys(chunk.replicas).flatMap((node) => judgeReplica(chunk, node, ref) ?? [])[0] ?? chunk;
    },
  }),
});

export const noStaleReplica = property<Chunk>({
  id: 'no-stale-replica',
  ...guarantee,
  source: 'GFS §4.5',
  lecture: 'stale-replicas',
  rule: 'The master never hands out a replica that lacks an acknowledged record.',
  cause: [cause({ text: why.missingRecord })],
  goal: 'the master hands out replicas after one that had an acknowledged record was replaced',
  exercised: ({ isExercised }) => isExercised,
  ...tracking({
    send(chunk, { message, ref }) {
      if (message.type !== 'locations') return chunk;
      const isReplaced = (node: NodeId) => !message.replicas.includes(node);
      chunk.isExercised ||= chunk.acknowledged.some(({ version }) => chunk.members[version]?.some(isReplaced));
      for (const node of message.replicas) {
        const replica = own(chunk.replicas, node);
        const lost = replica && chunk.acknowledged.find((it) => !holds(replica, it));
        if (replica && lost)
          return new Violation(
            { facts: [lost.ref, ref] },
            `The master hands out ${node}, which ${lacking(replica, lost)}.`,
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
  cause: [cause({ text: why.missingReplica })],
  ...tracking({}),
  missing({ replicas, acknowledged, wanted }) {
    const count = completeReplicas(Object.values(replicas), acknowledged);
    if (count >= wanted) return undefined;
    const because = `The chunk needs ${wanted} live replicas with every acknowledged record, but has ${count}.`;
    return new Overdue({ nodes: ['m'], must: `restore ${wanted} replicas`, since: 'last-fault' }, because);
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

export const onePrimary = property<Leases>({
  id: 'one-primary',
  ...guarantee,
  ...leases,
  rule: 'At most one primary acts at a time: it stops when its lease ends, and the master waits until then.',
  cause: [
    cause({ saying: ['is granted a lease'], when: ['clock drift'], text: why.fastMaster }),
    cause({ saying: ['is granted a lease'], text: why.earlyGrant }),
    cause({ saying: ['after its lease ended'], text: why.latePrimary }),
    cause({ text: why.leaseOfOtherVersion }),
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
          const early = showMs(millisBetween(at, rival.endsAt));
          return new Violation(
            { facts: [rival.ref, ref] },
            `${to} is granted a lease ${early} before ${rival.node}'s ends.`,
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
      const acts = `${node} gives ${showRecord(message.record.id)} an offset in version ${version}`;
      if (lease === undefined) return new Violation({ facts: [ref] }, `${acts}, for which it has no lease.`);
      if (isOutdated(lease))
        return new Violation({ facts: [lease.ref, ref] }, `${acts}, which is no longer its own version.`);
      if (at - lease.endsAt <= SLACK) return state;
      const late = showMs(millisBetween(lease.endsAt, at));
      return new Violation({ facts: [lease.ref, ref] }, `${acts}, ${late} after its lease ended.`);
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

export const readsComplete = property<Reads>({
  id: 'reads-complete',
  ...guarantee,
  source: 'GFS §2.7.2',
  lecture: 'record-append',
  rule:
    'A read returns each record that was acknowledged before it began. It never returns a record twice, or one that ' +
    'nobody has appended.',
  cause: [cause({ text: why.wrongRead })],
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
      const wrong = (what: string, first = ref) =>
        new Violation({ facts: [first, ref] }, `${node}'s read ${showValue(value.id)} ${what}.`);
      const seen = new Set<string>();
      for (const { id, data } of value.records) {
        if (own(state.data, id) !== data) return wrong(`returns ${showRecord(id)} with data that nobody has appended`);
        if (seen.has(id)) return wrong(`returns ${showRecord(id)} twice`);
        seen.add(id);
      }
      const due = state.acknowledged.slice(0, own(state.began, value.id) ?? 0);
      state.isExercised ||= due.length > 0;
      const lost = due.find(({ id }) => !seen.has(id));
      if (lost === undefined) return state;
      return wrong(`lacks ${showRecord(lost.id)}, which was acknowledged before the read began`, lost.ref);
    },
  },
});

export const clientsAnswered = property<{ node: NodeId; id: string; type: string; ref: Ref }[]>({
  id: 'clients-answered',
  class: 'liveness',
  kind: 'eventually',
  ...appends,
  rule: 'In the end, every append and every read is answered.',
  cause: [cause({ text: why.stalledRequest })],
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
  cause: [cause({ text: why.interruptedLease })],
};

export const gfsSafety = [onePrimary, appendsReplicated, noStaleReplica, readsComplete];
