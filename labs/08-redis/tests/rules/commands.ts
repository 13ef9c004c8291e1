/** Part A: what a server tells its clients. */
import {
  type Handler,
  type Moment,
  millis,
  showMs as ms,
  type NodeId,
  NodeMonitor,
  ROUNDING,
  showValue,
} from '#course';
import type { CommandOf, Position, Reply } from '../../messages.ts';
import type { ServerTypes } from '../protocol.ts';
import { list, showRole, valueIn } from './common.ts';
import type { RuleId } from './statements.ts';

/** One unbroken stretch as a master. */
class Reign {
  readonly replIds = new Set<string | null>();
  /** The highest offset in those histories that each replica has reported. */
  readonly highest = new Map<NodeId, number>();
}

interface Write extends Moment {
  readonly reign: Reign;
  readonly offset: number;
}

/** `since`: the time from which its sender has certainly counted, without a gap. */
type Report = Moment & Position & { readonly since: Moment };

type Wait = Moment & CommandOf<'wait'> & { readonly reign: Reign; readonly write: Write | undefined };

export const showReply = (reply: Reply): string => (reply.type === 'error' ? reply.code : reply.type);

const noReplicaBut = (replicas: readonly NodeId[]): string =>
  replicas.length === 0 ? 'no replica' : `no replica other than ${list(replicas)}`;

export class CommandMonitor extends NodeMonitor<ServerTypes, null, RuleId> {
  private reign = new Reign();
  /** Each replica's latest report. */
  private readonly reports = new Map<NodeId, Report>();
  private readonly writes = new Map<string, Write>();
  private readonly waits = new Map<number, Wait>();

  protected judge({ request, from, message, outputs }: Handler<ServerTypes>): void {
    if (this.after.master !== this.before.master) this.reign = new Reign();
    const { now, reign } = this;
    if (this.after.master === null) reign.replIds.add(this.after.replId);
    if (message?.type === 'ack' || message?.type === 'psync') this.noteReport(from, message);
    if (request?.type === 'wait' && this.after.master === null)
      this.waits.set(request.id, { ...request, ...now, reign, write: this.writes.get(request.client) });
    else if (request !== null && 'client' in request) {
      const [reply, second] = outputs.filter(({ value }) => value.id === request.id);
      if (reply && !second) this.judgeReply(request, reply.value);
      else
        this.fail('commands-answered', `gave ${second ? 'two replies' : 'no reply'} to ${request.type} ${request.id}`);
    }
    for (const wait of this.waits.values()) this.judgeDelay(wait);
    for (const { value } of outputs) {
      const wait = this.waits.get(value.id);
      if (wait !== undefined) this.judgeWait(wait, value);
      else if (value.type === 'waited' || showReply(value) === 'UNBLOCKED')
        this.fail('wait-answered', `answered wait ${showValue(value.id)}, which was not waiting`);
      this.waits.delete(value.id);
    }
  }

  private noteReport(from: NodeId, { replId, offset }: Position): void {
    const { replIds, highest } = this.reign;
    const last = this.reports.get(from);
    const since = last && this.counts(last) ? last.since : this.now;
    this.reports.set(from, { at: this.now.at, ref: this.now.ref, replId, offset, since });
    if (replIds.has(replId)) highest.set(from, Math.max(offset, highest.get(from) ?? 0));
  }

  /** Whether every design must count this report. */
  private counts(report: Moment & Position): boolean {
    return this.reign.replIds.has(report.replId) && this.age(report) < this.options.maxLag - ROUNDING;
  }

  private judgeReply(command: CommandOf<'get' | 'set' | 'wait'>, reply: Reply): void {
    const { master, data, offset } = this.after;
    const { minReplicas, maxLag } = this.options;
    const found = showReply(reply);
    if ('shards' in this.options && ['moved', 'ask', 'CLUSTERDOWN', 'TRYAGAIN'].includes(found)) return; // part C
    const writeReplies = master === null ? ['ok', 'NOREPLICAS'] : ['READONLY'];
    const expected = command.type === 'get' ? ['value'] : writeReplies;
    if (!expected.includes(found)) {
      const rule = reply.type === 'error' ? 'commands-answered' : 'replies-correct';
      return this.fail(rule, `is ${showRole(master)}, but answered a ${command.type} with ${found}`);
    }
    this.exercised('commands-answered');
    if (found === 'NOREPLICAS') {
      const good = this.reporters((it) => this.counts(it) && this.age(it.since) > this.periods(1));
      if (good.length >= minReplicas && !this.isWaking) {
        const reporting = good.length > 0 ? `, and ${list(good)} had been reporting` : '';
        this.fail('commands-answered', `refused a write, although minReplicas is ${minReplicas}${reporting}`);
      }
      this.exercised('min-replicas');
    }
    if (command.type === 'wait' || reply.type === 'error') return;
    const said = reply.type === 'value' ? reply.value : command.type === 'set' && command.value;
    const held = valueIn(data, command.key);
    if (said !== held) {
      const told = `told a client that ${showValue(command.key)} is ${showValue(said)}`;
      this.fail('replies-correct', `${told}, but it holds ${showValue(held)}`);
    }
    if (command.type === 'get') return;
    this.exercised('replies-correct');
    this.writes.set(command.client, { ...this.now, reign: this.reign, offset });
    const heard = this.reporters((it) => this.isValid(it, maxLag + this.periods(2)));
    if (heard.length < minReplicas)
      this.fail(
        'min-replicas',
        `accepted a write, although minReplicas is ${minReplicas}, ` +
          `and in this boot ${noReplicaBut(heard)} had reported recently`,
      );
  }

  /** The replicas whose latest report fits. */
  private reporters(fits: (report: Report) => boolean): NodeId[] {
    return [...this.reports].filter(([, report]) => fits(report)).map(([replica]) => replica);
  }

  /** The replicas that every design must count. */
  private mustCount({ reign, write }: Wait): NodeId[] {
    if (reign !== this.reign || (write !== undefined && write.reign !== reign)) return [];
    return this.reporters((it) => this.counts(it) && it.offset >= (write?.offset ?? 0));
  }

  private judgeDelay(wait: Wait): void {
    const { id, replicas, timeout, reign } = wait;
    const isOver = reign !== this.reign || this.mustCount(wait).length >= replicas;
    const why = reign === this.reign ? 'which had enough replicas' : 'although it had been demoted';
    this.deadline('wait-answered', isOver, this.periods(1), `answer wait ${id}, ${why}`);
    if (this.age(wait) > timeout + this.periods(1) && !this.isWaking)
      this.overdue(
        'wait-answered',
        `let wait ${id} block for ${ms(this.age(wait))} instead of ${ms(millis(timeout))}`,
        `answer wait ${id}`,
        wait,
      );
  }

  private judgeWait(wait: Wait, reply: Reply): void {
    const { id, reign, write, timeout } = wait;
    const answered = `answered wait ${id} with ${reply.type === 'waited' ? reply.replicas : showReply(reply)}`;
    if (reply.type !== 'waited') {
      if (showReply(reply) !== 'UNBLOCKED') this.fail('wait-answered', `${answered} instead of a count`, wait);
      else if (reign === this.reign)
        this.fail('wait-answered', `${answered}, although it had been a master ever since that wait arrived`, wait);
      return;
    }
    this.judgeCount(wait, reply.replicas, answered);
    if (write !== undefined && reply.replicas > 0) this.exercised('wait-honest');
    this.exercised('wait-answered');
    if (reply.replicas >= wait.replicas || reign !== this.reign) return;
    if (this.age(wait) < timeout - ROUNDING)
      this.fail('wait-answered', `${answered} before its timeout, although the client wanted ${wait.replicas}`, wait);
    const certain = this.mustCount(wait);
    if (reply.replicas >= certain.length) return;
    const why = write
      ? `${list(certain)} had reported the client's last write`
      : `the client had no write to wait for, and ${list(certain)} had reported`;
    this.fail('wait-answered', `${answered}, although ${why}`, wait);
  }

  private judgeCount(wait: Wait, count: number, answered: string): void {
    const { reign, write } = wait;
    const hasWritten = write?.reign === reign;
    const having = [...this.reports.keys()].filter((it) => !hasWritten || (reign.highest.get(it) ?? 0) >= write.offset);
    if (count <= having.length) return;
    const reported = `${noReplicaBut(having)} had reported`;
    if (!hasWritten) return this.fail('wait-honest', `${answered}, but ${reported} to it in this boot`, wait);
    const but = reign === this.reign ? ', but' : '. It was demoted while that wait was open, and until then';
    this.fail('wait-honest', `${answered}${but} ${reported} the client's last write`, write);
  }
}
