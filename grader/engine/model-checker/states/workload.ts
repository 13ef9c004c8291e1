/** The workload as numbered states: its own state, and the pending requests and wake-ups. */
import type { Json, NodeId } from '#contract';
import { REFUSED } from '../../base/codec.ts';
import { guarded } from '../../base/results.ts';
import type { ProtocolCodecs } from '../../simulator/effects.ts';
import type { WorkloadReaction } from '../../simulator/plan.ts';
import { checkedReaction } from '../../simulator/workload.ts';
import type { WorldModel } from '../model.ts';
import { canonical, valueIn } from '../nodes/canonical.ts';
import type { Events } from './event-numbers.ts';
import type { Observation } from './observations.ts';
import { ABSENT, Interner, PairMap } from './tables.ts';

export interface WorkloadState {
  readonly isWaiting: boolean;
  readonly state: Json;
  /** Request events by node, in the order in which the node receives them. */
  readonly pending: readonly (readonly number[])[];
  /** Keys for `onTime`, sorted. */
  readonly wakes: readonly string[];
}

export class WorkloadStates {
  private readonly model: WorldModel;
  private readonly protocol: ProtocolCodecs;
  private readonly events: Events;
  private readonly ids: readonly NodeId[];
  private readonly states: WorkloadState[] = [];
  private readonly numbers = new Interner();
  private readonly memo = new PairMap();
  /** The request events that are results of work. */
  private readonly work = new Set<number>();
  readonly initial: number;

  constructor(model: WorldModel, protocol: ProtocolCodecs, events: Events) {
    this.model = model;
    this.protocol = protocol;
    this.events = events;
    this.ids = model.nodes.map((node) => node.id);
    this.initial = this.number(this.initialState());
  }

  at(number: number): WorkloadState {
    return this.states[number] as WorkloadState; // known numbers
  }

  private initialState(): WorkloadState {
    const { workload, requests } = this.model;
    const planned = [...(requests ?? [])].sort((a, b) => a.at - b.at);
    const empty: WorkloadState = { isWaiting: false, state: null, pending: this.ids.map(() => []), wakes: [] };
    const asked = planned.reduce((state, { node, request }) => this.withRequest(state, node, request), empty);
    return workload === undefined
      ? asked
      : this.after(
          asked,
          guarded('The workload', 'its start', () => workload.init()),
        );
  }

  private number({ state, pending, wakes }: WorkloadState): number {
    const isWaiting = wakes.length > 0 || pending.some((events) => events.length > 0);
    return this.numbers.of(canonical([state, pending, wakes]), () =>
      this.states.push({ isWaiting, state, pending, wakes }),
    );
  }

  /** The state after these observations, whose number is `facts`. */
  step(stateNumber: number, facts: number, observations: readonly Observation[]): number {
    const known = this.memo.get(stateNumber, facts);
    if (known !== ABSENT) return known;
    const before = this.at(stateNumber);
    const after = observations.reduce((state, observation) => this.applied(state, observation), before);
    const next = after === before ? stateNumber : this.number(after);
    this.memo.set(stateNumber, facts, next);
    return next;
  }

  private applied(before: WorkloadState, observation: Observation): WorkloadState {
    const { workload } = this.model;
    switch (observation.kind) {
      case 'take': {
        const { node } = observation;
        return { ...before, pending: before.pending.with(node, (before.pending[node] ?? []).slice(1)) };
      }
      case 'wake': {
        const { key } = observation;
        const rest = { ...before, wakes: without(before.wakes, key) };
        if (workload?.onTime === undefined) return rest;
        const { onTime } = workload;
        return this.after(
          rest,
          guarded('The workload', `onTime(${key})`, () => onTime(copyOf(before.state), key)),
        );
      }
      case 'output': {
        if (workload?.onOutput === undefined) return before;
        const { onOutput } = workload;
        const { node, value } = observation.fact;
        return this.after(
          before,
          guarded('The workload', `an output of ${node}`, () => onOutput(copyOf(before.state), node, value)),
        );
      }
      case 'crash':
        return this.withoutWork(before, this.ids.indexOf(observation.fact.node));
      default: // other facts are for properties
        return before;
    }
  }

  private after(before: WorkloadState, step: WorkloadReaction<Json>): WorkloadState {
    const requests = [...(checkedReaction(step).requests ?? [])].sort((a, b) => a.after - b.after);
    const wakes = [...before.wakes, ...(step.wake ?? []).map(({ key }) => key)].sort();
    const next: WorkloadState = { ...before, state: step.state, wakes };
    return requests.reduce((state, { node, request, isWork }) => this.withRequest(state, node, request, isWork), next);
  }

  private withoutWork(before: WorkloadState, node: number): WorkloadState {
    const rest = (before.pending[node] ?? []).filter((event) => !this.work.has(event));
    return { ...before, pending: before.pending.with(node, rest) };
  }

  private withRequest(before: WorkloadState, id: NodeId, request: Json, isWork = false): WorkloadState {
    const node = this.ids.indexOf(id);
    const plan = this.model.nodes[node];
    if (plan === undefined) throw new Error(`A request is addressed to ${id}, which is not a node of the model check.`);
    const codec = this.protocol.roles[plan.role]?.request;
    const copy = codec?.copy(request);
    if (copy === undefined || copy === REFUSED)
      throw new Error(`The suite sends ${id} a request that does not fit the protocol: ${codec?.refusal(request)}.`);
    const event = this.events.request(node, copy);
    if (isWork) this.work.add(event);
    const { pending } = isWork ? this.withoutWork(before, node) : before;
    return { ...before, pending: pending.with(node, [...(pending[node] ?? []), event]) };
  }
}

const copyOf = (state: Json): Json => valueIn(canonical(state));

const without = (list: readonly string[], item: string): readonly string[] => {
  const place = list.indexOf(item);
  return [...list.slice(0, place), ...list.slice(place + 1)];
};
