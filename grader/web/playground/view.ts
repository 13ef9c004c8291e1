/** Reads the part of a frame that describes the world itself: its nodes, messages and links. */
import type { NodeId } from '#contract';
import type { ManualWorld } from '../../engine/simulator/manual-world.ts';
import { nodeStateOf, phraseOf, timerLabel } from '../../engine/trace/describe-stage.ts';
import type { NodeView } from '../../engine/trace/picture.ts';
import { status } from '../../engine/trace/short.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import type { RequestButton } from '../../grading/course/playground.ts';
import { type Envelope, envelopesOf } from '../stage/run-messages.ts';
import type { EventLog } from './event-log.ts';
import { type FrameMessage, type FrameNode, MESSAGES_MAX, NODES_MAX } from './frame.ts';

const TIMERS_MAX = 12;
/** In characters. */
const TEXT_MAX = 400;

/** `views`: from the `RunState` of the same run. */
export function worldView(
  world: ManualWorld,
  log: EventLog,
  views: readonly NodeView[],
  buttonsOf: (node: NodeId) => readonly RequestButton[],
  stage: StageDescription | undefined,
) {
  const drawnNodes = world.states.slice(0, NODES_MAX);
  const isDrawn = (node: NodeId) => (world.placeOf.get(node) ?? NODES_MAX) < NODES_MAX;
  const inFlight = world.inFlight();
  const drawnMessages = inFlight.filter(({ from, to }) => isDrawn(from) && isDrawn(to)).slice(0, MESSAGES_MAX);
  const envelopes = envelopesOf(drawnMessages, (message) => phraseOf(message, stage));
  return {
    at: world.now,
    nextAt: world.nextAt,
    actions: world.actions,
    taken: world.taken,
    skipped: world.skipped,
    isIdle: world.isIdle,
    hasManualTimers: !world.firesTimers,
    nodes: drawnNodes.map((node) => ({
      ...frameNode(node, world.firesTimers, buttonsOf(node.id), stage),
      state: nodeStateOf(views[node.index] as NodeView, views, stage), // both are in the order of the plan
      fields: node.up ? log.fieldsOf(node.id) : undefined,
    })),
    messages: drawnMessages.map(
      ({ type, nth, arrives }, place): FrameMessage => ({ ...(envelopes[place] as Envelope), type, nth, arrives }),
    ),
    messageCount: inFlight.length,
    cuts: drawnNodes.flatMap((from) =>
      drawnNodes.filter((to) => world.network.isCut(from.index, to.index)).map((to) => [from.id, to.id] as const),
    ),
  };
}

function frameNode(
  node: ManualWorld['states'][number],
  firesTimers: boolean,
  buttons: readonly RequestButton[],
  stage: StageDescription | undefined,
): Omit<FrameNode, 'state'> {
  const timers = [...node.timers].sort(([, a], [, b]) => a.due - b.due).slice(0, TIMERS_MAX);
  return {
    id: node.id,
    isUp: node.up,
    hasStarted: node.boot > 0,
    isPaused: node.paused,
    waiting: node.deferred.length,
    status: node.status === null ? '' : status(node.status, TEXT_MAX),
    timers: timers.map(([name, { ms, time }]) => ({
      name,
      label: timerLabel(name, stage),
      ms,
      due: firesTimers ? time : undefined,
    })),
    buttons: buttons.map(({ label }) => label),
    sample: JSON.stringify(buttons[0]?.request(1, node.id) ?? { type: '' }),
  };
}
