/**
 * Short forms for the schemas of messages, requests, outputs and statuses. They are closed: extra fields are rejected.
 *
 * A lab's `messages.ts` imports this file as `#schemas`. Students' files import that one, so with `#course` every type
 * check of their code would also load the whole engine.
 */
import { type Static, type TSchema, Type } from '@sinclair/typebox';

export { type Static, Type } from '@sinclair/typebox';

interface Fields {
  [name: string]: TSchema;
}

export const record = <F extends Fields>(fields: F) => Type.Object(fields, { additionalProperties: false });

/** `tagged('put', { id: Id })` is `{ type: 'put', id }`. */
export const tagged = <T extends string, F extends Fields>(type: T, fields: F) =>
  record({ type: Type.Literal(type), ...fields });

/** What a client asks of a register (`register.ts`). No two requests of a run have the same `id`. */
export const RegisterRequest = Type.Union([
  tagged('read', { id: Type.String() }),
  tagged('write', { id: Type.String(), value: Type.Integer() }),
]);
export type RegisterRequest = Static<typeof RegisterRequest>;

/** The output that answers it. `value`: what a read returns, null before the first write. For a write it is ignored. */
export const RegisterReply = tagged('done', { id: Type.String(), value: Type.Union([Type.Integer(), Type.Null()]) });
export type RegisterReply = Static<typeof RegisterReply>;
