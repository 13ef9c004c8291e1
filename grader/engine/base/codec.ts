/**
 * The functions that check, copy and encode the values of one schema. `grading/course/compile-protocol.ts` generates
 * them, so that the simulator needs no schema library.
 */
import type { Json } from '#contract';
import type { Reader, Writer } from './bytes.ts';

/** What `copy` returns for a value that the schema does not allow. */
export const REFUSED: unique symbol = Symbol('refused');

export interface Codec {
  /** Checks against the schema and copies, in one pass. */
  copy(value: unknown): Json | typeof REFUSED;
  /** A copy of a value that is known to fit the schema. */
  clone(value: Json): Json;
  /** Whether `raw` equals `last`, which fits the schema; false when in doubt. */
  same(raw: unknown, last: Json): boolean;
  encode(writer: Writer, value: Json): void;
  /** Throws if the bytes do not encode a valid value. */
  decode(reader: Reader): Json;
  /** Why `copy` refused the value: "message.time must be an integer ≥ 0, but it is "3"". */
  refusal(value: unknown): string;
}
