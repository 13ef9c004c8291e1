/** The pictures of state: events along logical time, request queues, vectors with deliveries, and clock readings. */
import type { Box, DrawPicture, NodeId, NodeView, Picture } from '#course';
import type { AnyPartTypes, ClockTypes, MutexTypes, PhysicalTypes, VectorTypes } from './rules/protocols.ts';

const COLUMNS_MAX = 8;

export const picture: DrawPicture<AnyPartTypes> = (nodes) => {
  const status = nodes.find((it) => it.status !== null)?.status;
  if (status === undefined || status === null) return undefined;
  // All processes of a world follow one protocol, which their options or the shape of a status identify.
  const views: readonly unknown[] = nodes;
  if (nodes.some(({ options }) => options.tau !== undefined)) return readings(views as NodeView<PhysicalTypes>[]);
  if ('queue' in status) return queues(views as NodeView<MutexTypes>[]);
  if (Array.isArray(status.time)) return vectors(views as NodeView<VectorTypes>[]);
  return events(views as NodeView<ClockTypes>[]);
};

const badgeOf = (time: number): string => (time < 1000 ? `${time}` : '…');

function events(nodes: readonly NodeView<ClockTypes>[]): Picture {
  const outputs = nodes.map((view) => view.outputs.map(({ value }) => value));
  const stamps = [...new Set(outputs.flat().map(({ stamp }) => stamp))].sort((a, b) => a - b).slice(-COLUMNS_MAX);
  const senderOf = (id: string) => outputs.findIndex((own) => own.some((it) => it.kind === 'send' && it.id === id));
  return {
    legend: 'Each event is drawn under its stamp. A send and its receive have the colour of the sender.',
    columns: stamps.map(String),
    rows: nodes.map(({ node, status }, place) => ({
      node,
      summary: `clock ${status?.time ?? 0}`,
      badge: badgeOf(status?.time ?? 0),
      colour: place + 1,
      boxes: stamps.flatMap((stamp, column): Box[] => {
        const [event, ...others] = outputs[place]?.filter((it) => it.stamp === stamp) ?? [];
        if (event === undefined) return [];
        if (others.length > 0) return [{ column, text: `${others.length + 1}`, detail: 'events', colour: 'bad' }];
        const { id, kind } = event;
        const sender = senderOf(id);
        return [{ column, text: id, detail: kind, ...(sender >= 0 && { colour: sender + 1 }) }];
      }),
    })),
  };
}

function queues(nodes: readonly NodeView<MutexTypes>[]): Picture {
  const ids = nodes.map(({ node }) => node);
  const places = Math.min(ids.length, COLUMNS_MAX);
  const senders = 2 * ids.length <= COLUMNS_MAX ? ids : [];
  return {
    legend:
      'Each queue in the order ⇒, with its own request dashed until granted' +
      (senders.length > 0 ? '; then the latest time received from each process.' : '.'),
    columns: [...ids.slice(0, places).map((_, i) => (i === 0 ? 'queue' : '')), ...senders.map((id) => `from ${id}`)],
    rows: nodes.map(({ node, status, received }, place) => {
      const { time = 0, holding = false, requested = null, queue = [] } = status ?? {};
      const requests = queue
        .toSorted((a, b) => a.time - b.time || ids.indexOf(a.process) - ids.indexOf(b.process))
        .slice(0, places)
        .map(({ process, time }, column) => ({
          column,
          text: process,
          detail: `T = ${time}`,
          colour: ids.indexOf(process) + 1,
          isTentative: process === node && !holding,
        }));
      const heard = senders.flatMap((sender, i) => {
        const times = received.filter(({ from }) => from === sender).map(({ message }) => message.time);
        return times.length === 0 ? [] : [{ column: places + i, text: `${Math.max(...times)}` }];
      });
      return {
        node,
        summary: `clock ${time}, ${holding ? 'holding' : requested === null ? 'idle' : 'waiting'}`,
        badge: badgeOf(time),
        colour: place + 1,
        isHighlighted: holding,
        boxes: [...requests, ...heard],
      };
    }),
  };
}

type Item = Omit<Box, 'column'>;

/** Lays out the last `count` positions of some lists, from column `first` on. Equal positions share a column. */
function newest(lists: readonly (readonly Item[])[], count: number, first: number, heading: string) {
  const longest = Math.max(...lists.map(({ length }) => length));
  const skipped = Math.max(0, longest - count);
  return {
    columns: Array.from({ length: longest - skipped }, (_, i) => `${heading} ${skipped + i + 1}`),
    boxes: lists.map((list) => list.slice(skipped).map((item, i): Box => ({ ...item, column: first + i }))),
  };
}

function broadcastsAt({ outputs, received }: NodeView<VectorTypes>, ids: readonly NodeId[]): Item[] {
  const item = (id: string, origin: NodeId) => ({ text: id, detail: origin, colour: ids.indexOf(origin) + 1 });
  const delivered = outputs.flatMap(({ value }) => (value.type === 'deliver' ? [item(value.id, value.origin)] : []));
  const done = new Set(delivered.map(({ text }) => text));
  const held = received.filter(({ message }) => message.type === 'broadcast' && !done.has(message.id));
  return [...delivered, ...held.map(({ from, message }) => ({ ...item(message.id, from), isTentative: true }))];
}

function vectors(nodes: readonly NodeView<VectorTypes>[]): Picture {
  const ids = nodes.map(({ node }) => node);
  const lists = nodes.map((view) => broadcastsAt(view, ids));
  const { columns, boxes } = newest(lists, Math.max(2, COLUMNS_MAX - ids.length), ids.length, 'no.');
  return {
    legend: 'Each vector clock, then the broadcasts in the order of delivery. Dashed: held back.',
    columns: [...ids, ...columns],
    rows: nodes.map(({ node, status }, place) => {
      const held = lists[place]?.filter((it) => it.isTentative).length ?? 0;
      const counts = (status?.time ?? []).slice(0, ids.length).map((count, column) => ({ column, text: `${count}` }));
      return {
        node,
        summary: held > 0 ? `${held} held back` : `${lists[place]?.length} delivered`,
        colour: place + 1,
        boxes: [...counts, ...(boxes[place] ?? [])],
      };
    }),
  };
}

/** Shows readings rather than statuses, which date from different moments and so cannot be compared. */
function readings(nodes: readonly NodeView<PhysicalTypes>[]): Picture {
  const lists = nodes.map(({ outputs }) =>
    outputs.map(({ value: { time } }, i): Item => {
      const text = time.toFixed(0);
      const previous = outputs[i - 1]?.value.time;
      if (previous === undefined) return { text };
      const step = Math.abs(time - previous).toFixed(1);
      return time < previous ? { text, detail: `−${step}`, colour: 'bad' } : { text, detail: `+${step}` };
    }),
  );
  const { columns, boxes } = newest(lists, 6, 0, 'read');
  return {
    legend: 'The readings of each clock in ms, and how far it advanced since the previous one.',
    columns,
    rows: nodes.map(({ node, options }, place) => ({
      node,
      summary:
        options.neighbours.length === 1
          ? `sends to ${options.neighbours[0]}`
          : `${options.neighbours.length} neighbours`,
      colour: place + 1,
      boxes: boxes[place] ?? [],
    })),
  };
}
