/** The workload for a sharded store: transactions that read and append to lists, as in Elle, while shards move. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Rule } from '../../engine/checkers/property.ts';
import { checkStrictlySerializable } from '../../engine/checkers/serializability/check.ts';
import { type ListOp, showOp, type Transaction } from '../../engine/checkers/serializability/history.ts';
import type { FaultSpan } from '../../views/reports/timeline.ts';
import type { Cluster } from '../cluster.ts';
import { machineTime } from '../gateway/sessions.ts';
import type { Clients } from '../sharded/clients.ts';
import { injectFaults, pick } from './faults.ts';
import type { Finding, Stall, Workload } from './nemesis.ts';

const CLIENTS = 6;
/** The longest pause between two transactions of a client. Every restart replays the log, so it must grow slowly. */
const THINK_MS = 120;
/** A client uses two keys of each shard. The older is retired after this many appends, to keep lists short. */
const APPENDS_PER_KEY = 100;
/** The longest time from the start of a move to the next fault. A shard takes about this long to change hands. */
const HEAD_START_MS = 30;
/** At the end: how many keys one transaction reads, and the pause before another attempt. */
const READS_AT_ONCE = 20;
const RETRY_MS = 100;

export class ListAppendWorkload implements Workload {
  readonly guarantee = 'strictly serializable';
  readonly rule: Rule;
  private readonly cluster: Cluster;
  private readonly clients: Clients;
  private readonly groups: readonly string[];
  /** Times are from `machineTime()`. */
  private readonly history: (Transaction & { readonly client: string })[] = [];
  private appends = 0;
  private hasCommittedUnderFaults = false;

  constructor(cluster: Cluster, clients: Clients) {
    this.cluster = cluster;
    this.clients = clients;
    this.rule = clients.store.rule;
    this.groups = [...cluster.links.groups.keys()];
  }

  async run(faults: FaultSpan[], isOver: () => boolean): Promise<void> {
    const { shards } = this.clients.store;
    // Nothing waits for the clients or the moves, because a wrong store may never answer them.
    for (let number = 1; number <= CLIENTS; number++) void this.runClient(`c${number}`, isOver);
    void this.runOpposites(isOver);
    // A move is over so quickly that a fault at a random time would rarely interrupt one.
    await injectFaults(this.cluster, faults, isOver, async () => {
      for (const shard of [pick(shards), pick(shards)]) void this.moveAway(shard, faults);
      await sleep(HEAD_START_MS * Math.random());
    });
  }

  /** A store may abort and refuse everything during the faults, so only this shows that it commits and moves. */
  async recover(isAborted: () => boolean): Promise<Stall | undefined> {
    const { recoveryMs } = this.clients.store;
    for (const [what, attempt] of this.finalSteps()) {
      if (await this.succeedsInTime(attempt, isAborted)) continue;
      return {
        because: `After the last fault was repaired, the store did not ${what} within ${recoveryMs / 1000} s.`,
        cause:
          'A lost message is never sent again, a lock is never released, or a group cannot elect a leader. Or this ' +
          'machine is overloaded.',
      };
    }
    return undefined;
  }

  async check(start: number) {
    const history = this.history.map(({ client, name, ops, asked, answer }) => ({
      client,
      input: { name, ops },
      asked: asked - start,
      ...(answer && { answer: { at: answer.at - start, output: answer.results } }),
    }));
    const aborted = this.history.filter(({ answer }) => answer?.results === null).length;
    return { history, aborted, finding: this.judge(start) };
  }

  private judge(start: number): Finding {
    const result = checkStrictlySerializable(this.history);
    if (result.kind === 'ok' && !this.hasCommittedUnderFaults)
      return { kind: 'not-established', because: 'No transaction committed while the nemesis ran. Run it for longer.' };
    if (result.kind !== 'anomaly') return result;
    const facts = result.transactions.map(({ name, ops, asked, answer }) => {
      const outcome = answer?.results === null ? 'is aborted' : 'commits';
      const text = `${name} ${answer === undefined ? 'starts' : outcome}: ${ops.map(showOp).join(', ')}`;
      return { at: (answer?.at ?? asked) - start, text };
    });
    facts.sort((a, b) => a.at - b.at);
    const firstAndLast = facts.filter((_, place) => place === 0 || place === facts.length - 1);
    return { kind: 'violated', description: result.description, facts: firstAndLast, drawing: result.cycle };
  }

  private async runClient(client: string, isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      const ops = Array.from({ length: pick([1, 2, 2, 3, 4]) }, () => this.randomOp());
      if (await this.transact(client, ops)) this.hasCommittedUnderFaults = true;
      await sleep(THINK_MS * Math.random());
    }
  }

  /** Two clients start together, and each reads the key that the other writes. Chance rarely produces write skew. */
  private async runOpposites(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      // They have their own keys, so that the other clients do not get them aborted.
      const x = this.randomKey('x');
      const y = this.randomKey('y');
      await Promise.all([
        this.transact(`c${CLIENTS + 1}`, [{ type: 'get', key: x }, this.appendTo(y)]),
        this.transact(`c${CLIENTS + 2}`, [{ type: 'get', key: y }, this.appendTo(x)]),
      ]);
      await sleep(2 * THINK_MS * Math.random());
    }
  }

  private randomKey(prefix: string): string {
    const { shards, keyIn } = this.clients.store;
    return keyIn(pick(shards), `${prefix}${Math.floor(this.appends / APPENDS_PER_KEY) + pick([0, 1])}`);
  }

  private randomOp(): ListOp {
    const key = this.randomKey('k');
    return Math.random() < 0.5 ? { type: 'get', key } : this.appendTo(key);
  }

  /** Every value is unique, so a list tells who wrote it, and in which order. */
  private appendTo(key: string): ListOp {
    return { type: 'append', key, value: `v${++this.appends}` };
  }

  /** Makes one attempt, and records it. Resolves to whether it committed. */
  private async transact(client: string, ops: readonly ListOp[]): Promise<boolean> {
    const place = this.history.length;
    const transaction = { client, name: `t${place + 1}`, ops, asked: machineTime() };
    this.history.push(transaction);
    const answer = await this.clients.transact(ops);
    if (answer.type !== 'committed' && answer.type !== 'aborted') return false;
    const results = answer.type === 'committed' ? answer.results : null;
    this.history[place] = { ...transaction, answer: { at: machineTime(), results } };
    return results !== null;
  }

  private async moveAway(shard: string, faults: FaultSpan[]): Promise<void> {
    if (this.clients.moving.has(shard)) return;
    const from = machineTime();
    const { type } = await this.clients.move(shard, this.destinationOf(shard));
    if (type === 'moved') faults.push({ kind: 'move', nodes: [shard], from, to: machineTime() });
  }

  /** The groups whose leader says that it serves the shard. */
  private ownersOf(shard: string): string[] {
    return this.groups.filter((group) => {
      const leader = this.cluster.links.leader(group);
      return leader !== undefined && this.clients.store.shardsIn(leader.status).includes(shard);
    });
  }

  private destinationOf(shard: string): string {
    const [owner] = this.ownersOf(shard);
    return pick(this.groups.filter((group) => group !== owner));
  }

  /** Each step is chosen after the one before it has succeeded. */
  private *finalSteps(): Generator<[what: string, attempt: () => boolean | Promise<boolean>]> {
    const { clients } = this;
    const { shards, keyIn } = clients.store;
    yield ['answer every move', () => clients.moving.size === 0];
    const appendToAll = () => shards.map((shard) => this.appendTo(keyIn(shard, 'end')));
    yield ['commit a transaction on all shards', () => this.transact('final', appendToAll())];
    for (const shard of shards) {
      const to = this.destinationOf(shard);
      yield [`move shard ${shard} to ${to}`, async () => (await clients.move(shard, to)).type === 'moved'];
      yield [`serve shard ${shard} only at its new owner ${to}`, () => this.ownersOf(shard).join() === to];
    }
    // A write that was lost long ago shows only now.
    const keys = [...new Set(this.history.flatMap(({ ops }) => ops.map(({ key }) => key)))];
    while (keys.length > 0) {
      const reads = keys.splice(0, READS_AT_ONCE).map((key): ListOp => ({ type: 'get', key }));
      yield ['commit a read of its keys', () => this.transact('final', reads)];
    }
  }

  private async succeedsInTime(attempt: () => boolean | Promise<boolean>, isAborted: () => boolean): Promise<boolean> {
    let hasSucceeded = false;
    let isWaiting = true;
    const keepTrying = async () => {
      while (isWaiting && !hasSucceeded && !isAborted()) {
        hasSucceeded = await attempt();
        await sleep(RETRY_MS);
      }
    };
    void keepTrying(); // an attempt may never end
    await this.cluster.until(() => hasSucceeded || isAborted(), this.clients.store.recoveryMs);
    isWaiting = false;
    return hasSucceeded;
  }
}
