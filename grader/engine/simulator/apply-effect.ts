/** Applies one effect of a handler to the network, a timer, storage or the application. */
import type { Json, NodeId } from '#contract';
import { mix } from '../base/draw.ts';
import { toMicros } from '../base/time.ts';
import type { Fate, Ref } from '../trace/events.ts';
import { diskIdentity, messageIdentity } from './deviations.ts';
import type { Effect } from './effects.ts';
import type { Sent } from './messages.ts';
import type { NodeState } from './node-state.ts';
import type { ChoicePoint } from './observer.ts';
import { Entry } from './queue.ts';
import { emptyChain } from './reply-chain.ts';
import { applyStep } from './workload.ts';
import type { WorldState } from './world-state.ts';

export function applyEffect(world: WorldState, node: NodeState, effect: Effect, ref: Ref): void {
  const { draft } = world;
  switch (effect.kind) {
    case 'send': {
      const { fate, copies } = send(world, node, effect, ref);
      if (draft !== undefined)
        draft.effects.push({
          kind: 'send',
          to: world.nodes[effect.to] as NodeId, // an index into `nodes`
          message: effect.message,
          fate,
          copies,
        });
      return;
    }
    case 'set-timer':
      if (effect.ms < 1) {
        world.messages++;
        world.shortTimers++;
      }
      setTimer(world, node, effect.name, effect.ms);
      break;
    case 'cancel-timer':
      cancelTimer(world, node, effect.name);
      break;
    case 'write':
      node.store.settle(effect.lazy);
      if (world.wants.write)
        world.emit('write', { ref, at: world.now, node: node.id, op: effect.op, lazy: effect.lazy });
      break;
    case 'put':
      return put(world, node, effect, ref);
    case 'get': {
      const { copy, page, soft, nth } = effect;
      if (soft) {
        world.faults++;
        world.setup.observer.choicePoint?.({ kind: 'disk', identity: diskIdentity(node.id, 'get', copy, page, nth) });
      }
      if (draft !== undefined) draft.effects.push({ kind: 'get', copy, page, soft });
      return;
    }
    case 'output':
      if (draft !== undefined) draft.effects.push(effect);
      output(world, node, effect.value, ref);
      return;
    default:
      return effect satisfies never;
  }
  if (draft !== undefined) draft.effects.push(effect);
}

function put(world: WorldState, node: NodeState, effect: Extract<Effect, { kind: 'put' }>, ref: Ref): void {
  const { copy, page, data, fate, nth } = effect;
  node.disk?.settle();
  if (fate !== 'good') {
    world.faults++;
    world.setup.observer.choicePoint?.({ kind: 'disk', identity: diskIdentity(node.id, 'put', copy, page, nth) });
  }
  if (world.draft !== undefined) world.draft.effects.push({ kind: 'put', copy, page, data, fate });
  if (world.wants.put) world.emit('put', { ref, at: world.now, node: node.id, copy, page, data, fate });
}

function send(
  world: WorldState,
  node: NodeState,
  effect: Extract<Effect, { kind: 'send' }>,
  ref: Ref,
): { fate: Fate; copies: number } {
  const to = world.states[effect.to] as NodeState; // `NodeActions` only produces valid indices
  const sent = world.network.identify(node, to, effect.message);
  world.messages++;
  world.interceptor?.sent({ node: node.id, to: to.id, message: effect.message, at: world.now });
  const { director } = world.setup;
  if (world.wants.send || director !== undefined) {
    const fact = { ref, at: world.now, node: node.id, to: to.id, message: effect.message };
    const directed = director?.sent(sent, fact);
    if (world.wants.send) world.emit('send', fact);
    if (directed !== undefined) return { fate: directed, copies: directed === 'sent' ? 1 : 0 };
  }
  const { network } = world;
  const fate = network.route(sent, world.now);
  if (network.fault) world.faults++;
  const { arrivals, copies } = network;
  if (world.setup.observer.choicePoint !== undefined && sent.from !== sent.to)
    world.setup.observer.choicePoint(choicePoint(world, sent));
  for (let copy = 0; copy < copies; copy++) enqueue(world, sent, arrivals[copy] as number, copy, ref, node.chain);
  return { fate, copies };
}

function choicePoint({ network, now }: WorldState, sent: Sent): ChoicePoint {
  const { from, to, type, nth } = sent;
  const at = Math.min(...network.arrivals.slice(0, network.copies));
  const identity = messageIdentity(sent);
  return {
    kind: 'message',
    identity,
    from: from.id,
    to: to.id,
    type,
    nth,
    sent: now,
    at,
    filter: network.chanceFilter,
  };
}

/** Forwards a message that a script held back. */
export function release(world: WorldState, sent: Sent, ref: Ref): void {
  enqueue(world, sent, world.network.arrivalOfHeld(sent, world.now), 0, ref);
}

function enqueue(world: WorldState, sent: Sent, at: number, copy: number, ref: Ref, chain = emptyChain): void {
  const tie = world.messageTie(sent, copy);
  const entry = new Entry(at, tie, 'message', sent.to.index, sent.message, sent.from.index, ref);
  entry.chain = chain;
  world.queue.push(entry);
}

function output(world: WorldState, node: NodeState, value: Json, ref: Ref): void {
  const { director, workload } = world.setup;
  if (world.wants.output || director !== undefined) {
    const fact = { ref, at: world.now, node: node.id, value };
    director?.output(fact);
    if (world.wants.output) world.emit('output', fact);
  }
  if (workload?.onOutput !== undefined && world.outcome === undefined)
    applyStep(world, workload.onOutput(world.workload, node.id, value));
}

function setTimer(world: WorldState, node: NodeState, name: string, ms: number): void {
  // Not `cancelTimer`: deleting the name would shrink and grow the map at every heartbeat.
  const old = node.timers.get(name);
  if (old !== undefined) world.queue.remove(old);
  const due = node.clock.read(world.now) + toMicros(ms);
  const identity = mix(mix(node.identity, node.boot), ++node.timersSet);
  const entry = new Entry(
    Math.max(world.now, node.clock.when(due)),
    world.tie(identity, 1),
    'timer',
    node.index,
    name,
    -1,
    0,
  );
  entry.due = due;
  entry.ms = ms;
  node.timers.set(name, entry);
  if (world.firesTimers) world.queue.push(entry);
}

function cancelTimer(world: WorldState, node: NodeState, name: string): void {
  const old = node.timers.get(name);
  if (old === undefined) return;
  node.timers.delete(name);
  world.queue.remove(old);
}

/** After a clock change, reschedules every timer for the moment when the clock will show its due time. */
export function rearm(world: WorldState, node: NodeState): void {
  for (const entry of node.timers.values()) {
    if (entry.place < 0) continue; // it became due during a pause and is already deferred
    world.queue.remove(entry);
    entry.time = Math.max(world.now, node.clock.when(entry.due));
    world.queue.push(entry);
  }
}
