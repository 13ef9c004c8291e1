/** A chapter's program that runs on the home page, where a visitor crashes and restarts its nodes. */
import type { Json, NodeId } from '#contract';
import { toMicros } from '../../../engine/base/time.ts';
import { LiveBackend } from '../../../engine/simulator/live-backend.ts';
import { FOREVER_MS, ManualWorld } from '../../../engine/simulator/manual-world.ts';
import { blind } from '../../../engine/simulator/observer.ts';
import type { NetworkPlan, WorldPlan } from '../../../engine/simulator/plan.ts';
import type { Ref } from '../../../engine/trace/events.ts';
import { compileProtocol } from '../../../grading/course/compile-protocol.ts';
import { boundsOf } from '../../../grading/course/make-world.ts';
import type { Mark } from '../../../web/playground/frame.ts';
import type { Scene } from '../../../web/playground/scene.ts';
import { ownProgram, type Roles } from './own-program.ts';

export interface RunningNode<Status> {
  readonly id: NodeId;
  readonly status: Status;
}

/** A chapter's `cluster.ts` exports one as `cluster`. Times are ms of virtual time. */
export interface LiveCluster<Status = Json> {
  readonly title: string;
  /** The program, as in a figure. */
  readonly roles: Roles;
  readonly nodes: WorldPlan['nodes'];
  /** How long a message takes. */
  readonly delay: NetworkPlan['delay'];
  /** This much virtual time passes in one second. */
  readonly msPerSecond: number;
  /** How long the cluster has been running when the visitor arrives. */
  readonly startMs: number;
  /** Message type → how it is drawn. Other types are not drawn. */
  readonly marks: { readonly [type: string]: Mark };
  /** How a node that is up looks. */
  readonly draw: (status: Status) => Omit<Scene['picture']['rows'][number], 'node'>;
  /** What is happening, in at most two short sentences. `running`: the nodes that are up. */
  readonly describe: (running: readonly RunningNode<Status>[]) => string;
}

/** Unlike the playground's session, it records no events, so it can run for hours. */
export class ClusterRun<Status = Json> {
  readonly cluster: LiveCluster<Status>;
  /** In µs. */
  now = 0;
  private readonly world: ManualWorld;
  /** Each message in flight → when it was sent. */
  private sentAt = new Map<Ref, number>();

  constructor(cluster: LiveCluster<Status>, seed = 1) {
    const { roles, nodes, delay, startMs } = cluster;
    const { protocol, live } = ownProgram(roles);
    const setup = {
      plan: { nodes, network: { delay }, until: FOREVER_MS, eventsMax: Number.POSITIVE_INFINITY },
      seed,
      backend: new LiveBackend(live),
      protocol: compileProtocol(protocol),
      bounds: boundsOf({}),
      observer: blind,
    };
    this.cluster = cluster;
    this.world = new ManualWorld(setup, []);
    this.world.begin();
    this.advance(startMs);
  }

  /** Throws if the program does. */
  advance(ms: number): void {
    const { world } = this;
    this.now += toMicros(ms);
    while (world.outcome === undefined && world.nextAt <= this.now) {
      world.advance();
      this.sentAt = new Map(world.inFlight().map(({ sent }) => [sent, this.sentAt.get(sent) ?? world.now]));
    }
    if (world.outcome !== undefined) throw new Error(`The cluster has stopped: ${JSON.stringify(world.outcome)}`);
  }

  /** Crashes a node that is up, and restarts one that is down. */
  toggle(node: NodeId): void {
    const kind = this.running.some(({ id }) => id === node) ? 'crash' : 'restart';
    this.world.actions.push(this.world.actionFor({ kind, node }, this.now));
    this.advance(0);
  }

  get running(): RunningNode<Status>[] {
    // The author says which status the program has.
    return this.world.states.filter(({ up }) => up).map(({ id, status }) => ({ id, status: status as Status }));
  }

  get scene(): Scene {
    const { world, cluster } = this;
    const nodes = world.states.map(({ id, up, timers }) => ({
      id,
      isUp: up,
      hasStarted: true,
      isPaused: false,
      waiting: 0,
      timers: [...timers].map(([name, { ms, time }]) => ({ name, ms, due: time })),
    }));
    const messages = world.inFlight().flatMap(({ from, to, type, sent, arrives }) => {
      const mark = cluster.marks[type];
      const left = this.sentAt.get(sent) ?? this.now;
      return mark === undefined ? [] : { key: `${sent} ${to}`, from, to, left, arrives, mark, text: type };
    });
    const rows = this.running.map(({ id, status }) => ({ node: id, ...cluster.draw(status) }));
    return { layout: 'ring', cuts: [], nodes, messages, picture: { rows } };
  }
}
