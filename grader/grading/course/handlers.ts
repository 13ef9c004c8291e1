/** What likely causes ask of a list of handlers, such as `run.handlers` or `run.lastBoot(node)`. */
import type { NodeId } from '#contract';
import type { RanHandler } from '../../engine/checkers/failing-run.ts';
import type { Fate } from '../../engine/trace/events.ts';
import type { ProtocolTypes } from '../../engine/trace/facts.ts';

type Handlers<T extends ProtocolTypes> = readonly RanHandler<T>[];

/** The `type` of any member of a union. */
type TypeOf<Union> = Union extends { readonly type: infer Type extends string } ? Type : never;
type OfType<Union, Type> = Extract<Union, { readonly type: Type }>;

const isOfType = <Value, Type extends string>(value: Value, types: readonly Type[]): value is OfType<Value, Type> =>
  types.includes(Object(value).type);

/** A handler that received this message. */
export type Receipt<T extends ProtocolTypes, Message> = RanHandler<T> & {
  readonly from: NodeId;
  readonly message: Message;
};

/** The handlers that received a message of one of these types. */
export const received = <T extends ProtocolTypes, Type extends TypeOf<T['message']>>(
  handlers: Handlers<T>,
  ...types: Type[]
) => handlers.filter((it): it is Receipt<T, OfType<T['message'], Type>> => isOfType(it.message, types));

/** A message, and the handler that sent it. */
export interface Sending<T extends ProtocolTypes, Message> {
  readonly by: RanHandler<T>;
  readonly to: NodeId;
  readonly message: Message;
  readonly fate: Fate;
}

/** The messages of one of these types that the handlers sent, in order. */
export const sent = <T extends ProtocolTypes, Type extends TypeOf<T['message']>>(
  handlers: Handlers<T>,
  ...types: Type[]
): Sending<T, OfType<T['message'], Type>>[] =>
  handlers.flatMap((by) =>
    by.sends.flatMap(({ to, message, fate }) => (isOfType(message, types) ? [{ by, to, message, fate }] : [])),
  );

/** The outputs of one of these types, in order, each with its handler. */
export const outputs = <T extends ProtocolTypes, Type extends TypeOf<T['output']>>(
  handlers: Handlers<T>,
  ...types: Type[]
): { readonly by: RanHandler<T>; readonly value: OfType<T['output'], Type> }[] =>
  handlers.flatMap((by) => by.outputs.flatMap((value) => (isOfType(value, types) ? [{ by, value }] : [])));

/** The first message of this type that a handler sent to this node, or to any node. A rule's handlers fit too. */
export function sentIn<Message, Type extends TypeOf<Message>>(
  handler: { readonly sends: readonly { readonly to: NodeId; readonly message: Message }[] } | undefined,
  type: Type,
  to?: NodeId | null,
): OfType<Message, Type> | undefined {
  // Rules call this for every handler, and a loop is faster than `find`.
  for (const sent of handler?.sends ?? []) {
    const message = sent.message as OfType<Message, Type> | null; // until its type turns out to be another
    if (message?.type === type && (to === undefined || sent.to === to)) return message;
  }
  return undefined;
}

/** When and why a handler ran, for a sentence about its node: "in #7, when `vote` arrives from s2". */
export function occasionOf({ n, from, message, request, timer }: RanHandler<ProtocolTypes>): string {
  if (message !== undefined) return `in #${n}, when \`${Object(message).type}\` arrives from ${from}`;
  if (timer !== undefined) return `in #${n}, when its timer \`${timer}\` fires`;
  if (request === undefined) return `in #${n}, when it boots`;
  const { type } = Object(request);
  return `in #${n}, on ${typeof type === 'string' ? `the request \`${type}\`` : 'a request'}`;
}

/** The time from one handler to a later one, in whole ms. */
export const msBetween = <T extends ProtocolTypes>(earlier: RanHandler<T>, later: RanHandler<T>): number =>
  Math.round((later.event.at - earlier.event.at) / 1000);
