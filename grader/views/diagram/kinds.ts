/** Sorts the events of a run into kinds, so that one event can stand for all that are like it. */
import type { Json, NodeId } from '#contract';
import {
  type Cause,
  eventOf,
  type HandlerEvent,
  sentOf,
  type TraceEffect,
  type TraceEvent,
} from '../../engine/trace/events.ts';

/** A handler that ran, or a message that was lost on arrival. */
export interface Step {
  readonly n: number;
  readonly node: NodeId;
  readonly event: Extract<TraceEvent, { kind: 'handler' | 'lost' }>;
  /** What happens, without nodes, numbers or strings. Five followers that answer a heartbeat do the same thing. */
  readonly kind: string;
  /** The kind, together with the node, the sender, and any played receivers, which have no steps of their own. */
  readonly localKind: string;
  /** The step that sent its message. */
  readonly parent: Step | undefined;
  /** The fields of the status that it changed. */
  readonly changed: readonly string[];
}

/** The handlers of `played` nodes are left out. */
export function stepsOf(events: readonly TraceEvent[], played: readonly NodeId[]): Step[] {
  const steps = new Map<number, Step>();
  const statuses = new Map<NodeId, Json>();
  for (const event of events) {
    if (event.kind !== 'lost' && (event.kind !== 'handler' || played.includes(event.node))) continue;
    const { n, node } = event;
    let changed: string[] = [];
    if (event.kind === 'handler' && event.status !== undefined) {
      changed = changedFields(statuses.get(node), event.status);
      statuses.set(node, event.status);
    }
    const kind = event.kind === 'lost' ? `lost ${shapeOf(event.message)}` : `${handlerKind(event)} ${changed}`;
    const sent = sentOf(event);
    const parent = sent === undefined ? undefined : steps.get(eventOf(sent));
    const effects = event.kind === 'handler' ? event.effects : [];
    const receivers = played.filter((id) => effects.some((it) => it.kind === 'send' && it.to === id));
    const localKind = `${node} ${senderOf(event)} ${receivers} ${kind}`;
    steps.set(n, { n, node, event, kind, localKind, parent, changed });
  }
  return [...steps.values()];
}

export function senderOf(event: Step['event']): NodeId | undefined {
  if (event.kind === 'lost') return event.from;
  return event.cause.kind === 'deliver' ? event.cause.from : undefined;
}

export const effectsOf = ({ event }: Step): readonly TraceEffect[] => (event.kind === 'handler' ? event.effects : []);

/** Keeps the first item for each key. */
export function distinctBy<T>(items: readonly T[], keyOf: (item: T) => unknown): T[] {
  const firsts = new Map<unknown, T>();
  for (const item of items) if (!firsts.has(keyOf(item))) firsts.set(keyOf(item), item);
  return [...firsts.values()];
}

function changedFields(before: Json | undefined, after: Json): string[] {
  const old = new Map(Object.entries(before ?? {}));
  return Object.entries(after ?? {}).flatMap(([field, value]) =>
    JSON.stringify(value) === JSON.stringify(old.get(field)) ? [] : field,
  );
}

const handlerKind = ({ cause, effects }: HandlerEvent): string =>
  `${causeKind(cause)}: ${[...new Set(effects.map(effectKind))].sort()}`;

function causeKind(cause: Cause): string {
  if (cause.kind === 'deliver') return `deliver ${shapeOf(cause.message)}`;
  if (cause.kind === 'request') return `request ${shapeOf(cause.request)}`;
  return cause.kind === 'timer' ? `timer ${timerKind(cause.name)}` : 'start';
}

function effectKind(effect: TraceEffect): string {
  if (effect.kind === 'send') return `send ${shapeOf(effect.message)}`;
  if (effect.kind === 'output') return `output ${shapeOf(effect.value)}`;
  return 'name' in effect ? `${effect.kind} ${timerKind(effect.name)}` : effect.kind;
}

/** A timer's name often ends with the id of a request. */
export const timerKind = (name: string): string => name.replace(/\d.*/s, '');

/** A value's type, and which of its fields are set. That tells a refusal from a success, or entries from none. */
export function shapeOf(value: Json): string {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return '';
  const fields = Object.entries(value).flatMap(([name, field]) => {
    if (field === null || field === false || (Array.isArray(field) && field.length === 0)) return [];
    return name === 'type' ? JSON.stringify(field) : name + (Object(field).type === undefined ? '' : shapeOf(field));
  });
  return `(${fields})`;
}
