/**
 * A liberty is something that a correct node may do, but that some designs never do. A program that cannot cope with
 * one is still safe if its own nodes never take it. Our peers can therefore forgo each liberty that their protocol
 * lists, and `judge/lab/reliance.ts` decides when they do.
 *
 * A failure that goes away without a liberty is blamed on it. So a test should reach its situation without the liberty
 * too, or any bug that it finds will seem to need one.
 */
import type { Json } from '#contract';
import type { Rule } from '../../engine/checkers/property.ts';
import type { Send } from '../../engine/simulator/world-state.ts';

// biome-ignore lint/suspicious/noExplicitAny: only the liberty reads its memory
export interface Liberty<Memory = any, Message = Json> {
  /** Kebab-case; unique in its protocol. */
  readonly id: string;
  /** Completes "a peer that …". */
  readonly does: string;
  /** What a program violates if it relies on its peers never doing that. */
  readonly convention: Rule;
  /**
   * The ids of public scenarios and storms in which the program's own nodes are watched. Together with `alsoWatchedIn`,
   * they must give those nodes every kind of occasion to take it. Otherwise an unsafe program is excused.
   */
  readonly watchedIn: readonly string[];
  /** More such tests, which need not run to their end. The code of a later part, for example, may take it too. */
  readonly alsoWatchedIn?: readonly string[];
  /** What `instead` needs to know about all earlier sends. It is JSON data, which `note` changes in place. */
  readonly memory?: { readonly initial: () => Memory; readonly note: (memory: Memory, send: Send<Message>) => void };
  /**
   * Undefined unless this send takes the liberty. Otherwise, the messages that a correct node could send in its place,
   * none of which takes it. `isFifo`: they will arrive in order.
   */
  readonly instead: (send: Send<Message>, memory: Memory, isFifo: boolean) => readonly Message[] | undefined;
}
