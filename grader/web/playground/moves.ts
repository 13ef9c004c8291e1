/** What can be done to a node or a message of a frame. The stage, the menus and the shortcuts all offer these. */
import type { NodeId } from '#contract';
import type { MessageName, Move } from '../../engine/simulator/actions.ts';
import { isCut } from '../stage/tear.ts';
import type { Frame, FrameMessage, FrameNode } from './frame.ts';
import type { Press } from './move-names.ts';

export interface Offer {
  readonly label: string;
  /** None if there is nothing to do. */
  readonly moves: readonly (Move | Press)[];
  /** Its shortcut, while its node or message is selected. */
  readonly key?: string | undefined;
}

export const messageNamed = ({ messages }: Frame, { from, to, type, nth = 1 }: MessageName): FrameMessage | undefined =>
  messages.find((it) => it.from === from && it.to === to && it.type === type && it.nth === nth);

/** Cuts the links that the node still has. */
export const isolating = (frame: Frame, node: NodeId): Move[] =>
  frame.nodes
    .filter(({ id }) => id !== node && !(isCut(frame.cuts, node, id) && isCut(frame.cuts, id, node)))
    .map(({ id }) => ({ kind: 'cut', from: node, to: id }));

/** Heals the links of this node. Default: all links. */
export const healing = (frame: Frame, node?: NodeId): Move[] =>
  frame.cuts
    .filter(([from, to]) => (from < to || !isCut(frame.cuts, to, from)) && [from, to, undefined].includes(node))
    .map(([from, to]) => ({ kind: 'heal', from, to }));

const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export function nodeOffers(frame: Frame, { id: node, isUp, hasStarted, isPaused, buttons, timers }: FrameNode) {
  const power: Offer = isUp
    ? { label: 'Crash', moves: [{ kind: 'crash', node }], key: 'C' }
    : { label: hasStarted ? 'Restart' : 'Start', moves: [{ kind: 'restart', node }], key: 'C' };
  const pause: Offer = isPaused
    ? { label: 'Resume', moves: [{ kind: 'resume', node }], key: 'P' }
    : { label: 'Pause node', moves: [{ kind: 'pause', node }], key: 'P' };
  const links: Offer[] = [
    { label: 'Isolate', moves: isolating(frame, node), key: 'I' },
    { label: 'Reconnect', moves: healing(frame, node), key: 'H' },
  ];
  return {
    power,
    pause,
    links,
    requests: buttons.map(
      (label, i): Offer => ({
        label: capitalised(label),
        moves: isUp ? [{ kind: 'press', node, label }] : [],
        key: i === 0 ? 'R' : undefined,
      }),
    ),
    timers: timers.map(
      ({ name, label }, i): Offer => ({
        label,
        moves: [{ kind: 'fire', node, timer: name }],
        key: i === 0 ? 'T' : undefined,
      }),
    ),
  };
}

export function messageOffers({ msPerSecond }: Frame, { from, to, type, nth }: FrameMessage): Offer[] {
  const name = { from, to, type, ...(nth > 1 && { nth }) };
  // A node's message to itself never crosses the network.
  const fault = (label: string, move: Move, key: string) => ({ label, moves: from === to ? [] : [move], key });
  return [
    { label: 'Deliver', moves: [{ kind: 'deliver', ...name }], key: 'D' },
    fault('Drop', { kind: 'drop', ...name }, 'X'),
    fault('Delay', { kind: 'delay', ...name, ms: 2 * msPerSecond }, 'L'),
    fault('Duplicate', { kind: 'duplicate', ...name }, 'U'),
  ];
}
