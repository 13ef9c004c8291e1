/** The pictures of state: a timeline of tasks, the replicas of a chunk, and the layers of a tablet. */
import {
  type Box,
  conflictingOperations,
  type DetailedViolation,
  type DrawPicture,
  involves,
  legendOf,
  type NodeView,
  type Picture,
  type PictureRow,
  times,
  toMicros,
} from '#course';
import type { Entry, FileRecord, Manifest } from '../messages.ts';
import type { GfsTypes, JobTypes, TabletTypes } from './protocol.ts';
import { applyChange, type Files, isChange } from './rules/files.ts';
import { recordIn } from './rules/gfs.ts';

// How many periods, offsets and entries fit.
const PERIODS = 14;
const OFFSETS = 8;
const ENTRIES = 3;

const brief = (text: string) => (text.length > 10 ? `${text.slice(0, 9)}…` : text || "''");

const hasBox = (rows: readonly PictureRow[], fits: (box: Box) => unknown) => rows.some(({ boxes }) => boxes.some(fits));
const isDashed = ({ isTentative }: Box) => isTentative;

export function filesIn(nodes: readonly (NodeView<JobTypes> | NodeView<TabletTypes>)[]): Files {
  const files: Files = [];
  for (const { value } of nodes.find(({ role }) => role === 'fileSystem')?.outputs ?? [])
    if (isChange(value)) applyChange(files, value);
  return files;
}

/** An execution lasts until its result arrives, or else until the last sign of life before it was cancelled. */
export function executionsOf({ outputs, requests, sent, boot: current, isUp }: NodeView<JobTypes>, now: number) {
  const calls = outputs.flatMap(({ value, ...when }) => ('index' in value ? { ...when, ...value } : []));
  return calls.map(({ type, index, at, boot }, i) => {
    const next = calls[i + 1]?.at ?? Infinity;
    const result = requests.find((it) => it.boot === boot && it.at > at && it.at <= next);
    const isRunning = result === undefined && next === Infinity && boot === current && isUp;
    const lastSignOfLife = sent.findLast((it) => it.boot === boot && it.at < next)?.at ?? at;
    const end = result?.at ?? (isRunning ? now : lastSignOfLife);
    return { name: `${type[0]}${index}`, type, at, end, isRunning, isCancelled: !result && !isRunning };
  });
}

/** When the last message was sent or received, in µs. */
const nowIn = (nodes: readonly (NodeView<JobTypes> | NodeView<GfsTypes>)[]): number =>
  Math.max(...nodes.map(({ sent, received }) => Math.max(sent.at(-1)?.at ?? 0, received.at(-1)?.at ?? 0)));

/** The row of the coordinator or the file system. If there are many files, it keeps those that the violation names. */
function summaryOf(view: NodeView<JobTypes>, violation: DetailedViolation | undefined): PictureRow {
  const { node, role, outputs, options } = view;
  if (role === 'coordinator') return { node, summary: outputs.length > 0 ? 'finished' : '', boxes: [] };
  const files = filesIn([view]).flatMap(({ name }) => (name.startsWith(`${options.output}/`) ? name : []));
  const named = files.filter((it) => involves(violation, it));
  const many =
    named.length > 0 ? `${named.join(' ')} and ${files.length - named.length} more` : `${files.length} output files`;
  return { node, summary: files.length > ENTRIES ? many : files.join(' '), boxes: [] };
}

function boxOf({ name, type, isRunning, isCancelled }: ReturnType<typeof executionsOf>[number], column: number): Box {
  const colour = isCancelled ? 'bad' : type === 'map' ? 1 : 2;
  return { column, text: `${name}${isCancelled ? '×' : ''}`, colour, isTentative: isRunning };
}

const executionMarks = (rows: readonly PictureRow[]) => [
  hasBox(rows, isDashed) && 'Dashed: still running.',
  hasBox(rows, ({ text }) => text.includes('×')) && '×: cancelled.',
];

/** A model check has no clock, so only the order of the executions means anything. */
function sequence(nodes: readonly NodeView<JobTypes>[], violation: DetailedViolation | undefined): Picture {
  const rows = nodes.map((view) =>
    view.role === 'worker'
      ? { node: view.node, summary: '', boxes: executionsOf(view, 0).map(boxOf) }
      : summaryOf(view, violation),
  );
  return {
    legend: legendOf('The map and reduce executions of each worker, in order.', ...executionMarks(rows)),
    columns: times(Math.max(...rows.map(({ boxes }) => boxes.length)), () => ''),
    rows,
  };
}

function timeline(nodes: readonly NodeView<JobTypes>[], violation: DetailedViolation | undefined): Picture {
  const { period = 1 } = nodes.find(({ role }) => role === 'worker')?.options ?? {};
  const now = nowIn(nodes);
  const periodOf = (at: number) => Math.floor(at / 1000 / period);
  // Rounding the length down keeps equal executions equal, and ends a box before the next one starts.
  const stopOf = ({ at, end }: { at: number; end: number }) => periodOf(at) + Math.max(1, periodOf(end - at));
  const lastStop = Math.max(0, ...nodes.flatMap((it) => executionsOf(it, now).map(stopOf)));
  const first = Math.max(0, lastStop - PERIODS);
  const rowOf = (view: NodeView<JobTypes>): PictureRow => {
    const { node, role } = view;
    if (role !== 'worker') return summaryOf(view, violation);
    const boxes: Box[] = [];
    for (const execution of executionsOf(view, now).filter((it) => stopOf(it) > first)) {
      const column = Math.max(0, periodOf(execution.at) - first);
      const earlier = boxes.at(-1)?.column === column ? `${boxes.pop()?.text} ` : '';
      const box = boxOf(execution, column);
      boxes.push({ ...box, span: stopOf(execution) - first - column, text: earlier + box.text });
    }
    return { node, summary: '', boxes };
  };
  const rows = nodes.map(rowOf);
  const total = Math.max(lastStop, periodOf(now) + 1);
  const stop = Math.min(first + PERIODS, total);
  return {
    legend: legendOf(
      `Map and reduce executions, by period of ${period} ms. Starts and lengths are rounded down.`,
      stop - first < total && `Only periods ${first} to ${stop - 1} of ${total} are shown.`,
      stop < total && 'No execution starts later.',
      ...executionMarks(rows),
    ),
    // Headings of equal width keep the columns equal in a terminal.
    columns: times(stop - first, (i) => `${first + i}`.padEnd(2)),
    rows,
  };
}

/** A chunkserver's standing, according to the leases that the master has sent. False if it is an ordinary replica. */
export function standingOf(view: NodeView<GfsTypes>, nodes: readonly NodeView<GfsTypes>[]): string | false {
  const { node, status, options, isUp, received, boot } = view;
  const version = status?.version ?? 0;
  const leases = nodes.flatMap(({ sent }) =>
    sent.flatMap(({ to, at, message }) => ('secondaries' in message ? { to, at, ...message } : [])),
  );
  const now = nowIn(nodes);
  // Two leases may overlap, and then the picture must show both.
  const own = leases.filter((it) => it.to === node && it.version === version);
  const arrivalsOf = ({ at, sentAt }: (typeof own)[number]) =>
    received.filter(
      ({ message: it, ...when }) =>
        when.at >= at && it.type === 'lease' && it.version === version && it.sentAt === sentAt,
    );
  const running = own.filter(({ at }) => isUp && now - at <= toMicros(options.lease));
  const isPrimary = running.flatMap(arrivalsOf).some((it) => it.boot === boot);
  const isUnaware = running.length > 0 && running.flatMap(arrivalsOf).length === 0;
  const isStale = version < (leases.at(-1)?.version ?? 0);
  return (
    (isPrimary && 'primary') ||
    (isStale && 'stale') ||
    (isUnaware && 'lease not received') ||
    (own.some((it) => arrivalsOf(it).length > 0) && 'former primary')
  );
}

function replicas(nodes: readonly NodeView<GfsTypes>[], violation: DetailedViolation | undefined): Picture {
  const acknowledged = nodes.flatMap(({ outputs }) => outputs.flatMap(({ value }) => ('offset' in value ? value : [])));
  const length = Math.max(1, ...nodes.map(({ status }) => status?.records.length ?? 0));
  const { id, offset } = recordIn(violation);
  const named = offset ?? acknowledged.find((it) => it.id === id)?.offset ?? Infinity;
  const first = Math.min(named, Math.max(0, length - OFFSETS));
  const rows = nodes.map((view): PictureRow => {
    const { node, status } = view;
    if (status === null) return { node, summary: '', boxes: [] };
    const { version, records } = status;
    const state = standingOf(view, nodes);
    const boxes = records.slice(first, first + OFFSETS).map((record, column): Box => {
      const isAcknowledged = acknowledged.some((it) => it.id === record?.id && it.offset === first + column);
      const look = isAcknowledged ? ({ colour: 'good' } as const) : { isTentative: true };
      return { column, text: record === null ? '·' : brief(record.id), ...look };
    });
    const summary = version === 0 ? 'no replica' : `version ${version}${state ? `, ${state}` : ''}`;
    return {
      node,
      summary,
      boxes,
      ...(version > 0 && { colour: version }),
      isHighlighted: state === 'primary',
    };
  });
  return {
    legend: legendOf(
      'Records by offset.',
      hasBox(rows, isDashed) && 'Dashed: not acknowledged at this offset.',
      hasBox(rows, ({ text }) => text === '·') && 'A dot is padding.',
      rows.some((it) => it.isHighlighted) && 'Primary: it has a running lease for its version.',
      rows.some(({ summary }) => summary.endsWith('stale')) && 'Stale: a later version has had a lease.',
      length > OFFSETS && `${OFFSETS} of ${length} offsets are shown.`,
    ),
    columns: times(Math.max(1, Math.min(OFFSETS, length - first)), (i) => `${first + i}`),
    rows,
  };
}

/** If they do not all fit, it keeps the newest of those that the violation is about. */
export function showEntries(records: readonly FileRecord[], isNamed = (_entry: Entry) => false): string {
  const entries = records.filter((it): it is Entry => 'row' in it);
  const cellOf = (it: Entry) => brief(it.row) + (it.type === 'put' && isNamed(it) ? `.${brief(it.column)}` : '');
  const show = (it: Entry) => (it.type === 'put' ? `${cellOf(it)}=${brief(it.value)}` : `×${cellOf(it)}`);
  if (entries.length <= ENTRIES) return entries.map(show).join(' ') || 'empty';
  const named = entries
    .filter(isNamed)
    .sort((a, b) => a.seq - b.seq)
    .slice(1 - ENTRIES);
  return named.length > 0
    ? `${named.map(show).join(' ')} +${entries.length - named.length} more`
    : `${entries.length} entries`;
}

/** The kinds of violation of parts C and D have the row in their details, or an operation on it. */
function rowIn(violation: DetailedViolation | undefined): unknown {
  const operation = conflictingOperations.detailsOf(violation)?.second.input ?? violation?.details.operation;
  return Object(operation ?? violation?.details).row;
}

function layers(nodes: readonly NodeView<TabletTypes>[], violation: DetailedViolation | undefined): Picture {
  const namedRow = rowIn(violation);
  const isInNamedRow = ({ row }: Entry) => row === namedRow;
  const matters = ({ name, records }: Files[number]) =>
    Number(involves(violation, name) || records.some((it) => 'row' in it && isInNamedRow(it)));
  const files = filesIn(nodes);
  const manifests = files.flatMap(({ records }) => records.findLast((it): it is Manifest => 'redo' in it) ?? []);
  const hasEntries = files.filter(({ records }) => records.some((it) => 'row' in it));
  const allLogs = hasEntries.filter(({ isImmutable }) => !isImmutable);
  const logs = allLogs.slice(-2);
  const allTables = hasEntries.filter(({ isImmutable }) => isImmutable);
  const kept = allTables.toSorted((a, b) => matters(a) - matters(b)).slice(-4);
  const tables = allTables.filter((it) => kept.includes(it));
  const stored = [...logs, ...tables].map(({ name, records, isImmutable }, i): Box => {
    const redo = manifests.find(({ log }) => log === name)?.redo ?? 0;
    const isNamed = manifests.some((it) => [...it.tables, ...(it.split?.tables ?? [])].includes(name));
    const look = isImmutable ? { colour: 2, isTentative: !isNamed } : { colour: 1 };
    return { column: i + 1, text: showEntries(records.slice(redo), isInNamedRow), detail: name, ...look };
  });
  const rows = nodes.map(({ node, role, status, received, boot, isUp }): PictureRow => {
    if (role === 'fileSystem') return { node, summary: '', boxes: stored };
    const grant = received.findLast((it) => it.boot === boot && it.message.type === 'granted')?.message;
    if (!isUp || !status?.tablet || grant?.type !== 'granted') return { node, summary: '', boxes: [] };
    const { generation } = grant;
    const boxes = [{ column: 0, text: `${status.memtable} ${status.memtable === 1 ? 'entry' : 'entries'}` }];
    const summary = `${brief(status.tablet)}, generation ${generation}`;
    return { node, summary, boxes, colour: generation, isHighlighted: true };
  });
  const shows = (notation: RegExp) => stored.some(({ text }) => notation.test(text));
  const notes = [
    logs.length > 0 && 'Logs start at their redo point.',
    shows(/=/) && `A put is row=value${shows(/\.\S*=/) ? ' or row.column=value' : ''}.`,
    shows(/×/) && '×row is a deletion.',
    stored.some(isDashed) && 'Dashed: in no current manifest.',
    allLogs.length > logs.length && `${logs.length} of ${allLogs.length} logs are shown.`,
    allTables.length > tables.length && `${tables.length} of ${allTables.length} SSTables are shown.`,
  ];
  return {
    legend: stored.length === 0 ? 'No file has any entries.' : legendOf(...notes),
    columns: ['memtable', ...logs.map(() => 'log'), ...tables.map(() => 'SSTable')],
    rows,
  };
}

export const picture: DrawPicture = (nodes, violation) => {
  const has = (role: string) => nodes.some((it) => it.role === role);
  if (has('worker')) return (nodes.some(({ options }) => options.isModel) ? sequence : timeline)(nodes, violation);
  if (has('chunkserver')) return replicas(nodes, violation);
  return has('server') ? layers(nodes, violation) : undefined;
};
