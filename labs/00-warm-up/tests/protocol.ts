/**
 * The roles, types and parts. What is graded is your client against our server and, in part D, your server against a
 * full or a scripted client.
 */
import {
  type Loose,
  type NodeId,
  type PropertyContext,
  type Protocol,
  type Role,
  roleOf,
  testsOf,
  withReference,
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
const serverProtocol = withReference(protocol('tickets', roleOf('Server', nothing)), 'client');

export const partA = testsOf('A', clientProtocol);
export const partB = testsOf('B', clientProtocol);
export const partD = testsOf('D', serverProtocol);
export const scriptedD = testsOf('D', {
  ...serverProtocol,
  roles: { ...serverProtocol.roles, client: roleOf('Scripted', { isPlayed: true, request: Request }) },
});

/** Written out because `Nothing` has no values, which its inferred type does not show. Only our server has `issued`. */
export interface WarmUpTypes {
  readonly message: Message;
  readonly request: Request;
  readonly output: Answered;
  readonly status: Loose<ClientStatus | ServerStatus>;
  readonly options: Partial<ClientOptions & { readonly issued: number }>;
}

/** The longest that a client may wait before it asks again, in ms. */
export const WAIT_MAX = 500;

/** A value per question, keyed by id. */
export type ByQuestion<V> = { [id: string]: V };

/** The options that all clients in a world share. */
export function toldTo({ options }: Pick<PropertyContext<WarmUpTypes>, 'options'>): ClientOptions {
  const { server = '', resendMs = 0 } = Object.values(options).find((it) => it.server !== undefined) ?? {};
  return { server, resendMs };
}

/**
 * The delivered answer, if it comes from the server. A message from a client, to itself or to another client, is not an
 * answer.
 */
export function answerFrom(
  server: NodeId,
  { from, message }: { readonly from: NodeId; readonly message: Message },
): Answer | undefined {
  return message.type === 'answer' && from === server ? message : undefined;
}
