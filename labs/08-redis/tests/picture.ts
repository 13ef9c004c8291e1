/** The picture of state: each server's position, data and lost writes, and what sentinels and cluster nodes believe. */
import { type Box, type DetailedViolation, type DrawPicture, legendOf, type NodeView, type PictureRow } from '#course';
import type { SentinelStatus } from '../messages.ts';
import type { ClusterTypes, RedisTypes } from './index.ts';

type Server = ReturnType<typeof serverOf>;
type BoxOf = (server: Server) => Omit<Box, 'column'> | false | undefined;
type Column = readonly [heading: string, boxOf: BoxOf];

const KEYS_MAX = 3;
const brief = (text: string) => (text.length > 9 ? `${text.slice(0, 4)}…${text.slice(-4)}` : text || "''");
/** A history keeps its colour. The weights tell similar IDs apart, such as a#2 and b#1. */
const colourOf = (id: string) => [...brief(id)].reduce((sum, it, i) => sum + it.charCodeAt(0) * (i ? i + 2 : 1), 3);
const alarm = (items: readonly string[], { max }: { max: number }) => {
  const more = items.length > max ? ` +${items.length - max}` : '';
  return items.length > 0 && ({ text: items.slice(0, max).join(' ') + more, colour: 'bad' } as const);
};

/** `written`: the last value that it has acknowledged for each key. */
function serverOf({ node, options, status, requests, outputs, received }: NodeView<ClusterTypes>) {
  const oks = new Set(outputs.flatMap(({ value }) => (value.type === 'ok' ? value.id : [])));
  const written = new Map<string, string>();
  for (const { request: it } of requests) if (it.type === 'set' && oks.has(it.id)) written.set(it.key, it.value);
  const shard = options.shards?.findIndex((it) => it.includes(node));
  return { ...status, node, shard, received, written, data: new Map(status?.data) };
}

const hasReceived = ({ received }: Server, key: string, value: string) =>
  received.some(({ message }) =>
    'entries' in message
      ? message.entries.some((it) => it.type === 'set' && it.key === key && it.value === value)
      : 'data' in message && message.data.some((it) => it[0] === key && it[1] === value),
  );

/** A write is not lost if its key has moved to another shard, or if another master received it and overwrote it. */
const lostBy = ({ node, shard, data, written }: Server, all: readonly Server[]) =>
  [...written].filter(([key, value]) => {
    const overwrote = (it: Server) => it.node !== node && it.written.has(key) && hasReceived(it, key, value);
    const explains = (it: Server) => (it.shard === shard ? data.has(key) && overwrote(it) : it.data.has(key));
    return data.get(key) !== value && !all.some(explains);
  });

function columnsOf(all: readonly Server[], violation: DetailedViolation | undefined): Column[] {
  const copiesOf = (key: string, { data }: Server) => all.filter((it) => it.data.get(key) === data.get(key)).length;
  const isDisputed = (key: string) =>
    all.some((a) => all.some((b) => a.shard === b.shard && a.data.get(key) !== b.data.get(key)));
  const keys = [...new Set(all.flatMap((it) => [...it.data.keys(), ...it.written.keys()]))].sort();
  const shown = [
    ...new Set([...keys.filter((key) => key === violation?.details.key), ...keys.filter(isDisputed), ...keys]),
  ]
    .slice(0, KEYS_MAX)
    .sort();
  const position: BoxOf = ({ replId, offset }) =>
    offset !== undefined && {
      text: `${brief(replId ?? 'none')}:${offset}`,
      ...(replId && { colour: colourOf(replId) }),
    };
  const value = (key: string): Column => [
    brief(key),
    (it) => it.data.has(key) && { text: brief(it.data.get(key) ?? ''), isTentative: copiesOf(key, it) === 1 },
  ];
  const owner = (slot: number): Column => [
    `slot ${slot}`,
    ({ slots }) => {
      const claim = slots?.[slot];
      if (claim === undefined || claim === null) return undefined;
      const replId = all.find(({ node }) => node === claim.owner)?.replId;
      return { text: `${brief(claim.owner)}@${claim.epoch}`, ...(replId && { colour: colourOf(replId) }) };
    },
  ];
  const lost: BoxOf = (server) => {
    const writes = lostBy(server, all).map((write) => write.map(brief).join('='));
    return alarm(writes, { max: 1 });
  };
  const ifUsed = (heading: string, boxOf: BoxOf): Column[] => (all.some(boxOf) ? [[heading, boxOf]] : []);
  return [
    ['ID:offset', position],
    ...shown.map(value),
    ...ifUsed('keys', ({ data }) => keys.length > KEYS_MAX && { text: `${data.size}` }),
    ...ifUsed('lost', lost),
    ...(all.find((it) => it.slots)?.slots ?? []).map((_, slot) => owner(slot)),
    ...ifUsed('FAIL', ({ failed = [] }) => alarm(failed, { max: 2 })),
  ];
}

function serverRow(server: Server, columns: readonly Column[]): PictureRow {
  const { node, master } = server;
  const boxes = columns.flatMap(([, boxOf], column) => {
    const box = boxOf(server);
    return box ? { ...box, column } : [];
  });
  const role = master === null ? { summary: 'master', isHighlighted: true } : { summary: `replica of ${master}` };
  return { node, ...role, ...(boxes[0]?.colour && { colour: boxes[0].colour }), boxes };
}

function sentinelRow(
  node: string,
  { master, configEpoch, currentEpoch, sees }: SentinelStatus,
  span: number,
): PictureRow {
  const text = `${brief(master)}@${configEpoch} is ${sees === 'up' ? sees : sees.toUpperCase()}`;
  const colour = sees === 'up' ? 'good' : 'bad';
  return { node, summary: `sentinel, epoch ${currentEpoch}`, boxes: [{ column: 0, span, text, colour }] };
}

export const picture: DrawPicture<RedisTypes> = (nodes, violation) => {
  // A server's status and options are those of a cluster node, with some fields missing.
  const servers = nodes.flatMap((it) => (it.status?.data ? serverOf(it as NodeView<ClusterTypes>) : []));
  const columns = columnsOf(servers, violation);
  const rows = nodes.flatMap(({ node, role, status }): PictureRow | [] => {
    const server = servers.find((it) => it.node === node);
    if (server) return serverRow(server, columns);
    if (status?.sees) return sentinelRow(node, status, columns.length);
    return role === 'scripted' || role === 'operator' ? [] : { node, summary: '', boxes: [] };
  });
  const hasEpochs = nodes.some(({ status }) => status?.sees) || servers.some(({ slots }) => slots?.some(Boolean));
  const epochs = hasEpochs ? 'm@2: master m, with configuration epoch 2.' : '';
  if (servers.length === 0) return { legend: epochs, columns: ['master'], rows };
  const has = (column: string) => columns.some(([heading]) => heading === column);
  const legend = legendOf(
    "ID:offset: a server's position.",
    has('keys') && `Only ${KEYS_MAX} keys are shown.`,
    rows.some(({ boxes }) => boxes.some((it) => it.isTentative)) && 'Dashed: no other server has this value.',
    has('lost') && 'Lost: a write that the server acknowledged and no longer has.',
    epochs,
    has('FAIL') && 'FAIL: the nodes it has flagged.',
  );
  return { legend, columns: columns.map(([heading]) => heading), rows };
};
