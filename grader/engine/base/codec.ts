/**
 * The functions that check, copy and encode the values of one schema. `grading/course/compile-protocol.ts` generates
 * them, so that the simulator needs no schema library.
 */
import type { Json } from '#contract';
import type { Reader, Writer } from './bytes.ts';

/** What `copy` returns for a value that the schema does not allow. */
export const REFUSED: unique symbol = Symbol('refused');

/** The keys of an object, in the order in which a schema or an object literal lists them. */
export interface Layout {
  /** The value of its field `type`, if that is a constant string. Otherwise ''. */
  readonly type: string;
  readonly keys: readonly string[];
  /** Those of the keys that a schema does not require. */
  readonly optional?: readonly string[];
}

export interface Codec {
  /** One for each object whose fields the schema lists. */
  readonly layouts: readonly Layout[];
  /**
   * Checks against the schema and copies, in one pass. The copy is canonical: its keys have the schema's order, or are
   * sorted where the schema has none.
   */
  copy(value: unknown): Json | typeof REFUSED;
  /** The same, but the copy also remembers the order of the original (`key-order.ts`). */
  copyWithOrder(value: unknown): Json | typeof REFUSED;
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
