/** What a failing run of part B shows about its cause. */
import { type FailingRun, type NodeId, type RanHandler, showName } from '#course';
import type { GfsMessage, GfsOptions, Replica } from '../../messages.ts';
import type { Acknowledged } from '../rules/gfs.ts';
import type { GfsTypes } from '../rules/protocols.ts';
import { bootUntil, crashOf, lately, outputs, received, senderOf, sent, silentNode } from './run.ts';

type Run = FailingRun<GfsTypes>;
type Handler = RanHandler<GfsTypes>;

const optionsOf = ({ nodes }: Run) => nodes.find(({ role }) => role === 'chunkserver')?.options as GfsOptions;
const msBetween = (from: Handler, to: Handler) => Math.round((to.event.at - from.event.at) / 1000);
const versionOf = (replica: Replica | null) => replica?.version ?? 0;

/** `isAbout` picks the records to look at, by id. */
export function oldWriteConfirmed({ handlers }: Run, isAbout = (_id: string) => true): string | undefined {
  const write = received(handlers, 'write').findLast(
    (it) => isAbout(it.message.record.id) && it.message.version < versionOf(it.before) && sent([it], 'written')[0],
  );
  if (write === undefined) return undefined;
  const { node, n, before, message } = write;
  return (
    `${node} confirms a write of version ${message.version} in #${n}, ` +
    `although it already has version ${versionOf(before)}.`
  );
}

/** Why a replica that the record's own lease names does not have it. */
function unconfirmed({ handlers }: Run, node: NodeId, { id, version, offset }: Acknowledged): string | undefined {
  const isOwn = (it: { version: number; offset: number }) => it.version === version && it.offset === offset;
  const answer = sent(handlers, 'appended').find((it) => it.id === id && isOwn(it))?.by;
  if (answer === undefined) return `No primary sent the version and offset that the client gives for ${showName(id)}.`;
  const acknowledges = `${answer.node} acknowledges ${showName(id)} in #${answer.n}`;
  if (answer.node === node) return `${acknowledges}, but has not stored it at that offset itself.`;
  const confirmations = received(handlers, 'written').filter(
    (it) => it.node === answer.node && it.n <= answer.n && isOwn(it.message),
  );
  const write = received(handlers, 'write').find(
    (it) => it.node === node && it.message.record.id === id && isOwn(it.message) && sent([it], 'written')[0],
  );
  if (write !== undefined)
    return `${node} confirms the write of ${showName(id)} in #${write.n}, but does not store it at offset ${offset}.`;
  const other = confirmations.find(({ from }) => from === node);
  if (other !== undefined) return `${acknowledges}, but ${node}'s confirmation (#${other.n}) is not for that record.`;
  const twice = confirmations.find((it, i) => confirmations.findIndex(({ from }) => from === it.from) < i);
  return `${acknowledges} without a confirmation of it from ${node}${twice ? `, after two from ${twice.from}` : ''}.`;
}

/** Follows an acknowledged record that a node lacks after the event `until` back to where it went missing. */
function whyMissing(run: Run, node: NodeId, record: Acknowledged, until: number): string | undefined {
  const { id, version, offset } = record;
  const name = showName(id);
  const has = (replica: Replica | null) => replica?.records[offset]?.id === id;
  const own = run.handlers.filter((it) => it.node === node && it.n <= until);
  const loss = own.findLast(({ before, after }) => has(before) && !has(after));
  if (loss?.event.cause.kind === 'start')
    return `${node} had ${name} before its crash, but not after its restart in #${loss.n}.`;
  if (loss?.message?.type === 'copy' && loss.message.version <= versionOf(loss.before))
    return (
      `${node} loses ${name} in #${loss.n}: it accepts a copy of version ${loss.message.version}, ` +
      'which is not newer than its own.'
    );
  if (loss?.message?.type === 'write') {
    const { message, from, n, before } = loss;
    return (
      `${node} loses ${name} in #${n}, to ${from}'s write of version ${message.version} at offset ` +
      `${message.offset}. Its own version is ${versionOf(before)}.`
    );
  }
  if (loss !== undefined && loss.message?.type !== 'copy') return `${node} had ${name}, and drops it in #${loss.n}.`;

  const leases = sent(run.handlers, 'lease').filter((it) => it.version === version);
  const isMember = leases.length > 0 && leases.every((it) => [it.receiver, ...it.secondaries].includes(node));
  const oldWrite = oldWriteConfirmed(run, (it) => it === id);
  if (oldWrite !== undefined) return oldWrite;
  if (isMember && loss === undefined) return unconfirmed(run, node, record);

  const current = versionOf(own.at(-1)?.after ?? null);
  // A crash may cut off the status, so that the next boot is the first to show the new version.
  const upgrade = received(own, 'copy', 'newVersion').findLast(
    ({ message, before, after, event }) =>
      message.version >= version &&
      message.version > versionOf(before) &&
      (message.version === versionOf(after) || event.cut),
  );
  if (current < version || upgrade === undefined) {
    const state = current === 0 ? 'no replica yet' : `version ${current}`;
    return `${node} has ${state}, and ${name} was acknowledged in version ${version}, whose lease does not name it.`;
  }
  const { message, n } = upgrade;
  if (message.type === 'newVersion') {
    if (versionOf(upgrade.before) >= version) return whyMissing(run, node, record, n - 1);
    return (
      `${node} is given version ${message.version} in #${n} without a copy, ` +
      `although it missed version ${version}, in which ${name} was acknowledged.`
    );
  }
  if (has(message))
    return `The copy that ${node} gets in #${n} has ${name}, but ${node} keeps its version without that record.`;
  const source = senderOf(run, upgrade);
  if (source?.after == null) return undefined;
  const copies = `${source.node} sends a copy of version ${message.version} in #${source.n}`;
  if (has(source.after)) return `${copies} that leaves out ${name}.`;
  if (source.after.version < message.version)
    return `${copies}, while it still has version ${source.after.version} itself and can accept more writes in it.`;
  if (source.message?.type === 'clone' && source.message.version !== message.version)
    return `${copies}, in answer to an order to clone version ${source.message.version}.`;
  if (message.version === version)
    return (
      `${node} gets version ${version} in #${n}, but the lease for that version does not name it, ` +
      'so it misses the writes. Each set of replicas needs its own version.'
    );
  return whyMissing(run, source.node, record, source.n);
}

/** For a violation that names a chunkserver without the record that was acknowledged in its first fact. */
export function missingRecord(run: Run): string | undefined {
  const record = run.first && outputs([run.first], 'appended')[0];
  const node = /(\w+) has .* at offset/.exec(run.because)?.[1];
  return record && node && whyMissing(run, node, record, Infinity);
}

export function smallLease(run: Run): string | undefined {
  const record = run.second && outputs([run.second], 'appended')[0];
  const leases = sent(run.handlers, 'lease').filter(({ version }) => version === record?.version);
  if (leases.length === 0) return `The master has granted no lease for version ${record?.version}.`;
  const named = leases.map(({ receiver, secondaries, by }) => ({
    nodes: [...new Set([receiver, ...secondaries])],
    by,
  }));
  const small = named.find(({ nodes }) => nodes.length < optionsOf(run).replicas.length);
  if (small === undefined) return 'The leases for that version do not all name the same replicas.';
  return `The lease that the master grants in #${small.by.n} names only ${small.nodes.join(' and ')}.`;
}

/** The moment from which the master had to wait for a whole lease: its last grant, or else its restart. */
function masterWait(run: Run) {
  const { first, second } = run as Run & { first: Handler; second: Handler };
  const start = first.boot === second.boot ? first : (bootUntil(run, second)[0] as Handler);
  const what = start === first ? 'its last extension of the old lease' : 'its restart';
  const ms = msBetween(start, second);
  return { ms, sentence: `The master grants the lease ${ms} ms after ${what} in #${start.n}.` };
}

/** Finds nothing unless a fast clock is enough to explain the overlap. */
export function fastMaster(run: Run): string | undefined {
  const { lease, drift } = optionsOf(run);
  const { ms, sentence } = masterWait(run);
  if (ms < Math.floor(lease / (1 + drift))) return undefined;
  return `${sentence} Its clock may be fast, so on that clock it must wait for lease × (1 + drift).`;
}

export const earlyGrant = (run: Run): string =>
  `${masterWait(run).sentence} From then on, it must allow the old primary a whole lease, ${optionsOf(run).lease} ms.`;

const LEASE_END = 'At each append, compare now() with sentAt + lease × (1 − drift).';

export function latePrimary(run: Run): string | undefined {
  const { second, events } = run;
  const arrival = second && received(bootUntil(run, second), 'lease').at(-1);
  const grant = senderOf(run, arrival);
  if (!second || !arrival || !grant) return undefined;
  if (msBetween(arrival, second) < optionsOf(run).lease)
    return (
      `The lease of #${grant.n} takes ${msBetween(grant, arrival)} ms to reach ${second.node} (#${arrival.n}). ` +
      `${LEASE_END}`
    );
  const pause = events.findLast((it) => it.kind === 'pause' && it.node === second.node && it.n > arrival.n);
  const then = pause === undefined ? '' : `, and pauses in #${pause.n}`;
  return (
    `${second.node} gets its last lease in #${arrival.n}, ` +
    `${msBetween(arrival, second)} ms before it acts${then}. ${LEASE_END}`
  );
}

export function leaseOfOtherVersion(run: Run): string | undefined {
  const { second } = run;
  const lease = second && received(bootUntil(run, second), 'lease').at(-1);
  if (!second || lease?.message.version === versionOf(second.after)) return undefined;
  if (lease === undefined) return `${second.node} has received no lease since it started.`;
  return (
    `${second.node}'s last lease (#${lease.n}) is for version ${lease.message.version}, ` +
    `but it has version ${versionOf(second.after)}.`
  );
}

export function wrongRead(run: Run): string | undefined {
  const { first, second, because } = run;
  const own = second ? bootUntil(run, second) : [];
  const request = own.findLast((it) => it.request !== undefined);
  const data = received(own, 'data').at(-1);
  if (!first || !request || !data) return undefined;
  const { node, n, from } = data;
  const { records } = data.message;
  if (because.endsWith('twice.')) {
    const copies = records.filter((it) => it !== null && because.endsWith(` ${showName(it.id)} twice.`));
    if (copies.length < 2) return undefined;
    return (
      `The replica that ${node} reads in #${n} has that record more than once, as is normal after a retry. ` +
      'The reader must return each id only once.'
    );
  }
  const [record] = outputs([first], 'appended');
  if (record === undefined) return undefined;
  const name = showName(record.id);
  const place = records.findIndex((it) => it?.id === record.id);
  if (place >= 0) {
    const returned = outputs(own, 'records').at(-1)?.records ?? [];
    const padding = records.indexOf(null);
    const stops =
      padding >= 0 && padding < place && returned.every((it) => records.findIndex((r) => r?.id === it.id) < padding);
    const texts = returned.map((it) => it.data);
    const hasTwin = texts.includes(records[place]?.data ?? '') && new Set(texts).size === texts.length;
    const notes = [stops && ' It comes after padding.', hasTwin && ' Another record has the same data.'];
    return (
      `The data that ${node} gets in #${n} has ${name}, ` +
      `so the client itself leaves it out.${notes.filter(Boolean).join('')}`
    );
  }
  const asked = senderOf(run, senderOf(run, data));
  if (asked?.node === node && asked.n < request.n)
    return (
      `The data that ${node} gets in #${n} answers the \`read\` that it sent in #${asked.n}, ` +
      'before this read began.'
    );
  const isFresh = (it: Handler) => (senderOf(run, it)?.n ?? 0) > request.n;
  if (!received(own, 'locations').some((it) => isFresh(it) && it.message.replicas.includes(from)))
    return `${node} reads from ${from} (#${n}), which the master has not named to it since this read began.`;
  return undefined;
}

/** A node that keeps getting the first type of message, and sends none of the second. */
function ignored(late: readonly Handler[], type: GfsMessage['type'], answer: GfsMessage['type']): string | undefined {
  const [one, again] = received(late, type);
  if (!one || !again || sent(late, answer).length > 0) return undefined;
  const { message, before, node, n } = one;
  const isOther = 'version' in message && before !== null && message.version !== before.version;
  const versions = isOther ? ` That is for version ${message.version}, and ${node} has version ${before.version}.` : '';
  return `${node} keeps getting \`${type}\` (#${n}), but sends no \`${answer}\`.${versions}`;
}

/** Where the replacement of a replica has stopped. */
function stalledRepair(run: Run, late: readonly Handler[]): string | undefined {
  const down = run.nodes.filter(({ isUp }) => !isUp).map(({ node }) => node);
  for (const order of sent(late, 'clone', 'newVersion', 'lease', 'locations')) {
    const named = [order.receiver, 'to' in order ? order.to : [], 'secondaries' in order ? order.secondaries : []];
    const dead = [...named.flat(), ...('primary' in order ? [order.primary] : [])].find((it) => down.includes(it));
    // A master may go on sending to a server that it has replaced, but it must not depend on one.
    if (dead !== undefined && order.type !== 'newVersion')
      return (
        `The master's \`${order.type}\` in #${order.by.n} still counts on ${dead}, ` +
        `which has been down since #${crashOf(run, dead)}.`
      );
  }
  const finalVersion = (node: NodeId) => versionOf(run.nodes.find((it) => it.node === node)?.status ?? null);
  const [copy, again] = received(late, 'copy').filter(({ node, message }) => message.version > finalVersion(node));
  if (copy && again)
    return `${copy.node} gets a copy of version ${copy.message.version} in #${copy.n}, but does not take it.`;
  return silentNode(run, late, 'chunkserver') ?? ignored(late, 'clone', 'copy');
}

/** What a master that does nothing has to go on. */
function idleMaster(run: Run, late: readonly Handler[], omission: string): string | undefined {
  const { master } = optionsOf(run);
  const versions = new Map(received(late, 'heartbeat').map(({ from, message }) => [from, message.version]));
  const heard = [...versions].sort().map(([node, version]) => `${node} (version ${version})`);
  const own = run.handlers.filter(({ node }) => node === master);
  const order = sent(own, 'newVersion', 'clone', 'lease').at(-1);
  const restart = own.findLast(({ event }) => event.cause.kind === 'start');
  const since =
    restart && restart.boot > 1 && restart.n > (order?.by.n ?? 0)
      ? ` It has given no order since its restart in #${restart.n}.`
      : order &&
        ` Its last order is the \`${order.type}\` to ${order.receiver} in ` +
          `#${order.by.n}${'to' in order ? `, for a copy on ${order.to}` : ''}.`;
  return heard.length === 0
    ? undefined
    : `The master keeps hearing from ${heard.join(', ')}, but ${omission}.${since ?? ''}`;
}

export function missingReplica(run: Run): string | undefined {
  const late = lately(run);
  const hasOrders = sent(late, 'clone').length > 0;
  return stalledRepair(run, late) ?? (hasOrders ? undefined : idleMaster(run, late, 'orders no `clone`'));
}

/** Follows a request from the client to the master and the replicas, as far as it gets. */
export function stalledRequest(run: Run): string | undefined {
  const client = run.wait?.nodes[0];
  const own = run.handlers.filter(({ node }) => node === client);
  const asked = own.findLast((it) => it.request !== undefined);
  if (asked?.request === undefined || asked.request.type === 'send') return undefined;
  const { type, id } = asked.request;
  const late = lately(run, asked.n);
  const answer = received(own, 'appended', 'data').find(({ message, n }) => n > asked.n && message.id === id);
  if (answer !== undefined && !late.includes(answer))
    return `${client} gets \`${answer.message.type}\` for this request in #${answer.n}, but does not output it.`;
  const sends = own.filter((it) => it.n >= asked.n && it.sends.length > 0);
  const last = sends.at(-1);
  if (last === undefined) return `${client} sends nothing for this request.`;
  if (!late.includes(last))
    return `${client} sends nothing after #${last.n}. A client that gets no answer must try again.`;
  const attempt = sent(sends, 'append', 'read').at(-1);
  const isDown = run.nodes.some(({ node, isUp }) => node === attempt?.receiver && !isUp);
  const hasLease = sent(late, 'lease').some(({ receiver }) => receiver === attempt?.receiver);
  if (
    attempt &&
    (isDown || (type === 'append' && !hasLease)) &&
    !sent(sends, 'locate').some(({ by }) => late.includes(by))
  )
    return (
      `${client} keeps sending to ${attempt.receiver} (#${attempt.by.n}), ` +
      `which ${isDown ? 'is down' : 'has no lease'}, without asking the master again.`
    );
  const repair = stalledRepair(run, late);
  if (repair !== undefined) return repair;
  if (type === 'append' && sent(late, 'lease').length === 0) return idleMaster(run, late, 'grants no lease');
  if (sent(late, 'lease', 'locations').length === 0 && received(late, 'locate').length > 0)
    return idleMaster(run, late, 'does not answer `locate`');
  const step = ignored(late, 'locate', 'locations') ?? ignored(late, 'locations', type);
  if (type === 'read') return step ?? ignored(late, 'read', 'data');
  if (step === undefined && attempt && !hasLease)
    return (
      `${client} sends its record to ${attempt.receiver} (#${attempt.by.n}), ` +
      'but the master grants the lease to another server.'
    );
  return (
    step ??
    ignored(late, 'append', 'write') ??
    ignored(late, 'write', 'written') ??
    ignored(late, 'written', 'appended')
  );
}

export function interruptedLease(run: Run): string | undefined {
  const { lease, drift, period } = optionsOf(run);
  const asked = run.handlers.findLast((it) => it.request !== undefined);
  const grant = sent(run.handlers, 'lease').findLast(({ by }) => by.n < (asked?.n ?? 0));
  if (!asked || !grant) return undefined;
  const change = sent(run.handlers, 'newVersion').find(({ version }) => version > grant.version);
  if (change !== undefined)
    return `The master announces version ${change.version} in #${change.by.n}, although nothing has failed.`;
  const ms = msBetween(grant.by, asked);
  if (ms < lease * (1 - drift) - period) return undefined;
  return `When the append begins, the master has not extended the lease for ${ms} ms, since #${grant.by.n}.`;
}
