/** Part A: how a server's role, position and data may change. */
import {
  type HandlerEvidence,
  type Moment,
  type MonitoredHandler,
  type NodeId,
  NodeMonitor,
  sentIn,
  showValue,
  type ViolationKind,
  violationKind,
} from '#course';
import type { MessageOf, Position, ServerStatus } from '../../messages.ts';
import type { ServerTypes } from '../protocol.ts';
import { isAt, showPosition, showRole } from './common.ts';
import { fallsSilent, unsent, wrongData, wrongSend, wrongStatus } from './evidence.ts';
import type { Finding } from './ids.ts';

type Data = ServerStatus['data'];
type Send = MonitoredHandler<ServerTypes>['sends'][number];

const REPORTS = ['psync', 'ack'];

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

/** A value is null if there is no such key. */
type Difference = { key: string; found: string | null; wanted: string | null };

/** The first key that differs. */
function difference(data: Data, expected: Data, isExempt = (_key: string) => false): Difference | undefined {
  if (data.length === expected.length && data.every((it, i) => it[0] === expected[i]?.[0] && it[1] === expected[i][1]))
    return undefined;
  const found = new Map(data);
  const wanted = new Map(expected);
  const key = [...found.keys(), ...wanted.keys()].find((it) => found.get(it) !== wanted.get(it) && !isExempt(it));
  if (key === undefined) return undefined;
  return { key, found: found.get(key) ?? null, wanted: wanted.get(key) ?? null };
}

const showDifference = ({ key, found, wanted }: Difference): string =>
  `${showValue(key)} = ${showValue(found)} instead of ${showValue(wanted)}`;

export const disobeysOrder = violationKind(
  ({ node, master, ordered }: { node: NodeId; master: NodeId | null; ordered: NodeId | null }) =>
    `${node} is ${showRole(master)}, but was told to be ${showRole(ordered)}.`,
);
export const changesData = violationKind(
  (it: Difference & { node: NodeId }) =>
    `${it.node} now has ${showDifference(it)}, although it acknowledged no such write.`,
);
export const lowersOffset = violationKind(
  ({ node, from, to }: { node: NodeId; from: number; to: number }) => `${node} went back from offset ${from} to ${to}.`,
);
export const overtakesMasters = violationKind(
  ({ node, position }: { node: NodeId; position: Position }) =>
    `${node} is at ${showPosition(position)}, which no master has reached.`,
);
/** `other` was the first at that position. */
export const diverges = violationKind((it: Difference & { node: NodeId; position: Position; other: NodeId }) => {
  const other = it.other === it.node ? 'it once' : it.other;
  return `${it.node} is at ${showPosition(it.position)}, as ${other} was, but has ${showDifference(it)}.`;
});
export const continuesWrongly = violationKind(
  (it: Difference & { node: NodeId; asked: Position }) =>
    `${it.node} sent a partialResync from ${showPosition(it.asked)}, ` +
    `which would leave the replica with ${showDifference(it)}.`,
);

type Move = { node: NodeId; before: Position; after: ServerStatus };

const showMove = ({ node, before, after }: Move) =>
  `${node} went from ${showPosition(before)} to ${showPosition(after)}`;

export const undoesWrites = violationKind((it: Move) => `${showMove(it)}, which undoes writes.`);
export const dropsId = violationKind((it: Move) => `${showMove(it)}, and so dropped its ID.`);
export const takesForeignHistory = violationKind(
  (it: Move) => `${showMove(it)}, a history that its master ${it.after.master} never had.`,
);
export const takesOlderHistory = violationKind((it: Move) => `${showMove(it)}, an older history of the same master.`);

export class ReplicationMonitor extends NodeMonitor<ServerTypes, Histories, Finding> {
  /** The offset of its last snapshot. It has seen every entry since. */
  private loadedAt = 0;
  private promotedAt: Position = { replId: null, offset: 0 };
  private changed = this.now;

  protected judge(handler: MonitoredHandler<ServerTypes>): void {
    const { before, after } = this;
    if (!('shards' in this.options)) this.judgeRole(handler);
    if (this.isBooting || after !== before) {
      if (after.master === null || before.master === null) this.judgeMaster(handler);
      this.judgePosition(handler);
      if (after.master !== null && !isAt(before, after)) this.judgeMove();
      if (this.isBooting || handler.message?.type === 'fullResync') this.loadedAt = after.offset;
      if (before.master !== null && after.master === null) this.promotedAt = before;
      if (after.master !== null && after.master !== before.master) this.told.set(after.master, this.now);
      this.changed = this.now;
    }
    if (after.master !== null) this.periodic('replicas-report', REPORTS, [after.master], fallsSilent);
    this.judgeMessages(handler);
  }

  protected override interrupted({ message, sends }: MonitoredHandler<ServerTypes>): void {
    if (message?.type === 'replicaOf')
      this.shared.orders.set(this.self, { ...this.now, masters: [this.after.master, message.master] });
    for (const { message: sent } of sends)
      if (sent.type === 'stream' || 'asked' in sent) this.history(sent.replId).length = Infinity;
  }

  private judgeRole({ message }: MonitoredHandler<ServerTypes>): void {
    const { orders } = this.shared;
    if (message?.type === 'replicaOf') orders.set(this.self, { ...this.now, masters: [message.master] });
    const order = orders.get(this.self);
    const masters = order?.masters ?? [this.options.master];
    if (order !== undefined && this.isBooting) this.exercised('role-kept');
    const { master } = this.after;
    if (masters.includes(master)) return;
    const ordered = masters[0] ?? null;
    const description = order
      ? disobeysOrder({ node: this.self, master, ordered })
      : `${this.self} is ${showRole(master)}, but its options make it ${showRole(ordered)}.`;
    const evidence = { ...wrongStatus(['master'], { oneOf: masters }), effects: this.undoneWrites(order) };
    this.fail('role-kept', evidence, description, order);
  }

  /** Also judges promotions and demotions. */
  private judgeMaster({ request, outputs }: MonitoredHandler<ServerTypes>): void {
    const written = request?.type === 'set' && outputs.some(({ value }) => value.type === 'ok') ? request.key : null;
    const { self: node, before, after, changed } = this;
    const change = difference(after.data, before.data, (key) => key === written || this.shared.isMoving(key));
    if (change)
      this.fail(
        'writes-kept',
        wrongData(after.data, change.key, change.wanted),
        changesData({ node, ...change }),
        changed,
      );
    if (after.offset < before.offset)
      this.fail(
        'writes-kept',
        wrongStatus(['offset'], { atLeast: before.offset }),
        lowersOffset({ node, from: before.offset, to: after.offset }),
        changed,
      );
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

  private judgePosition(handler: MonitoredHandler<ServerTypes>): void {
    const { self: node, after: position } = this;
    const { master, replId, offset, data } = position;
    if (replId === null) {
      if (master === null || offset > 0 || data.length > 0)
        this.fail(
          'replica-prefix',
          wrongStatus(['replId'], { isNot: null }),
          `${node} ${master === null ? 'is a master' : 'has data'}, but has no replication ID.`,
        );
      return;
    }
    let history = this.history(replId);
    history.holders.add(this.self);
    if (master === null || history.created === this.boot) history.length = Math.max(history.length, offset);
    if (offset > history.length) {
      const evidence = { ...wrongStatus(['offset'], { atMost: history.length }), nodes: this.authorsOfState(handler) };
      return this.fail('replica-prefix', evidence, overtakesMasters({ node, position }));
    }
    if (offset < history.parent.offset) history = this.shared.get(history.parent.replId) ?? history;
    const version = history.versions.get(offset) ?? { ...this.now, node, data };
    history.versions.set(offset, version);
    const change = difference(data, version.data);
    if (change) {
      const evidence = { ...wrongData(data, change.key, change.wanted), nodes: this.authorsOfState(handler) };
      this.fail('replica-prefix', evidence, diverges({ node, position, other: version.node, ...change }), version);
    }
    if (master !== null && offset > 0) this.exercised('replica-prefix');
  }

  /** Itself, and the server whose snapshot it has just copied faithfully, if there is one. */
  private authorsOfState({ from, message }: MonitoredHandler<ServerTypes>): NodeId[] {
    const { self, after } = this;
    const isCopy = message?.type === 'fullResync' && isAt(message, after) && !difference(after.data, message.data);
    return isCopy && this.shared.get(after.replId)?.holders.has(from) ? [from, self] : [self];
  }

  private judgeMove(): void {
    const { before, after } = this;
    const from = this.shared.get(before.replId);
    const to = this.shared.get(after.replId);
    const fail = (evidence: HandlerEvidence, kind: ViolationKind<Move>) =>
      this.fail('writes-kept', evidence, kind({ node: this.self, before, after }), this.changed);
    if (from === to) {
      if (after.offset < before.offset) fail(wrongStatus(['offset'], { atLeast: before.offset }), undoesWrites);
    } else if (after.replId === null) fail(wrongStatus(['replId'], { isNot: null }), dropsId);
    else if (!to?.holders.has(after.master ?? '')) fail(wrongStatus(['replId']), takesForeignHistory);
    else if (from?.creator === after.master && to.creator === after.master && to.created.ref < from.created.ref)
      fail(wrongStatus(['replId']), takesOlderHistory);
    else if (before.offset > 0) this.exercised('writes-kept');
  }

  private judgeMessages(handler: MonitoredHandler<ServerTypes>): void {
    const { self, after, options } = this;
    if (handler.message?.type === 'ping' && !sentIn(handler, 'pong', handler.from))
      this.fail('commands-answered', unsent({ type: 'pong' }, [handler.from]), `${self} ignored a ping.`);
    for (const send of handler.sends) {
      const { to, message } = send;
      if (message.type === 'ack' || message.type === 'psync') this.judgeReport(send, message);
      else if (message.type === 'pong') this.judgePong(send, message);
      else if (message.type === 'partialResync') this.judgeResync(send, message);
      else if (message.type === 'fullResync' && after.master === null && this.canContinue(message.asked)) {
        const missing = after.offset - message.asked.offset;
        const entries = missing === 1 ? '1 entry' : `${missing} entries`;
        this.fail(
          'partial-resync',
          wrongSend(send),
          `${self} answered ${to}'s report of ${showPosition(message.asked)} with a snapshot, ` +
            `although that position is ${entries} behind, and the backlog has room for ${options.backlog}.`,
        );
      }
    }
  }

  private judgeReport(send: Send, report: Position): void {
    const { before, after } = this;
    this.told.set(send.to, this.now);
    this.exercised('replicas-report');
    if (isAt(report, after) || isAt(report, before)) return;
    const isBehind = report.offset === 0 || (report.replId === after.replId && report.offset < after.offset);
    const field = report.replId === after.replId ? 'offset' : 'replId';
    this.fail(
      isBehind ? 'replicas-report' : 'wait-honest/report',
      wrongSend(send, [field], { is: after[field] }),
      `${this.self} reported ${showPosition(report)}, but is at ${showPosition(after)}.`,
    );
  }

  private judgePong(send: Send, pong: MessageOf<'pong'>): void {
    const fail = (field: keyof typeof pong, is: unknown) =>
      this.fail(
        'replies-correct/pong',
        wrongSend(send, [field], { is }),
        `${this.self} sent a pong that does not match its status and its priority.`,
      );
    if (pong.master !== this.after.master) fail('master', this.after.master);
    else if (pong.offset !== this.after.offset) fail('offset', this.after.offset);
    else if (pong.priority !== this.options.priority) fail('priority', this.options.priority);
  }

  /** Judges the message even if it never arrives. */
  private judgeResync(send: Send, { asked, replId, entries }: MessageOf<'partialResync'>): void {
    this.exercised('partial-resync');
    const start = this.shared.get(asked.replId)?.versions.get(asked.offset);
    const end = this.shared.get(replId)?.versions.get(asked.offset + entries.length);
    if (start === undefined || end === undefined) return;
    const written = entries.flatMap((it): Data => (it.type === 'set' ? [[it.key, it.value]] : []));
    const change = difference([...start.data, ...written], end.data, this.shared.isMoving);
    if (change)
      this.fail(
        'replica-prefix/resync',
        wrongSend(send, ['entries']),
        continuesWrongly({ node: this.self, asked, ...change }),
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
