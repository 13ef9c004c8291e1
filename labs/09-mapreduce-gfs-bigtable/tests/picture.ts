/** The pictures of state: a timeline of tasks, the replicas of a chunk, and the layers of a tablet. */
import {
  type Box,
  type DrawPicture,
  mentions,
  type NodeView,
  type Picture,
  type PictureRow,
  showName,
  times,
  toMicros,
} from '#course';
import type { Entry, FileRecord, Manifest } from '../messages.ts';
import { applyChange, type Files, isChange } from './rules/files.ts';
import type { GfsTypes, JobTypes, TabletTypes } from './rules/protocols.ts';
import { showRecord, showRow } from './rules/words.ts';

// How many periods, offsets and entries fit.
const PERIODS = 14;
const OFFSETS = 8;
const ENTRIES = 3;

const brief = (text: string) => (text.length > 10 ? `${text.slice(0, 9)}…` : text || "''");

function filesIn(nodes: readonly (NodeView<JobTypes> | NodeView<TabletTypes>)[]): Files {
  const files: Files = [];
  for (const { value } of nodes.find(({ role }) => role === 'fileSystem')?.outputs ?? [])
    if (isChange(value)) applyChange(files, value);
  return files;
}

/** An execution lasts until its result arrives, or else until the last sign of life before it was cancelled. */
function executionsOf({ outputs, requests, sent, boot: current, isUp }: NodeView<JobTypes>, now: number) {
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
function summaryOf(view: NodeView<JobTypes>, violation: string): PictureRow {
  const { node, role, outputs, options } = view;
  if (role === 'coordinator') return { node, summary: outputs.length > 0 ? 'finished' : '', boxes: [] };
  const files = filesIn([view]).flatMap(({ name }) => (name.startsWith(`${options.output}/`) ? name : []));
  const named = files.filter((it) => mentions(violation, it));
  const many =
    named.length > 0 ? `${named.join(' ')} and ${files.length - named.length} more` : `${files.length} output files`;
  return { node, summary: files.length > ENTRIES ? many : files.join(' '), boxes: [] };
}

function boxOf({ name, type, isRunning, isCancelled }: ReturnType<typeof executionsOf>[number], column: number): Box {
  const colour = isCancelled ? 'bad' : type === 'map' ? 1 : 2;
  return { column, text: `${name}${isCancelled ? ' ×' : ''}`, colour, isTentative: isRunning };
}

/** A model check has no clock, so only the order of the executions means anything. */
function sequence(nodes: readonly NodeView<JobTypes>[], violation: string): Picture {
  const rows = nodes.map((view) =>
    view.role === 'worker'
      ? { node: view.node, summary: '', boxes: executionsOf(view, 0).map(boxOf) }
      : summaryOf(view, violation),
  );
  return {
    legend: 'The map and reduce executions of each worker, in order. Dashed: still running. ×: cancelled.',
    columns: times(Math.max(...rows.map(({ boxes }) => boxes.length)), () => ''),
    rows,
  };
}

function timeline(nodes: readonly NodeView<JobTypes>[], violation: string): Picture {
  const { period = 1 } = nodes.find(({ role }) => role === 'worker')?.options ?? {};
  const now = nowIn(nodes);
  const periodOf = (at: number) => Math.floor(at / 1000 / period);
  const lastWork = Math.max(0, ...nodes.flatMap((it) => executionsOf(it, now).map(({ end }) => periodOf(end))));
  const first = Math.max(0, lastWork - PERIODS + 1);
  const rowOf = (view: NodeView<JobTypes>): PictureRow => {
    const { node, role } = view;
    if (role !== 'worker') return summaryOf(view, violation);
    const executions = executionsOf(view, now).filter(({ end }) => periodOf(end) >= first);
    const boxes: Box[] = [];
    for (const [i, execution] of executions.entries()) {
      const { at, end } = execution;
      const column = Math.max(0, periodOf(at) - first);
      const last = Math.min(periodOf(end), periodOf(executions[i + 1]?.at ?? Infinity) - 1) - first;
      const earlier = boxes.at(-1)?.column === column ? `${boxes.pop()?.text} ` : '';
      const box = boxOf(execution, column);
      boxes.push({ ...box, span: Math.max(1, last - column + 1), text: earlier + box.text });
    }
    return { node, summary: '', boxes };
  };
  return {
    legend: 'Map and reduce executions, by period. Dashed: still running. ×: cancelled.',
    columns: times(PERIODS, (i) => `${first + i}`),
    rows: nodes.map(rowOf),
  };
}

function replicas(nodes: readonly NodeView<GfsTypes>[], violation: string): Picture {
  const leases = nodes.flatMap(({ sent }) =>
    sent.flatMap(({ to, at, message }) => ('secondaries' in message ? { to, at, ...message } : [])),
  );
  const now = nowIn(nodes);
  const acknowledged = nodes.flatMap(({ outputs }) => outputs.flatMap(({ value }) => ('offset' in value ? value : [])));
  const length = Math.max(1, ...nodes.map(({ status }) => status?.records.length ?? 0));
  const named = Number(
    /at offset (\d+)/.exec(violation)?.[1] ??
      acknowledged.find(({ id }) => violation.includes(showRecord(id)))?.offset ??
      Infinity,
  );
  const first = Math.min(named, Math.max(0, length - OFFSETS));
  const rows = nodes.map(({ node, status, options, isUp }): PictureRow => {
    if (status === null) return { node, summary: '', boxes: [] };
    const { version, records } = status;
    // Two leases may overlap, and then the picture must show both.
    const lease = leases.findLast((it) => it.to === node && it.version === version);
    const isPrimary = lease !== undefined && isUp && now - lease.at <= toMicros(options.lease);
    const isStale = version < (leases.at(-1)?.version ?? 0);
    const state = isPrimary ? ', primary' : isStale ? ', stale' : lease ? ', former primary' : '';
    const boxes = records.slice(first, first + OFFSETS).map((record, column): Box => {
      const isAcknowledged = acknowledged.some((it) => it.id === record?.id && it.offset === first + column);
      const look = isAcknowledged ? ({ colour: 'good' } as const) : { isTentative: true };
      return { column, text: record === null ? '·' : brief(record.id), ...look };
    });
    const summary = version === 0 ? 'no replica' : `version ${version}${state}`;
    return {
      node,
      summary,
      boxes,
      ...(version > 0 && { badge: `${version}`, colour: version }),
      isHighlighted: isPrimary,
    };
  });
  return {
    legend:
      'Records by offset. Dashed: not acknowledged at this offset. A dot is padding.' +
      (length > OFFSETS ? ` ${OFFSETS} of ${length} offsets are shown.` : ''),
    columns: times(Math.max(1, Math.min(OFFSETS, length - first)), (i) => `${first + i}`),
    rows,
  };
}

/** If they do not all fit, it keeps the newest of those that the violation is about. */
function showEntries(records: readonly FileRecord[], isNamed: (entry: Entry) => boolean): string {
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

function layers(nodes: readonly NodeView<TabletTypes>[], violation: string): Picture {
  const isInNamedRow = ({ row }: Entry) =>
    violation.includes(`\`get ${showName(row)} `) || violation.includes(showRow(row));
  const matters = ({ name, records }: Files[number]) =>
    Number(mentions(violation, name) || records.some((it) => 'row' in it && isInNamedRow(it)));
  const files = filesIn(nodes);
  const manifests = files.flatMap(({ records }) => records.findLast((it): it is Manifest => 'redo' in it) ?? []);
  const hasEntries = files.filter(({ records }) => records.some((it) => 'row' in it));
  const logs = hasEntries.filter(({ isImmutable }) => !isImmutable).slice(-2);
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
    return { node, summary, boxes, badge: `${generation}`, colour: generation, isHighlighted: true };
  });
  const notes = [
    'Logs start at their redo point. A put is row=value or row.column=value, and ×row is a deletion.',
    stored.some(({ isTentative }) => isTentative) && 'Dashed: in no current manifest.',
    allTables.length > tables.length && `${tables.length} of ${allTables.length} SSTables are shown.`,
  ];
  return {
    legend: stored.length === 0 ? 'No file has any entries.' : notes.filter(Boolean).join(' '),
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
