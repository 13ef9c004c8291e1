/**
 * A *walk* is a run in which an adversary takes over from the test's plan (`walk-director.ts`). It is given as choices:
 *
 *     walk          { after: 57 }              the adversary takes over once the run has had this many events
 *     move 3        { kind: … }, 'out'         what it does, in the order of these numbers
 *     random moves  { seed, count, faults }    after those, it goes on at random (`random-moves.ts`)
 */
import type { Json, NodeId } from '#contract';
import type { Choice } from '../trace/transcript.ts';
import type { HeldMessage } from './messages.ts';

/**
 * A copy of a message arrives, whether or not one has arrived before. It is the `nth` of its type on its link that was
 * sent during the move `sentIn`, or before the walk if that is 0. So it keeps its name if other moves are left out.
 */
export interface Delivery {
  readonly kind: 'deliver';
  readonly from: NodeId;
  readonly node: NodeId;
  readonly type: string;
  readonly sentIn: number;
  readonly nth: number;
}

/** A message between two nodes. */
export interface WalkMessage extends HeldMessage {
  readonly delivery: Delivery;
  /** When the plan's network would have delivered it, in µs. It arrives no sooner. */
  readonly due: number;
  hasArrived: boolean;
}

/** A move whose node, message or timer does not exist does nothing. */
export type WalkMove =
  | Delivery
  /** Time passes until this timer is due. */
  | { readonly kind: 'wait'; readonly node: NodeId; readonly timer: string }
  /** The clients do now what they would have done next. */
  | { readonly kind: 'request' }
  /**
   * The node crashes and restarts. With `u` in [0, 1), the crash waits for the node's next handler with several
   * effects, and keeps the first 1 + ⌊u · effects⌋ of them.
   */
  | { readonly kind: 'crash'; readonly node: NodeId; readonly u?: number }
  | { readonly kind: 'pause' | 'resume'; readonly node: NodeId };

/** What an adversary may do to nodes. It may always lose, duplicate, delay and reorder messages. */
export const walkFaults = ['crash', 'pause'] as const;
export type WalkFault = (typeof walkFaults)[number];

export interface RandomMoves {
  readonly seed: number;
  readonly count: number;
  readonly faults: readonly WalkFault[];
}

export interface Walk {
  /** In events. */
  readonly after: number;
  /** By number, from 1, in ascending order. There may be gaps. */
  readonly moves: ReadonlyMap<number, WalkMove>;
  readonly random?: RandomMoves | undefined;
}

export const moveIdentity = (number: number): string => `move ${number}`;

export const walkChoices = ({ after, moves, random }: Walk): Choice[] => [
  { identity: 'walk', deviation: { after } },
  ...[...moves].map(([number, move]) => ({ identity: moveIdentity(number), deviation: { ...move } })),
  ...(random === undefined ? [] : [{ identity: 'random moves', deviation: { ...random } }]),
];

export const isWalk = (choices: readonly Choice[]): boolean => choices[0]?.identity === 'walk';

/** The same choices without the moves that are left out, and without the choices that leave them out. */
export function withoutOmittedMoves(choices: readonly Choice[]): Choice[] {
  const omitted = choices.filter(({ identity, deviation }) => identity.startsWith('move ') && deviation === 'out');
  return choices.filter(({ identity }) => !omitted.some((it) => it.identity === identity));
}

/**
 * Undefined unless the choices are those of a walk. Of several choices with one identity, the last counts. They may
 * come from a file, so whatever has the wrong shape is ignored.
 */
export function walkOf(choices: readonly Choice[]): Walk | undefined {
  if (!isWalk(choices)) return undefined;
  const chosen = new Map(choices.map(({ identity, deviation }) => [identity, deviation]));
  const moves = new Map<number, WalkMove>();
  for (const [identity, deviation] of chosen)
    if (identity.startsWith('move ') && isMove(deviation)) moves.set(Number(identity.slice('move '.length)), deviation);
  const { after } = Object(chosen.get('walk'));
  const random = chosen.get('random moves');
  return { after: Number.isSafeInteger(after) ? after : 0, moves, random: areRandomMoves(random) ? random : undefined };
}

const moveKinds: readonly WalkMove['kind'][] = ['wait', 'request', 'crash', 'pause', 'resume'];

/** A node or a timer of the wrong type is merely not found. */
function isMove(value: Json): value is Json & WalkMove {
  const { kind, from, node, type, sentIn, nth, u = 0 } = Object(value);
  if (kind === 'deliver')
    return [from, node, type].every((it) => typeof it === 'string') && [sentIn, nth].every(Number.isSafeInteger);
  return moveKinds.includes(kind) && typeof u === 'number' && u >= 0 && u < 1;
}

function areRandomMoves(value: Json | undefined): value is Json & RandomMoves {
  const { seed, count, faults } = Object(value);
  return Number.isSafeInteger(seed) && Number.isSafeInteger(count) && Array.isArray(faults);
}
