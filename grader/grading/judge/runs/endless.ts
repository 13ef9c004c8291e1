/** Describes a run that was stopped because it had too many events or messages, by counting what repeats at its end. */

import { Reader } from '../../../engine/base/bytes.ts';
import { groupBy } from '../../../engine/base/groups.ts';
import { Player } from '../../../engine/simulator/answers.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import { blind } from '../../../engine/simulator/observer.ts';
import { describeFact, name, timeOf } from '../../../engine/trace/describe.ts';
import { effectOf, type HandlerEvent, refOf, type TraceEffect, type TraceEvent } from '../../../engine/trace/events.ts';
import { typeOf, word } from '../../../engine/trace/short.ts';
import { shorten } from '../../../engine/trace/text.ts';
import { makeWorld, type Run, type WorldTest } from '../../course/make-world.ts';
import type { Counterexample } from '../report.ts';
import { caseFieldOf, setupOf, withoutRun } from './counterexample.ts';
import type { RunSummary } from './run-summary.ts';

/** How many of the last events are counted: enough to see what repeats. At most twice as many are kept. */
const COUNTED = 2000;
/** How many of the last events the report shows: enough to see how they repeat. */
const SHOWN = 20;

/**
 * Replays the run from its answers, this time keeping its last events and judging no rule. The replay stops at
 * `run.messagesMax` even if the run itself went on, because the loop is plain by then.
 */
export function describeEndless(
  test: WorldTest,
  run: Run,
  { outcome, end }: Pick<RunSummary, 'outcome' | 'end'>,
  answers: Uint8Array,
  bounds: Bounds,
): Counterexample {
  const last: TraceEvent[] = [];
  const event = (it: TraceEvent) => {
    last.push(it);
    if (last.length === 2 * COUNTED) last.splice(0, COUNTED);
  };
  const world = makeWorld(test, run, new Player(new Reader(answers)), () => ({ ...blind, event }), bounds);
  if (outcome?.kind !== 'events-max' || world.run().kind !== 'events-max')
    throw new Error('an endless run ended when it was replayed');
  const drawn = test.kind !== 'scenario' && test.kind !== 'model-check';
  // The run was stopped in its last handler, which lacks some of its effects.
  const counted = last.slice(-COUNTED, -1);
  const setup = setupOf(test, world, 'The run does not end.');
  const loop = loopIn(counted, setup.played);
  const until = loop[0] === undefined ? counted.length : counted.indexOf(loop[0].event) + 1;
  const events = counted.slice(0, until).slice(-SHOWN);
  const timers = outcome.of === 'messages' && world.shortTimers > 0 ? ' and timers shorter than 1 ms' : '';
  const what = `run had more than ${outcome.max} ${outcome.of ?? 'events'}${timers} (by ${timeOf(end)})`;
  const facts = loop
    .flatMap(({ action }) => actionsIn(events).findLast((it) => it.action === action) ?? [])
    .map(({ event, effect }) => ({
      ref: refOf(event.n, effect),
      event: event.n,
      atMicros: event.at,
      text: describeFact(event, effect),
    }));
  return {
    ...withoutRun(`${drawn ? `Seed ${run.seed}: a` : 'A'} ${what}: ${describeLoop(loop)}.`),
    cause: causeOf(loop.map(({ event }) => event)),
    seed: drawn ? run.seed : null,
    ...caseFieldOf(test, run.seed),
    ...setup,
    facts: facts.toSorted((a, b) => a.ref - b.ref),
    ...(facts[0] && { focus: facts[0].event }),
    events,
  };
}

/** Adds the lines that keep the run going, once the events of its facts have been traced with their `places`. */
export function withLoopLines(found: Counterexample): Counterexample {
  const located = found.facts.map((fact) => {
    const event = found.events.find(({ n }) => n === fact.event);
    return { fact, at: event?.kind === 'handler' ? event.places?.[effectOf(fact.ref) - 1] : undefined };
  });
  const last = located.findLast(({ at }) => at)?.at;
  return {
    ...found,
    // Without its callers, which the report's schema does not allow here.
    where: last ? { file: last.file, line: last.line } : null,
    facts: located.map(({ fact, at }) => (at ? { ...fact, text: `${fact.text} (${at.file}:${at.line})` } : fact)),
  };
}

/** One effect that leads to another event. */
interface Action {
  /** "p1 sends prepare" */
  readonly action: string;
  /** "it receives refused" */
  readonly trigger: string;
  readonly event: HandlerEvent;
  /** Its number in the handler, from 1. */
  readonly effect: number;
}

function actionsIn(events: readonly TraceEvent[]): Action[] {
  const actions: Action[] = [];
  for (const event of events) {
    if (event.kind !== 'handler') continue;
    for (const [i, effect] of event.effects.entries()) {
      const does = actionOf(effect);
      if (does === undefined) continue;
      actions.push({ action: `${name(event.node)} ${does}`, trigger: triggerOf(event), event, effect: i + 1 });
    }
  }
  return actions;
}

/**
 * The most frequent action, with its most frequent trigger. If that is a message, the action that sends it follows,
 * because it may be the one to blame. Ties go to the first action. A node that is `played` only answers the program.
 */
export function loopIn(events: readonly TraceEvent[], played: readonly string[] = []): Action[] {
  const all = actionsIn(events);
  const commonest = (some: readonly Action[]) => largestGroup(largestGroup(some, 'action'), 'trigger').at(-1);
  const most = commonest(all.filter(({ event }) => !played.includes(event.node))) ?? commonest(all);
  if (most === undefined) return [];
  const sends = most.trigger.replace(receives, ' sends ');
  const before = most.trigger.startsWith(receives) && commonest(all.filter(({ action }) => action.endsWith(sends)));
  return before && before.action !== most.action ? [most, before] : [most];
}

const largestGroup = (actions: readonly Action[], key: 'action' | 'trigger'): readonly Action[] =>
  [...groupBy(actions, (it) => it[key]).values()].reduce((a, b) => (b.length > a.length ? b : a), []);

/** "p1 keeps sending prepare, most often when it receives refused; a1 sends refused, most often when …" */
export const describeLoop = (loop: readonly Action[]): string =>
  continuous(loop.map(({ action, trigger }) => `${action}, most often when ${trigger}`).join('; ')) ||
  'something keeps happening';

/** `handlers`: those of the loop. If a timer drives it, the replies are not to blame. */
function causeOf(handlers: readonly HandlerEvent[]): string | null {
  if (handlers.length > 0 && handlers.every(({ cause }) => cause.kind === 'deliver'))
    return (
      'If every reply causes another message, the exchange never ends. ' +
      'Send only what is new, and retry on a timer.'
    );
  const [again] = handlers.flatMap(({ cause, effects }) => {
    const timers = effects.filter((it) => it.kind === 'set-timer');
    return timers.findLast((it) => cause.kind === 'timer' && it.name === cause.name) ?? [];
  });
  if (again === undefined) return null;
  const timer = `The timer ${timerName(again.name)}`;
  if (again.ms === 0) return `${timer} keeps setting itself for 0 ms, so no time passes.`;
  if (again.ms < 1) return `${timer} is set for less than 1 ms. Timers take milliseconds, not seconds.`;
  return `${timer} keeps setting itself. Is it too short, or should something have cancelled it?`;
}

/** "p1 sends prepare" → "p1 keeps sending prepare", for the verbs of `actionOf`. */
const continuous = (action: string): string =>
  action.replace(/ (sends|sets|outputs) /, (_, verb: string) => ` keeps ${participles[verb]} `);

const participles: Readonly<Record<string, string>> = { sends: 'sending', sets: 'setting', outputs: 'outputting' };

const receives = 'it receives ';
const timerName = (name: string): string => shorten(word(name.slice(0, 100)), 24);

/** The effects that keep a run going: each of them leads to another event. */
function actionOf(effect: TraceEffect): string | undefined {
  if (effect.kind === 'send') return `sends ${typeOf(effect.message) || 'messages'}`;
  if (effect.kind === 'set-timer') return `sets timer ${timerName(effect.name)}`;
  return effect.kind === 'output' ? `outputs ${typeOf(effect.value) || 'values'}` : undefined;
}

function triggerOf({ cause }: HandlerEvent): string {
  switch (cause.kind) {
    case 'start':
      return 'it starts';
    case 'request':
      return `it is asked ${typeOf(cause.request) || 'something'}`;
    case 'deliver':
      return `${receives}${typeOf(cause.message) || 'messages'}`;
    case 'timer':
      return `its timer ${timerName(cause.name)} fires`;
    default:
      return cause satisfies never;
  }
}
