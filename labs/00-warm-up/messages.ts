/**
 * The messages between clients, servers and the application. Each one is both a type for you to program with and a
 * schema that is checked at run time.
 */
import { record, type Static, Type, tagged } from '#schemas';

const Id = Type.String({ minLength: 1 });

/** Application to client: asks a question. `id` is unique in the whole run. */
export const Request = tagged('ask', { id: Id });
export type Request = Static<typeof Request>;

/** Client to server: requests a ticket for question `id`. */
export const Ask = tagged('ask', { id: Id });
export type Ask = Static<typeof Ask>;

/** Server to client: the ticket for question `id`. Tickets are numbered 1, 2, 3, … */
export const Answer = tagged('answer', { id: Id, ticket: Type.Integer({ minimum: 1 }) });
export type Answer = Static<typeof Answer>;

export const Message = Type.Union([Ask, Answer]);
export type Message = Static<typeof Message>;

/** Client to application: question `id` has been answered with this ticket. */
export const Answered = tagged('answered', { id: Id, ticket: Type.Integer({ minimum: 1 }) });
export type Answered = Static<typeof Answered>;

/** Servers have no requests and no outputs, so no value matches this schema. */
export const Nothing = Type.Integer({ minimum: 1, maximum: 0 });

/** A client's status: the number of its questions for which it has not yet reported an answer. */
export const ClientStatus = record({ waiting: Type.Integer({ minimum: 0 }) });
export type ClientStatus = Static<typeof ClientStatus>;

/** A server's status: the number of tickets it has issued. */
export const ServerStatus = record({ tickets: Type.Integer({ minimum: 0 }) });
export type ServerStatus = Static<typeof ServerStatus>;

/** `this.options` of a client: the server to ask, and how many ms to wait for an answer before asking again. */
export interface ClientOptions {
  readonly server: string;
  readonly resendMs: number;
}
