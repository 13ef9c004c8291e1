/** A chapter's program that runs on the home page, where a visitor crashes and restarts its nodes. */
import type { Json, NodeId } from '#contract';
import { toMicros } from '../../../engine/base/time.ts';
import { LiveBackend } from '../../../engine/simulator/live-backend.ts';
import { ManualWorld } from '../../../engine/simulator/manual-world.ts';
import { blind } from '../../../engine/simulator/observer.ts';
import type { NetworkPlan, WorldPlan } from '../../../engine/simulator/plan.ts';
import { RunState } from '../../../engine/simulator/run-state.ts';
import { FOREVER_MS } from '../../../engine/simulator/take-over.ts';
import { nodeStatesOf, phraseOf } from '../../../engine/trace/describe-stage.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import type { StageDescription } from '../../../engine/trace/stage.ts';
import { compileProtocol } from '../../../grading/course/compile-protocol.ts';
import { boundsOf } from '../../../grading/course/make-world.ts';
import type { Scene } from '../../../web/stage/scene.ts';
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
  /** Chooses the run that a visitor finds. Default: 1. */
  readonly seed?: number;
  /** The words for its roles, fields and messages. Default: the stage shows them as they are. */
  readonly stage?: StageDescription;
  /**
   * What is happening, in at most two short sentences. `running`: the nodes that are up. `crashed`: those that the
   * visitor has crashed, each with the last status that it had.
   */
  readonly describe: (running: readonly RunningNode<Status>[], crashed: readonly RunningNode<Status>[]) => string;
}

/** Unlike the playground's session, it cannot be rewound and keeps no events, so it can run for hours. */
export class ClusterRun<Status = Json> {
  readonly cluster: LiveCluster<Status>;
  /** In µs. */
  now = 0;
  private readonly world: ManualWorld;
  private readonly state: RunState;

  constructor(cluster: LiveCluster<Status>, seed = cluster.seed ?? 1) {
    const { roles, nodes, delay, startMs } = cluster;
    const { protocol, live } = ownProgram(roles);
    const state = new RunState(nodes);
    const setup = {
      plan: { nodes, network: { delay }, until: FOREVER_MS, eventsMax: Number.POSITIVE_INFINITY },
      seed,
      backend: new LiveBackend(live),
      protocol: compileProtocol(protocol),
      bounds: boundsOf({}),
      observer: { ...blind, event: (event: TraceEvent) => state.add(event) },
    };
    this.cluster = cluster;
    this.state = state;
    this.world = new ManualWorld(setup, []);
    this.world.begin();
    this.advance(startMs);
  }

  /** Throws if the program does. */
  advance(ms: number): void {
    const { world } = this;
    this.now += toMicros(ms);
    while (world.outcome === undefined && world.nextAt <= this.now) world.advance();
    if (world.outcome !== undefined) throw new Error(`The cluster has stopped: ${JSON.stringify(world.outcome)}`);
  }

  /** Crashes a node that is up, and restarts one that is down. */
  toggle(node: NodeId): void {
    const kind = this.running.some(({ id }) => id === node) ? 'crash' : 'restart';
    this.world.actions.push(this.world.actionFor({ kind, node }, this.now));
    this.advance(0);
  }

  get running(): RunningNode<Status>[] {
    return this.nodesWhere(true);
  }

  get description(): string {
    return this.cluster.describe(this.running, this.nodesWhere(false));
  }

  /** Without moves. */
  get scene(): Scene {
    const { world, now } = this;
    const { stage } = this.cluster;
    const nodes = nodeStatesOf(this.state.nodes, stage).map((node) => {
      const timers = [...(world.states.find(({ id }) => id === node.id)?.timers ?? [])];
      const [timer] = timers.map(([name, { ms, time }]) => ({ name, ms, due: time })).sort((a, b) => a.due - b.due);
      return { ...node, timer };
    });
    const messages = world.inFlight().map(({ from, to, sent, message }) => ({
      key: `${sent} ${to}`,
      from,
      to,
      phrase: phraseOf(message, stage),
      raw: JSON.stringify(message),
    }));
    return { layout: 'ring', cuts: [], nodes, messages, now, motion: 'forward' };
  }

  private nodesWhere(isUp: boolean): RunningNode<Status>[] {
    // The author says which status the program has.
    return this.state.nodes.flatMap((it) => (it.isUp === isUp ? { id: it.node, status: it.status as Status } : []));
  }
}
