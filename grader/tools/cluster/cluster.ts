/** A running cluster: the processes of its local nodes, and the faults that can be injected into them. */
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '#contract';
import { UsageError } from '#grading';
import type { ClusterFile } from './cluster-file.ts';
import { claimFolder, walOf } from './data-folder.ts';
import { Links } from './links.ts';
import { dropUnsynced } from './node/wal.ts';
import { bundleNode, type Failure, NodeProcess } from './node-process.ts';
import type { ClusterPlan } from './plan.ts';
import type { Address, Credentials } from './wire.ts';

export interface Placement {
  /** The data folder, as an absolute path. */
  readonly data: string;
  /** Start without data, and leave none behind. */
  readonly isScratch?: boolean;
  /** Only `self` runs here, listening on `listen` or else on its own address. Default: all nodes, on loopback. */
  readonly member?: { readonly file: ClusterFile; readonly self: NodeId; readonly listen: string | undefined };
}

export type NodeState = 'up' | 'starting' | 'paused' | 'down' | 'unreachable';

interface Events {
  /** A sentence for the user. */
  notice: [text: string];
  /** A node has stopped without being told to. */
  failed: [node: NodeId, failure: Failure];
}

/** The same notice is not repeated within this time, since a peer that retries would fill the screen. */
const REPEAT_MS = 30_000;

export class Cluster extends EventEmitter<Events> {
  readonly plan: ClusterPlan;
  readonly links: Links;
  /** The nodes that run on this machine. Only they can be killed, paused or cut off. */
  readonly local: readonly NodeId[];
  /** One side of the current partition; empty if there is none. */
  isolated: readonly NodeId[] = [];
  firstFailure: (Failure & { readonly node: NodeId }) | undefined;
  private readonly placement: Placement;
  private readonly credentials: Credentials;
  private readonly owner: string;
  private readonly addresses: { [node: NodeId]: Address };
  private readonly processes = new Map<NodeId, NodeProcess>();
  private readonly recent = new Set<string>();
  private bundle = '';
  /** Defined while the cluster is running. */
  private unlock: (() => void) | undefined;

  /** Starts nothing. Throws a UsageError if the cluster file names nodes that the plan does not have. */
  constructor(plan: ClusterPlan, placement: Placement) {
    super();
    const { member } = placement;
    const name = member === undefined ? '' : `"${member.file.name}", `;
    this.plan = plan;
    this.placement = placement;
    this.owner = `${name}lab ${plan.lab} (part ${plan.deployment.parts[0]}) with --servers ${plan.servers}`;
    // Local nodes listen on any free port, which may have belonged to a similar cluster a moment ago.
    this.credentials = { cluster: member === undefined ? randomUUID() : this.owner, secret: member?.file.secret };
    this.links = new Links(plan, this.credentials).on('problem', (node, text) => this.notice(`${node} ${text}`));
    this.addresses = { ...member?.file.addresses };
    this.local = member === undefined ? this.links.ids : [member.self];
    const known = this.links.ids;
    const listed = Object.keys(this.addresses);
    const stranger = listed.find((id) => !known.includes(id));
    if (stranger !== undefined)
      throw new UsageError(
        `The cluster file has an address for ${stranger}, but with "servers": ${plan.servers} the nodes are ` +
          `${known.join(', ')}. Rename it, or raise "servers".`,
      );
    if (member !== undefined && !listed.includes(member.self))
      throw new UsageError(`The cluster file has no address for ${member.self}. Choose one of ${listed.join(', ')}.`);
  }

  /** Resolves when every local node has booted or failed. Throws a UsageError if the data folder is unusable. */
  async start(): Promise<void> {
    this.bundle = await bundleNode();
    this.unlock = claimFolder(this.placement.data, this.owner, this.local, this.placement.isScratch);
    for (const [node, address] of Object.entries(this.addresses))
      if (!this.local.includes(node)) this.links.point(node, address);
    await this.restart(this.local);
  }

  async stop(): Promise<void> {
    const { unlock } = this;
    this.unlock = undefined;
    for (const node of this.links.ids) this.links.point(node, undefined);
    await this.kill(this.local);
    unlock?.();
  }

  get isRunning(): boolean {
    return this.unlock !== undefined;
  }

  /** Starts those of the nodes that are down. They boot together, once all of them can receive messages. */
  async restart(nodes: readonly NodeId[]): Promise<void> {
    const down = nodes.filter((node) => this.isRunning && !this.processes.has(node));
    await Promise.all(down.map((node) => this.spawn(node)));
    this.announce();
    await this.until(() => down.every((node) => this.stateOf(node) !== 'starting'), 5000);
  }

  /** Sends SIGKILL. With `cutsPower`, the writes that were not synced are lost too. */
  async kill(nodes: readonly NodeId[], cutsPower = false): Promise<void> {
    const running = nodes.flatMap((node) => this.processes.get(node) ?? []);
    for (const process of running) process.kill();
    await Promise.all(running.map(({ ended }) => ended));
    if (cutsPower) for (const node of nodes) dropUnsynced(walOf(this.placement.data, node));
  }

  pause(nodes: readonly NodeId[]): void {
    for (const node of nodes) this.processes.get(node)?.pause();
  }

  resume(nodes: readonly NodeId[]): void {
    for (const node of nodes) this.processes.get(node)?.resume();
  }

  /** Drops all messages between these nodes and the others. It replaces any earlier partition. */
  partition(nodes: readonly NodeId[]): void {
    this.isolated = nodes;
    this.announce();
  }

  /** Ends the partition and all pauses. */
  heal(): void {
    this.partition([]);
    this.resume(this.local);
  }

  stateOf(node: NodeId): NodeState {
    const process = this.processes.get(node);
    if (process?.isPaused) return 'paused';
    if (this.links.statuses.has(node)) return 'up';
    return process !== undefined ? 'starting' : this.local.includes(node) ? 'down' : 'unreachable';
  }

  pidOf(node: NodeId): number | undefined {
    return this.processes.get(node)?.pid;
  }

  /** Resolves to whether the condition held before `ms` passed or the cluster stopped. */
  async until(holds: () => boolean, ms: number): Promise<boolean> {
    const deadline = performance.now() + ms;
    while (!holds() && performance.now() < deadline && this.isRunning) await sleep(5);
    return holds();
  }

  notice(text: string): void {
    if (this.recent.has(text)) return;
    this.recent.add(text);
    setTimeout(() => this.recent.delete(text), REPEAT_MS).unref();
    this.emit('notice', text);
  }

  private async spawn(self: NodeId): Promise<void> {
    const { member, data } = this.placement;
    const { nodes, program, deployment, batch } = this.plan;
    const own = member?.file.addresses[self] ?? { host: '127.0.0.1', port: 0 };
    const setup = {
      ...this.credentials,
      self,
      nodes,
      program,
      batch,
      protocol: deployment.protocol,
      unsent: deployment.store?.unsent ?? [],
      listen: { host: member?.listen ?? own.host, port: own.port },
      wal: walOf(data, self),
    };
    const process = new NodeProcess(this.bundle, setup, (text) => this.notice(`${self} ${text}`));
    this.processes.set(self, process);
    void process.ended.then((failure) => {
      this.processes.delete(self);
      this.links.point(self, undefined);
      delete this.addresses[self];
      this.announce();
      if (failure === undefined) return;
      this.firstFailure ??= { ...failure, node: self };
      this.emit('failed', self, failure);
    });
    const port = await process.listening;
    if (port === undefined) return;
    // Behind a router, a machine may be unable to reach its own public address.
    this.addresses[self] = { host: setup.listen.host.replace(/^(0\.0\.0\.0|::)$/, 'localhost'), port };
    this.links.point(self, this.addresses[self]);
  }

  private announce(): void {
    const { addresses, isolated } = this;
    for (const [self, process] of this.processes) {
      const blocked = this.links.ids.filter((node) => isolated.includes(node) !== isolated.includes(self));
      if (self in addresses) process.send({ kind: 'network', addresses, blocked });
    }
  }
}
