/** The rules of parts C and D. They look at what clients are told, and at what is stored. */
import {
  type AnyProperty,
  causeOf,
  conflictingOperations,
  entry,
  type Fold,
  type Json,
  type LikelyCauses,
  linearizable,
  type Model,
  type NodeId,
  type Operation,
  own,
  type Ref,
  type Rule,
  showName,
  showValue,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Entry, FileRecord, Pair, TabletOutput, TabletRequest } from '../../messages.ts';
import * as why from '../causes/bigtable.ts';
import type { TabletTypes } from '../protocol.ts';
import { applyChange, type Files, isChange } from './files.ts';
import { showRow } from './names.ts';

const { property } = typed<TabletTypes>();

const guarantee = { class: 'safety', isGuarantee: true } as const;
const serving = { source: 'Bigtable §5.2, §5.3', lecture: '09b-chubby-and-bigtable/notes.md#bigtable' };
const compactions = { source: 'Bigtable §5.4', lecture: '09b-chubby-and-bigtable/notes.md#compactions' };
const splits = { source: 'Bigtable §5.2', lecture: '09b-chubby-and-bigtable/notes.md#bigtable' };

export type RowOperation = Extract<TabletRequest, { type: 'put' | 'delete' | 'get' }>;

const isAboutRow = (request: TabletRequest): request is RowOperation =>
  request.type !== 'compact' && request.type !== 'split';

const entriesIn = (records: readonly FileRecord[]): Entry[] => records.filter((it) => 'row' in it);

const sorted = (cells: readonly Pair[]): Pair[] => [...cells].sort(([a], [b]) => (a < b ? -1 : 1));
const showCell = (cell: Pair): string => cell.map(showName).join('=');

/**
 * One row, or only these columns of it. An operation's output is `ok`, `refused`, or the sorted cells that a `get`
 * returned.
 */
export function rowModel(columns?: readonly string[]): Model<readonly Pair[], RowOperation> {
  const visible = (cells: readonly Pair[]) => (columns ? cells.filter(([it]) => columns.includes(it)) : cells);
  function showCells(cells: readonly Pair[]): string {
    const absent = (columns ?? []).filter((column) => !cells.some(([it]) => it === column));
    const rest = visible(cells).length < cells.length ? ['…'] : [];
    return `{${[...visible(cells).map(showCell), ...absent.map((it) => `no ${showName(it)}`), ...rest].join(', ')}}`;
  }
  return {
    init: [],
    step(cells, input, output) {
      if (output === 'refused') return cells;
      if (input.type === 'get') {
        const returned = Array.isArray(output) ? visible(output) : output;
        return returned === undefined || JSON.stringify(returned) === JSON.stringify(cells) ? cells : undefined;
      }
      if (input.type === 'delete') return [];
      return visible(sorted([...cells.filter(([column]) => column !== input.column), [input.column, input.value]]));
    },
    reads: (input, output) => input.type === 'get' || output === 'refused',
    partition: ({ row }) => row,
    parts: {
      of: (input, output) => (input.type === 'put' ? [input.column] : cellsIn(output).map(([column]) => column)),
      only: rowModel,
    },
    describe(input, output) {
      const what = input.type === 'put' ? ` ${showCell([input.column, input.value])}` : '';
      const answer = Array.isArray(output) ? ` ${showCells(output)}` : output === 'refused' ? ' refused' : '';
      return `${input.type} ${showName(input.row)}${what}${answer}`;
    },
    describeState: showCells,
  };
}

/** Requests may overlap, so the checker needs a client for each. Reports show this name. */
const clientOf = (id: string): string => `request ${id}`;

/**
 * Judges a row whenever an answer could contradict its history, so that a run ends at the first wrong answer, and so
 * that model checks can use the rule.
 */
function linearizableRows(rule: Rule): AnyProperty {
  const whole = linearizable({
    ...rule,
    model: rowModel(),
    stepsMax: 20_000,
    invoke({ request }) {
      const input = request as TabletRequest;
      return isAboutRow(input) ? { client: clientOf(input.id), id: input.id, input } : undefined;
    },
    answer({ value }) {
      const output = value as TabletOutput;
      // The workloads give `compact` and `split` ids that start with their type.
      if (isChange(output) || /^(compact|split)/.test(output.id)) return undefined;
      const { id } = output;
      return { client: clientOf(id), id, output: output.type === 'row' ? sorted(output.cells) : output.type };
    },
  });
  if (whole.kind !== 'always') return whole;
  const byRow: typeof whole = {
    ...whole,
    atEnd: ({ ranOut }) => ranOut,
    goal: 'a get returns a value',
    exercised: ({ operations, ranOut }) =>
      !ranOut && operations.some(({ answer }) => cellsIn(answer?.output).length > 0),
    on: {
      ...whole.on,
      output(before, fact) {
        const state = whole.on.output?.(before, fact) ?? before;
        if (state instanceof Violation) return state;
        const { id, type } = fact.value as TabletOutput;
        const answered =
          type === 'ok' ? undefined : state.operations.findLast(({ client }) => client === clientOf(id))?.input;
        if (answered === undefined) return state;
        // Only the cells that a get returns, or the refusal of a write that somebody has read, can be wrong.
        const mayContradict = answered.type === 'get' ? type !== 'refused' : type === 'refused';
        if (!mayContradict) return state;
        const row = state.operations.filter(({ input }) => input.row === answered.row);
        const found = whole.atEnd?.({ ...state, operations: relevant(row) });
        if (found === undefined) return state;
        // A design that leaves many writes in flight can exhaust the search. That is not a bug, so other runs decide.
        return found instanceof Violation ? found : { ...state, ranOut: found };
      },
    },
  };
  return byRow;
}

const cellsIn = (output: Json | undefined): readonly Pair[] => (Array.isArray(output) ? output : []);

/** Each unanswered put doubles the search. Values are unique, so one that nobody has read may as well not happen. */
function relevant(operations: readonly Operation<RowOperation>[]): Operation<RowOperation>[] {
  const read = new Set(operations.flatMap(({ answer }) => cellsIn(answer?.output).map(([, value]) => value)));
  return operations.filter(({ input, answer }) => {
    if (answer !== undefined && answer.output !== 'refused') return true;
    return input.type === 'put' ? read.has(input.value) : input.type === 'delete' && answer === undefined;
  });
}

const rowCauses: LikelyCauses = [
  causeOf(conflictingOperations, (run: why.Run, { first, second }) => {
    const ids = [first, second].map(({ input }) => (input as RowOperation).id); // the model's inputs
    return why.wrongRow(run, ids);
  }),
  (run: why.Run) => why.wrongRow(run, []),
];

const rowsRule: Rule = {
  id: 'rows-linearizable',
  ...guarantee,
  ...serving,
  rule: 'The operations on a row are linearizable, across compactions, crashes and takeovers.',
  cause: rowCauses,
};

const splitRule: Rule = {
  id: 'split-linearizable',
  ...guarantee,
  ...splits,
  rule: 'The operations on a row stay linearizable while the tablet splits.',
  cause: rowCauses,
};

interface Moves {
  readonly history: Json;
  /** By value: the server that was asked to put it. */
  readonly writers: { [value: string]: NodeId };
  readonly hasMoved: boolean;
}

/** The same rule, but only a run in which a row moves to another server establishes it. */
function acrossServers(rows: AnyProperty): AnyProperty {
  if (rows.kind !== 'always') return rows;
  return property<Moves>({
    ...rows,
    goal: 'a get returns a value that another server has written',
    exercised: ({ history, hasMoved }) => hasMoved && rows.exercised(history),
    initial: (context) => ({ history: rows.initial({ ...context, options: {} }), writers: {}, hasMoved: false }),
    on: {
      request(state, fact) {
        if (fact.request.type === 'put') entry(state.writers, fact.request.value, fact.node);
        return { ...state, history: rows.on.request?.(state.history, fact) };
      },
      output(state, fact) {
        const history = rows.on.output?.(state.history, fact);
        if (history instanceof Violation) return history;
        const cells = fact.value.type === 'row' ? fact.value.cells : [];
        const hasMoved = state.hasMoved || cells.some(([, value]) => own(state.writers, value) !== fact.node);
        return { ...state, history, hasMoved };
      },
    },
    atEnd: ({ history }) => rows.atEnd?.(history),
  });
}

export const rowsLinearizable = acrossServers(linearizableRows(rowsRule));
export const splitLinearizable = acrossServers(linearizableRows(splitRule));

const acknowledgesEarly = violationKind(
  ({ node, id }: { node: NodeId; id: string }) =>
    `${node} acknowledges the put ${showName(id)}, but no file contains its value.`,
);

export const writesLogged = property<{ unstored: { [id: string]: string }; isExercised: boolean }>({
  id: 'writes-logged',
  class: 'safety',
  ...serving,
  kind: 'always',
  rule: 'A put is acknowledged only once the file system has it.',
  cause: [causeOf(acknowledgesEarly, why.earlyAcknowledgement)],
  goal: 'a put is stored',
  exercised: ({ isExercised }) => isExercised,
  initial: () => ({ unstored: {}, isExercised: false }),
  on: {
    request(state, { request }) {
      if (request.type === 'put') entry(state.unstored, request.id, request.value);
      return state;
    },
    output(state, { node, value, ref }) {
      if (value.type === 'ok' && own(state.unstored, value.id) !== undefined)
        return new Violation({ facts: [ref], subject: { kind: 'output' } }, acknowledgesEarly({ node, id: value.id }));
      if (value.type === 'refused') delete state.unstored[value.id];
      if (value.type !== 'appended' && value.type !== 'created') return state;
      for (const [id, put] of Object.entries(state.unstored)) {
        if (!entriesIn(value.records).some((it) => it.type === 'put' && it.value === put)) continue;
        delete state.unstored[id];
        state.isExercised = true;
      }
      return state;
    },
  },
});

interface Deletions {
  /**
   * The acknowledged puts, in order. `by`: the first acknowledged delete that began after it, and how many had ended.
   */
  readonly puts: { row: string; value: string; deleted?: { id: string; ref: Ref; nth: number } }[];
  /** Each unanswered request, with the numbers of acknowledged puts and deletes when it began. */
  readonly open: { [id: string]: { request: TabletRequest; puts: number; deletes: number } };
  deletes: number;
  isExercised: boolean;
}

/** A fold in which `judge` sees each answer, with the puts that were certainly deleted before its request began. */
const trackingDeletions = <S>(
  more: () => S,
  judge: (state: Deletions & S, fact: Answer, deleted: Deletions['puts']) => Violation | undefined,
  onChange: (state: S, change: Parameters<typeof applyChange>[1]) => void = () => {},
): Fold<Deletions & S, TabletTypes> => ({
  initial: () => ({ puts: [], open: {}, deletes: 0, isExercised: false, ...more() }),
  on: {
    request(state, { request }) {
      entry(state.open, request.id, { request, puts: state.puts.length, deletes: state.deletes });
      return state;
    },
    output(state, { node, value, ref }) {
      if (isChange(value)) onChange(state, value);
      const began = isChange(value) || value.type === 'refused' ? undefined : own(state.open, value.id);
      if (began === undefined) return state;
      const { request } = began;
      delete state.open[request.id];
      if (request.type === 'put') state.puts.push({ row: request.row, value: request.value });
      else if (request.type === 'delete') {
        const deleted = { id: request.id, ref, nth: ++state.deletes };
        for (const put of state.puts.slice(0, began.puts)) if (put.row === request.row) put.deleted ??= deleted;
      } else {
        const deleted = state.puts.filter((it) => it.deleted !== undefined && it.deleted.nth <= began.deletes);
        return judge(state, { node, request, output: value as TabletOutput, ref }, deleted) ?? state;
      }
      return state;
    },
  },
});

interface Answer {
  readonly node: NodeId;
  readonly request: TabletRequest;
  readonly output: TabletOutput;
  readonly ref: Ref;
}

/** `get` and `deletion` are the ids of the requests. */
const returnsDeleted = violationKind(
  ({ node, row, value, deletion }: { node: NodeId; row: string; value: string; get: string; deletion: string }) =>
    `${node} returns the value ${showValue(value)}, ` +
    `which the delete ${deletion} should have removed from ${showRow(row)}.`,
);

export const deletionsKept = property<Deletions>({
  id: 'deletions-kept',
  ...guarantee,
  ...compactions,
  kind: 'always',
  rule: 'A deleted value never returns.',
  cause: [causeOf(returnsDeleted, (run: why.Run, { get, deletion }) => why.wrongRow(run, [get, deletion]))],
  goal: 'a row is read after its values were deleted',
  exercised: ({ isExercised }) => isExercised,
  ...trackingDeletions(
    () => ({}),
    (state, { node, request, output, ref }, deleted) => {
      if (request.type !== 'get' || output.type !== 'row') return undefined;
      state.isExercised ||= deleted.some(({ row }) => row === request.row);
      const back = deleted.find(({ value }) => output.cells.some(([, it]) => it === value));
      if (back?.deleted === undefined) return undefined;
      const { row, value } = back;
      const subject = { kind: 'output', path: ['cells', output.cells.findIndex(([, it]) => it === value)] } as const;
      return new Violation(
        { facts: [back.deleted.ref, ref], subject },
        returnsDeleted({ node, row, value, get: request.id, deletion: back.deleted.id }),
      );
    },
  ),
});

/** `value`: the deleted one, or null for the deletion itself. */
const leavesGarbage = violationKind(
  ({ node, id, file, row, value }: { node: NodeId; id: string; file: string; row: string; value: string | null }) => {
    const garbage = value === null ? 'a deletion' : `the deleted value ${showValue(value)}`;
    return `When ${node} answers the request ${id}, ${showName(file)} still has ${garbage} of ${showRow(row)}.`;
  },
);

export const compactionPurges = property<Deletions & { files: Files }>({
  id: 'compaction-purges',
  class: 'result',
  ...compactions,
  kind: 'always',
  rule: 'After a major compaction, no SSTable contains a deletion or a deleted value.',
  cause: [causeOf(leavesGarbage, why.garbageLeft)],
  goal: 'a major compaction after a deletion leaves an SSTable',
  exercised: ({ isExercised }) => isExercised,
  ...trackingDeletions(
    (): { files: Files } => ({ files: [] }),
    (state, { node, request, ref }, deleted) => {
      if (request.type !== 'compact') return undefined;
      state.isExercised ||=
        deleted.length > 0 && state.files.some((it) => it.isImmutable && entriesIn(it.records).length > 0);
      const isGarbage = (it: Entry) => it.type === 'delete' || deleted.some(({ value }) => value === it.value);
      const table = state.files.find(({ isImmutable, records }) => isImmutable && entriesIn(records).some(isGarbage));
      const garbage = table && entriesIn(table.records).find(isGarbage);
      if (table === undefined || garbage === undefined) return undefined;
      const value = garbage.type === 'delete' ? null : garbage.value;
      return new Violation(
        { facts: [ref], subject: { kind: 'output' } },
        leavesGarbage({ node, id: request.id, file: table.name, row: garbage.row, value }),
      );
    },
    ({ files }, change) => applyChange(files, change),
  ),
});
