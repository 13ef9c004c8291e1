/** Reads the part of a frame that describes the world itself: its nodes, messages and links. */
import type { NodeId } from '#contract';
import type { ManualWorld } from '../../engine/simulator/manual-world.ts';
import { eventOf, type TraceEvent } from '../../engine/trace/events.ts';
import { short, status } from '../../engine/trace/short.ts';
import type { RequestButton } from '../../grading/course/playground.ts';
import type { Protocol } from '../../grading/course/suite.ts';
import type { EventLog } from './event-log.ts';
import { type FrameMessage, type FrameNode, type Mark, MESSAGES_MAX, NODES_MAX } from './frame.ts';

const TIMERS_MAX = 12;
const OUTPUTS_MAX = 2;
/** How many events are searched for outputs. */
const RECENT = 1000;
/** In characters. */
const TEXT_MAX = 400;

const typesIn = (schema: Protocol['message']): string[] =>
  schema.anyOf?.flatMap(typesIn) ?? [schema.properties?.type?.const ?? []].flat();

/** Message type → its mark. "appendEntries" is AE, "prepare" is Pr, and "promise" then has to be Po. */
export class Marks {
  private readonly byType = new Map<string, Mark>();

  constructor({ message }: Protocol) {
    for (const type of typesIn(message)) this.of(type);
  }

  /** Where students design their own messages, a type gets its mark when it is first seen. */
  of(type: string): Mark {
    const known = this.byType.get(type);
    if (known !== undefined) return known;
    const first = type.slice(0, 1).toUpperCase();
    const initials = (type.match(/(?<=.)[A-Z]|(?<=[-_])./g) ?? []).map((it) => it.toUpperCase());
    const taken = [...this.byType.values()].map(({ label }) => label);
    const candidates = [...initials, ...type.slice(1)].map((second) => first + second);
    const label = candidates.find((candidate) => !taken.includes(candidate)) ?? first;
    const mark = { label, colour: this.byType.size + 1 };
    this.byType.set(type, mark);
    return mark;
  }
}

export function worldView(
  world: ManualWorld,
  log: EventLog,
  buttonsOf: (node: NodeId) => readonly RequestButton[],
  marks: Marks,
) {
  const { events } = log;
  const drawnNodes = world.states.slice(0, NODES_MAX);
  const isDrawn = (node: NodeId) => (world.placeOf.get(node) ?? NODES_MAX) < NODES_MAX;
  const inFlight = world.inFlight();
  const recent = events.slice(-RECENT).reverse();
  const copies = new Map<number, number>();
  const frameMessage = ({ message, sent, ...rest }: (typeof inFlight)[number]): FrameMessage => {
    const copy = (copies.get(sent) ?? 0) + 1;
    copies.set(sent, copy);
    const left = events[eventOf(sent)]?.at ?? 0;
    const mark = marks.of(rest.type);
    return { ...rest, key: `${sent} ${copy}`, text: short(message, TEXT_MAX), left, mark };
  };
  return {
    at: world.now,
    nextAt: world.nextAt,
    actions: world.actions,
    taken: world.taken,
    skipped: world.skipped,
    isIdle: world.isIdle,
    hasManualTimers: !world.firesTimers,
    nodes: drawnNodes.map((node) => ({
      ...frameNode(node, world.firesTimers, buttonsOf(node.id)),
      outputs: outputsOf(node.id, recent),
      fields: node.up ? log.fieldsOf(node.id) : undefined,
    })),
    messages: inFlight
      .filter(({ from, to }) => isDrawn(from) && isDrawn(to))
      .slice(0, MESSAGES_MAX)
      .map(frameMessage),
    messageCount: inFlight.length,
    cuts: drawnNodes.flatMap((from) =>
      drawnNodes.filter((to) => world.network.isCut(from.index, to.index)).map((to) => [from.id, to.id] as const),
    ),
  };
}

/** `recent`: newest first. */
function outputsOf(node: NodeId, recent: readonly TraceEvent[]): FrameNode['outputs'] {
  const latest = new Map<unknown, FrameNode['outputs'][number]>();
  for (const event of recent) {
    if (event.kind !== 'handler' || event.node !== node) continue;
    for (const effect of event.effects.toReversed()) {
      if (effect.kind !== 'output' || latest.size >= OUTPUTS_MAX) continue;
      const { type } = Object(effect.value);
      if (!latest.has(type)) latest.set(type, { at: event.at, text: short(effect.value, TEXT_MAX) });
    }
  }
  return [...latest.values()];
}

function frameNode(
  node: ManualWorld['states'][number],
  firesTimers: boolean,
  buttons: readonly RequestButton[],
): Omit<FrameNode, 'outputs'> {
  const timers = [...node.timers].sort(([, a], [, b]) => a.due - b.due).slice(0, TIMERS_MAX);
  return {
    id: node.id,
    isUp: node.up,
    hasStarted: node.boot > 0,
    isPaused: node.paused,
    waiting: node.deferred.length,
    status: node.status === null ? '' : status(node.status, TEXT_MAX),
    timers: timers.map(([name, { ms, time }]) => ({ name, ms, due: firesTimers ? time : undefined })),
    buttons: buttons.map(({ label }) => label),
    sample: JSON.stringify(buttons[0]?.request(1, node.id) ?? { type: '' }),
  };
}
