/** What a failing run of part B shows about its cause. */
import { type FailingRun, msBetween, type NodeId, outputs, type RanHandler, received, sent } from '#course';
import type { GfsMessage, GfsOptions, Of, Replica } from '../../messages.ts';
import type { Acknowledged, GfsTypes } from '../protocol.ts';
import { showRecord } from '../rules/names.ts';
import { repetition, secondHalf, silentNode } from './run.ts';

export type Run = FailingRun<GfsTypes>;
type Handler = RanHandler<GfsTypes>;

const optionsOf = ({ nodes }: Run) => nodes.find(({ role }) => role === 'chunkserver')?.options as GfsOptions;
const versionOf = (replica: Replica | null) => replica?.version ?? 0;

const confirms = (handler: Handler) => sent([handler], 'written').length > 0;

const isWriteOf = ({ id, version, offset }: Acknowledged, write: Of<GfsMessage, 'write'>) =>
  write.record.id === id && write.version === version && write.offset === offset;

/** With `record`, it looks only at the write that led to that acknowledgement. */
export function oldWriteConfirmed({ handlers }: Run, record?: Acknowledged): string | undefined {
  const write = received(handlers, 'write').findLast(
    (it) => it.message.version < versionOf(it.before) && confirms(it) && (!record || isWriteOf(record, it.message)),
  );
  if (write === undefined) return undefined;
  const { node, n, before, message } = write;
  return (
    `${node} confirms a write of version ${message.version} in #${n}, ` +
    `although it already has version ${versionOf(before)}.`
  );
}

/** Why a replica that the record's own lease names does not have it. */
function unconfirmed(run: Run, node: NodeId, record: Acknowledged): string | undefined {
  const { id, version, offset } = record;
  const name = showRecord(id);
  const isOwn = (it: { version: number; offset: number }) => it.version === version && it.offset === offset;
  const answer = sent(run.handlers, 'appended').find((it) => it.message.id === id && isOwn(it.message))?.by;
  if (answer === undefined) return `No primary sent the version and offset that the client gives for ${name}.`;
  const acknowledges = `${answer.node} acknowledges ${name} in #${answer.n}`;
  if (answer.node === node) return `${acknowledges}, but does not have it at that offset itself.`;
  const write = received(run.handlers, 'write').find(
    (it) => it.node === node && isWriteOf(record, it.message) && confirms(it),
  );
  if (write !== undefined) {
    const then = write.event.cut
      ? 'crashes in that handler, and restarts without it'
      : `does not put it at offset ${offset}`;
    return `${node} confirms the write of ${name} in #${write.n}, but ${then}.`;
  }
  const confirmations = received(run.handlers, 'written').filter(
    (it) => it.node === answer.node && it.n <= answer.n && isOwn(it.message),
  );
  const other = confirmations.find(({ from }) => from === node);
  if (other !== undefined) {
    const confirmed = run.senderOf(other)?.message;
    if (confirmed?.type !== 'write' || confirmed.record.id === id) return undefined;
    return `${acknowledges}, but ${node}'s confirmation (#${other.n}) is for ${showRecord(confirmed.record.id)}.`;
  }
  const [twice] = repetition(confirmations, ({ from }) => from);
  const instead = twice === undefined ? '' : ` It has more than one from ${twice.from}.`;
  return `${acknowledges} without a confirmation of that write from ${node}.${instead}`;
}

/** Follows an acknowledged record that a node lacks after the event `until` back to where it went missing. */
function whyMissing(run: Run, node: NodeId, record: Acknowledged, until: number): string | undefined {
  const { id, version, offset } = record;
  const name = showRecord(id);
  const has = (replica: Replica | null) => replica?.records[offset]?.id === id;
  const own = run.handlersOf(node).filter(({ n }) => n <= until);
  const loss = own.findLast(({ before, after }) => has(before) && !has(after));
  if (loss?.isBoot) return `${node} had ${name} before its crash, but not after its restart in #${loss.n}.`;
  if (loss?.message?.type === 'copy' && loss.message.version <= versionOf(loss.before))
    return (
      `${node} loses ${name} in #${loss.n}: it accepts a copy of version ${loss.message.version}, ` +
      'which is not newer than its own.'
    );
  if (loss?.message?.type === 'write') {
    const { message, from, n, before } = loss;
    return (
      `${node} loses ${name} in #${n}, when it has version ${versionOf(before)} and gets ` +
      `${from}'s write of version ${message.version} for offset ${message.offset}.`
    );
  }
  if (loss !== undefined && loss.message?.type !== 'copy') return `${node} had ${name}, and drops it in #${loss.n}.`;

  const leases = sent(run.handlers, 'lease').filter((it) => it.message.version === version);
  const isMember = leases.length > 0 && leases.every((it) => [it.to, ...it.message.secondaries].includes(node));
  const oldWrite = oldWriteConfirmed(run, record);
  if (oldWrite !== undefined) return oldWrite;
  if (isMember && loss === undefined) return unconfirmed(run, node, record);

  const current = versionOf(own.at(-1)?.after ?? null);
  const upgrade = received(own, 'copy', 'newVersion').findLast(
    ({ message, before }) => message.version === current && versionOf(before) < current,
  );
  if (current < version || upgrade === undefined) {
    if (isMember || current === 0) return undefined;
    return (
      `${node} has version ${current}, and is not a replica of version ${version}, ` +
      `in which ${name} was acknowledged.`
    );
  }
  const { message, n, before, event } = upgrade;
  const leftOut =
    current === version && !isMember
      ? `${node} gets version ${version} in #${n}, but a lease for that version does not name it. ` +
        'Each set of replicas needs its own version.'
      : undefined;
  if (message.type === 'newVersion') {
    if (versionOf(before) >= version) return whyMissing(run, node, record, n - 1);
    if (current === version) return leftOut;
    return (
      `The master gives ${node} version ${current} without a copy (#${n}), although ${node} missed version ` +
      `${version}, in which ${name} was acknowledged. Check what the master knows of that version by then.`
    );
  }
  if (has(message)) {
    const then = event.cut ? 'crashes in that handler, and restarts with' : 'takes';
    return `The copy that ${node} gets in #${n} has ${name}, but ${node} ${then} the new version without that record.`;
  }
  const source = run.senderOf(upgrade);
  if (!source?.after) return undefined;
  const copies = `${source.node} sends ${node} a copy of version ${current} in #${source.n}`;
  if (has(source.after)) return `${copies}, but leaves out ${name}.`;
  if (source.after.version < current) {
    const arrival = run.handlers.find((it) => it.node === source.node && it.n > source.n && has(it.after));
    const then = arrival === undefined ? '' : ` It accepts ${name} afterwards, in #${arrival.n}.`;
    return `${copies}, while it still has version ${source.after.version} itself.${then}`;
  }
  if (source.message?.type === 'clone' && source.message.version !== current)
    return `${copies}, in answer to an order to clone version ${source.message.version}.`;
  return leftOut ?? `${copies}, without ${name}. ${whyMissing(run, source.node, record, source.n) ?? ''}`.trimEnd();
}

/** The master hands out a server that, for all it knows, has no replica. */
function namedWithoutCopy(run: Run, node: NodeId): string | undefined {
  const { second } = run;
  if (second === undefined || sent([second], 'locations').length === 0) return undefined;
  const heartbeat = received(run.bootUpTo(second), 'heartbeat').findLast(({ from }) => from === node);
  if (heartbeat?.message.version !== 0) return undefined;
  return `The master names ${node}, although its last heartbeat from ${node} (#${heartbeat.n}) reports version 0.`;
}

export const missingRecord = (run: Run, { node, record }: { node: NodeId; record: Acknowledged }): string | undefined =>
  whyMissing(run, node, record, Infinity) ?? namedWithoutCopy(run, node);

export function smallLease(run: Run, { record: { version } }: { record: Acknowledged }): string | undefined {
  const leases = sent(run.handlers, 'lease').filter(({ message }) => message.version === version);
  if (leases.length === 0) return `The master has granted no lease for version ${version}.`;
  const named = leases.map(({ to, by, message }) => ({
    nodes: [...new Set([to, ...message.secondaries])],
    by,
  }));
  const small = named.find(({ nodes }) => nodes.length < optionsOf(run).replicas.length);
  if (small === undefined) return 'The leases for that version do not all name the same replicas.';
  return `The lease that the master grants in #${small.by.n} names only ${small.nodes.join(' and ')}.`;
}

/** How long the master waits after it has last sent the old lease, or else after its restart. */
function masterWait(run: Run) {
  const { first, second } = run as Run & { first: Handler; second: Handler };
  const hasRestarted = first.boot !== second.boot;
  const start = hasRestarted ? (run.bootUpTo(second)[0] as Handler) : first;
  const what = hasRestarted ? 'its restart' : 'it last sent the old one,';
  const ms = msBetween(start, second);
  return { ms, hasRestarted, sentence: `The master grants the new lease ${ms} ms after ${what} in #${start.n}.` };
}

/** Finds nothing unless a fast clock is enough to explain the overlap. */
export function fastMaster(run: Run): string | undefined {
  const { lease, drift } = optionsOf(run);
  const { ms, sentence } = masterWait(run);
  if (ms < Math.floor(lease / (1 + drift))) return undefined;
  const wait = `lease × (1 + drift), which is ${Math.round(lease * (1 + drift))} ms`;
  return `${sentence} Its clock may be fast, so on that clock it must wait for ${wait}.`;
}

export function earlyGrant(run: Run): string {
  const { hasRestarted, sentence } = masterWait(run);
  const subject = hasRestarted ? 'Unless it has stored when the old lease ends, it' : 'It';
  return `${sentence} ${subject} must wait for a whole lease, ${optionsOf(run).lease} ms, and allow for drift.`;
}

export function latePrimary(run: Run): string | undefined {
  const { second, events } = run;
  if (second === undefined) return undefined;
  const version = sent([second], 'write').at(-1)?.message.version;
  const arrival = received(run.bootUpTo(second), 'lease').findLast(({ message }) => message.version === version);
  const grant = run.senderOf(arrival);
  if (!arrival || !grant) return undefined;
  const gets = `${second.node} gets its last lease in #${arrival.n}`;
  const { lease, drift } = optionsOf(run);
  const length = Math.round(lease * (1 - drift));
  const advice = `Check that each append compares now() with sentAt + lease × (1 − drift), or sentAt + ${length} ms.`;
  const ms = msBetween(arrival, second);
  if (ms < lease) return `${gets}, ${msBetween(grant, arrival)} ms after the master sent it in #${grant.n}. ${advice}`;
  const pause = events.findLast((it) => it.kind === 'pause' && it.node === second.node && it.n < second.n);
  const between = pause && pause.n > arrival.n ? ` In between, it pauses (#${pause.n}).` : '';
  return `${gets}, ${ms} ms before it sends the \`write\`.${between} ${advice}`;
}

export function leaseOfOtherVersion(run: Run): string | undefined {
  const { second } = run;
  const lease = second && received(run.bootUpTo(second), 'lease').at(-1);
  if (!second || lease?.message.version === versionOf(second.after)) return undefined;
  if (lease === undefined)
    return `${second.node} has received no lease since it ${second.boot > 1 ? 'restarted' : 'started'}.`;
  return (
    `${second.node}'s last lease (#${lease.n}) is for version ${lease.message.version}, ` +
    `but it has version ${versionOf(second.after)}.`
  );
}

/** The handler that gets the data for the read. Undefined unless it is certain which data the client has used. */
const dataUsedIn = ({ second }: Run) => second && received([second], 'data')[0];

export function repeatedInRead(run: Run, { id }: { id: string }): string | undefined {
  const data = dataUsedIn(run);
  if (data === undefined || data.message.records.filter((it) => it?.id === id).length < 2) return undefined;
  return (
    `The data that ${data.node} gets in #${data.n} has that record more than once, as is normal after a retry. ` +
    'The reader must return each id only once.'
  );
}

export function missedInRead(run: Run, { id }: { id: string }): string | undefined {
  const data = dataUsedIn(run);
  const own = data ? run.bootUpTo(data) : [];
  const request = own.findLast((it) => it.request !== undefined);
  if (!data || !request) return undefined;
  const { node, n, from } = data;
  const { records } = data.message;
  const name = showRecord(id);
  const offset = records.findIndex((it) => it?.id === id);
  if (offset >= 0) {
    const returned = outputs(own, 'records').at(-1)?.value.records ?? [];
    const padding = records.indexOf(null);
    const stops =
      padding >= 0 && padding < offset && returned.every((it) => records.findIndex((r) => r?.id === it.id) < padding);
    const texts = returned.map((it) => it.data);
    const hasTwin = texts.includes(records[offset]?.data ?? '') && new Set(texts).size === texts.length;
    const notes = [stops && 'comes after padding', hasTwin && 'has the same data as one that is returned'];
    const note = notes.filter(Boolean).join(', and ');
    return (
      `The data that ${node} gets in #${n} has ${name}, so the client itself leaves it out.` +
      (note && ` That record ${note}.`)
    );
  }
  const asked = run.senderOf(run.senderOf(data));
  if (asked?.node === node && asked.n < request.n)
    return (
      `The data that ${node} gets in #${n} answers the \`read\` that it sent in #${asked.n}, ` +
      'before this read began.'
    );
  const isFresh = (it: Handler) => (run.senderOf(it)?.n ?? 0) > request.n;
  if (!received(own, 'locations').some((it) => isFresh(it) && it.message.replicas.includes(from)))
    return (
      `${node} reads from ${from} (#${asked?.node === node ? asked.n : n}), ` +
      'which the master has not named to it since this read began.'
    );
  return undefined;
}

/** Where the replacement of a replica has stopped. */
function stalledRepair(run: Run, late: readonly Handler[]): string | undefined {
  const down = run.nodes.filter(({ isUp }) => !isUp).map(({ node }) => node);
  // A master may go on sending `newVersion` to a server that it has replaced, but it must not depend on one.
  for (const type of ['clone', 'lease', 'locations'] as const) {
    const order = sent(late, type).at(-1);
    if (order === undefined) continue;
    const needed =
      order.message.type === 'locations'
        ? [order.message.primary]
        : [order.to, ...(order.message.type === 'clone' ? [order.message.to] : order.message.secondaries)];
    const dead = needed.find((it) => down.includes(it));
    if (dead !== undefined)
      return (
        `The master's last \`${type}\` (#${order.by.n}) still counts on ${dead}, ` +
        `which has been down since #${run.crashesOf(dead).at(-1)}.`
      );
  }
  return silentNode(run, late, 'chunkserver');
}

export const missingReplica = (run: Run): string | undefined => stalledRepair(run, secondHalf(run));

/** Whether the client has stopped trying, tries in the wrong place, or waits for a repair. */
export function stalledRequest(run: Run): string | undefined {
  const client = run.wait?.nodes[0];
  const own = run.handlersOf(client);
  const asked = own.findLast((it) => it.request !== undefined);
  if (asked?.request === undefined || asked.request.type === 'send') return undefined;
  const { type, id } = asked.request;
  const late = secondHalf(run, asked.n);
  const answer = received(own, 'appended', 'data').find(({ message, n }) => n > asked.n && message.id === id);
  if (answer !== undefined && !late.includes(answer)) return undefined;
  const sends = own.filter((it) => it.n >= asked.n && it.sends.length > 0);
  const last = sends.at(-1);
  if (last === undefined) return undefined;
  if (!late.includes(last))
    return `${client} sends nothing after #${last.n}. A client that gets no answer must try again.`;
  const attempt = sent(sends, type).findLast(({ by }) => late.includes(by));
  const isDown = run.nodes.some(({ node, isUp }) => node === attempt?.to && !isUp);
  const hasLease = sent(late, 'lease').some(({ to }) => to === attempt?.to);
  if (
    attempt &&
    (isDown || (type === 'append' && !hasLease)) &&
    !sent(sends, 'locate').some(({ by }) => late.includes(by))
  )
    return (
      `In #${attempt.by.n}, ${client} still sends its request to ${attempt.to}, ` +
      `which ${isDown ? 'is down' : 'has no lease'}, instead of asking the master again.`
    );
  return stalledRepair(run, late);
}

export function interruptedLease(run: Run): string | undefined {
  const { lease, drift, period } = optionsOf(run);
  const asked = run.handlers.findLast((it) => it.request !== undefined);
  const grant = sent(run.handlers, 'lease').findLast(({ by }) => by.n < (asked?.n ?? 0));
  if (!asked || !grant) return undefined;
  const change = sent(run.handlers, 'newVersion').find(({ message }) => message.version > grant.message.version);
  if (change !== undefined)
    return `The master announces version ${change.message.version} in #${change.by.n}, although nothing has failed.`;
  const ms = msBetween(grant.by, asked);
  if (ms < lease * (1 - drift) - period) return undefined;
  return `When the append begins, the master has not extended the lease for ${ms} ms, since #${grant.by.n}.`;
}
