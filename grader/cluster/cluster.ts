/** A running cluster: the processes of its local nodes, and the faults that can be injected into them. */
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '#contract';
import type { BuiltProgram } from '../grading/compiler/program.ts';
import { UsageError } from '../grading/course/errors.ts';
import type { ClusterFile } from './cluster-file.ts';
import type { NodeSetup } from './control.ts';
import { type Claim, claimFolder, walOf } from './data-folder.ts';
import { Links } from './links.ts';
import { dropUnsynced } from './node/wal.ts';
import { bundleNode, type Failure, NodeProcess } from './node-process.ts';
import type { ClusterPlan } from './plan.ts';
import { freePorts } from './redis/ports.ts';
import type { Address, Credentials } from './wire.ts';

export interface Placement {
  /** The data folder, as an absolute path. */
  readonly data: string;
  /** The program, such as "the solution". Data that another program has written is refused. */
  readonly program: string;
  /** If each node serves Redis clients: the first of their ports. Default: any. */
  readonly redisPort?: number;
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
  /** `load` was called with another program. */
  loaded: [program: BuiltProgram];
}

/** The same notice is not repeated within this time, since a peer that retries would fill the screen. */
const REPEAT_MS = 30_000;
/** A node may first have to wait for a peer on a machine that is switched off. */
const BOOT_MS = 10_000;

export class Cluster extends EventEmitter<Events> {
  readonly plan: ClusterPlan;
  readonly links: Links;
  /** The nodes that run on this machine. Only they can be killed, paused or cut off. */
  readonly local: readonly NodeId[];
  /** One side of the current partition; empty if there is none. */
  isolated: readonly NodeId[] = [];
  firstFailure: (Failure & { readonly node: NodeId }) | undefined;
  readonly credentials: Credentials;
  /** Empty unless each node serves Redis clients. */
  redisPorts: { readonly [node: NodeId]: number } = {};
  private readonly placement: Placement;
  /** Names the cluster and the program. */
  private readonly description: string;
  private readonly addresses: { [node: NodeId]: Address };
  private readonly processes = new Map<NodeId, NodeProcess>();
  private readonly recent = new Set<string>();
  /** The nodes that wait for others that were started with them. */
  private readonly launching = new Set<NodeId>();
  private program: BuiltProgram;
  private bundle = '';
  /** Defined while the cluster is running. */
  private claim: Claim | undefined;

  /** Starts nothing. Throws a UsageError if the cluster file does not list the plan's nodes. */
  constructor(plan: ClusterPlan, placement: Placement) {
    super();
    const { member } = placement;
    const name = member === undefined ? '' : `"${member.file.name}", `;
    this.plan = plan;
    this.placement = placement;
    this.program = plan.program;
    const shape = `${name}lab ${plan.lab} (part ${plan.deployment.parts[0]}) with --servers ${plan.servers}`;
    this.description = `${shape}, running ${placement.program}`;
    // Local nodes listen on any free port, which may have belonged to a similar cluster a moment ago. Across machines,
    // each member may run a different program.
    this.credentials = { cluster: member === undefined ? randomUUID() : shape, secret: member?.file.secret };
    this.links = new Links(plan, this.credentials).on('problem', (node, text) => this.notice(`${node} ${text}`));
    this.addresses = { ...member?.file.addresses };
    this.local = member === undefined ? this.links.ids : [member.self];
    if (member !== undefined) checkAddresses(plan, Object.keys(this.addresses), member.self);
  }

  /**
   * Starts the local nodes, or only some of them, and resolves when each has booted or failed. Resolves to whether the
   * data folder is new. Throws a UsageError if it is unusable, or if a port is taken.
   */
  async start(nodes = this.local): Promise<boolean> {
    const { data, isScratch, redisPort = 0 } = this.placement;
    const { ids } = this.links;
    this.bundle = await bundleNode();
    const ports = this.plan.deployment.redis === undefined ? [] : await freePorts(redisPort, ids.length);
    this.redisPorts = Object.fromEntries(ports.map((port, place) => [ids[place], port]));
    const claim = claimFolder(data, this.description, this.local, isScratch);
    this.claim = claim;
    for (const [node, address] of Object.entries(this.addresses))
      if (!this.local.includes(node)) this.links.point(node, address);
    await this.restart(nodes);
    return claim.isNew;
  }

  async stop(): Promise<void> {
    const { claim } = this;
    this.claim = undefined;
    for (const node of this.links.ids) this.links.point(node, undefined);
    await this.kill(this.local);
    claim?.unlock();
  }

  get isRunning(): boolean {
    return this.claim !== undefined;
  }

  /** See `Identity`. Only while the cluster is running. */
  get owner(): string {
    return this.claim?.owner ?? '';
  }

  logOf(node: NodeId): string {
    return walOf(this.placement.data, node);
  }

  /** The local nodes whose log is not there. */
  withoutLog(): NodeId[] {
    return this.local.filter((node) => !existsSync(this.logOf(node)));
  }

  /** Whether the other nodes can know where this one is. */
  hasAddress(node: NodeId): boolean {
    return this.local.includes(node) || node in this.addresses;
  }

  /** Sets what nodes run when they next start. */
  load(program: BuiltProgram): void {
    if (program === this.program) return;
    this.program = program;
    this.emit('loaded', program);
  }

  /** Starts those of the nodes that are down. They boot together, once all of them can receive messages. */
  async restart(nodes: readonly NodeId[]): Promise<void> {
    const down = nodes.filter((node) => this.isRunning && !this.processes.has(node));
    for (const node of down) this.launching.add(node);
    await Promise.all(down.map((node) => this.spawn(node)));
    for (const node of down) this.launching.delete(node);
    this.announce();
    await this.until(() => down.every((node) => this.stateOf(node) !== 'starting'), BOOT_MS);
  }

  /** Sends SIGKILL. With `cutsPower`, the writes that were not synced are lost too. */
  async kill(nodes: readonly NodeId[], cutsPower = false): Promise<void> {
    const running = nodes.flatMap((node) => this.processes.get(node) ?? []);
    for (const process of running) process.kill();
    await Promise.all(running.map(({ ended }) => ended));
    if (cutsPower) for (const node of nodes) dropUnsynced(this.logOf(node));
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
    if (process !== undefined) return 'starting';
    return this.local.includes(node) ? 'down' : 'unreachable';
  }

  /** The nodes that claim to be Redis masters. */
  masters(): NodeId[] {
    const { statuses, ids } = this.links;
    return ids.filter((id) => statuses.has(id) && this.plan.deployment.redis?.masterOf(statuses.get(id)) === null);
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

  /** `node` may also be a client of a sharded store. */
  reportFailure(node: NodeId, failure: Failure): void {
    this.firstFailure ??= { ...failure, node };
    this.emit('failed', node, failure);
  }

  private async spawn(self: NodeId): Promise<void> {
    const { member } = this.placement;
    const { nodes, deployment, file, texts } = this.plan;
    const own = member?.file.addresses[self] ?? { host: '127.0.0.1', port: 0 };
    const { sharded } = deployment;
    const setup: NodeSetup = {
      ...this.credentials,
      self,
      nodes,
      program: this.program,
      deployment: file,
      texts,
      redisPorts: deployment.redis && this.redisPorts,
      repliesOnly: deployment.store !== undefined || deployment.redis !== undefined,
      duplicates: sharded && {
        windowMs: sharded.duplicateWindowMs,
        group: this.links.groups.get(sharded.groupOf(self)) ?? [],
      },
      protocol: deployment.protocol,
      unsent: deployment.store?.unsent ?? [],
      listen: { host: member?.listen ?? own.host, port: own.port },
      wal: this.logOf(self),
      owner: this.owner,
      remedy: this.remedyFor(self),
    };
    const process = new NodeProcess(this.bundle, setup, (text) => this.notice(`${self} ${text}`));
    this.processes.set(self, process);
    void process.ended.then((failure) => {
      this.processes.delete(self);
      this.links.point(self, undefined);
      delete this.addresses[self];
      this.announce();
      if (failure !== undefined) this.reportFailure(self, failure);
    });
    const port = await process.listening;
    if (port === undefined) return;
    // Behind a router, a machine may be unable to reach its own public address.
    this.addresses[self] = { host: setup.listen.host.replace(/^(0\.0\.0\.0|::)$/, 'localhost'), port };
    this.links.point(self, this.addresses[self]);
  }

  private remedyFor(node: NodeId): string {
    const isMember = this.placement.member !== undefined;
    const startOver = `To start over, quit and delete the data folder${isMember ? ' on every machine' : ''}.`;
    if (this.plan.deployment.replacement === undefined) return `Put the right data back, if you have it. ${startOver}`;
    const how = isMember ? 'run this command with --replace' : `type "replace ${node}"`;
    return `Put the right data back, or ${how} to copy it from the leader. ${startOver}`;
  }

  private announce(): void {
    const { addresses, isolated } = this;
    const paused = this.local.filter((node) => this.stateOf(node) === 'paused');
    for (const [self, process] of this.processes) {
      const blocked = this.links.ids.filter((node) => isolated.includes(node) !== isolated.includes(self));
      if (self in addresses && !this.launching.has(self)) process.send({ kind: 'network', addresses, blocked, paused });
    }
  }
}

/** `listed`: the nodes that the cluster file has an address for. Throws a UsageError. */
function checkAddresses({ nodes, servers, deployment }: ClusterPlan, listed: readonly NodeId[], self: NodeId): void {
  const known = nodes.map(({ id }) => id);
  const stranger = listed.find((id) => !known.includes(id));
  if (stranger !== undefined)
    throw new UsageError(
      `The cluster file has an address for ${stranger}, but with "servers": ${servers} the nodes are ` +
        `${known.join(', ')}. Rename it, or raise "servers".`,
    );
  const missing = known.slice(0, known.length - (deployment.spares ?? 0)).filter((id) => !listed.includes(id));
  if (missing.length > 0)
    throw new UsageError(
      `The cluster file has no address for ${missing.join(', ')}, which a cluster with "servers": ${servers} needs. ` +
        'Add the missing addresses, or lower "servers".',
    );
  if (!listed.includes(self))
    throw new UsageError(`The cluster file has no address for ${self}. Choose one of ${listed.join(', ')}.`);
}
