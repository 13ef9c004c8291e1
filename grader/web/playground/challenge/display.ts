/** Works out what the screen of a challenge shows, without touching the DOM. */
import type { NodeId } from '#contract';
import type { ChallengeText } from '../../../grading/course/playground.ts';
import type { Blame, Scene, SceneMessage, SceneMove } from '../../stage/scene.ts';
import type { Envelope, MoveOption, Position } from './position.ts';

/** An exam has no hints, and explains nothing. */
export type ShownText = Pick<ChallengeText, 'title' | 'objective' | 'task'> & Partial<ChallengeText>;

export type PositionAfter = (moves: readonly string[]) => Promise<Position>;

/** A run to watch instead of the player's own game: somebody else's solution, or an attack on another program. */
export interface Replay {
  /** "A shared solution" */
  readonly title: string;
  readonly positionAfter: PositionAfter;
  /** They are made as far as they are possible. */
  readonly moves: readonly string[];
  /** It plays by itself. Otherwise it waits for Next move. */
  readonly plays: boolean;
  /** The title of the red banner. Default: one that fits any violation. */
  readonly headline?: string | undefined;
  /** The green banner, if the last position violates nothing. */
  readonly held?: Held | undefined;
}

export interface Held {
  readonly title: string;
  readonly text: string;
  /** They are outlined. */
  readonly nodes?: readonly NodeId[] | undefined;
  /** The numbers of the moves that decided the run. The messages that they delivered return to the stage. */
  readonly moves?: readonly number[] | undefined;
}

/** How a run ends: its banner, and what the stage and the timeline point out. */
export interface Ending {
  readonly outcome: Blame['outcome'];
  readonly title: string;
  readonly text: string;
  readonly nodes: readonly NodeId[];
  readonly former?: Blame['former'];
  readonly messages: readonly Envelope[];
  readonly moves: readonly number[];
}

/** `last`: the last position of a run. Undefined if that run is undecided. */
export function endingOf(last: Position, run: Pick<Replay, 'headline' | 'held'>, isOwn = false): Ending | undefined {
  const { headline, held } = run;
  const { violation, rule, blame, history } = last;
  if (violation !== undefined) {
    const text = `${isOwn ? 'You win. You broke' : 'This violates'} the rule ${rule.name}: ${rule.text}`;
    const title = headline ?? 'The protocol is broken';
    return { outcome: 'violated', title, text, nodes: [], messages: [], moves: [], ...blame };
  }
  if (held === undefined) return undefined;
  const { title, text, nodes = [], moves = [] } = held;
  const delivered = moves.flatMap((move) => history[move - 1]?.message ?? []);
  const messages = [...new Map(delivered.map((it) => [it.key, it])).values()];
  return { outcome: 'held', title, text, nodes, messages, moves };
}

export interface SceneControls {
  readonly choose: (option: MoveOption) => void;
  /** The move that the tutorial asks for. */
  readonly suggested?: string | undefined;
}

const icons: { readonly [Kind in Exclude<MoveOption['kind'], 'deliver'>]: SceneMove['icon'] } = {
  fire: 'timer',
  request: 'request',
  crash: 'crash',
  restart: 'restart',
};

/** Without `controls`, it offers no moves. */
export function sceneOf(position: Position, controls?: SceneControls, ending?: Ending): Scene {
  const { layout, cuts, waiting, received } = position;
  const options = controls === undefined ? [] : position.options;
  const moveOf = (option: MoveOption, isSuggested = option.move === controls?.suggested) => ({
    name: option.move,
    refusal: option.refusal,
    isSuggested,
    make: () => controls?.choose(option),
  });
  const buttonsAt = (node: NodeId): SceneMove[] =>
    options.flatMap((it) =>
      it.node === node && it.kind !== 'deliver' ? { ...moveOf(it), label: it.label, icon: icons[it.kind] } : [],
    );
  // Of several equal messages, the tutorial points at the oldest.
  const suggested = [...waiting, ...received].find(({ move }) => move !== undefined && move === controls?.suggested);
  const deliverable = (envelope: Envelope): SceneMessage => {
    const option = options.find(({ move }) => move === envelope.move);
    return { ...messageOf(envelope), move: option && moveOf(option, envelope === suggested) };
  };
  const receivedBy = (node: NodeId) => (controls === undefined ? [] : received.filter(({ to }) => to === node));
  return {
    layout,
    cuts,
    nodes: position.nodes.map((it) => ({
      ...it,
      moves: buttonsAt(it.id),
      received: receivedBy(it.id).map(deliverable),
    })),
    messages: waiting.map(deliverable),
    blame: ending && {
      outcome: ending.outcome,
      nodes: ending.nodes,
      former: ending.former,
      messages: ending.messages.map(returned),
    },
  };
}

/** Only a single move is animated, forwards or backwards. */
export function motionBetween(before: Position, after: Position): Scene['motion'] {
  const step = after.moves.length - before.moves.length;
  if (step === 1) return 'forward';
  return step === -1 ? 'backward' : undefined;
}

const messageOf = ({ key, from, to, phrase, raw }: Envelope): SceneMessage => ({ key, from, to, phrase, raw });

const returned = (envelope: Envelope): SceneMessage => ({
  ...messageOf(envelope),
  note: envelope.sentIn === 0 ? 'sent at the start' : `sent in move ${envelope.sentIn}`,
});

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
export function deadEndOf(position: Pick<Position, 'options' | 'received' | 'violation' | 'isLost'>) {
  const { options, received, violation, isLost } = position;
  if (violation !== undefined) return undefined;
  const allowed = options.filter(({ refusal }) => refusal === undefined);
  if (allowed.length === 0) return 'This is a dead end: there are no moves left. Undo, or start over.';
  if (isLost) return 'You can no longer win from here. Undo, or start over.';
  if (allowed.every(({ move }) => received.some((it) => it.move === move)))
    return 'All that is left is to deliver a message again. If that does not help, undo or start over.';
  return undefined;
}
