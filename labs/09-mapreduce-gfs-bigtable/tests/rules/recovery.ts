/** The rules of parts C and D about what recovery costs, and that it ends. */
import { type NodeId, Overdue, optionsAt, type Ref, type Rule, typed, Violation } from '#course';
import * as why from '../causes/bigtable.ts';
import type { TabletTypes } from '../protocol.ts';
import { applyChange, type Files, isChange } from './files.ts';
import { showOperation } from './names.ts';

const { cause, property } = typed<TabletTypes>();

interface Replay {
  readonly most: number;
  readonly logs: string[];
  /** The last server to put up a fence, while it recovers: how many entries it has read from each log. */
  recovery: { readonly node: NodeId; readonly ref: Ref; read: [string, number][] } | null;
  generation: number;
  isExercised: boolean;
}

export const replayBounded = property<Replay>({
  id: 'replay-bounded',
  class: 'result',
  kind: 'atMost',
  source: 'Bigtable §5.3, §5.4',
  lecture: '09b-chubby-and-bigtable/notes.md#compactions',
  rule: 'A recovery reads at most three memtables’ worth of log entries.',
  cause: [cause({ text: why.longReplay })],
  goal: 'a server recovers a tablet that has a log',
  exercised: ({ isExercised }) => isExercised,
  initial: (context) => ({
    most: 3 * optionsAt(context, 't1').memtableSize,
    logs: [],
    recovery: null,
    generation: 0,
    isExercised: false,
  }),
  on: {
    crash: (state, { node }) => (node === state.recovery?.node ? { ...state, recovery: null } : state),
    deliver(state, { from, message, ref }) {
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
      return new Violation({ facts: [recovery.ref, ref] }, because);
    },
  },
});

export const tablesBounded = property<{ readonly most: number; readonly files: Files; last: Ref }>({
  id: 'tables-bounded',
  class: 'cost',
  kind: 'atMost',
  source: 'Bigtable §5.4',
  lecture: '09b-chubby-and-bigtable/notes.md#compactions',
  rule: 'Without faults, an idle tablet has at most `tablesMax` SSTables.',
  cause: [cause({ text: why.surplusTables })],
  goal: 'an SSTable is created',
  exercised: ({ files }) => files.some(({ isImmutable }) => isImmutable),
  initial: (context) => ({ most: optionsAt(context, 't1').tablesMax, files: [], last: 0 }),
  on: {
    output(state, { value, ref }) {
      if (!isChange(value)) return state;
      applyChange(state.files, value);
      return { ...state, last: ref };
    },
  },
  atEnd({ most, files, last }) {
    const { length } = files.filter(({ isImmutable, records }) => isImmutable && records.some((it) => 'row' in it));
    return length > most
      ? new Violation({ facts: [last] }, `There are ${length} SSTables, but the limit is ${most}.`)
      : undefined;
  },
});

/** After healing, the workload repeats each request until it succeeds. The id `…-last3` is an attempt at step 3. */
export function lastStepOf(id: string): number | undefined {
  const step = /last(\d+)/.exec(id)?.[1];
  return step === undefined ? undefined : Number(step);
}

interface Service {
  step: number;
  /** That step's first request, until one of its attempts succeeds. */
  open: { readonly what: string; readonly ref: Ref } | null;
  /** Who answered the `get`s of these steps. */
  readonly readers: NodeId[];
}

const lastRound = (rule: Rule, { serversWanted }: { serversWanted: number }) =>
  property<Service>({
    ...rule,
    kind: 'eventually',
    initial: () => ({ step: -1, open: null, readers: [] }),
    on: {
      request(state, { request, ref }) {
        const step = lastStepOf(request.id) ?? -1;
        return step > state.step ? { ...state, step, open: { what: showOperation(request), ref } } : state;
      },
      output(state, { node, value }) {
        if (isChange(value) || value.type === 'refused' || lastStepOf(value.id) !== state.step) return state;
        if (value.type === 'row' && !state.readers.includes(node)) state.readers.push(node);
        return { ...state, open: null };
      },
    },
    missing({ open, readers }) {
      if (open !== null) {
        const because = `The client kept asking, but no server executed its ${open.what}.`;
        return new Overdue({ nodes: [], must: `execute the ${open.what}`, since: open.ref }, because);
      }
      if (readers.length >= serversWanted) return undefined;
      const because = `After the split, ${readers[0]} alone answered the gets for both halves.`;
      return new Overdue({ nodes: [], must: 'take over the second tablet', since: 'last-fault' }, because);
    },
  });

export const tabletAvailable = lastRound(
  {
    id: 'tablet-available',
    class: 'liveness',
    source: 'Bigtable §5.2',
    lecture: '09b-chubby-and-bigtable/notes.md#bigtable',
    rule: 'In the end, some server has the tablet and executes requests.',
    cause: [cause({ text: why.stalledTablet })],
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
    cause: [cause({ text: why.stalledTablet })],
  },
  { serversWanted: 2 },
);
