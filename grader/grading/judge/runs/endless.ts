/** Describes a run that was stopped because it had too many events, by counting what repeats in its last events. */

import { Reader } from '../../../engine/base/bytes.ts';
import { Player } from '../../../engine/simulator/answers.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import { blind } from '../../../engine/simulator/observer.ts';
import { name, timeOf } from '../../../engine/trace/describe.ts';
import type { HandlerEvent, TraceEffect, TraceEvent } from '../../../engine/trace/events.ts';
import { typeOf, word } from '../../../engine/trace/short.ts';
import { shorten } from '../../../engine/trace/text.ts';
import { makeWorld, type Run, type WorldTest } from '../../course/make-world.ts';
import type { Counterexample } from '../report.ts';
import { setupOf, withoutRun } from './counterexample.ts';

/** How many of the last events are counted: enough to see what repeats. At most twice as many are kept. */
const COUNTED = 2000;
/** How many of the last events the report shows: enough to see how they repeat. */
const SHOWN = 20;

/** Replays the run from its answers, this time keeping its last events and judging no rule. */
export function describeEndless(test: WorldTest, run: Run, answers: Uint8Array, bounds: Bounds): Counterexample {
  const last: TraceEvent[] = [];
  const event = (it: TraceEvent) => {
    last.push(it);
    if (last.length === 2 * COUNTED) last.splice(0, COUNTED);
  };
  const world = makeWorld(test, run, new Player(new Reader(answers)), () => ({ ...blind, event }), bounds);
  const outcome = world.run();
  if (outcome.kind !== 'events-max') throw new Error('an endless run ended when it was replayed');
  const drawn = test.kind === 'storm' || test.kind === 'statistical-test';
  const what = `run had more than ${outcome.max} ${outcome.of ?? 'events'} (by ${timeOf(world.now)})`;
  return {
    ...withoutRun(`${drawn ? `Seed ${run.seed}: a` : 'A'} ${what}: ${whatRepeats(last.slice(-COUNTED))}.`),
    seed: drawn ? run.seed : null,
    ...setupOf(test, world),
    events: last.slice(-SHOWN),
  };
}

/**
 * Names the most frequent action and its trigger: `p1 keeps sending prepare, most often when it receives refused`.
 * Then names the node that sends `refused`, which may be the one to blame. Ties go to the first action.
 */
export function whatRepeats(events: readonly TraceEvent[]): string {
  const actions = new Counts();
  const triggers = new Map<string, Counts>();
  for (const event of events) {
    if (event.kind !== 'handler') continue;
    for (const effect of event.effects) {
      const action = actionOf(effect);
      if (action === undefined) continue;
      const words = `${name(event.node)} ${action}`;
      actions.add(words);
      triggers.set(words, (triggers.get(words) ?? new Counts()).add(triggerOf(event)));
    }
  }
  const most = actions.most();
  if (most === undefined) return 'something keeps happening';
  const whenOf = (action: string) => triggers.get(action)?.most() ?? '';
  const when = whenOf(most);
  const before = actions.most(
    (action) => when.startsWith(receives) && action.endsWith(` sends ${when.slice(receives.length)}`),
  );
  const sentence = `${continuous(most)}, most often when ${when}`;
  return before === undefined || before === most
    ? sentence
    : `${sentence}; ${before}, most often when ${whenOf(before)}`;
}

/** "p1 sends prepare" → "p1 keeps sending prepare", for the verbs of `actionOf`. */
const continuous = (action: string): string =>
  action.replace(/ (send|set|output)s /, (_, verb) => ` keeps ${verb === 'send' ? verb : `${verb}t`}ing `);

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

class Counts {
  private readonly counts = new Map<string, number>();

  add(what: string): this {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
    return this;
  }

  /** The most frequent of the matching items. */
  most(wanted: (what: string) => boolean = () => true): string | undefined {
    let most: string | undefined;
    for (const [what, count] of this.counts)
      if (wanted(what) && (most === undefined || count > (this.counts.get(most) ?? 0))) most = what;
    return most;
  }
}
