/** The picture of state: one column per question, with what its client has reported and what the server has issued. */
import {
  type Box,
  type DetailedViolation,
  type DrawPicture,
  involves,
  type NodeView,
  type PictureRow,
  withDashes,
} from '#course';
import { questionIdIn } from './causes/run.ts';
import type { WarmUpTypes } from './protocol.ts';

type View = NodeView<WarmUpTypes>;

const COLUMNS_MAX = 8;

export const picture: DrawPicture<WarmUpTypes> = (nodes, violation) => {
  const clients = nodes.filter(({ role }) => role === 'client');
  const share = Math.max(1, Math.floor(COLUMNS_MAX / clients.length));
  const columns = [...new Set(clients.flatMap((view) => questionsOf(view, share, violation)))];
  const rows = nodes.map((view) => (clients.includes(view) ? clientRow : serverRow)(view, columns));
  const legend = 'The tickets that clients reported and the server sent: Tn is ticket n.';
  return withDashes('none is reported yet', violation, { legend, columns, rows });
};

/** The questions that the violation involves, and as many of the newest as there is room for. */
function questionsOf({ requests, outputs }: View, room: number, violation?: DetailedViolation): string[] {
  const ids = [...new Set([...requests.map(({ request }) => request.id), ...outputs.map(({ value }) => value.id)])];
  const involved = ids.filter((id) => violation && (id === questionIdIn(violation) || involves(violation, id)));
  const shown = [...new Set([...involved, ...ids.toReversed()])].slice(0, Math.max(room, involved.length));
  return ids.filter((id) => shown.includes(id));
}

/** Not `#2`, which in a report is the number of an event. */
const listed = (tickets: readonly number[]): string =>
  tickets.length > 2 ? `T${tickets[0]} … T${tickets.at(-1)}` : tickets.map((ticket) => `T${ticket}`).join(' ');

function clientRow({ node, status, requests, outputs, sent }: View, ids: readonly string[]): PictureRow {
  // A scripted client has no status, and reports nothing.
  if (status === null) return { node, summary: 'client', colour: 2, boxes: [] };
  const boxes = ids.flatMap((id, column): Box[] => {
    const tickets = outputs.filter(({ value }) => value.id === id).map(({ value }) => value.ticket);
    if (tickets.length === 0 && !requests.some(({ request }) => request.id === id)) return [];
    const asks = sent.filter(({ message }) => message.type === 'ask' && message.id === id).length;
    const detail = asks === 1 ? 'with 1 ask' : `with ${asks} asks`;
    if (tickets.length === 0) return [{ column, text: '?', detail, isTentative: true }];
    return [{ column, text: listed(tickets), detail, colour: tickets.length === 1 ? 'good' : 'bad' }];
  });
  return { node, summary: `${status.waiting} waiting`, colour: 2, boxes };
}

function serverRow({ node, status, sent }: View, ids: readonly string[]): PictureRow {
  const boxes = ids.flatMap((id, column): Box[] => {
    const answers = sent.flatMap(({ message }) => (message.type === 'answer' && message.id === id ? [message] : []));
    const tickets = [...new Set(answers.map(({ ticket }) => ticket))];
    return tickets.length === 0 ? [] : [{ column, text: listed(tickets), colour: 1 }];
  });
  return { node, summary: `count at ${status?.tickets ?? 0}`, colour: 1, boxes };
}
