/** The rules of parts C and D about what recovery costs, and that it ends. */
import { type NodeId, Overdue, optionsAt, type Ref, type Rule, typed, Violation, violationKind } from '#course';
import * as why from '../causes/recovery.ts';
import type { TabletTypes } from '../protocol.ts';
import type { Operation } from '../worlds/tablet-clients.ts';
import { applyChange, type Files, isChange } from './files.ts';
import { showOperation } from './names.ts';

const { property } = typed<TabletTypes>();

interface Replay {
  readonly most: number;
  readonly logs: string[];
  /** The last server to put up a fence, while it recovers: how many entries it has read from each log. */
  recovery: { readonly node: NodeId; readonly ref: Ref; read: [string, number][] } | null;
  generation: number;
  /** The send of the last `read` that has reached the file system. */
  lastRead: Ref;
  isExercised: boolean;
}

export const replayBounded = property<Replay>({
  id: 'replay-bounded',
  class: 'result',
  kind: 'atMost',
  source: 'Bigtable §5.3, §5.4',
  lecture: '09b-chubby-and-bigtable/notes.md#compactions',
  rule: 'A recovery reads at most three memtables’ worth of log entries.',
  cause: [why.longReplay],
  goal: 'a server recovers a tablet that has a log',
  exercised: ({ isExercised }) => isExercised,
  initial: (context) => ({
    most: 3 * optionsAt(context, 't1').memtableSize,
    logs: [],
    recovery: null,
    generation: 0,
    lastRead: 0,
    isExercised: false,
  }),
  on: {
    crash: (state, { node }) => (node === state.recovery?.node ? { ...state, recovery: null } : state),
    deliver(state, { from, message, sent, ref }) {
      if (message.type === 'read') state.lastRead = sent;
      if (message.type === 'denied' && message.generation === state.generation) state.recovery = null;
      if (message.type === 'fence' && message.generation > state.generation) {
        state.generation = message.generation;
        state.recovery = { node: from, ref, read: [] };
        state.isExercised ||= state.logs.length > 0;
      }
      if (message.type !== 'append' || !message.records.some((it) => 'row' in it)) return state;
      if (!state.logs.includes(message.file)) state.logs.push(message.file);
      if (message.generation === state.generation) state.recovery = null;
      return state;
    },
    send(state, { to, message, ref }) {
      const { recovery } = state;
      if (message.type !== 'reply' || recovery?.node !== to || !state.logs.includes(message.file)) return state;
      recovery.read = [
        ...recovery.read.filter(([file]) => file !== message.file),
        [message.file, message.records.length],
      ];
      const count = recovery.read.reduce((sum, [, it]) => sum + it, 0);
      if (count <= state.most) return state;
      const because = `${to} reads ${count} log entries in one recovery, but the limit is ${state.most}.`;
      return new Violation({ facts: [recovery.ref, ref], subject: { kind: 'send', in: state.lastRead } }, because);
    },
  },
});

interface Tables {
  readonly most: number;
  readonly files: Files;
  /** The last change of a file, and the last message to arrive. */
  readonly last: Ref;
  readonly end: Ref;
}

export const tablesBounded = property<Tables>({
  id: 'tables-bounded',
  class: 'cost',
  kind: 'atMost',
  source: 'Bigtable §5.4',
  lecture: '09b-chubby-and-bigtable/notes.md#compactions',
  rule: 'Without faults, an idle tablet has at most `tablesMax` SSTables.',
  cause: [why.surplusTables],
  goal: 'an SSTable is created',
  exercised: ({ files }) => files.some(({ isImmutable }) => isImmutable),
  initial: (context) => ({ most: optionsAt(context, 't1').tablesMax, files: [], last: 0, end: 0 }),
  on: {
    deliver: (state, { ref }) => ({ ...state, end: ref }),
    output(state, { value, ref }) {
      if (!isChange(value)) return state;
      applyChange(state.files, value);
      return { ...state, last: ref };
    },
  },
  atEnd({ most, files, last, end }) {
    const { length } = files.filter(({ isImmutable, records }) => isImmutable && records.some((it) => 'row' in it));
    return length > most
      ? new Violation(
          { facts: [last], nodes: ['t1'], absent: { kind: 'send', pattern: { type: 'remove' } }, due: [last, end] },
          `There are ${length} SSTables, but the limit is ${most}.`,
        )
      : undefined;
  },
});

/** After healing, the workload repeats each operation until it succeeds. `…-last3` is an attempt at `last[3]`. */
export function lastRoundIndexOf(id: string): number | undefined {
  const index = /last(\d+)/.exec(id)?.[1];
  return index === undefined ? undefined : Number(index);
}

interface Service {
  index: number;
  /** That operation's first request, until one of its attempts succeeds. */
  open: { readonly operation: Operation; readonly ref: Ref } | null;
  /** Who answered the `get`s of the last round. */
  readonly readers: NodeId[];
}

/** The fields of the answer with which a server executes it. */
export const executionOf = ({ type }: Operation) => ({ type: type === 'get' ? 'row' : 'ok' });

const neverExecutes = violationKind(
  ({ operation }: { operation: Operation }) =>
    `The client kept asking, but no server executed its ${showOperation(operation)}.`,
);

const lastRound = (rule: Rule, { serversWanted }: { serversWanted: number }) =>
  property<Service>({
    ...rule,
    kind: 'eventually',
    initial: () => ({ index: -1, open: null, readers: [] }),
    on: {
      request(state, { request, ref }) {
        const index = lastRoundIndexOf(request.id) ?? -1;
        return index > state.index ? { ...state, index, open: { operation: request, ref } } : state;
      },
      output(state, { node, value }) {
        if (isChange(value) || value.type === 'refused' || lastRoundIndexOf(value.id) !== state.index) return state;
        if (value.type === 'row' && !state.readers.includes(node)) state.readers.push(node);
        return { ...state, open: null };
      },
    },
    missing({ open, readers }) {
      if (open !== null) {
        const { operation, ref } = open;
        const absent = { kind: 'output', pattern: executionOf(operation) } as const;
        return new Overdue(
          { nodes: [], must: `execute the ${showOperation(operation)}`, absent, since: ref },
          neverExecutes({ operation }),
        );
      }
      if (readers.length >= serversWanted) return undefined;
      const because = `After the split, ${readers[0]} alone answered the gets for both halves.`;
      return new Overdue(
        {
          nodes: [],
          must: 'take over the second tablet',
          absent: { kind: 'output', pattern: { type: 'row' } },
          since: 'last-fault',
        },
        because,
      );
    },
  });

export const tabletAvailable = lastRound(
  {
    id: 'tablet-available',
    class: 'liveness',
    source: 'Bigtable §5.2',
    lecture: '09b-chubby-and-bigtable/notes.md#bigtable',
    rule: 'In the end, some server has the tablet and executes requests.',
    cause: [why.stalledTablet],
  },
  { serversWanted: 1 },
);

export const splitCompletes = lastRound(
  {
    id: 'split-completes',
    class: 'liveness',
    source: 'Bigtable §5.2',
    lecture: '09b-chubby-and-bigtable/notes.md#bigtable',
    rule: 'In the end, the split is acknowledged, and two servers execute requests for its two halves.',
    cause: [why.stalledTablet],
  },
  { serversWanted: 2 },
);
