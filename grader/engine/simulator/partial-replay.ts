/**
 * Replays some of the events of a recorded run, and nothing else. Each keeps its number, its time and its random
 * numbers. The result need not be a legal run of the test, because timers may fire late and a workload's requests come
 * whatever the replies were. It must therefore never decide a verdict, or be presented as a run.
 */
import type { Json, NodeId } from '#contract';
import { micros } from '../base/time.ts';
import { eventOf, type HandlerEvent, type Ref, refOf, type TraceEvent } from '../trace/events.ts';
import { crash } from './crashes.ts';
import { changeClock, changePage, pause, resume } from './faults.ts';
import { deliverMessage, deliverRequest, fire, start } from './handlers.ts';
import { messageType } from './messages.ts';
import type { NodeState } from './node-state.ts';
import { Entry } from './queue.ts';
import { World } from './world.ts';
import type { Director, WorldSetup } from './world-state.ts';

/** What it takes to repeat a handler without the events before it. */
interface Circumstances {
  /** How many handlers its node had run in that boot, which determines its random numbers. */
  readonly handlersBefore: number;
  /** For the result of work (`WorkloadRequest.isWork`): the number of the event that started the work. */
  readonly workStarted: number | undefined;
  /** For a delivery on a FIFO link: the one before it on that link. */
  readonly previous: HandlerEvent | undefined;
}

export class RecordedSchedule {
  /** By number. */
  readonly events: TraceEvent[] = [];
  readonly circumstances = new Map<number, Circumstances>();
  private readonly lastOnLink = new Map<string, HandlerEvent>();

  /** Call it from the observer of the run. */
  add(event: TraceEvent, world: World): void {
    this.events[event.n] = event;
    if (event.kind !== 'handler') return;
    const { handlers, work } = stateOf(world, event.node);
    const isResult = event.cause.kind === 'request' && event.cause.request === work?.subject;
    let previous: HandlerEvent | undefined;
    if (event.cause.kind === 'deliver' && world.setup.plan.network.fifo) {
      const link = JSON.stringify([event.cause.from, event.node]);
      previous = this.lastOnLink.get(link);
      this.lastOnLink.set(link, event);
    }
    this.circumstances.set(event.n, {
      handlersBefore: handlers - 1,
      workStarted: isResult ? work.workStarted : undefined,
      previous,
    });
  }
}

const stateOf = (world: World, id: NodeId) => world.findNode(id) as NodeState; // ids come from the run's events

const outputsOf = (event: TraceEvent | undefined): string =>
  JSON.stringify(event?.kind === 'handler' ? event.effects.filter(({ kind }) => kind === 'output') : []);

/** The messages of the same type that `sender` addressed to `to`. */
function sendsLike(message: Json, to: NodeId, sender: TraceEvent | undefined): { ref: Ref; message: Json }[] {
  if (sender?.kind !== 'handler') return [];
  const sends = [];
  for (const [i, effect] of sender.effects.entries())
    if (effect.kind === 'send' && effect.to === to && messageType(effect.message) === messageType(message))
      sends.push({ ref: refOf(sender.n, i + 1), message: effect.message });
  return sends;
}

/** Keeps every message away from the network. */
const director: Director = {
  sent: () => 'sent',
  held: () => [],
  unfinished: () => undefined,
  begin() {},
  settle() {},
  delivered() {},
  output() {},
  status() {},
};

export class PartialReplay {
  readonly world: World;
  /** What each event did this time, by number. One that could not happen is missing. */
  readonly done = new Map<number, TraceEvent>();
  private readonly schedule: RecordedSchedule;

  /** `setup`: that of the recorded run, with a new backend and a new observer. */
  constructor(setup: WorldSetup, schedule: RecordedSchedule) {
    const { plan, observer } = setup;
    this.schedule = schedule;
    this.world = new World({
      ...setup,
      plan: { ...plan, hasManualTimers: true },
      workload: undefined,
      director,
      observer: {
        wants: observer.wants,
        fact: (kind, fact) => observer.fact(kind, fact),
        event: (event) => this.done.set(event.n, event),
      },
    });
  }

  /**
   * Replays the events with these numbers, which must ascend. An event is skipped if its message was not sent, its
   * timer is not due or its node is down. `end`: when the recorded run ended.
   */
  run(numbers: readonly number[], end: number): void {
    const { world } = this;
    for (const n of numbers) {
      const event = this.schedule.events[n];
      if (event === undefined || this.done.has(n)) continue; // a crash inside a handler happens with that handler
      this.advanceTo(event.at);
      if (world.outcome !== undefined) return;
      world.event = n - 1;
      this.replay(event);
    }
    this.advanceTo(end);
  }

  /** The queue holds only the handlers that are waiting for a durable write. */
  private advanceTo(time: number): void {
    const { world } = this;
    for (let next = world.queue.peek(); next && next.time <= time && !world.outcome; next = world.queue.peek()) {
      world.queue.remove(next);
      world.now = micros(next.time);
      world.step(next);
    }
    world.now = micros(time);
  }

  private replay(event: TraceEvent): void {
    const { world } = this;
    const fact = { ref: refOf(event.n, 0), at: world.now };
    switch (event.kind) {
      case 'handler':
        return this.replayHandler(event, stateOf(world, event.node));
      case 'crash':
        return crash(world, stateOf(world, event.node), undefined, false);
      case 'pause':
        return pause(world, stateOf(world, event.node));
      case 'resume':
        return resume(world, stateOf(world, event.node));
      case 'clock':
        return changeClock(world, stateOf(world, event.node), { ...event, step: event.stepMs ?? 0 });
      case 'disk':
        if (event.change === 'decays') changePage(world, { ...event, kind: 'decay', disaster: true });
        if (event.change === 'revives') changePage(world, { ...event, kind: 'revive' });
        return;
      case 'observe': {
        const { up, id, status } = stateOf(world, event.node);
        if (!up) return;
        world.emit('observe', { ...fact, node: id, status });
        break;
      }
      case 'healed':
        world.emit('healed', { ...fact, node: '' });
        break;
      // The schedule already says which messages and requests arrive.
      case 'lost':
      case 'lost-request':
      case 'partition':
      case 'heal':
        break;
      default:
        return event satisfies never;
    }
    world.nextEvent();
    this.done.set(event.n, event);
  }

  private replayHandler(event: HandlerEvent, node: NodeState): void {
    const { world, schedule } = this;
    const { n, cause, effects } = event;
    if (node.busy || node.up === (cause.kind === 'start')) return;
    const { handlersBefore = 0, workStarted } = schedule.circumstances.get(n) ?? {};
    // The result of work depends on its input.
    if (workStarted !== undefined && outputsOf(this.done.get(workStarted)) !== outputsOf(schedule.events[workStarted]))
      return;
    node.handlers = handlersBefore;
    node.armed = this.crashInside(event);
    const putFates = node.disk === undefined ? [] : effects.flatMap((it) => (it.kind === 'put' ? it.fate : []));
    node.disk?.setNext(putFates, []);
    switch (cause.kind) {
      case 'start':
        node.boot = cause.boot - 1;
        return start(world, node);
      case 'request':
        return deliverRequest(world, node, cause.request);
      case 'timer': {
        const timer = node.timers.get(cause.name);
        if (timer !== undefined && node.clock.when(timer.due) <= world.now) fire(world, node, timer);
        return;
      }
      case 'deliver': {
        const sent = this.messageOf(event);
        if (sent === undefined || this.wouldOvertake(event)) return;
        const from = stateOf(world, cause.from).index;
        return deliverMessage(
          world,
          node,
          new Entry(world.now, 0, 'message', node.index, sent.message, from, sent.ref),
        );
      }
      default:
        return cause satisfies never;
    }
  }

  /** The crash that cut this handler short in the recorded run, if there was one. */
  private crashInside({ n, effects }: HandlerEvent): NodeState['armed'] {
    const next = this.schedule.events[n + 1];
    if (next?.kind !== 'crash' || !next.inHandler) return undefined;
    const after = this.schedule.events[n + 2];
    const torn = after?.kind === 'disk' && after.change === 'torn' ? 'bad' : 'old';
    return { keep: () => effects.length, restartAfter: undefined, deadline: undefined, torn };
  }

  /** Whether an earlier message on the same FIFO link was sent, but its delivery was left out. */
  private wouldOvertake(delivery: HandlerEvent): boolean {
    const before = ({ n }: HandlerEvent) => this.schedule.circumstances.get(n)?.previous;
    for (let earlier = before(delivery); earlier && !this.done.has(earlier.n); earlier = before(earlier))
      if (this.messageOf(earlier) !== undefined) return true;
    return false;
  }

  /** The replay's version of the message that a recorded event received; undefined if it was not sent. */
  private messageOf({ node: to, cause }: HandlerEvent) {
    if (cause.kind !== 'deliver') return undefined;
    const { message, sent } = cause;
    const place = sendsLike(message, to, this.schedule.events[eventOf(sent)]).findIndex(({ ref }) => ref === sent);
    return sendsLike(message, to, this.done.get(eventOf(sent)))[place];
  }
}
