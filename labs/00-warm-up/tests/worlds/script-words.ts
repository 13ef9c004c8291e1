/** This lab's own words for scripts: how to ask a question, and what to wait for. */
import { type NodeId, typed, type Watch } from '#course';
import type { WarmUpTypes } from '../protocol.ts';
import { question } from './generators.ts';

const { script, whereMessage } = typed<WarmUpTypes>();
const { ask, output, sendsMatching } = script;

/** The application asks a client. */
export const asks = (client: NodeId, id: string) => ask(client, question(id));

/** Matches a message about this question, and with this ticket if there is one. */
export const isAbout = (id: string, ticket?: number) =>
  whereMessage((it) => it.id === id && (ticket === undefined || it.ticket === ticket));

/** The server answers the question. Default: with any ticket, and to any node. */
export const gives = (id: string, ticket?: number, to?: NodeId): Watch => ({
  kind: 'sent',
  match: { from: 's', ...(to !== undefined && { to }), type: 'answer', where: isAbout(id, ticket) },
  fields: { type: 'answer', id, ...(ticket !== undefined && { ticket }) },
});

/** The server's answer reaches a client. */
export const answered = (client: NodeId, id: string): Watch => ({
  kind: 'delivered',
  match: { from: 's', to: client, type: 'answer', where: isAbout(id) },
  fields: { type: 'answer', id },
});

/** The server answers the question with a different ticket. */
export const anyTicketBut = (id: string, ticket: number) =>
  sendsMatching({ from: 's', type: 'answer', where: (it) => it.id === id && it.ticket !== ticket });

/** A client reports the answer to this question. */
export const reports = (client: NodeId, id: string) => output(client, { type: 'answered', id });
