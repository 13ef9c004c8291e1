/** Part A: how a server's role, position and data may change. */
import { type Handler, type Moment, type NodeId, NodeMonitor, replyIn, showValue } from '#course';
import type { MessageOf, Position, ServerStatus } from '../../messages.ts';
import type { ServerTypes } from '../protocol.ts';
import { isAt, showPosition, showRole } from './common.ts';
import type { RuleId } from './statements.ts';

type Data = ServerStatus['data'];

interface History {
  readonly creator: NodeId;
  readonly created: Moment;
  /** Where it branched off. */
  readonly parent: Position;
  readonly holders: Set<NodeId>;
  readonly versions: Map<number, Moment & { readonly node: NodeId; readonly data: Data }>;
  /** Infinite if a crash kept its master from showing what it had added. */
  length: number;
}

export class Histories extends Map<string | null, History> {
  /** The masters that each server may follow after a restart. */
  readonly orders = new Map<NodeId, Moment & { readonly masters: readonly (NodeId | null)[] }>();
  /** Part D judges these keys. */
  isMoving = (_key: string): boolean => false;
}

/** "x = v1 instead of v2", for the first key that differs. */
function difference(data: Data, expected: Data, isExempt = (_key: string) => false): string | undefined {
  if (data.length === expected.length && data.every((it, i) => it[0] === expected[i]?.[0] && it[1] === expected[i][1]))
    return undefined;
  const found = new Map(data);
  const wanted = new Map(expected);
  const key = [...found.keys(), ...wanted.keys()].find((it) => found.get(it) !== wanted.get(it) && !isExempt(it));
  if (key === undefined) return undefined;
  const show = (text: string | undefined) => showValue(text ?? null);
  return `${show(key)} = ${show(found.get(key))} instead of ${show(wanted.get(key))}`;
}

export class ReplicationMonitor extends NodeMonitor<ServerTypes, Histories, RuleId> {
  /** The offset of its last snapshot. It has seen every entry since. */
  private loadedAt = 0;
  private promotedAt: Position = { replId: null, offset: 0 };
  private changed = this.now;

  protected judge(handler: Handler<ServerTypes>): void {
    const { before, after } = this;
    if (!('shards' in this.options)) this.judgeRole(handler);
    if (this.isBooting || after !== before) {
      if (after.master === null || before.master === null) this.judgeMaster(handler);
      this.judgePosition();
      if (after.master !== null && !isAt(before, after)) this.judgeMove();
      if (this.isBooting || handler.message?.type === 'fullResync') this.loadedAt = after.offset;
      if (before.master !== null && after.master === null) this.promotedAt = before;
      if (after.master !== null && after.master !== before.master) this.told.set(after.master, this.now);
      this.changed = this.now;
    }
    if (after.master !== null) this.periodic('replicas-report', 'psync or ack', [after.master]);
    this.judgeMessages(handler);
  }

  protected override interrupted({ message, sends }: Handler<ServerTypes>): void {
    if (message?.type === 'replicaOf')
      this.shared.orders.set(this.self, { ...this.now, masters: [this.after.master, message.master] });
    for (const { message: sent } of sends)
      if (sent.type === 'stream' || 'asked' in sent) this.history(sent.replId).length = Infinity;
  }

  private judgeRole({ message }: Handler<ServerTypes>): void {
    const { orders } = this.shared;
    if (message?.type === 'replicaOf') orders.set(this.self, { ...this.now, masters: [message.master] });
    const order = orders.get(this.self);
    const masters = order?.masters ?? [this.options.master];
    if (order !== undefined && this.isBooting) this.exercised('role-kept');
    if (!masters.includes(this.after.master))
      this.fail(
        'role-kept',
        `is ${showRole(this.after.master)}, ` +
          `but ${order ? 'was told to be' : 'its options make it'} ${showRole(masters[0] ?? null)}`,
        order,
      );
  }

  /** Also judges promotions and demotions. */
  private judgeMaster({ request, outputs }: Handler<ServerTypes>): void {
    const written = request?.type === 'set' && outputs.some(({ value }) => value.type === 'ok') ? request.key : null;
    const change = difference(this.after.data, this.before.data, (key) => key === written || this.shared.isMoving(key));
    if (change) this.fail('writes-kept', `now has ${change}, although it acknowledged no such write`, this.changed);
    if (this.after.offset < this.before.offset)
      this.fail('writes-kept', `went back from offset ${this.before.offset} to ${this.after.offset}`, this.changed);
  }

  private history(replId: string): History {
    const parent = this.before?.replId === replId ? undefined : this.before;
    const history = this.shared.get(replId) ?? {
      creator: this.self,
      created: this.now,
      parent: parent ?? { replId: null, offset: 0 },
      holders: new Set([this.self]),
      versions: new Map(),
      length: 0,
    };
    this.shared.set(replId, history);
    return history;
  }

  private judgePosition(): void {
    const { master, replId, offset, data } = this.after;
    const where = () => showPosition(this.after);
    if (replId === null) {
      if (master === null || offset > 0 || data.length > 0)
        this.fail('replica-prefix', `${master === null ? 'is a master' : 'has data'}, but has no replication ID`);
      return;
    }
    let history = this.history(replId);
    history.holders.add(this.self);
    if (master === null || history.created === this.boot) history.length = Math.max(history.length, offset);
    if (offset > history.length) return this.fail('replica-prefix', `is at ${where()}, which no master has reached`);
    if (offset < history.parent.offset) history = this.shared.get(history.parent.replId) ?? history;
    const version = history.versions.get(offset) ?? { ...this.now, node: this.self, data };
    history.versions.set(offset, version);
    const change = difference(data, version.data);
    const other = version.node === this.self ? 'it once' : version.node;
    if (change) this.fail('replica-prefix', `is at ${where()}, as ${other} was, but has ${change}`, version);
    if (master !== null && offset > 0) this.exercised('replica-prefix');
  }

  private judgeMove(): void {
    const { before, after } = this;
    const from = this.shared.get(before.replId);
    const to = this.shared.get(after.replId);
    const fail = (why: string) =>
      this.fail('writes-kept', `went from ${showPosition(before)} to ${showPosition(after)}, ${why}`, this.changed);
    if (from === to) {
      if (after.offset < before.offset) fail('which undoes writes');
    } else if (after.replId === null) fail('and so dropped its ID');
    else if (!to?.holders.has(after.master ?? '')) fail(`a history that its master ${after.master} never had`);
    else if (from?.creator === after.master && to.creator === after.master && to.created.ref < from.created.ref)
      fail('an older history of the same master');
    else if (before.offset > 0) this.exercised('writes-kept');
  }

  private judgeMessages(handler: Handler<ServerTypes>): void {
    const { before, after, options } = this;
    if (handler.message?.type === 'ping' && !replyIn(handler, 'pong')) this.fail('commands-answered', 'ignored a ping');
    for (const { to, message } of handler.sends) {
      if (message.type === 'ack' || message.type === 'psync') {
        this.told.set(to, this.now);
        this.exercised('replicas-report');
        if (isAt(message, after) || isAt(message, before)) continue;
        const isBehind = message.offset === 0 || (message.replId === after.replId && message.offset < after.offset);
        const lie = `reported ${showPosition(message)}, but is at ${showPosition(after)}`;
        this.fail(isBehind ? 'replicas-report' : 'wait-honest', lie);
      } else if (message.type === 'pong') {
        if (message.master !== after.master || message.offset !== after.offset || message.priority !== options.priority)
          this.fail('replies-correct', 'sent a pong that does not match its status and its priority');
      } else if (message.type === 'partialResync') this.judgeResync(message);
      else if (message.type === 'fullResync' && after.master === null && this.canContinue(message.asked)) {
        const missing = after.offset - message.asked.offset;
        const entries = missing === 1 ? '1 entry' : `${missing} entries`;
        this.fail(
          'partial-resync',
          `answered ${to}'s report of ${showPosition(message.asked)} with a snapshot, ` +
            `although that position is ${entries} behind, and the backlog has room for ${options.backlog}`,
        );
      }
    }
  }

  /** Judges the message even if it never arrives. */
  private judgeResync({ asked, replId, entries }: MessageOf<'partialResync'>): void {
    this.exercised('partial-resync');
    const start = this.shared.get(asked.replId)?.versions.get(asked.offset);
    const end = this.shared.get(replId)?.versions.get(asked.offset + entries.length);
    if (start === undefined || end === undefined) return;
    const written = entries.flatMap((it): Data => (it.type === 'set' ? [[it.key, it.value]] : []));
    const change = difference([...start.data, ...written], end.data, this.shared.isMoving);
    if (change)
      this.fail(
        'replica-prefix',
        `sent a partialResync from ${showPosition(asked)}, which would leave the replica with ${change}`,
        start,
      );
  }

  private canContinue({ replId, offset }: Position): boolean {
    const isShared = [this.after, this.promotedAt].some((it) => it.replId === replId && offset <= it.offset);
    return (
      this.shared.get(replId)?.versions.has(offset) === true &&
      isShared &&
      offset >= Math.max(this.loadedAt, this.after.offset - this.options.backlog)
    );
  }
}
