/**
 * Keeps a cluster busy while somebody watches: requests, and one fault at a time that the lab's model allows. They are
 * ordinary moves, so the run can be rewound, saved and shared like any other.
 */
import { drawFrom } from '../../engine/base/draw.ts';
import type { Move } from '../../engine/simulator/actions.ts';
import type { Frame, FrameNode } from './frame.ts';
import { type Press, restrictionOn } from './move-names.ts';
import { healing, isolating } from './moves.ts';

/** A fault lasts long enough for a timeout to notice it, and the cluster then has time to recover. */
const ROUND = ['wait', 'request', 'fault', 'wait', 'wait', 'request', 'repair', 'wait'] as const;
/** The time from one turn to the next, in seconds at normal speed. */
const SECONDS_PER_TURN = 5;

/** The time from one turn to the next, in µs. Turn 0 is at time 0. */
export const turnLength = ({ msPerSecond }: Frame): number => Math.ceil(1000 * msPerSecond * SECONDS_PER_TURN);

/** The moves of a turn, which may be none. `frame`: the run at the time of that turn. */
export function movesOfTurn(frame: Frame, seed: number, turn: number): readonly (Move | Press)[] {
  const draw = drawFrom(seed);
  const isAllowed = (move: Move | Press) => restrictionOn(move, frame.restrictions) === undefined;
  const pick = <T>(from: readonly T[], key: string) => (from.length === 0 ? undefined : draw.pick(from, key, turn));
  const running = frame.nodes.filter(({ isUp, isPaused }) => isUp && !isPaused);
  /** A leader is the most interesting node to hit, and often the only one that takes requests. */
  const pickNode = (nodes: readonly FrameNode[]) =>
    pick(
      nodes.filter(({ state }) => state.role.authority === 'holds'),
      'leader',
    ) ?? pick(nodes, 'node');

  const step = ROUND[turn % ROUND.length];
  if (step === 'repair') return repairs(frame).filter(isAllowed);
  if (step === 'request') {
    const pressesAt = ({ id, buttons }: FrameNode) =>
      buttons.map((label): Press => ({ kind: 'press', node: id, label })).filter(isAllowed);
    const node = pickNode(running.filter((it) => pressesAt(it).length > 0));
    const press = node && pick(pressesAt(node), 'button');
    return press === undefined ? [] : [press];
  }
  if (step !== 'fault') return [];

  const atSomeNode = (movesAt: (node: string) => readonly Move[]) => {
    const node = pickNode(running.filter(({ id }) => movesAt(id).every(isAllowed)));
    return node === undefined ? [] : movesAt(node.id);
  };
  const message = pick(
    frame.messages.filter(({ from, to }) => from !== to),
    'message',
  );
  const named = message && { from: message.from, to: message.to, type: message.type, nth: message.nth };
  const crash = isAllowed({ kind: 'restart', node: '' }) ? atSomeNode((node) => [{ kind: 'crash', node }]) : [];
  const partition = atSomeNode((node) => isolating(frame, node));
  const pause = atSomeNode((node) => [{ kind: 'pause', node }]);
  const ofMessage = named ? [{ kind: draw.pick(['drop', 'duplicate'] as const, 'kind', turn), ...named }] : [];
  // The kinds take turns, so that a short visit shows several. The most visible ones come first, and most often.
  const faults = [crash, partition, pause, crash, partition, ofMessage.filter(isAllowed)].filter((it) => it.length > 0);
  return faults[Math.floor(turn / ROUND.length) % faults.length] ?? [];
}

function repairs(frame: Frame): Move[] {
  const ofNodes = frame.nodes.flatMap(({ id: node, isUp, hasStarted, isPaused }): Move[] => {
    if (isPaused) return [{ kind: 'resume', node }];
    return hasStarted && !isUp ? [{ kind: 'restart', node }] : [];
  });
  return [...healing(frame), ...ofNodes];
}
