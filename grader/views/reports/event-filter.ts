/** Chooses the events that a page draws of a run. */
import { eventOf, type HandlerEvent, type TraceEvent } from '../../engine/trace/events.ts';
import { isIdleEvent } from '../../engine/trace/idle.ts';
import { typeOf } from '../../engine/trace/short.ts';
import type { Counterexample, OpenedRun } from '../../grading/judge/report.ts';
import { citedIn } from '../diagram/cited.ts';
import { drawnEvents } from '../diagram/key-events.ts';
import { en } from '../viewer/words.ts';

export type Run = Counterexample | OpenedRun;

export type Scope = 'key' | 'busy' | 'all';

export interface Filter {
  readonly scope: Scope;
  /** '' for any node, and any text. */
  readonly node: string;
  readonly text: string;
}

/** How often something has to happen before it counts as routine. */
const ROUTINE = 3;

export const factsOf = (run: Run): Counterexample['facts'] => ('facts' in run ? run.facts : []);

export class EventFilter {
  /** The events of each scope. One that would be the same as a wider one is left out. */
  readonly scopes = new Map<Scope, readonly TraceEvent[]>();
  readonly initial: Filter;
  private readonly texts = new Map<TraceEvent, string>();

  constructor(run: Run) {
    const { events } = run;
    const cited = 'facts' in run ? citedIn(run) : [];
    const idle = idleEvents(events);
    const busy = events.filter(({ n }) => !idle.has(n) || cited.includes(n) || n === events.at(-1)?.n);
    if ('facts' in run && (run.needed !== undefined || run.wait !== undefined)) {
      const drawn = drawnEvents(run);
      const key = events.filter(({ n }) => drawn.has(n));
      if (key.length > 0 && key.length < events.length) this.scopes.set('key', key);
    }
    if (busy.length < events.length) this.scopes.set('busy', busy);
    this.scopes.set('all', events);
    const [scope = 'all'] = this.scopes.keys();
    this.initial = { scope, node: '', text: '' };
  }

  apply({ scope, node, text }: Filter): readonly TraceEvent[] {
    const wanted = text.trim().toLowerCase();
    return (this.scopes.get(scope) ?? [])
      .filter((event) => node === '' || involves(event, node))
      .filter((event) => wanted === '' || this.searchableText(event).includes(wanted));
  }

  private searchableText(event: TraceEvent): string {
    const known = this.texts.get(event);
    if (known !== undefined) return known;
    const changes = event.kind === 'handler' ? (event.changes ?? []).map(({ text }) => text) : [];
    const status = 'status' in event ? JSON.stringify(event.status) : '';
    const text = [`#${event.n}`, ...en.lines(event), ...changes, status].join('\n').toLowerCase();
    this.texts.set(event, text);
    return text;
  }
}

/** An event of the network concerns every node. */
const involves = (event: TraceEvent, node: string): boolean => !('node' in event) || event.node === node;

/**
 * Heartbeats and the like, and the loss of their messages. A short run has no routine, so the first few of each kind
 * do not count.
 */
function idleEvents(events: readonly TraceEvent[]): Set<number> {
  const idle = new Set<number>();
  const times = new Map<string, number>();
  for (const event of events) {
    if (event.kind === 'lost' && idle.has(eventOf(event.sent))) idle.add(event.n);
    if (event.kind !== 'handler' || !isIdleEvent(event)) continue;
    const kind = kindOf(event);
    const before = times.get(kind) ?? 0;
    times.set(kind, before + 1);
    if (before + 1 >= ROUTINE) idle.add(event.n);
  }
  return idle;
}

/** The node, what it reacted to, and the types of the messages that it sent. */
function kindOf({ node, cause, effects }: HandlerEvent): string {
  let reason = '';
  if (cause.kind === 'deliver') reason = typeOf(cause.message);
  if (cause.kind === 'timer') reason = cause.name;
  const sent = new Set(effects.flatMap((effect) => (effect.kind === 'send' ? typeOf(effect.message) : [])));
  return [node, reason, ...sent].join('\n');
}
