/** Works out what the view of a challenge shows, without touching the DOM. */
import type { ChallengeText } from '../../../grading/course/playground.ts';
import { HELD_SHARE, type Scene, type SceneMessage } from '../scene.ts';
import type { MoveOption, Position } from './position.ts';

export type Delivery = MoveOption & { readonly message: NonNullable<MoveOption['message']> };

/** An exam has no hints, and explains nothing. */
export type ShownText = Pick<ChallengeText, 'objective' | 'task'> & Partial<ChallengeText>;

/** A position, and how it differs from the one that was on screen before it. */
export interface Display {
  readonly position: Position;
  /** Each node that has had a move of its own → the kind of its first. It keeps its row of buttons from then on. */
  readonly actors: ReadonlyMap<string, MoveOption['kind']>;
  /** The messages that have not been delivered, in the order of their buttons. */
  readonly waiting: readonly Delivery[];
  /** The move that has just been made. Undefined if the player came here in another way, such as Undo. */
  readonly made: MoveOption | undefined;
  /** The waiting messages that this move added. */
  readonly added: readonly Delivery[];
}

export const isDelivery = (option: MoveOption): option is Delivery => option.message !== undefined;

export function displayOf(position: Position, before?: Display, made?: MoveOption): Display {
  const waiting = position.options.filter(isDelivery).filter(({ message }) => !message.wasDelivered);
  const earlier = before?.waiting.map(({ move }) => move) ?? [];
  const added = made === undefined ? [] : waiting.filter(({ move }) => !earlier.includes(move));
  const actors = new Map(before?.actors);
  for (const { node, kind } of position.options) if (kind !== 'deliver' && !actors.has(node)) actors.set(node, kind);
  return { position, actors, waiting, made, added };
}

/** The index of the tutorial's next step. Undefined if there is none, or if the player has made other moves. */
export function tutorialStep({ tutorial = [] }: ShownText, moves: readonly string[]): number | undefined {
  return movesFollowed(tutorial, moves) === moves.length && moves.length < tutorial.length ? moves.length : undefined;
}

/** How many moves the player made before leaving the tutorial. */
export function movesFollowed(tutorial: readonly Pick<MoveOption, 'move'>[], moves: readonly string[]): number {
  const firstOther = moves.findIndex((move, i) => move !== tutorial[i]?.move);
  return firstOther < 0 ? moves.length : firstOther;
}

/** Says so if the player can no longer win, or has nearly run out of moves. */
export function deadEndOf(position: Pick<Position, 'options' | 'violation' | 'isLost'>): string | undefined {
  const { options, violation, isLost } = position;
  if (violation !== undefined) return undefined;
  const allowed = options.filter(({ refusal }) => refusal === undefined);
  if (allowed.length === 0) return 'This is a dead end: there are no moves left. Undo, or start again.';
  if (isLost) return 'You can no longer win from here. Undo, or start again.';
  if (allowed.every(({ message }) => message?.wasDelivered))
    return 'All that is left is to deliver a message again. If that does not help, undo or start again.';
  return undefined;
}

/** How long a dot takes to cross a whole link, in ms. No move is animated for longer. */
export const CROSSING_MS = 500;

/**
 * The cluster `elapsed` ms after the move. A waiting message rests part of the way along its link. First the delivered
 * one goes the rest of the way, and then the new ones set out.
 */
export function sceneOf({ position, waiting, made, added }: Display, elapsed: number): Scene {
  const delivered = made !== undefined && isDelivery(made) ? made : undefined;
  const arrival = delivered === undefined ? 0 : (1 - HELD_SHARE) * CROSSING_MS;
  const messages = waiting.filter((it) => !added.includes(it)).map(restingDot);
  if (delivered !== undefined && elapsed < arrival)
    messages.push({ ...movingDot(delivered, arrival - CROSSING_MS), key: 'delivered' });
  else if (elapsed < arrival + HELD_SHARE * CROSSING_MS) messages.push(...added.map((it) => movingDot(it, arrival)));
  else messages.push(...added.map(restingDot));
  const { layout, cuts, picture } = position;
  const untimed = { hasStarted: true, isPaused: false, waiting: 0, timers: [] };
  const nodes = position.nodes.map(({ id, isUp }) => ({ ...untimed, id, isUp }));
  const rows = position.nodes.map(({ id, caption }) => {
    const row = picture.rows.find(({ node }) => node === id) ?? { node: id, summary: '' };
    return caption === undefined ? row : { ...row, summary: caption, badge: '' };
  });
  return { layout, cuts, picture: { rows }, nodes, messages, hasTwoLineCaptions: true };
}

function restingDot({ move, node, message: { from, text, mark } }: Delivery): SceneMessage {
  return { key: move, from, to: node, text, mark, left: 0 };
}

function movingDot(delivery: Delivery, left: number): SceneMessage {
  return { ...restingDot(delivery), left, arrives: left + CROSSING_MS };
}
