/** Finds the nodes and messages that a violation's data point to. */
import type { Json, NodeId } from '#contract';
import { effectOf, eventOf, type Ref, type TraceEvent } from '../../engine/trace/events.ts';
import type { NodeState } from '../../engine/trace/stage.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import type { StagedRun } from '../../grading/judge/report-schemas.ts';
import type { FormerState } from './scene.ts';
import { tileWords, valueWords } from './words.ts';

export interface BlamedMessage {
  /** The send effect. */
  readonly sent: Ref;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Json;
}

export interface Blamed {
  readonly nodes: readonly NodeId[];
  /** In the order in which they were sent. */
  readonly messages: readonly BlamedMessage[];
  /** The numbers of the events that the violation cites. */
  readonly events: readonly number[];
  readonly former: readonly FormerState[];
}

/**
 * A cited send blames its own message. Any other cited fact blames the message that its handler received. Each blames
 * the node at which it happened. `steps`: the nodes' states, up to the moment that is shown.
 */
export function blameOf(
  run: Pick<Counterexample, 'facts' | 'violation' | 'events'>,
  steps: StagedRun['steps'] = [],
): Blamed {
  const { facts, violation, events } = run;
  const refs = [...facts.map(({ ref }) => ref), ...(violation?.effects ?? [])];
  /** Each node → the last of its events that is cited. */
  const nodes = new Map<NodeId, number>();
  const messages = new Map<Ref, BlamedMessage>();
  for (const ref of refs) {
    const event = events.find(({ n }) => n === eventOf(ref));
    if (event === undefined) continue;
    if ('node' in event) nodes.set(event.node, Math.max(event.n, nodes.get(event.node) ?? 0));
    const message = messageAt(ref, event);
    if (message !== undefined) messages.set(message.sent, message);
  }
  return {
    nodes: nodes.size > 0 ? [...nodes.keys()] : (violation?.nodes ?? []),
    messages: [...messages.values()].sort((a, b) => a.sent - b.sent),
    events: [...new Set(refs.map(eventOf))].sort((a, b) => a - b),
    former: [...nodes].flatMap(([node, event]) => formerState(node, event, steps) ?? []),
  };
}

/** What the node no longer shows: its role at the event, or else a value that it got then and has lost in a crash. */
function formerState(node: NodeId, event: number, steps: StagedRun['steps']): FormerState | undefined {
  const statesIn = (some: StagedRun['steps']) => some.flatMap(({ changed }) => changed.filter(({ id }) => id === node));
  const before = statesIn(steps.filter((it) => it.event < event)).at(-1);
  const then = statesIn(steps.filter((it) => it.event <= event)).at(-1);
  const since = statesIn(steps.filter((it) => it.event > event));
  const now = since.at(-1);
  if (then === undefined || now === undefined || !then.isUp) return undefined;

  const { word, authority } = then.role;
  const hadAuthority = authority === 'holds';
  const hasLostRole = now.role.word !== word || (hadAuthority && !now.isUp);
  if (hasLostRole && (hadAuthority || before?.role.word !== word)) return { node, words: `was ${word}`, hadAuthority };
  if (since.every(({ isUp }) => isUp)) return undefined;
  const others = [...valuesOf(before), ...valuesOf(now)];
  const lost = valuesOf(then).find((it) => !others.includes(it));
  return lost === undefined ? undefined : { node, words: `before its crash: ${lost}`, hadAuthority: false };
}

/** "voted for s1", for each field in memory and on disk. Each tile counts as a value. */
function valuesOf(state: NodeState | undefined): string[] {
  return (state?.fields ?? []).flatMap(({ label, memory, disk }) =>
    [memory, disk]
      .filter((value) => value !== undefined)
      .flatMap((value) =>
        typeof value !== 'string' && value.kind === 'tiles' ? value.tiles.map(tileWords) : valueWords(value),
      )
      .map((words) => `${label} ${words}`),
  );
}

function messageAt(ref: Ref, event: TraceEvent): BlamedMessage | undefined {
  if (event.kind !== 'handler') return undefined;
  const { node, cause, effects } = event;
  const effect = effects[effectOf(ref) - 1];
  if (effect?.kind === 'send') return { sent: ref, from: node, to: effect.to, message: effect.message };
  if (cause.kind !== 'deliver') return undefined;
  return { sent: cause.sent, from: cause.from, to: node, message: cause.message };
}
