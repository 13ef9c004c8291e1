import { record, type Static, Type, tagged } from '#schemas';

const id = Type.String();
const value = Type.Union([Type.Integer(), Type.Null()]);
const Version = record({ counter: Type.Integer(), writer: Type.String(), value });
export type Version = Static<typeof Version>;

export const Message = Type.Union([
  tagged('query', { id }),
  tagged('state', { id, version: Version }),
  tagged('update', { id, version: Version }),
  tagged('updated', { id }),
]);
export type Message = Static<typeof Message>;

export type { RegisterReply as Done, RegisterRequest as Request } from '#schemas';
export type Options = { resendMs: number };
