/** What came before the event that is being drawn, so that its text can concentrate on what is new. */
import type { Json, NodeId } from '#contract';
import type { HandlerEvent, TraceEffect, TraceEvent } from '../../engine/trace/events.ts';
import { typeOf } from '../../engine/trace/short.ts';
import type { FieldChange } from '../../engine/trace/values.ts';

export class Past {
  /** By type: the last message whose arrival was drawn. */
  readonly messages = new Map<string, Json>();
  /** The last status of each node. */
  readonly statuses = new Map<NodeId, Json>();
  /** By node: what its last handler changed, if a crash took back some of that handler's effects. */
  readonly doubtful = new Map<NodeId, readonly FieldChange[]>();
  /** The number of the last event that was drawn. */
  lastDrawn: number | undefined;
  private readonly durations = new Map<string, Map<NodeId, number>>();
  private readonly stores = new Map<NodeId, Map<string, Json>>();
  /** By node and timer: whether an event that set it was drawn, and the last that set it if that one was not. */
  private readonly setters = new Map<string, { readonly wasDrawn: boolean; readonly hidden?: number }>();

  /** The event that last set this timer, if the reader would take a drawn event for that one. */
  hiddenSetterOf(node: NodeId, timer: string): number | undefined {
    const { wasDrawn, hidden } = this.setters.get(`${node} ${timer}`) ?? {};
    return wasDrawn ? hidden : undefined;
  }

  /** In ms: how long a timer was last set for in a drawn event, by this node or, failing that, by any. */
  durationOf(node: NodeId, timer: string): number | undefined {
    const byNode = this.durations.get(timer);
    return byNode?.get(node) ?? byNode?.values().next().value;
  }

  /** By key: what the node has stored since its last boot. */
  storeOf(node: NodeId): Map<string, Json> {
    const store = this.stores.get(node) ?? new Map<string, Json>();
    this.stores.set(node, store);
    return store;
  }

  /** Call for every event of the run, in order, after drawing it. */
  add(event: TraceEvent, isDrawn: boolean): void {
    // A crash may undo writes, so the next value of each key is shown whole.
    if (event.kind === 'crash') this.stores.delete(event.node);
    if (event.kind === 'handler') this.addHandler(event, isDrawn);
    if (!isDrawn) return;
    this.lastDrawn = event.n;
    if (event.kind === 'lost') this.messages.set(typeOf(event.message), event.message);
    if (event.kind !== 'handler') return;
    if (event.cause.kind === 'deliver') this.messages.set(typeOf(event.cause.message), event.cause.message);
    for (const effect of event.effects) {
      if (effect.kind !== 'set-timer') continue;
      const byNode = this.durations.get(effect.name) ?? new Map<NodeId, number>();
      this.durations.set(effect.name, byNode.set(event.node, effect.ms));
    }
  }

  private addHandler({ n, node, cause, effects, status, cut, changes = [] }: HandlerEvent, isDrawn: boolean): void {
    applyWrites(this.storeOf(node), effects);
    if (status !== undefined) this.statuses.set(node, status);
    this.doubtful.set(node, cut?.lost ? changes.filter(({ text }) => text !== undefined) : []);
    if (cause.kind === 'timer' && isDrawn) this.setters.delete(`${node} ${cause.name}`);
    for (const effect of effects) {
      if (effect.kind !== 'set-timer') continue;
      const key = `${node} ${effect.name}`;
      this.setters.set(
        key,
        isDrawn ? { wasDrawn: true } : { wasDrawn: this.setters.get(key)?.wasDrawn ?? false, hidden: n },
      );
    }
  }
}

export function applyWrites(store: Map<string, Json>, effects: readonly TraceEffect[]): void {
  for (const effect of effects) {
    if (effect.kind !== 'write') continue;
    if (effect.op.kind === 'set') store.set(effect.op.key, effect.op.value);
    if (effect.op.kind === 'delete') store.delete(effect.op.key);
  }
}
