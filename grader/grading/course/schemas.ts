/** Short forms for schemas of messages, requests, outputs and status. They are closed: an extra field is refused. */
import { type TSchema, Type } from '@sinclair/typebox';

interface Fields {
  [name: string]: TSchema;
}

export const record = <F extends Fields>(fields: F) => Type.Object(fields, { additionalProperties: false });

/** `tagged('put', { id: Id })` is `{ type: 'put', id }`. */
export const tagged = <T extends string, F extends Fields>(type: T, fields: F) =>
  record({ type: Type.Literal(type), ...fields });
