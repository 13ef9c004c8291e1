/** The pictures of state: events along logical time, request queues, vectors with deliveries, and clock readings. */
import {
  type Box,
  type DetailedViolation,
  type DrawPicture,
  involves,
  type NodeId,
  type NodeView,
  type Picture,
  withDashes,
} from '#course';
import type { Stamped } from '../messages.ts';
import {
  type AnyPartTypes,
  type ClockTypes,
  isPlayed,
  type MutexTypes,
  type PhysicalTypes,
  type VectorTypes,
} from './protocol.ts';
import { ordinal } from './rules/events.ts';
import { round } from './rules/rounding.ts';

const COLUMNS_MAX = 8;

export const picture: DrawPicture<AnyPartTypes> = (nodes, violation) => {
  const status = nodes.find((it) => it.status !== null)?.status;
  if (status === undefined || status === null) return undefined;
  // All processes of a world follow one protocol, which their options or the shape of a status identify.
  const views: readonly unknown[] = nodes;
  if (nodes.some(({ options }) => options.tau !== undefined))
    return readings(views as NodeView<PhysicalTypes>[], violation);
  if ('queue' in status) return queues(views as NodeView<MutexTypes>[], violation);
  if (Array.isArray(status.time)) return vectors(views as NodeView<VectorTypes>[], violation);
  return events(views as NodeView<ClockTypes>[], violation);
};

/** The wanted numbers, and as many of the largest others as there is room for, in ascending order. */
function kept(all: readonly number[], wanted: readonly number[], room: number): number[] {
  const descending = (numbers: readonly number[]) => numbers.toSorted((a, b) => b - a);
  return [...new Set([...descending(wanted), ...descending(all)])].slice(0, room).sort((a, b) => a - b);
}

/** A sentence for the legend of a report whose picture has too little room, or ''. */
const omission = (violation: DetailedViolation | undefined, shown: number, all: number, what: string): string =>
  violation !== undefined && shown < all ? ` Only ${shown} of ${all} ${what} are shown.` : '';

function events(nodes: readonly NodeView<ClockTypes>[], violation: DetailedViolation | undefined): Picture {
  const outputs = nodes.map((view) => view.outputs.map(({ value }) => value));
  const all = outputs.flat();
  const named = all.filter(({ id }) => involves(violation, id));
  const stamps = kept(
    all.map(({ stamp }) => stamp),
    named.map(({ stamp }) => stamp),
    COLUMNS_MAX,
  );
  const senderOf = (id: string) => outputs.findIndex((own) => own.some((it) => it.kind === 'send' && it.id === id));
  return {
    legend:
      'Each event is drawn under its stamp. A send and its receive have the same id.' +
      omission(violation, stamps.length, new Set(all.map(({ stamp }) => stamp)).size, 'stamps'),
    columns: stamps.map(String),
    rows: nodes.map(({ node, status }, index) => ({
      node,
      summary: `clock ${status?.time ?? 0}`,
      colour: index + 1,
      boxes: stamps.flatMap((stamp, column): Box[] => {
        const [event, ...others] = outputs[index]?.filter((it) => it.stamp === stamp) ?? [];
        if (event === undefined) return [];
        const { id, kind } = event;
        if (others.length > 0)
          return [
            { column, text: `${id}, ${others.at(-1)?.id}`, detail: `${others.length + 1} events`, colour: 'bad' },
          ];
        const sender = senderOf(id);
        return [{ column, text: id, detail: kind, ...(sender >= 0 && { colour: sender + 1 }) }];
      }),
    })),
  };
}

/** Compares by ⇒. `ids`: all processes, in the order that breaks ties. */
export const totalOrder = (ids: readonly NodeId[]) => (a: Stamped, b: Stamped) =>
  a.time - b.time || ids.indexOf(a.process) - ids.indexOf(b.process);

function queues(nodes: readonly NodeView<MutexTypes>[], violation: DetailedViolation | undefined): Picture {
  const ids = nodes.map(({ node }) => node);
  const room = Math.min(ids.length, COLUMNS_MAX);
  const senders = 2 * ids.length <= COLUMNS_MAX ? ids : ids.filter((id) => involves(violation, id)).slice(0, 2);
  return withDashes('a process’s own request, unless it is holding', violation, {
    legend:
      'Each process’s clock, state and queue, all according to its status. This picture sorts the queue by ⇒.' +
      (senders.length > 0 ? ' A "from" column shows the largest time received from that process.' : ''),
    columns: [...ids.slice(0, room).map((_, i) => (i === 0 ? 'queue' : '')), ...senders.map((id) => `from ${id}`)],
    rows: nodes.map(({ node, status, received }, index) => {
      const { time = 0, holding = false, requested = null, queue = [] } = status ?? {};
      const requests = queue
        .toSorted(totalOrder(ids))
        .slice(0, room)
        .map(({ process, time }, column) => ({
          column,
          text: process,
          detail: `T = ${time}`,
          colour: ids.indexOf(process) + 1,
          isTentative: process === node && !holding,
        }));
      const heard = senders.flatMap((sender, i) => {
        const times = received.filter(({ from }) => from === sender).map(({ message }) => message.time);
        return times.length === 0 ? [] : [{ column: room + i, text: `${Math.max(...times)}` }];
      });
      return {
        node,
        summary: `clock ${time}, ${holding ? 'holding' : requested === null ? 'idle' : 'waiting'}`,
        colour: index + 1,
        isHighlighted: holding,
        boxes: [...requests, ...heard],
      };
    }),
  });
}

type Item = Omit<Box, 'column'>;

/** Lays out `count` positions of some lists from column `first` on: the wanted ones, and then the last. */
function newest(lists: readonly (readonly Item[])[], wanted: number[], count: number, first: number) {
  const longest = Math.max(...lists.map(({ length }) => length));
  const indices = kept([...Array(longest).keys()], wanted, count);
  return {
    longest,
    numbers: indices.map((index) => index + 1),
    boxes: lists.map((list) =>
      indices.flatMap((index, i): Box[] => (list[index] ? [{ ...list[index], column: first + i }] : [])),
    ),
  };
}

export function broadcastsAt({ options, outputs, received }: NodeView<VectorTypes>, ids: readonly NodeId[]): Item[] {
  if (isPlayed(options)) return []; // it takes no part in broadcasts
  const item = (id: string, origin: NodeId) => ({
    text: id,
    detail: `from ${origin}`,
    colour: ids.indexOf(origin) + 1,
  });
  const delivered = outputs.flatMap(({ value }) => (value.type === 'deliver' ? [item(value.id, value.origin)] : []));
  const done = new Set(delivered.map(({ text }) => text));
  const held = received.filter(({ message }) => message.type === 'broadcast' && !done.has(message.id));
  return [...delivered, ...held.map(({ from, message }) => ({ ...item(message.id, from), isTentative: true }))];
}

function vectors(nodes: readonly NodeView<VectorTypes>[], violation: DetailedViolation | undefined): Picture {
  const ids = nodes.map(({ node }) => node);
  const lists = nodes.map((view) => broadcastsAt(view, ids));
  // Keep the broadcasts that the violation involves, at the processes that it involves.
  const named = lists.filter((_, index) => involves(violation, ids[index] ?? ''));
  const wanted = named.flatMap((list) => list.flatMap(({ text }, i) => (involves(violation, text) ? i : [])));
  const { longest, numbers, boxes } = newest(lists, wanted, Math.max(2, COLUMNS_MAX - ids.length), ids.length);
  const deliveries = numbers.length > 0 ? ', then the broadcasts in the order in which the process delivered them' : '';
  return withDashes('arrived, but not delivered', violation, {
    legend: `Each vector clock${deliveries}.${omission(violation, numbers.length, longest, 'positions')}`,
    columns: [...ids, ...numbers.map(ordinal)],
    rows: nodes.map(({ node, status }, index) => {
      const held = lists[index]?.filter((it) => it.isTentative).length ?? 0;
      const counts = (status?.time ?? []).slice(0, ids.length).map((count, column) => ({ column, text: `${count}` }));
      return {
        node,
        summary: held > 0 ? `${held} undelivered` : `${lists[index]?.length} delivered`,
        colour: index + 1,
        boxes: [...counts, ...(boxes[index] ?? [])],
      };
    }),
  });
}

/** Shows readings rather than statuses, which date from different moments and so cannot be compared. */
function readings(nodes: readonly NodeView<PhysicalTypes>[], violation: DetailedViolation | undefined): Picture {
  const lists = nodes.map(({ outputs }) =>
    outputs.map(({ value: { time } }, i): Item => {
      const text = violation === undefined ? time.toFixed(0) : `${round(time)}`; // as in the sentence
      const previous = outputs[i - 1]?.value.time;
      if (previous === undefined) return { text };
      const change = Math.abs(time - previous).toFixed(1);
      return time < previous ? { text, detail: `−${change}`, colour: 'bad' } : { text, detail: `+${change}` };
    }),
  );
  const named = nodes.filter(({ node }) => involves(violation, node));
  const wanted = named.flatMap(({ outputs }) => [...outputs.keys()].slice(-2));
  const { longest, numbers, boxes } = newest(lists, wanted, violation === undefined ? 6 : 4, 0);
  const hasChanges = boxes.flat().some(({ detail }) => detail !== undefined);
  return {
    legend:
      `The readings of each clock in ms${hasChanges ? ', each with the change since the previous one' : ''}.` +
      omission(violation, numbers.length, longest, 'readings'),
    columns: numbers.map((n) => `read ${n}`),
    rows: nodes.map(({ node, options }, index) => ({
      node,
      summary:
        options.neighbours.length === 1
          ? `sends to ${options.neighbours[0]}`
          : `${options.neighbours.length} neighbours`,
      colour: index + 1,
      boxes: boxes[index] ?? [],
    })),
  };
}
