/** The steps of the reference search: what each event does to a whole state. */
import type { Json } from '#contract';
import { micros } from '../../../engine/base/time.ts';
import { isCut, type WorldModel } from '../../../engine/model-checker/model.ts';
import { canonical, valueIn } from '../../../engine/model-checker/nodes/canonical.ts';
import type { Observation } from '../../../engine/model-checker/states/observations.ts';
import { type CallKind, MESSAGE, REQUEST, START, TIMER } from '../../../engine/simulator/effects.ts';
import type { FactKind } from '../../../engine/trace/facts.ts';
import {
  fieldsText,
  mayBeNext,
  nodeDown,
  type ReferenceClasses,
  ReferenceHandlers,
  type ReferenceNode,
  timersLeft,
} from './reference-node.ts';
import type { Observed } from './reference-observers.ts';

export interface State {
  readonly nodes: readonly ReferenceNode[];
  /** The messages in flight as JSON, by sender and receiver. */
  readonly outboxes: readonly (readonly (readonly string[])[])[];
  /** Each sender's outbox as one string. */
  readonly sent: readonly string[];
  readonly observed: Observed;
  readonly crashes: number;
  readonly depth: number;
}

/** What a step changes. */
export interface Change {
  /** Index of the node; −1 when only the workload acts. */
  readonly place: number;
  readonly node: ReferenceNode;
  readonly outbox: readonly (readonly string[])[];
  /** The sender of a message that is used up, and its outbox afterwards. */
  readonly taken?: { readonly place: number; readonly outbox: readonly (readonly string[])[] } | undefined;
  readonly seen: readonly Observation[];
  readonly crashes: number;
  readonly threw?: boolean;
  readonly event: string;
}

export class ReferenceSteps {
  private readonly model: WorldModel;
  private readonly handlers: ReferenceHandlers;
  private readonly wants: ReadonlySet<FactKind>;

  constructor(model: WorldModel, classes: ReferenceClasses) {
    this.model = model;
    this.handlers = new ReferenceHandlers(model.nodes, classes);
    const kinds = [...model.properties, ...(model.prunes ?? [])].flatMap(({ on }) => Object.keys(on) as FactKind[]);
    this.wants = new Set(model.workload?.onOutput === undefined ? kinds : [...kinds, 'output']);
  }

  *changes(state: State): Generator<Change> {
    // A node's message to itself takes no time: only a crash of that node can come before it.
    for (const [place, outbox] of state.outboxes.entries()) {
      const [own] = outbox[place] ?? [];
      if (own === undefined) continue;
      yield* this.handled(state, place, MESSAGE, valueIn(own), place);
      if (this.mayCrash(state, place)) yield this.crashed(state, place, state.nodes[place]?.durable ?? '', outbox, []);
      return;
    }
    for (const [place, node] of state.nodes.entries()) {
      if (node.instance === null) yield* this.handled(state, place, START, null, -1);
      else {
        for (const timer of node.timers)
          if (this.model.timers !== 'ordered' || mayBeNext(node.timers, timer))
            yield* this.handled(state, place, TIMER, timer.name, -1);
        if (this.mayCrash(state, place))
          yield this.crashed(state, place, node.durable, state.outboxes[place] ?? [], []);
      }
      const request = state.observed.pending[place]?.[0];
      if (request !== undefined) yield* this.handled(state, place, REQUEST, request, -1);
      for (const [from, outbox] of state.outboxes.entries())
        for (const message of new Set((outbox[place] ?? []).slice(0, this.model.network === 'fifo' ? 1 : undefined)))
          yield* this.handled(state, place, MESSAGE, valueIn(message), from);
    }
    for (const key of state.observed.wakes)
      yield {
        place: -1,
        node: state.nodes[0] as ReferenceNode, // ignored, because no node changes
        outbox: [],
        seen: [{ kind: 'wake', key }],
        crashes: 0,
        event: `wake ${key}`,
      };
  }

  private mayCrash({ crashes }: State, place: number): boolean {
    const { crashes: may, nodes } = this.model;
    const id = nodes[place]?.id ?? '';
    return may !== undefined && crashes < may.most && (may.among?.includes(id) ?? true);
  }

  /**
   * One event at one node: the whole handler, and the handler cut by a crash wherever that differs from an idle crash.
   */
  *handled(
    state: State,
    place: number,
    kind: CallKind,
    subject: Json,
    from: number,
    outcomes: readonly number[] = [],
  ): Generator<Change> {
    const before = state.nodes[place] as ReferenceNode; // an index of `nodes`
    const here = { ref: 0, at: micros(0), node: this.model.nodes[place]?.id ?? '' };
    const event = JSON.stringify([kind, place, subject, from]);
    const seen: Observation[] = [];
    const see = (observation: Exclude<Observation, { kind: 'take' | 'wake' }>) => {
      if (this.wants.has(observation.kind)) seen.push(observation);
    };
    if (kind === REQUEST) seen.push({ kind: 'take', node: place });
    const taken = kind === MESSAGE && from !== place ? this.taken(state, place, subject, from) : undefined;
    let outbox = state.outboxes[place] as State['outboxes'][number]; // as above
    if (kind === MESSAGE && from === place) outbox = outbox.with(place, (outbox[place] ?? []).slice(1));
    if (before.instance === null && kind !== START) {
      yield { place, node: before, outbox, taken, seen, crashes: 0, event };
      return;
    }
    if (kind === START) see({ kind: 'boot', fact: { ...here, boot: before.boot + 1 } });
    if (kind === REQUEST) see({ kind: 'request', fact: { ...here, request: subject } });
    if (kind === MESSAGE)
      see({
        kind: 'deliver',
        fact: { ...here, from: this.model.nodes[from]?.id ?? '', message: subject, sent: 0 },
      });
    const run = this.handlers.run(place, before, kind, subject, from, outcomes);
    if (run.lacksOutcome) {
      for (const outcome of this.model.randoms?.outcomes ?? [])
        yield* this.handled(state, place, kind, subject, from, [...outcomes, outcome]);
      return;
    }
    const boot = kind === START && this.wants.has('boot') ? before.boot + 1 : before.boot;
    const statusBefore = kind === START ? null : before.status;
    const reportsStatus = this.wants.has('status') && canonical(statusBefore) !== canonical(run.status);
    const effectCount = run.durable.length - 1;
    const isCrashPoint = Array.from({ length: effectCount + 1 }, (_, keep) =>
      keep === 0 ? seen.some((observation) => 'fact' in observation) : keep < effectCount || reportsStatus,
    );
    let counted = 0;
    for (const effect of [...run.effects, null]) {
      if (isCrashPoint[counted] && !run.threw && !this.model.crashes?.betweenHandlers && this.mayCrash(state, place)) {
        const durable = run.durable[counted] as string; // there is one for each number of effects
        yield { ...this.crashed(state, place, durable, outbox, seen, boot), taken };
      }
      counted++;
      if (effect?.kind === 'output') see({ kind: 'output', fact: { ...here, value: effect.value } });
      if (effect?.kind === 'write') see({ kind: 'write', fact: { ...here, op: effect.op, lazy: effect.lazy } });
      if (effect?.kind !== 'send') continue;
      see({ kind: 'send', fact: { ...here, to: this.model.nodes[effect.to]?.id ?? '', message: effect.message } });
      if (!isCut(this.model, place, effect.to))
        outbox = this.posted(outbox, place, effect.to, canonical(effect.message));
    }
    if (reportsStatus) see({ kind: 'status', fact: { ...here, before: statusBefore, after: run.status } });
    const timers = timersLeft(
      before.timers,
      kind === TIMER ? subject : null,
      run.effects,
      this.model.timers === 'ordered',
    );
    const durable = run.durable[effectCount] as string; // its last element
    const node = this.node(place, { ...run, durable, timers, boot });
    yield { place, node, outbox, taken, seen, crashes: 0, threw: run.threw, event };
  }

  private crashed(
    state: State,
    place: number,
    durable: string,
    outbox: State['outboxes'][number],
    seen: readonly Observation[],
    boot = state.nodes[place]?.boot ?? 0,
  ): Change {
    const fact = { ref: 0, at: micros(0), node: this.model.nodes[place]?.id ?? '' };
    const all: readonly Observation[] = this.wants.has('crash') ? [...seen, { kind: 'crash', fact }] : [...seen];
    return {
      place,
      node: nodeDown(place, durable, boot),
      outbox: outbox.with(place, []),
      seen: all,
      crashes: 1,
      event: 'crash',
    };
  }

  private node(place: number, node: Omit<ReferenceNode, 'text'>): ReferenceNode {
    const { instance, content, durable, timers, boot, status } = node;
    const armed = JSON.stringify(timers.map((timer) => [timer.name, timer.ms, timer.set]));
    const stored = content === durable ? durable : `${durable} ${content}`;
    const text = `${place} ${fieldsText(instance)} ${stored} ${boot} ${armed}`;
    return { instance, content, durable, timers, boot, status, text };
  }

  private taken(state: State, to: number, message: Json, from: number): Change['taken'] {
    if (this.model.network === 'set') return undefined;
    const outbox = state.outboxes[from] as State['outboxes'][number]; // an index of `nodes`
    const texts = [...(outbox[to] ?? [])];
    texts.splice(texts.indexOf(canonical(message)), 1);
    return { place: from, outbox: outbox.with(to, texts) };
  }

  private posted(outbox: State['outboxes'][number], from: number, to: number, text: string): typeof outbox {
    const texts = outbox[to] ?? [];
    if (from === to || this.model.network === 'fifo') return outbox.with(to, [...texts, text]);
    return this.model.network === 'set' && texts.includes(text) ? outbox : outbox.with(to, [...texts, text].sort());
  }
}
