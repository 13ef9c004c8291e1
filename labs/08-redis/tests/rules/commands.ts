/** Part A: what a server tells its clients. */
import {
  type Description,
  type HandlerEvidence,
  type Millis,
  type Missed,
  type Moment,
  type MonitoredHandler,
  millis,
  showMs as ms,
  type NodeId,
  NodeMonitor,
  ROUNDING,
  showValue,
  violationKind,
} from '#course';
import type { CommandOf, Position, Reply } from '../../messages.ts';
import type { ServerTypes } from '../protocol.ts';
import { list, showRole, valueIn } from './common.ts';
import { hadTime, type Late, wrongData, wrongOutput } from './evidence.ts';
import type { RuleId } from './ids.ts';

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

type Output = MonitoredHandler<ServerTypes>['outputs'][number];
type ClientCommand = CommandOf<'get' | 'set' | 'wait'>;

export const repliesTwice = violationKind(
  ({ node, command }: { node: NodeId; command: ClientCommand }) =>
    `${node} gave two replies to ${command.type} ${command.id}.`,
);
export const repliesAgainstRole = violationKind(
  ({ node, master, command, reply }: { node: NodeId; master: NodeId | null; command: ClientCommand; reply: Reply }) =>
    `${node} is ${showRole(master)}, but answered a ${command.type} with ${showReply(reply)}.`,
);
export const repliesAgainstData = violationKind(
  ({ node, key, said, held }: { node: NodeId; key: string; said: string | null; held: string | null }) =>
    `${node} told a client that ${showValue(key)} is ${showValue(said)}, but it holds ${showValue(held)}.`,
);

/** `heard`: the replicas whose reports count. */
export type Reported = { node: NodeId; minReplicas: number; heard: readonly NodeId[] };

export const refusesWrite = violationKind(({ node, minReplicas, heard }: Reported) => {
  const reporting = heard.length > 0 ? `, and ${list(heard)} had been reporting` : '';
  return `${node} refused a write, although minReplicas is ${minReplicas}${reporting}.`;
});
export const acceptsWriteAlone = violationKind(
  ({ node, minReplicas, heard }: Reported) =>
    `${node} accepted a write, although minReplicas is ${minReplicas}, ` +
    `and in this boot ${noReplicaBut(heard)} had reported recently.`,
);

/** `wanted`: how many replicas the client asked for. */
type WaitAnswer = { node: NodeId; id: number; wanted: number; reply: Reply };

const showAnswer = ({ node, id, reply }: WaitAnswer): string =>
  `${node} answered wait ${id} with ${reply.type === 'waited' ? reply.replicas : showReply(reply)}`;

export const waitsDespiteReplicas = violationKind(
  (it: Late & { id: number }) => `${hadTime(it)}, but did not answer wait ${it.id}, which had enough replicas.`,
);
export const waitsDespiteDemotion = violationKind(
  (it: Late & { id: number }) => `${hadTime(it)}, but did not answer wait ${it.id}, although it had been demoted.`,
);
export const timesOutLate = violationKind(
  ({ node, waited, id, timeout }: Late & { id: number; timeout: Millis }) =>
    `${node} let wait ${id} block for ${ms(waited)} instead of ${ms(timeout)}.`,
);
export const timesOutEarly = violationKind(
  (it: WaitAnswer) => `${showAnswer(it)} before its timeout, although the client wanted ${it.wanted}.`,
);
export const unblocksAsMaster = violationKind(
  (it: WaitAnswer) => `${showAnswer(it)}, although it had been a master ever since that wait arrived.`,
);
export const countsTooFew = violationKind((it: WaitAnswer & { certain: NodeId[]; hasWritten: boolean }) => {
  const why = it.hasWritten
    ? `${list(it.certain)} had reported the client's last write`
    : `the client had no write to wait for, and ${list(it.certain)} had reported`;
  return `${showAnswer(it)}, although ${why}.`;
});
export const countsTooMany = violationKind((it: WaitAnswer & { having: NodeId[]; isDemoted: boolean }) => {
  const but = it.isDemoted ? '. It was demoted while that wait was open, and until then' : ', but';
  return `${showAnswer(it)}${but} ${noReplicaBut(it.having)} had reported the client's last write.`;
});

export class CommandMonitor extends NodeMonitor<ServerTypes, null, RuleId> {
  private reign = new Reign();
  /** Each replica's latest report. */
  private readonly reports = new Map<NodeId, Report>();
  private readonly writes = new Map<string, Write>();
  private readonly waits = new Map<number, Wait>();

  protected judge({ request, from, message, outputs }: MonitoredHandler<ServerTypes>): void {
    if (this.after.master !== this.before.master) this.reign = new Reign();
    const { self: node, now, reign } = this;
    if (this.after.master === null) reign.replIds.add(this.after.replId);
    if (message?.type === 'ack' || message?.type === 'psync') this.noteReport(from, message);
    if (request?.type === 'wait' && this.after.master === null)
      this.waits.set(request.id, { ...request, ...now, reign, write: this.writes.get(request.client) });
    else if (request !== null && 'client' in request) {
      const [reply, second] = outputs.filter(({ value }) => value.id === request.id);
      if (second)
        this.fail(
          'commands-answered',
          { ...wrongOutput(second), effects: reply && [reply.ref] },
          repliesTwice({ node, command: request }),
        );
      else if (reply) this.judgeReply(request, reply);
      else {
        const absent = { kind: 'output', pattern: { id: request.id } } as const;
        this.fail('commands-answered', { absent }, `${node} gave no reply to ${request.type} ${request.id}.`);
      }
    }
    for (const wait of this.waits.values()) this.judgeDelay(wait);
    for (const output of outputs) {
      const { value } = output;
      const wait = this.waits.get(value.id);
      if (wait !== undefined) this.judgeWait(wait, output);
      else if (value.type === 'waited' || showReply(value) === 'UNBLOCKED')
        this.fail(
          'wait-answered',
          wrongOutput(output),
          `${node} answered wait ${showValue(value.id)}, which was not waiting.`,
        );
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

  private judgeReply(command: ClientCommand, output: Output): void {
    const node = this.self;
    const reply = output.value;
    const { master, data, offset } = this.after;
    const { minReplicas, maxLag } = this.options;
    const found = showReply(reply);
    if ('shards' in this.options && ['moved', 'ask', 'CLUSTERDOWN', 'TRYAGAIN'].includes(found)) return; // part C
    const writeReplies = master === null ? ['ok', 'NOREPLICAS'] : ['READONLY'];
    const expected = command.type === 'get' ? ['value'] : writeReplies;
    if (!expected.includes(found)) {
      const rule = reply.type === 'error' ? 'commands-answered' : 'replies-correct';
      const types = [...new Set(expected.map((it) => (it === 'ok' || it === 'value' ? it : 'error')))];
      const evidence = types.some((it) => it === reply.type)
        ? wrongOutput(output, ['code'], { is: writeReplies.at(-1) })
        : wrongOutput(output, ['type'], { oneOf: types });
      return this.fail(rule, evidence, repliesAgainstRole({ node, master, command, reply }));
    }
    this.exercised('commands-answered');
    if (found === 'NOREPLICAS') {
      const heard = this.reporters((it) => this.counts(it) && this.age(it.since) > this.periods(1));
      if (heard.length >= minReplicas && !this.isWaking)
        this.fail(
          'commands-answered',
          wrongOutput(output, ['type'], { is: 'ok' }),
          refusesWrite({ node, minReplicas, heard }),
        );
      this.exercised('min-replicas');
    }
    if (command.type === 'wait' || reply.type === 'error') return;
    const { key } = command;
    const written = command.type === 'set' ? command.value : null;
    const said = reply.type === 'value' ? reply.value : written;
    const held = valueIn(data, key);
    if (said !== held) {
      const evidence =
        reply.type === 'value'
          ? wrongOutput(output, ['value'], { is: held })
          : { ...wrongData(data, key, said), effects: [output.ref] };
      this.fail('replies-correct', evidence, repliesAgainstData({ node, key, said, held }));
    }
    if (command.type === 'get') return;
    this.exercised('replies-correct');
    this.writes.set(command.client, { ...this.now, reign: this.reign, offset });
    const heard = this.reporters((it) => this.isValid(it, maxLag + this.periods(2)));
    if (heard.length < minReplicas)
      this.fail(
        'min-replicas',
        wrongOutput(output, ['type'], { is: 'error' }),
        acceptsWriteAlone({ node, minReplicas, heard }),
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
    const node = this.self;
    const { id, replicas, timeout, reign } = wait;
    const isDemoted = reign !== this.reign;
    const isOver = isDemoted || this.mustCount(wait).length >= replicas;
    const unanswered = (description: Description): Missed => ({
      must: `answer wait ${id}`,
      absent: { kind: 'output', pattern: isDemoted ? { id } : { type: 'waited', id } },
      description,
    });
    // A demotion starts a new deadline.
    this.deadline('wait-answered', `${isDemoted ? 'unblock' : 'count'} ${id}`, isOver, this.periods(1), (waited) =>
      unanswered((isDemoted ? waitsDespiteDemotion : waitsDespiteReplicas)({ node, waited, id })),
    );
    const waited = this.age(wait);
    if (waited > timeout + this.periods(1) && !this.isWaking)
      this.overdue('wait-answered', unanswered(timesOutLate({ node, waited, id, timeout: millis(timeout) })), wait);
  }

  private judgeWait(wait: Wait, output: Output): void {
    const { reign, write, timeout } = wait;
    const reply = output.value;
    const answer = { node: this.self, id: wait.id, wanted: wait.replicas, reply };
    const fail = (evidence: HandlerEvidence, description: Description) =>
      this.fail('wait-answered', evidence, description, wait);
    if (reply.type !== 'waited') {
      if (showReply(reply) !== 'UNBLOCKED')
        fail(wrongOutput(output, ['type'], { is: 'waited' }), `${showAnswer(answer)} instead of a count.`);
      else if (reign === this.reign) fail(wrongOutput(output), unblocksAsMaster(answer));
      return;
    }
    this.judgeCount(wait, output, answer, reply.replicas);
    if (write !== undefined && reply.replicas > 0) this.exercised('wait-honest');
    this.exercised('wait-answered');
    if (reply.replicas >= wait.replicas || reign !== this.reign) return;
    if (this.age(wait) < timeout - ROUNDING) fail(wrongOutput(output), timesOutEarly(answer));
    const certain = this.mustCount(wait);
    if (reply.replicas < certain.length)
      fail(
        wrongOutput(output, ['replicas'], { atLeast: certain.length }),
        countsTooFew({ ...answer, certain, hasWritten: write !== undefined }),
      );
  }

  private judgeCount(wait: Wait, output: Output, answer: WaitAnswer, count: number): void {
    const { reign, write } = wait;
    const hasWritten = write?.reign === reign;
    const having = [...this.reports.keys()].filter((it) => !hasWritten || (reign.highest.get(it) ?? 0) >= write.offset);
    if (count <= having.length) return;
    const description = hasWritten
      ? countsTooMany({ ...answer, having, isDemoted: reign !== this.reign })
      : `${showAnswer(answer)}, but ${noReplicaBut(having)} had reported to it in this boot.`;
    this.fail(
      'wait-honest',
      wrongOutput(output, ['replicas'], { atMost: having.length }),
      description,
      hasWritten ? write : wait,
    );
  }
}
