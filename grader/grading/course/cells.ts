/**
 * Relation coverage: which situations the tests put a node in. Line coverage cannot show a missing check, because a
 * correct program and a wrong one differ only in a situation that no test reaches. So a lab lists the situations.
 *
 * A *cell* is a message type, the receiver's role, and how the message's fields compare with the receiver's state.
 * A lab declares its cells in `solutions/LAB/tests/cells.ts`, and `strength` counts the runs that reach each.
 */
import type { NodeId } from '#contract';
import type { Store } from '../../engine/simulator/store.ts';
import type { JsonTypes, ProtocolTypes } from '../../engine/trace/facts.ts';

/** A node just before it handles a message. */
export interface Receiver<T extends ProtocolTypes = JsonTypes> {
  readonly node: NodeId;
  /** The sender of the message. */
  readonly from: NodeId;
  readonly options: T['options'];
  readonly status: T['status'];
  /** Including lazy writes. */
  readonly storage: Pick<Store, 'get' | 'keys' | 'first' | 'length' | 'read' | 'entriesOf'>;
  /** What it has received and sent since its last boot, the oldest first, for state that it does not report. */
  readonly received: readonly { readonly from: NodeId; readonly message: T['message'] }[];
  readonly sent: readonly { readonly to: NodeId; readonly message: T['message'] }[];
}

/** One coordinate of a cell. */
export interface Relation<Message = never, T extends ProtocolTypes = JsonTypes> {
  readonly values: readonly string[];
  /** One of `values`, or undefined if the delivery belongs to no cell of this table. */
  readonly of: (message: Message, receiver: Receiver<T>) => string | undefined;
}

/** A relation's name → the values that are meant. A relation that is left out may have any value. */
export type CellPattern = { readonly [relation: string]: string | readonly string[] };

export interface Impossible {
  readonly when: CellPattern;
  /**
   * Why none of the lab's correct programs gets there in any world of its model. That the tests do not is no reason. If
   * the specification allows a design that does, say so.
   */
  readonly because: string;
}

/** Its cells are all combinations of its relations' values. A type of message may have several tables. */
export interface CellTable {
  readonly type: string;
  /** The receiver's role in the protocol. */
  readonly to: string;
  // biome-ignore lint/suspicious/noExplicitAny: `cellsOf` has checked the types
  readonly relations: { readonly [name: string]: Relation<any, any> };
  readonly impossible: readonly Impossible[];
}

type OfType<T extends ProtocolTypes, Type> = Extract<T['message'], { readonly type: Type }>;
type TypeOf<T extends ProtocolTypes> = Extract<T['message'], { readonly type: string }>['type'];

/** `const table = cellsOf<Types>('server')`, and then `table('vote', { role, term }, [impossible, …])`. */
export const cellsOf =
  <T extends ProtocolTypes>(to: string) =>
  <Type extends TypeOf<T>>(
    type: Type,
    relations: { readonly [name: string]: Relation<OfType<T, Type>, T> },
    impossible: readonly Impossible[] = [],
  ): CellTable => ({ type, to, relations, impossible });

/** Compares a number of the message with one of the receiver. */
export const compared = <Message, T extends ProtocolTypes>(
  pair: (message: Message, receiver: Receiver<T>) => readonly [ofMessage: number, ofReceiver: number] | undefined,
): Relation<Message, T> => ({
  values: ['lower', 'equal', 'higher'],
  of(message, receiver) {
    const numbers = pair(message, receiver);
    if (numbers === undefined) return undefined;
    const [theirs, own] = numbers;
    if (theirs === own) return 'equal';
    return theirs < own ? 'lower' : 'higher';
  },
});

export const whether = <Message, T extends ProtocolTypes>(
  holds: (message: Message, receiver: Receiver<T>) => boolean,
): Relation<Message, T> => ({
  values: ['yes', 'no'],
  of: (message, receiver) => (holds(message, receiver) ? 'yes' : 'no'),
});
