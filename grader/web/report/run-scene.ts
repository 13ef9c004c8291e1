/** A moment of a report's run, as a scene. */
import type { Json, NodeId } from '#contract';
import { phraseOf } from '../../engine/trace/describe-stage.ts';
import { type Ref, sentOf, type TraceEvent } from '../../engine/trace/events.ts';
import type { NodeState } from '../../engine/trace/stage.ts';
import { cutLinks, messagesInFlight, messagesLostIn } from '../../engine/trace/traffic.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import type { Run } from '../../views/reports/event-filter.ts';
import { blameOf } from '../stage/blame.ts';
import { sentenceOf } from '../stage/event-sentence.ts';
import { blamedEnvelopes, envelopesOf } from '../stage/run-messages.ts';
import type { Scene } from '../stage/scene.ts';

/** More would be slow to draw. */
const MESSAGES_MAX = 200;

/** The report of a long run describes only some events, and a report of version 1.0 none. */
export const isStaged = ({ stage }: Run, { n }: TraceEvent): boolean =>
  stage?.steps.some(({ event }) => event === n) === true;

/** The event from which on the run has failed. A failure to do something is known only at the end. */
export function failureEvent({ events, facts, wait }: Counterexample): number {
  const last = events.at(-1)?.n ?? 0;
  return wait === undefined ? (facts.at(-1)?.event ?? last) : last;
}

/** The counterexample, if it has failed by this event. */
export const failureAt = (run: Run, { n }: TraceEvent): Counterexample | undefined =>
  'because' in run && n >= failureEvent(run) ? run : undefined;

export function sentenceAbout({ stage }: Run, event: TraceEvent): string {
  const ref = sentOf(event);
  const phrase = stage?.phrases.find(({ sent }) => ref !== undefined && sent.includes(ref))?.phrase;
  return sentenceOf(event, { message: () => phrase });
}

/** Undefined unless the event `isStaged`. */
export function sceneAfter(run: Run, event: TraceEvent): Scene | undefined {
  const { stage, events } = run;
  if (stage === undefined || !isStaged(run, event)) return undefined;
  const states = new Map<NodeId, NodeState>();
  const steps = stage.steps.filter((step) => step.event <= event.n);
  for (const step of steps) for (const node of step.changed) states.set(node.id, node);
  const phrases = new Map(stage.phrases.flatMap(({ phrase, sent }) => sent.map((ref) => [ref, phrase])));
  const phraseFor = (message: Json, sent: Ref) => phrases.get(sent) ?? phraseOf(message);

  const inFlight = messagesInFlight(events, event.n).slice(-MESSAGES_MAX);
  const lost = messagesLostIn(event).slice(-MESSAGES_MAX);
  const envelopes = envelopesOf([...inFlight, ...lost], phraseFor);
  const failure = failureAt(run, event);
  const blamed = failure && blameOf(failure, steps);
  const past = events.filter(({ n }) => n <= event.n);
  return {
    layout: stage.layout,
    nodes: [...states.values()].map((node) => ({ ...node, condition: conditionOf(node.id, past) })),
    messages: envelopes.map((it, place) => ({ ...it, isLost: place >= inFlight.length })),
    cuts: cutLinks(events, event.n),
    blame: blamed && {
      outcome: 'violated',
      nodes: blamed.nodes,
      former: blamed.former,
      messages: blamedEnvelopes(blamed.messages, phraseFor),
    },
  };
}

function conditionOf(node: NodeId, past: readonly TraceEvent[]): string | undefined {
  const own = past.filter((it) => 'node' in it && it.node === node);
  if (own.findLast(({ kind }) => kind === 'pause' || kind === 'resume')?.kind === 'pause') return 'paused';
  return own.some(({ kind }) => kind === 'handler') ? undefined : 'not started';
}
