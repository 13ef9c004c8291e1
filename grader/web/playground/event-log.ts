/** The events of a session, with what their handlers printed and changed. */
import type { NodeId } from '#contract';
import type { NodeBackend } from '../../engine/simulator/backend.ts';
import { describeEvent, describeUntimed } from '../../engine/trace/describe.ts';
import { type Details, withDetails } from '../../engine/trace/details.ts';
import type { TraceEvent } from '../../engine/trace/events.ts';
import { isIdleEvent } from '../../engine/trace/idle.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import type { Composite } from '../../engine/trace/values.ts';
import type { Tracer, Tracing } from '../../engine/tracer/tracer.ts';
import { sentenceOf } from '../stage/event-sentence.ts';
import { EVENTS_MAX, type FrameEvent } from './frame.ts';

export type TracerOf = (tracing: Omit<Tracing, 'files'>) => Tracer;

export interface EventFilter {
  /** A case-insensitive substring of an event's text. */
  readonly text: string;
  /** '' for all nodes. */
  readonly node: NodeId;
  /** Heartbeats and the like: see `isIdleEvent`. */
  readonly showsIdle: boolean;
}

export const ALL_EVENTS: EventFilter = { text: '', node: '', showsIdle: true };

/** A filter searches only this many of the latest events, because it does so for every frame. */
const SEARCHED_MAX = 10_000;

interface Entry {
  readonly step: number;
  readonly isUntimed: boolean;
  /** These three are computed when they are first needed. */
  isIdle?: boolean;
  text?: string;
  sentence?: string;
}

export class EventLog {
  /** Both by event number. */
  events: TraceEvent[] = [];
  private entries: Entry[] = [];
  /** Tracing is slow, and a rewind repeats the same events, so their details are kept. */
  private readonly details: (Details | undefined)[] = [];
  private tracer: Tracer | undefined;
  /** Whether the running handler has never been traced. */
  private isNew = false;
  private before: { readonly event: number; readonly node: NodeId; readonly fields: Composite } | undefined;
  private readonly stage: StageDescription | undefined;

  constructor(stage: StageDescription | undefined) {
    this.stage = stage;
  }

  /**
   * Starts a new simulation of the run, and returns its backend if it is traced. `isShown`: whether the next frame may
   * show the fields as they were before the current event.
   */
  restart(tracerOf: TracerOf | undefined, isShown: () => boolean): NodeBackend | undefined {
    this.events = [];
    this.entries = [];
    this.before = undefined;
    this.tracer = tracerOf?.({
      wants: () => {
        const event = this.events.at(-1);
        if (event?.kind !== 'handler') return false;
        this.isNew = event.n >= this.details.length;
        if (!this.isNew && !isShown()) return false;
        const fields = this.tracer?.fieldsOf(event.node);
        this.before = fields && { event: event.n, node: event.node, fields };
        return true;
      },
      onDetails: (details) => {
        if (this.isNew) this.details[this.events.length - 1] = details;
      },
    });
    return this.tracer;
  }

  /** `isUntimed`: the event is on a model check's path, where timers ignore the clock. */
  add(event: TraceEvent, step: number, isUntimed: boolean): void {
    this.events.push(event);
    this.entries.push({ step, isUntimed });
  }

  /** Call it when the run takes a different course. */
  forgetLaterEvents(): void {
    this.details.length = this.events.length;
  }

  stepOf(event: number): number | undefined {
    return this.entries[event]?.step;
  }

  /** The latest events that pass the filter, newest first. */
  find({ text: search, node, showsIdle }: EventFilter, most = EVENTS_MAX): FrameEvent[] {
    const found: FrameEvent[] = [];
    const wanted = search.trim().toLowerCase();
    const oldest = Math.max(0, this.events.length - SEARCHED_MAX);
    for (let n = this.events.length - 1; n >= oldest && found.length < most; n--) {
      const event = this.events[n] as TraceEvent; // `n` is in range
      const entry = this.entries[n] as Entry;
      if (node !== '' && !concerns(event, node)) continue;
      entry.isIdle ??= isIdleEvent(this.detailed(event));
      // Someone who searches for a word also wants the heartbeats that contain it.
      if (entry.isIdle && !showsIdle && wanted === '') continue;
      const describe = entry.isUntimed ? describeUntimed : describeEvent;
      entry.text ??= describe(this.detailed(event));
      entry.sentence ??= sentenceOf(event, this.stage);
      const { step, sentence, text } = entry;
      if (`${sentence} ${text}`.toLowerCase().includes(wanted)) found.push({ n, step, sentence, text });
    }
    return found;
  }

  /** A node's fields now and, if the latest event was its own, before that. */
  fieldsOf(node: NodeId): { readonly now: Composite; readonly before: Composite } | undefined {
    const now = this.tracer?.fieldsOf(node);
    const { before } = this;
    const isLatest = before?.event === this.events.length - 1 && before.node === node;
    return now && { now, before: isLatest ? before.fields : now };
  }

  private detailed(event: TraceEvent): TraceEvent {
    const details = this.details[event.n];
    return (details && withDetails([event], [{ n: event.n, ...details }])[0]) ?? event;
  }
}

function concerns(event: TraceEvent, node: NodeId): boolean {
  if ('sides' in event) return event.sides.flat().includes(node);
  return !('node' in event) || event.node === node;
}
