/** Schedules and injects the plan's faults, and heals the world. */
import type { NodeId } from '#contract';
import { toMicros, toMillis } from '../base/time.ts';
import { refOf } from '../trace/events.ts';
import { rearm } from './apply-effect.ts';
import * as crashes from './crashes.ts';
import type { NodeState } from './node-state.ts';
import { defaults, type Fault, type TriggeredFault, type WorldPlan } from './plan.ts';
import { controlEntry } from './queue.ts';
import type { WorldState } from './world-state.ts';

export function scheduleFaults(world: WorldState, plan: WorldPlan): void {
  for (const fault of plan.faults ?? []) {
    if (plan.healAt !== undefined && fault.at >= plan.healAt) {
      throw new Error(
        `A ${fault.kind} at ${fault.at} ms comes after healing (${plan.healAt} ms): move it earlier, or heal later.`,
      );
    }
    world.queue.push(controlEntry(toMicros(fault.at), () => strike(world, fault, plan)));
  }
  if (plan.healAt !== undefined) world.queue.push(controlEntry(toMicros(plan.healAt), () => heal(world, plan)));
}

const requireNode = (world: WorldState, id: NodeId): NodeState => {
  const node = world.findNode(id);
  if (node === undefined) throw new Error(`A fault names ${id}, which is not in the world's plan.`);
  return node;
};

const minimum = (a: number, b: number | undefined): number => (b === undefined ? a : Math.min(a, b));

function strike(world: WorldState, fault: Fault, plan: WorldPlan): void {
  switch (fault.kind) {
    case 'crash':
      return crash(world, fault);
    case 'pause':
      pause(world, requireNode(world, fault.node), fault);
      world.queue.push(
        controlEntry(toMicros(minimum(fault.at + fault.for, plan.healAt)), () =>
          endPause(world, requireNode(world, fault.node), fault),
        ),
      );
      return;
    case 'clock':
      return changeClock(world, requireNode(world, fault.node), fault);
    case 'decay':
    case 'revive':
      return changePage(world, fault);
    case 'partition':
      cutLinks(world, fault, 1);
      world.queue.push(
        controlEntry(toMicros(minimum(fault.at + fault.for, plan.healAt)), () => cutLinks(world, fault, -1)),
      );
      return;
    case 'triggered':
      world.triggers.set(fault, fault.nth ?? 1);
      return;
    default:
      return fault satisfies never;
  }
}

/** A crash that keeps only the first `kept` effects of the current handler. */
interface SenderCrash {
  readonly kept: number;
  readonly restartAfter: number | undefined;
}

/**
 * Counts the sends among the first `count` effects of the handler that `sender` has just run, and schedules the faults
 * that they trigger. A crash that interrupts this handler is returned instead, for the caller to carry out.
 */
export function triggerFaults(world: WorldState, sender: NodeState, count: number): SenderCrash | undefined {
  const { plan } = world.setup;
  for (const [place, effect] of sender.run.effects.slice(0, count).entries()) {
    if (effect.kind !== 'send') continue;
    const receiver = world.states[effect.to] as NodeState; // `NodeActions` only produces valid indices
    let senderCrash: SenderCrash | undefined;
    for (const [waiting, remaining] of world.triggers) {
      const victim = waiting.victim === 'sender' ? sender : receiver;
      if (!victim.up || waiting.among?.includes(victim.id) === false) continue;
      if (!waiting.trigger(effect.message, sender.id, receiver.id)) continue;
      if (remaining > 1) {
        world.triggers.set(waiting, remaining - 1);
        continue;
      }
      world.triggers.delete(waiting);
      const fault = faultFor(world, waiting, victim.id);
      if (fault === undefined) continue;
      if (fault.kind === 'crash' && victim === sender && !waiting.delay)
        senderCrash ??= { kept: place + 1, restartAfter: fault.restartAfter };
      else world.queue.push(controlEntry(toMicros(fault.at), () => strike(world, fault, plan)));
    }
    if (senderCrash !== undefined) return senderCrash;
  }
  return undefined;
}

/** The ordinary fault that results if this one is triggered now. Undefined if it is too late, or would cut no link. */
function faultFor(world: WorldState, triggered: TriggeredFault, node: NodeId): Fault | undefined {
  const { healAt = Number.POSITIVE_INFINITY } = world.setup.plan;
  const at = toMillis(world.now) + (triggered.delay ?? 0);
  if (toMicros(at) >= toMicros(minimum(healAt, triggered.before))) return undefined;
  switch (triggered.fault) {
    case 'crash': {
      // From healing on, only the plan's `up` decides which nodes run.
      const restarts = toMicros(at) + toMicros(triggered.for) < toMicros(healAt);
      return { kind: 'crash', node, at, ...(restarts && { restartAfter: triggered.for }) };
    }
    case 'pause':
      return { kind: 'pause', node, at, for: triggered.for };
    case 'partition': {
      const others = world.nodes.filter((id) => id !== node && (triggered.cutFrom?.includes(id) ?? true));
      return others.length === 0 ? undefined : { kind: 'partition', at, for: triggered.for, sides: [[node], others] };
    }
    default:
      return triggered.fault satisfies never;
  }
}

type Crash = Extract<Fault, { kind: 'crash' }>;

function crash(world: WorldState, fault: Crash): void {
  const node = requireNode(world, fault.node);
  if (!node.up || (node.armed !== undefined && !node.armed.isAimed)) return;
  if (node.armed?.deadline !== undefined) world.queue.remove(node.armed.deadline);
  node.armed = undefined;
  const isAimed = fault.beforeWriteAfter !== undefined || fault.afterSend !== undefined;
  if (fault.u === undefined && !isAimed) return crashes.crash(world, node, fault.restartAfter, false);
  const deadline = controlEntry(world.now + toMicros(fault.waitMs ?? defaults.crashWaitMs), () => {
    node.armed = undefined;
    crashes.crash(world, node, fault.restartAfter, false);
  });
  node.armed = { keep: (run) => effectsKept(fault, run), restartAfter: fault.restartAfter, deadline, isAimed };
  world.queue.push(deadline);
}

/** How many of a handler's effects take place before the crash; undefined if the crash waits for another handler. */
function effectsKept({ u = 0, beforeWriteAfter, afterSend }: Crash, run: NodeState['run']): number | undefined {
  if (beforeWriteAfter === undefined && afterSend === undefined) return Math.floor(u * (run.effects.length + 1));
  const { effects } = run;
  if (afterSend !== undefined) {
    const send = effects.findIndex((it) => it.kind === 'send' && afterSend(it.message));
    return send < 0 ? undefined : send + 1;
  }
  const first = effects.findIndex(({ kind }) => kind === beforeWriteAfter);
  const writes = effects.flatMap(({ kind }, i) => (kind === 'write' && first >= 0 && i > first ? i : []));
  return writes[Math.floor(u * writes.length)];
}

/** `step`: ms. */
export function changeClock(
  world: WorldState,
  node: NodeState,
  { rate, step }: { readonly rate?: number; readonly step?: number },
): void {
  if ((step ?? 0) < 0)
    throw new Error(`A clock may only step forward within a boot, but step ${step} ms of ${node.id} is negative.`);
  node.clock.change(world.now, rate, step);
  if (node.timers.size > 0) world.faults++;
  rearm(world, node);
  world.nextEvent();
  world.record({
    kind: 'clock',
    node: node.id,
    ...(rate === undefined ? {} : { rate }),
    ...(step === undefined ? {} : { stepMs: step }),
  });
}

/** A fault that affects a page, without its time. */
type PageFault = Omit<Extract<Fault, { kind: 'decay' }>, 'at'> | Omit<Extract<Fault, { kind: 'revive' }>, 'at'>;

export function changePage(world: WorldState, fault: PageFault): void {
  const node = requireNode(world, fault.node);
  const { disk } = node;
  const { copy, page } = fault;
  if (disk === undefined || page >= disk.pairs)
    throw new Error(`A ${fault.kind} names page ${page} of ${fault.node}, whose plan gives it no such disk.`);
  const disaster = fault.kind === 'decay' && fault.disaster === true;
  const changes =
    fault.kind === 'decay'
      ? disk.decay(copy, page, { disaster, up: node.up, now: world.now })
      : disk.revive(copy, page);
  if (changes) crashes.pageChanged(world, node, copy, page, fault.kind === 'decay' ? 'decays' : 'revives');
}

/** Without a `fault`, the pause lasts until `resume`. */
export function pause(world: WorldState, node: NodeState, fault: Fault | null = null): void {
  node.pausedBy.push(fault);
  if (node.paused) return;
  node.paused = true;
  world.nextEvent();
  world.record({ kind: 'pause', node: node.id });
}

/** Pauses may overlap, so the node resumes only when the last one ends. */
function endPause(world: WorldState, node: NodeState, fault: Fault): void {
  node.pausedBy = node.pausedBy.filter((it) => it !== fault);
  if (node.pausedBy.length === 0) resume(world, node);
}

export function resume(world: WorldState, node: NodeState): void {
  if (!node.paused) return;
  node.pausedBy = [];
  node.paused = false;
  world.nextEvent();
  world.record({ kind: 'resume', node: node.id });
  if (world.wants.resume) world.emit('resume', { ref: refOf(world.event, 0), at: world.now, node: node.id });
  crashes.catchUp(world, node);
}

function cutLinks(world: WorldState, fault: Extract<Fault, { kind: 'partition' }>, by: 1 | -1): void {
  const [left, right] = fault.sides;
  for (const a of left) {
    for (const b of right) {
      const from = requireNode(world, a).index;
      const to = requireNode(world, b).index;
      world.network.cut(from, to, by);
      if (fault.oneWay !== true) world.network.cut(to, from, by);
    }
  }
  world.nextEvent();
  world.record({ kind: by === 1 ? 'partition' : 'heal', sides: fault.sides, oneWay: fault.oneWay ?? false });
}

/** No faults occur after this. `strike` ensures that partitions and pauses end by this moment. */
function heal(world: WorldState, plan: WorldPlan): void {
  const up = plan.up ?? 'all';
  world.nextEvent();
  world.record({ kind: 'healed' });
  world.isHealed = true;
  world.triggers.clear();
  world.statusChanged = true;
  world.emit('healed', { ref: refOf(world.event, 0), at: world.now, node: '' });
  for (const node of world.states) {
    if (node.armed?.deadline !== undefined) world.queue.remove(node.armed.deadline);
    node.armed = undefined;
    if (up === 'all' || up.includes(node.id)) crashes.restart(world, node);
    else if (node.up) crashes.crash(world, node, undefined, false);
  }
}
