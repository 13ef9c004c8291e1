/** Delivers a boot, request, message or timer to a node: runs its handler, then applies the effects one by one. */
import type { Json, NodeId } from '#contract';
import { finish, mix } from '../base/draw.ts';
import { type Cause, type Ref, refOf } from '../trace/events.ts';
import { applyEffect } from './apply-effect.ts';
import { catchUp, crashInside } from './crashes.ts';
import { delayFrom } from './delay.ts';
import { type CallKind, type Effect, MESSAGE, REQUEST, START, TIMER } from './effects.ts';
import { triggerFaults } from './faults.ts';
import type { NodeState } from './node-state.ts';
import { Entry } from './queue.ts';
import { emptyChain, extended, type ReplyChain } from './reply-chain.ts';
import type { Interceptor, WorldState } from './world-state.ts';

const WRITE_SALT = 0x57524954;

export function start(world: WorldState, node: NodeState): void {
  node.beginBoot();
  node.disk?.boot(world.now);
  world.nextEvent();
  if (world.outcome !== undefined) return;
  if (world.wants.boot)
    world.emit('boot', { ref: refOf(world.event, 0), at: world.now, node: node.id, boot: node.boot });
  handle(world, node, START, null, -1, 0);
}

export function deliverRequest(world: WorldState, node: NodeState, request: Json): void {
  world.nextEvent();
  if (!node.up) return world.record({ kind: 'lost-request', node: node.id, request });
  world.setup.director?.requested?.(node.id);
  if (world.wants.request) world.emit('request', { ref: refOf(world.event, 0), at: world.now, node: node.id, request });
  handle(world, node, REQUEST, request, -1, 0);
}

export function deliverMessage(world: WorldState, node: NodeState, entry: Entry): void {
  world.nextEvent();
  const from = world.states[entry.from] as NodeState; // entries name nodes of the plan
  const cut = world.network.isCut(entry.from, entry.node);
  if (cut || !node.up) {
    if (cut) world.faults++;
    return world.record({
      kind: 'lost',
      node: node.id,
      from: from.id,
      message: entry.subject,
      sent: entry.ref,
      why: cut ? 'cut' : 'down',
    });
  }
  world.deliveries++;
  if (world.wants.deliver || world.setup.director !== undefined) {
    const fact = {
      ref: refOf(world.event, 0),
      at: world.now,
      node: node.id,
      from: from.id,
      message: entry.subject,
      sent: entry.ref,
    };
    world.setup.director?.delivered(from, node, fact);
    if (world.wants.deliver) world.emit('deliver', fact);
  }
  handle(world, node, MESSAGE, entry.subject, entry.from, entry.ref, entry.chain);
}

export function fire(world: WorldState, node: NodeState, entry: Entry): void {
  const name = entry.subject as string; // timers carry their name
  if (!node.up || node.timers.get(name) !== entry) return; // replaced, cancelled, or from an earlier boot
  node.timers.delete(name);
  world.nextEvent();
  if (world.wants.timer) world.emit('timer', { ref: refOf(world.event, 0), at: world.now, node: node.id });
  handle(world, node, TIMER, name, -1, 0);
}

function handle(
  world: WorldState,
  node: NodeState,
  kind: CallKind,
  subject: Json,
  from: number,
  sent: Ref,
  chain?: ReplyChain,
): void {
  node.beginHandler();
  node.message = kind === MESSAGE ? subject : null;
  node.sender = from;
  node.began = world.now;
  if (world.setup.observer.event !== undefined) {
    world.draft = {
      n: world.event,
      at: world.now,
      kind: 'handler',
      node: node.id,
      cause: causeOf(world, node, kind, subject, from, sent),
      effects: [],
    };
    world.setup.observer.event(world.draft);
  }
  world.setup.backend.handle(node, kind, subject, from);
  const { run, armed } = node;
  if (world.interceptor !== undefined) run.effects = intercepted(world, node, world.interceptor);
  const { repeatsMax } = world.bounds;
  if (repeatsMax !== undefined) node.chain = chain ? extended(chain, node.index, subject, run.effects) : emptyChain;
  const kept = armed?.keep(run);
  if (world.triggers.size > 0) {
    const crash = triggerFaults(world, node, kept ?? run.effects.length);
    // A crash that was due in this handler anyway still decides how long the node is down.
    const restartAfter = (kept === undefined ? crash : armed)?.restartAfter;
    if (crash !== undefined) return crashInside(world, node, crash.kept, restartAfter);
  }
  if (kept !== undefined) return crashInside(world, node, kept, armed?.restartAfter, armed?.torn);
  const before = node.status;
  const after = run.nodeError === undefined ? world.setup.backend.status(node) : undefined;
  if (after !== undefined) node.status = after;
  carryOut(world, node, run.effects, 0, before);
  if (repeatsMax !== undefined && node.chain.repeats > repeatsMax)
    world.outcome ??= { kind: 'events-max', max: repeatsMax, of: 'repeats of the same exchange of messages' };
}

function intercepted({ nodes, now }: WorldState, { id, run }: NodeState, interceptor: Interceptor): Effect[] {
  return run.effects.flatMap((effect): Effect[] => {
    if (effect.kind !== 'send') return [effect];
    const to = nodes[effect.to] as NodeId; // an index into `nodes`
    return interceptor
      .replace({ node: id, to, message: effect.message, at: now })
      .map((message) => ({ ...effect, message }));
  });
}

/** Applies the effects from index `from` onwards, stopping at the end or at a durable write that takes time. */
function carryOut(world: WorldState, node: NodeState, effects: readonly Effect[], from: number, before: Json): void {
  const event = world.event;
  for (let place = from; place < effects.length; place++) {
    const effect = effects[place] as Effect; // place < length
    applyEffect(world, node, effect, refOf(event, place + 1));
    if (!world.finishesHandler) break;
    const takesTime = effect.kind === 'write' && !effect.lazy && node.plan.writeLatency !== undefined;
    // A stopped run cannot wait. Its report stays true, because it gives times only to events, and not to effects.
    if (takesTime && world.outcome === undefined) return waitForWrite(world, node, effects, place + 1, before);
  }
  if (world.finishesHandler) finishHandler(world, node, before);
  world.draft = undefined;
}

function finishHandler(world: WorldState, node: NodeState, before: Json): void {
  const { nodeError } = node.run;
  if (nodeError !== undefined) {
    if (world.draft !== undefined) world.draft.nodeError = nodeError;
    world.outcome ??= { kind: 'node-error', node: node.id, event: world.event, nodeError };
    return;
  }
  if (node.status !== before) emitStatus(world, node, before);
  if (world.wants.handled) emitHandled(world, node, before);
}

function emitHandled(world: WorldState, node: NodeState, before: Json): void {
  const { nodes, event, now: at } = world;
  const sends = [];
  // An index into `nodes`.
  for (const effect of node.run.effects)
    if (effect.kind === 'send') sends.push({ to: nodes[effect.to] as NodeId, message: effect.message });
  const { id, index: nodeIndex, began, sender, message, status: after } = node;
  const from = sender < 0 ? null : (nodes[sender] as NodeId); // as above
  world.emit('handled', { ref: refOf(event, 0), at, node: id, nodeIndex, began, from, message, sends, before, after });
}

function emitStatus(world: WorldState, node: NodeState, before: Json): void {
  const after = node.status;
  world.statusChanged = true;
  if (world.draft !== undefined) world.draft.status = after;
  if (!world.wants.status && world.setup.director === undefined) return;
  const fact = { ref: refOf(world.event, node.run.effects.length + 1), at: world.now, node: node.id, before, after };
  world.setup.director?.status(fact);
  if (world.wants.status) world.emit('status', fact);
}

/** The node is busy until its write is durable; anything that reaches it in the meantime is deferred. */
function waitForWrite(
  world: WorldState,
  node: NodeState,
  effects: readonly Effect[],
  next: number,
  before: Json,
): void {
  const latency = delayFrom(node.plan.writeLatency ?? 0, finish(mix(mix(node.handlerIdentity, WRITE_SALT), next)));
  const { event, draft } = world;
  world.draft = undefined;
  node.busy = true;
  const boot = node.boot;
  node.recordCut = (): void => {
    if (draft !== undefined) draft.cut = { lost: effects.length - next };
  };
  const proceed = () => {
    if (!node.up || node.boot !== boot) return;
    node.busy = false;
    world.statusChanged = true;
    node.recordCut = undefined;
    const current = world.event;
    world.event = event;
    world.draft = draft;
    carryOut(world, node, effects, next, before);
    world.event = current;
    if (!node.busy) catchUp(world, node);
  };
  world.queue.push(
    new Entry(world.now + latency, world.tie(node.handlerIdentity, next), 'continue', node.index, null, -1, 0, proceed),
  );
}

function causeOf(world: WorldState, node: NodeState, kind: CallKind, subject: Json, from: number, sent: Ref): Cause {
  switch (kind) {
    case START:
      return { kind: 'start', boot: node.boot };
    case REQUEST:
      return { kind: 'request', request: subject };
    case MESSAGE:
      return { kind: 'deliver', from: world.nodes[from] as NodeId, message: subject, sent };
    case TIMER:
      return { kind: 'timer', name: subject as string }; // timers carry their name
    default:
      return kind satisfies never;
  }
}
