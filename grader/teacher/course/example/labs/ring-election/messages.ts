import { type Static, Type, tagged } from '#schemas';

const number = Type.Integer();
export const Message = Type.Union([tagged('candidate', { number }), tagged('elected', { number })]);
export type Message = Static<typeof Message>;
export type Options = { number: number };
