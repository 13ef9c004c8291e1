/** The picture of state: one column per question, with what its client has reported and what the server has issued. */
import type { Box, DrawPicture, NodeView, PictureRow } from '#course';
import type { WarmUpTypes } from './rules/protocols.ts';

type View = NodeView<WarmUpTypes>;

const COLUMNS_MAX = 8;

export const picture: DrawPicture<WarmUpTypes> = (nodes) => {
  const clients = nodes.filter(({ role }) => role === 'client');
  const share = Math.max(1, Math.floor(COLUMNS_MAX / clients.length));
  const columns = clients.flatMap(({ requests }) => requests.slice(-share).map(({ request }) => request.id));
  return {
    legend: 'The tickets for each question. Dashed: the question is still waiting.',
    columns,
    rows: nodes.map((view) => (clients.includes(view) ? clientRow : serverRow)(view, columns)),
  };
};

const listed = (tickets: readonly unknown[]): string =>
  tickets.length > 2 ? `#${tickets[0]} … #${tickets.at(-1)}` : tickets.map((ticket) => `#${ticket}`).join(' ');

function clientRow({ node, status, requests, outputs, sent }: View, ids: readonly string[]): PictureRow {
  const boxes = ids.flatMap((id, column): Box[] => {
    if (!requests.some(({ request }) => request.id === id)) return [];
    const asks = sent.filter(({ message }) => message.id === id).length;
    const detail = asks === 1 ? '1 ask' : `${asks} asks`;
    const tickets = outputs.filter(({ value }) => value.id === id).map(({ value }) => value.ticket);
    if (tickets.length === 0) return [{ column, text: '?', detail, isTentative: true }];
    return [{ column, text: listed(tickets), detail, colour: tickets.length === 1 ? 'good' : 'bad' }];
  });
  return { node, summary: `${status?.waiting ?? 0} waiting`, colour: 2, boxes };
}

function serverRow({ node, status, sent }: View, ids: readonly string[]): PictureRow {
  const boxes = ids.flatMap((id, column): Box[] => {
    const answers = sent.flatMap(({ message }) => (message.type === 'answer' && message.id === id ? [message] : []));
    const tickets = [...new Set(answers.map(({ ticket }) => ticket))];
    return tickets.length === 0 ? [] : [{ column, text: listed(tickets), colour: 1 }];
  });
  return { node, summary: `${status?.tickets ?? 0} issued`, colour: 1, boxes };
}
