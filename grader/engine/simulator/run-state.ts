/** Follows the events of a run, and keeps what they say about each node. */
import type { Json, NodeId } from '#contract';
import { type PicturedFailure, pictureOf } from '../trace/draw-picture.ts';
import type { HandlerEvent, TraceEffect, TraceEvent, WriteOp } from '../trace/events.ts';
import type { Damage, DrawPicture, NodeView, Picture, StorageView } from '../trace/picture.ts';
import type { NodePlan } from './plan.ts';
import { Store } from './store.ts';

export class RunState {
  private readonly trackers: ReadonlyMap<NodeId, Tracker>;

  constructor(plans: readonly NodePlan[]) {
    this.trackers = new Map(plans.map((plan) => [plan.id, new Tracker(plan)]));
  }

  /** Takes the next event of the run. It may come straight from a world that is still running its handler. */
  add(event: TraceEvent): void {
    if ('node' in event) this.trackers.get(event.node)?.add(event);
  }

  /** The nodes after the last event, in the order of the plans. Later events change these views. */
  get nodes(): readonly NodeView[] {
    return Array.from(this.trackers.values(), (tracker) => tracker.catchUp());
  }

  /** Never throws: if `draw` does, the result is the default picture, with the error as its legend. */
  picture(draw?: DrawPicture, failure?: PicturedFailure): Picture {
    return pictureOf(this.nodes, draw, failure);
  }
}

/** The picture after each of the `wanted` events, which are given by number. */
export function picturesAfter(
  wanted: ReadonlySet<number>,
  draw: DrawPicture | undefined,
  plans: readonly NodePlan[],
  events: readonly TraceEvent[],
  failure?: PicturedFailure,
): { event: number; picture: Picture }[] {
  const state = new RunState(plans);
  return events.flatMap((event) => {
    state.add(event);
    return wanted.has(event.n) ? { event: event.n, picture: state.picture(draw, failure) } : [];
  });
}

class Tracker {
  private readonly store = new Store();
  private readonly durable = new Store();
  /** The writes that `store` has and `durable` lacks, oldest first. */
  private lazyWrites: WriteOp[] = [];
  private readonly view;
  /** The node's latest handler, to which the world may still add effects, and how many of them have been applied. */
  private handler: HandlerEvent | undefined;
  private applied = 0;

  constructor({ id, role, options = {}, storage }: NodePlan) {
    const { store, durable } = this;
    if (storage !== undefined) for (const it of [store, durable]) it.load(storage);
    this.view = {
      node: id,
      role,
      options,
      isUp: true,
      status: null as Json,
      boot: 0,
      ...viewOf(store),
      durable: viewOf(durable),
      pages: new Map<number, readonly [Json | undefined, Json | undefined]>(),
      damage: [new Map<number, Damage>(), new Map<number, Damage>()] as const,
      requests: [] as NodeView['requests'][number][],
      outputs: [] as NodeView['outputs'][number][],
      sent: [] as NodeView['sent'][number][],
      received: [] as NodeView['received'][number][],
    };
  }

  add(event: TraceEvent): void {
    if (event.kind === 'disk') {
      this.catchUp();
      this.view.damage[event.copy].set(event.page, event.change === 'revives' ? 'revived' : 'bad');
    }
    if (event.kind !== 'handler' && event.kind !== 'crash') return;
    this.catchUp();
    const { view } = this;
    view.isUp = event.kind === 'handler';
    this.handler = event.kind === 'handler' ? event : undefined;
    this.applied = 0;
    if (event.kind === 'crash') {
      this.lazyWrites = [];
      return this.store.crash();
    }
    const { cause } = event;
    if (cause.kind === 'start') view.boot = cause.boot;
    const when = { boot: view.boot, at: event.at };
    if (cause.kind === 'request') view.requests.push({ ...when, request: cause.request });
    if (cause.kind === 'deliver') view.received.push({ ...when, from: cause.from, message: cause.message });
  }

  catchUp(): NodeView {
    const { handler, view } = this;
    if (handler === undefined) return view;
    const { effects, status, at } = handler;
    while (this.applied < effects.length) this.apply(effects[this.applied++] as TraceEffect, at); // applied < length
    if (status !== undefined) view.status = status;
    return view;
  }

  private apply(effect: TraceEffect, at: number): void {
    const { view, store } = this;
    const { boot } = view;
    if (effect.kind === 'send') view.sent.push({ boot, at, to: effect.to, message: effect.message });
    else if (effect.kind === 'output') view.outputs.push({ boot, at, value: effect.value });
    else if (effect.kind === 'write') {
      store.write(effect.op);
      store.settle(effect.lazy);
      this.lazyWrites.push(effect.op);
      if (!effect.lazy) this.flush();
    } else if (effect.kind === 'put' && effect.fate === 'good') {
      const [first, second] = view.pages.get(effect.page) ?? [];
      view.pages.set(effect.page, effect.copy === 0 ? [effect.data, second] : [first, effect.data]);
      view.damage[effect.copy].delete(effect.page);
    } else if (effect.kind === 'put' && effect.fate === 'bad') view.damage[effect.copy].set(effect.page, 'bad');
  }

  private flush(): void {
    for (const op of this.lazyWrites.splice(0)) {
      this.durable.write(op);
      this.durable.settle(false);
    }
  }
}

const viewOf = (store: Store): StorageView => ({
  log: (name) => store.entriesOf(name),
  first: (name) => store.first(name),
  stored: (key) => store.get(key),
  keys: () => store.keys(''),
  logs: () => store.content().logs.map(([name]) => name),
});
