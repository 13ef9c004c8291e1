/** The words inside a diagram. Names from a program (nodes, messages, fields) are code, and stay as they are. */
import {
  describeCut,
  describeEffect,
  describeFact,
  describeNodeError,
  describeNote,
} from '../../engine/trace/describe.ts';
import type { TraceEvent } from '../../engine/trace/events.ts';
import type { StepperWords } from './rows.ts';

type Signed =
  'start' | 'restart' | 'timer' | 'request' | 'lost' | 'output' | 'dropped' | 'held' | 'sent' | 'undrawn' | 'others';
type OfWorld = Exclude<TraceEvent['kind'], 'handler' | 'lost' | 'lost-request'>;

export interface Words {
  /** For a row, where space is tight. */
  readonly brief: { readonly [K in Signed | OfWorld]: string };
  /** The event in full: its cause, then each effect. */
  readonly lines: (event: TraceEvent, isUntimed?: boolean) => string[];
  readonly stepper: StepperWords;
}

export const en: Words = {
  brief: {
    start: 'starts',
    restart: 'restarts',
    timer: 'timer',
    request: 'asked',
    lost: 'lost:',
    output: 'outputs',
    dropped: 'lost on the way to',
    held: 'held back from',
    undrawn: 'sent to',
    sent: 'on its way to',
    others: 'others',
    crash: 'crashes',
    pause: 'pauses',
    resume: 'resumes',
    disk: 'disk',
    clock: 'clock changes',
    partition: 'partition',
    heal: 'partition ends',
    healed: 'no more faults',
    observe: 'observed',
  },
  lines(event, isUntimed) {
    if (event.kind !== 'handler') return [describeFact(event, 0)];
    const cut = event.cut === undefined ? [] : [describeCut(event)];
    const nodeError = event.nodeError === undefined ? [] : [describeNodeError(event.nodeError)];
    const done = event.effects.map((effect) => describeEffect(effect, undefined, isUntimed));
    for (const note of event.notes?.toReversed() ?? [])
      done.splice(Math.min(note.after, event.effects.length), 0, describeNote(note));
    return [describeFact(event, 0), ...done, ...cut, ...nodeError];
  },
  stepper: {
    previous: 'Previous',
    next: 'Next',
    event: 'Event',
    node: 'node',
    states: 'The state of each node',
    down: 'down',
    past: 'happened before',
    future: 'happens after',
    concurrent: 'concurrent',
  },
};

export const sidesOf = ({ sides, oneWay }: Extract<TraceEvent, { readonly sides: unknown }>): string =>
  sides.map((side) => side.join(', ')).join(oneWay ? ' ↛ ' : ' | ');
