/** What a page needs in order to show a run on the stage. The page cannot run the lab's description itself. */
import type { Json } from '#contract';
import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { RunState } from '../../../engine/simulator/run-state.ts';
import { nodeStatesOf, phraseOf } from '../../../engine/trace/describe-stage.ts';
import { eventOf, type Ref, type TraceEvent } from '../../../engine/trace/events.ts';
import type { Phrase, StageDescription } from '../../../engine/trace/stage.ts';
import { sendsOf } from '../../../engine/trace/traffic.ts';
import { defaultLayout } from '../../course/layout.ts';
import type { Counterexample } from '../report.ts';
import type { StagedRun } from '../report-schemas.ts';

/** More would be unreadable. */
const NODES_MAX = 16;
/** Of a long run, only the two ends and the cited events are described, because that takes time and space. */
const FIRST_EVENTS = 100;
const LAST_EVENTS = 200;
/** A handler can send thousands of messages. */
const PHRASED_MAX = 2000;

type Run = Pick<Counterexample, 'events'> & Partial<Pick<Counterexample, 'facts' | 'focus' | 'violation'>>;

export function stageOf(plans: readonly NodePlan[], run: Run, lab?: StageDescription): Pick<Counterexample, 'stage'> {
  const { events, facts = [], focus, violation } = run;
  if (events.length === 0 || plans.length > NODES_MAX) return {};
  const cited = [...facts.map(({ event }) => event), ...(violation?.effects ?? []).map(eventOf), focus];
  const described = events.filter(
    ({ n }, place) => place < FIRST_EVENTS || place >= events.length - LAST_EVENTS || cited.includes(n),
  );
  const steps = stepsOf(plans, events, new Set(described), lab);
  return { stage: { layout: defaultLayout(plans), steps, phrases: phrasesOf(described, lab) } };
}

function stepsOf(
  plans: readonly NodePlan[],
  events: readonly TraceEvent[],
  described: ReadonlySet<TraceEvent>,
  lab: StageDescription | undefined,
): StagedRun['steps'] {
  const state = new RunState(plans);
  let before: readonly string[] = [];
  return events.flatMap((event) => {
    state.add(event);
    if (!described.has(event)) return [];
    const nodes = nodeStatesOf(state.nodes, lab);
    const texts = nodes.map((node) => JSON.stringify(node));
    const changed = nodes.filter((_, place) => texts[place] !== before[place]);
    before = texts;
    return { event: event.n, changed };
  });
}

/** For the messages that these events send, receive or lose. The latest come first, because they matter most. */
function phrasesOf(events: readonly TraceEvent[], lab: StageDescription | undefined): StagedRun['phrases'] {
  const phrased = new Set<Ref>();
  const groups = new Map<string, { readonly phrase: Phrase; readonly sent: Ref[] }>();
  for (const [ref, message] of events.toReversed().flatMap(messagesOf)) {
    if (phrased.has(ref) || phrased.size >= PHRASED_MAX) continue;
    phrased.add(ref);
    const phrase = phraseOf(message, lab);
    const key = JSON.stringify(phrase);
    const group = groups.get(key) ?? { phrase, sent: [] };
    groups.set(key, group);
    group.sent.push(ref);
  }
  return [...groups.values()];
}

function messagesOf(event: TraceEvent): (readonly [sent: Ref, message: Json])[] {
  if (event.kind === 'lost') return [[event.sent, event.message]];
  if (event.kind !== 'handler') return [];
  const { cause } = event;
  const sent = sendsOf(event).map(({ sent, message }) => [sent, message] as const);
  return cause.kind === 'deliver' ? [[cause.sent, cause.message], ...sent] : sent;
}
