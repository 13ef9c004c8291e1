/** Adds printed lines and changed fields to the latest events of a session. */
import type { NodeId } from '#contract';
import type { Composite, Details, NodeBackend, TraceEvent, Tracer, Tracing } from '#engine';
import { withDetails } from '#engine';

/** How many events the page lists. */
export const EVENTS_MAX = 40;

export type TracerOf = (tracing: Omit<Tracing, 'files'>) => Tracer;

/** Belongs to one simulation of the run. */
export class LatestDetails {
  private readonly tracer: Tracer;
  private readonly details = new Map<number, Details>();
  private before: { readonly event: number; readonly node: NodeId; readonly fields: Composite } | undefined;

  /** `current`: the event whose handler runs. `isSkipped`: whether it will be out of sight by the next frame. */
  constructor(tracerOf: TracerOf, current: () => TraceEvent | undefined, isSkipped: () => boolean) {
    this.tracer = tracerOf({
      wants: () => {
        const event = current();
        if (event?.kind !== 'handler' || isSkipped()) return false;
        const fields = this.tracer.fieldsOf(event.node);
        this.before = fields && { event: event.n, node: event.node, fields };
        return true;
      },
      onDetails: (details) => {
        this.details.set(current()?.n ?? 0, details);
        const [oldest = 0] = this.details.keys();
        if (this.details.size > EVENTS_MAX) this.details.delete(oldest);
      },
    });
  }

  get backend(): NodeBackend {
    return this.tracer;
  }

  addTo(events: readonly TraceEvent[]): TraceEvent[] {
    return withDetails(
      events,
      [...this.details].map(([n, details]) => ({ n, ...details })),
    );
  }

  /** A node's fields now and, if the latest event was its own, before that. */
  fieldsOf(node: NodeId, latest: number): { readonly now: Composite; readonly before: Composite } | undefined {
    const now = this.tracer.fieldsOf(node);
    const { before } = this;
    return now && { now, before: before?.event === latest && before.node === node ? before.fields : now };
  }
}
