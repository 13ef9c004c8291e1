/** Issues requests to the nodes: those listed in the plan, and those that the workload makes. */
import type { Json, NodeId } from '#contract';
import { REFUSED } from '../base/codec.ts';
import { mix, mixText } from '../base/draw.ts';
import { didYouMean } from '../base/nearest.ts';
import { wrongResult } from '../base/results.ts';
import { toMicros } from '../base/time.ts';
import { askedIdentity } from './deviations.ts';
import type { RequestPlan, WorkloadReaction, WorkloadRequest } from './plan.ts';
import { Entry, wakeEntry } from './queue.ts';
import type { WorldState } from './world-state.ts';

const REACTION_FIELDS = ['state', 'requests', 'wake'];

/** Throws unless a function of a workload has returned a reaction. A request is checked when it is issued. */
export function checkedReaction(reaction: WorkloadReaction<Json>): WorkloadReaction<Json> {
  if (reaction?.state === undefined) throw wrongResult('The workload', reaction, '{ state, requests, wake }');
  for (const key in reaction) {
    const hint = REACTION_FIELDS.includes(key) ? '' : didYouMean(key, REACTION_FIELDS);
    if (hint !== '') throw new Error(`The workload returned the field "${key}".${hint}`);
  }
  const lacksTime = ({ after }: { readonly after: number }) => typeof after !== 'number' || Number.isNaN(after);
  if (reaction.requests?.some(lacksTime) || reaction.wake?.some(lacksTime))
    throw new Error('The workload returned a request or a wake without `after`. Add it: a number of milliseconds.');
  return reaction;
}

/** Stores the workload's next state and schedules its requests. */
export function applyStep(world: WorldState, step: WorkloadReaction<Json>): void {
  world.workload = checkedReaction(step).state;
  world.statusChanged = true;
  const { director } = world.setup;
  if (director?.takesOver !== undefined) return director.takesOver.applied(step);
  for (const asked of step.requests ?? []) ask(world, asked);
  for (const { after, key } of step.wake ?? [])
    world.queue.push(wakeEntry(world.now + toMicros(after), key, () => wake(world, key)));
}

export function wake(world: WorldState, key: string): void {
  const { workload } = world.setup;
  if (workload?.onTime !== undefined) applyStep(world, workload.onTime(world.workload, key));
}

/** The plan's nth request, unless the run leaves it out. */
export function planRequest(world: WorldState, { node, at, request: content }: RequestPlan, nth: number): void {
  const { deviations } = world.setup;
  if (deviations?.isAbsent(node)) return;
  if (deviations?.out('request', nth) || deviations?.namesAbsent(content)) {
    const state = world.findNode(node);
    if (state !== undefined) state.requests++; // those after it keep their numbers
  } else {
    const micros = deviations?.moment(toMicros(deviations.requestAt(nth, at))) ?? toMicros(at);
    request(world, node, micros, content);
  }
}

/** A request from the workload, unless it is optional and the run leaves it out. */
function ask(world: WorldState, asked: WorkloadRequest): void {
  const { node, after, request: content, optional = false } = asked;
  const { deviations, observer, workload } = world.setup;
  if (deviations?.isAbsent(node) || deviations?.namesAbsent(content)) return;
  const state = world.findNode(node);
  const nth = optional && state !== undefined ? ++state.asked : 0;
  if (optional && deviations?.leavesOutAsked(node, nth)) {
    if (workload?.onLeftOut !== undefined) applyStep(world, workload.onLeftOut(world.workload, asked));
    return;
  }
  const drawn = world.now + toMicros(after);
  const at = Math.max(world.now, deviations?.moment(drawn, optional) ?? drawn);
  if (optional) observer.choicePoint?.({ kind: 'asked', identity: askedIdentity(node, nth), at });
  const entry = requestEntry(world, node, at, content);
  if (asked.isWork && state !== undefined) {
    entry.workStarted = world.event;
    state.work = entry;
  }
  world.queue.push(entry);
}

/** `at`: virtual µs. */
export function request(world: WorldState, node: NodeId, at: number, content: Json): void {
  world.queue.push(requestEntry(world, node, at, content));
}

export function requestEntry(world: WorldState, id: NodeId, at: number, content: Json): Entry {
  const node = world.findNode(id);
  if (node === undefined) throw new Error(`A request is addressed to ${id}, which is not in the world's plan.`);
  const copy = node.codecs.request.copy(content);
  if (copy === REFUSED)
    throw new Error(
      `The suite sends ${id} a request that the protocol does not allow: ${node.codecs.request.refusal(content)}.`,
    );
  const identity = mix(mixText(node.identity, 'request'), ++node.requests);
  return new Entry(at, world.tie(identity, 2), 'request', node.index, copy, -1, 0);
}
