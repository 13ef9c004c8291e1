/** What is graded: your client beside a server that works, and in part D your server beside a client that works. */
import {
  beside,
  type Loose,
  type NodeId,
  type PropertyContext,
  type Protocol,
  type Role,
  roleOf,
  testsOf,
} from '#course';
import {
  type Answer,
  Answered,
  type ClientOptions,
  ClientStatus,
  Message,
  Nothing,
  Request,
  ServerStatus,
} from '../messages.ts';

const client = roleOf('Client', { request: Request, output: Answered, status: ClientStatus });
const nothing = { request: Nothing, output: Nothing, status: ServerStatus };
const protocol = (id: string, server: Role): Protocol => ({ id, message: Message, roles: { client, server } });

export const clientProtocol = protocol('warm-up', roleOf('PlainServer', nothing));
const serverProtocol = beside(protocol('tickets', roleOf('Server', nothing)), 'client');

export const partA = testsOf('A', clientProtocol);
export const partB = testsOf('B', clientProtocol);
export const partD = testsOf('D', serverProtocol);

/** Written out because `Nothing` has no values, which its inferred type does not show. The server has no options. */
export interface WarmUpTypes {
  readonly message: Message;
  readonly request: Request;
  readonly output: Answered;
  readonly status: Loose<ClientStatus | ServerStatus>;
  readonly options: Partial<ClientOptions>;
}

/** Something of each question, by its id. */
export type ByQuestion<V> = { [id: string]: V };

/** What all clients of a world are told. */
export function toldTo({ options }: Pick<PropertyContext<WarmUpTypes>, 'options'>): ClientOptions {
  const { server = '', resendMs = 0 } = Object.values(options).find((it) => it.server !== undefined) ?? {};
  return { server, resendMs };
}

/** The answer that arrives, if it comes from the server: what a client sends to itself, or to another, answers nothing. */
export function answerFrom(
  server: NodeId,
  fact: { readonly from: NodeId; readonly message: Message },
): Answer | undefined {
  const it = fact.message;
  return it.type === 'answer' && fact.from === server ? it : undefined;
}
