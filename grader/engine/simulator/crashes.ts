/** Crashes and restarts, and the entries that waited while a node was paused or busy. */
import type { Json } from '#contract';
import { toMicros } from '../base/time.ts';
import { type Copy, refOf } from '../trace/events.ts';
import { applyEffect } from './apply-effect.ts';
import type { Disk } from './disk.ts';
import type { Effect } from './effects.ts';
import type { NodeState } from './node-state.ts';
import { Entry } from './queue.ts';
import type { WorldState } from './world-state.ts';

/**
 * Applies the handler's first `keep` effects, then crashes the node. `torn`: what happens to a put
 * that is cut off.
 */
export function crashInside(
  world: WorldState,
  node: NodeState,
  keep: number,
  restartAfter: number | undefined,
  torn?: 'bad' | 'old',
): void {
  const { run } = node;
  let place = 0;
  for (; place < Math.min(keep, run.effects.length) && world.finishesHandler; place++) {
    const effect = run.effects[place] as Effect; // place < length
    applyEffect(world, node, effect, refOf(world.event, place + 1));
  }
  if (run.effects.length > 0) world.faults++;
  if (world.draft !== undefined) world.draft.cut = { lost: Math.max(0, run.effects.length - keep) };
  world.draft = undefined;
  if (world.outcome !== undefined) return;
  const cut = run.effects[place];
  crash(world, node, restartAfter, true, cut?.kind === 'put' ? cut : undefined, torn);
}

/** The node loses its memory, its timers and its work; storage falls back to what is durable. */
export function crash(
  world: WorldState,
  node: NodeState,
  restartAfter: number | undefined,
  inHandler: boolean,
  cut?: Extract<Effect, { kind: 'put' }>,
  torn?: 'bad' | 'old',
): void {
  if (node.armed?.deadline !== undefined) world.queue.remove(node.armed.deadline);
  node.armed = undefined;
  if (!node.up) return;
  if (!inHandler && (node.timers.size > 0 || node.busy)) world.faults++;
  node.up = false;
  world.statusChanged = true;
  node.busy = false;
  node.recordCut?.();
  node.recordCut = undefined;
  for (const timer of node.timers.values()) world.queue.remove(timer);
  node.timers.clear();
  node.work = undefined;
  node.store.crash();
  world.nextEvent();
  if (world.wants.crash) world.emit('crash', { ref: refOf(world.event, 0), at: world.now, node: node.id });
  world.record({ kind: 'crash', node: node.id, inHandler });
  if (node.disk !== undefined) crashDisk(world, node, node.disk, cut, torn);
  if (!node.paused) catchUp(world, node);
  if (restartAfter !== undefined) {
    const { boot } = node;
    const { isHealed } = world;
    // If the node has restarted since, or healing has left it down, it is no longer down because of this crash.
    const endCrash = () => {
      if (node.boot === boot && world.isHealed === isHealed) restart(world, node);
    };
    world.queue.push(
      new Entry(
        world.now + toMicros(restartAfter),
        world.tie(node.identity, node.boot),
        'control',
        node.index,
        null,
        -1,
        0,
        endCrash,
      ),
    );
  }
}

/** `cut`: the first effect that the crash cut off, if it was a put. */
function crashDisk(
  world: WorldState,
  node: NodeState,
  disk: Disk,
  cut: Extract<Effect, { kind: 'put' }> | undefined,
  torn: 'bad' | 'old' | undefined,
): void {
  const wanted = world.setup.deviations?.tearsNothing(node.id) ? 'old' : torn;
  const put = cut === undefined ? undefined : { ...cut, torn: wanted };
  if (!disk.crash(put, world.now) || cut === undefined) return;
  const { copy, page, data } = cut;
  pageChanged(world, node, copy, page, 'torn', data);
}

/** Records a change, not made by any program, to a copy of a page. It counts as a fault. */
export function pageChanged(
  world: WorldState,
  node: NodeState,
  copy: Copy,
  page: number,
  change: 'decays' | 'revives' | 'torn',
  data?: Json,
): void {
  world.faults++;
  world.nextEvent();
  if (world.wants.disk) {
    const fact = { ref: refOf(world.event, 0), at: world.now, node: node.id, copy, page, change };
    world.emit('disk', data === undefined ? fact : { ...fact, data });
  }
  world.record({ kind: 'disk', node: node.id, copy, page, change });
}

export function restart(world: WorldState, node: NodeState): void {
  if (!node.up && world.outcome === undefined) world.step(world.startEntry(node));
}

/** Processes, in order, the entries that were deferred during a pause or a write. */
export function catchUp(world: WorldState, node: NodeState): void {
  const waiting = node.deferred;
  node.deferred = [];
  for (let i = 0; i < waiting.length; i++) {
    if (world.outcome !== undefined) return;
    const entry = waiting[i] as Entry; // i < length
    if (node.paused || (node.busy && entry.kind !== 'continue')) node.deferred.push(entry);
    else world.step(entry);
  }
}
