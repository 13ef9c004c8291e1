/** Turns a frame into a scene, with the moves at their nodes and messages. */
import type { Scene, SceneMessage, SceneMove, SceneNode, StageOptions } from '../../stage/scene.ts';
import type { Frame, FrameMessage, FrameNode } from '../frame.ts';
import { healing, nodeOffers, type Offer } from '../moves.ts';
import { messageMenu, nodeMenu } from './menus.browser.ts';
import type { Player } from './player.browser.ts';
import { violationIn } from './verdict.browser.ts';

/** More nodes than this have no room for a button that fires a timer early. */
const FEW_NODES = 3;

export function sceneOf(player: Player, frame: Frame): Scene {
  const { layout, cuts, ending } = frame;
  const heal = { label: 'Heal', moves: healing(frame) };
  const violation = violationIn(frame);
  return {
    layout,
    cuts,
    now: player.now,
    motion: player.motion,
    dropped: player.dropped,
    nodes: frame.nodes.map((node) => sceneNode(player, frame, node)),
    messages: frame.messages.map((message) => sceneMessage(player, frame, message)),
    heal: cuts.length === 0 || ending !== undefined ? undefined : sceneMove(player, 'heal', 'check', heal),
    blame: violation && { outcome: 'violated', ...violation.blame },
  };
}

export const optionsOf = (player: Player): StageOptions => ({
  onSelect(selected) {
    if (selected === undefined) player.select(undefined);
    else if ('node' in selected) player.select(selected.node);
    else player.select(undefined, selected.message);
  },
});

function sceneNode(player: Player, frame: Frame, node: FrameNode): SceneNode {
  const [next] = node.timers;
  return {
    ...node.state,
    id: node.id,
    condition: conditionOf(node),
    timer: next?.due === undefined ? undefined : { name: next.name, ms: next.ms, due: next.due },
    moves: frame.ending === undefined ? commonMoves(player, frame, node) : [],
    menu: () => nodeMenu(player, frame, node),
    isSelected: player.node === node.id && !frame.messages.some(({ key }) => key === player.message),
  };
}

function conditionOf({ hasStarted, isPaused, waiting }: FrameNode): string | undefined {
  if (isPaused) return waiting === 0 ? 'paused' : `paused, ${waiting} waiting`;
  return hasStarted ? undefined : 'not started';
}

/** The menu has the rest, including those that the world rules out. */
function commonMoves(player: Player, frame: Frame, node: FrameNode): SceneMove[] {
  const { power, pause, requests, timers } = nodeOffers(frame, node);
  const candidates = [
    node.isPaused ? (['resume', 'restart', pause] as const) : (['request', 'request', requests[0]] as const),
    ['timer', 'timer', frame.hasManualTimers || frame.nodes.length <= FEW_NODES ? timers[0] : undefined] as const,
    node.isUp ? (['crash', 'crash', power] as const) : (['restart', 'restart', power] as const),
  ];
  return candidates.flatMap(([name, icon, offer]) => {
    const isOffered = offer !== undefined && offer.moves.length > 0 && !player.restrictionOn(offer.moves)?.canBeIgnored;
    return isOffered ? sceneMove(player, name, icon, offer) : [];
  });
}

const sceneMove = (player: Player, name: string, icon: SceneMove['icon'], { label, moves }: Offer): SceneMove => ({
  name,
  label,
  icon,
  refusal: player.restrictionOn(moves)?.reason,
  make: () => player.act(...moves),
});

function sceneMessage(player: Player, frame: Frame, message: FrameMessage): SceneMessage {
  const { key, from, to, phrase, raw } = message;
  const menu = () => messageMenu(player, frame, message);
  return { key, from, to, phrase, raw, menu, isSelected: key === player.message };
}
