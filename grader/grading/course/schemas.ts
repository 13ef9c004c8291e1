/**
 * Short forms for the schemas of messages, requests, outputs and statuses. They are closed: extra fields are rejected.
 *
 * A lab's `messages.ts` imports this file as `#schemas`. Students' files import that one, so with `#course` every type
 * check of their code would also load the whole engine.
 */
import { type TSchema, Type } from '@sinclair/typebox';

export { type Static, Type } from '@sinclair/typebox';

interface Fields {
  [name: string]: TSchema;
}

export const record = <F extends Fields>(fields: F) => Type.Object(fields, { additionalProperties: false });

/** `tagged('put', { id: Id })` is `{ type: 'put', id }`. */
export const tagged = <T extends string, F extends Fields>(type: T, fields: F) =>
  record({ type: Type.Literal(type), ...fields });
