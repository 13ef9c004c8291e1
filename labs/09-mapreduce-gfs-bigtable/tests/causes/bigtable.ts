/** What a failing run of parts C and D shows about a wrong answer, or a wrong table. */
import { type FailingRun, outputs, type RanHandler, received, sent, showName, showValue } from '#course';
import type { Entry, Manifest, TabletOptions, TabletRequest } from '../../messages.ts';
import type { TabletTypes } from '../protocol.ts';
import { showOperation, showRow } from '../rules/names.ts';
import { answeredCall } from './run.ts';

export type Run = FailingRun<TabletTypes>;
export type Handler = RanHandler<TabletTypes>;

export const optionsOf = ({ nodes }: Run) => nodes.find(({ role }) => role === 'server')?.options as TabletOptions;

export const requestsIn = ({ handlers }: Run) => handlers.flatMap((by) => (by.request ? { ...by.request, by } : []));
type Request = TabletRequest & { readonly by: Handler };

/** The entries that the file system has stored, in order. `by` is its handler. */
export const entriesIn = ({ handlers }: Run) =>
  outputs(handlers, 'appended', 'created').flatMap(({ by, value }) =>
    value.records.flatMap((it) =>
      'row' in it ? { entry: it as Entry, file: value.file, isLog: value.type === 'appended', by } : [],
    ),
  );
type Stored = ReturnType<typeof entriesIn>[number];

export const manifestsIn = ({ handlers }: Run) =>
  outputs(handlers, 'appended', 'created').flatMap(({ by, value }) =>
    value.records.flatMap((it) => ('redo' in it ? { ...(it as Manifest), by } : [])),
  );

const carries = (records: readonly object[], isWanted: (entry: Entry) => boolean) =>
  records.some((it) => 'row' in it && isWanted(it as Entry));
const hasValue = (value: string) => (entry: Entry) => entry.type === 'put' && entry.value === value;

/** A value identifies its put, even if a compaction gives the entry another sequence number. */
const isSame = (a: Entry, b: Entry) =>
  a.type === 'put' ? hasValue(a.value)(b) : b.type === 'delete' && a.row === b.row && a.seq === b.seq;

/** Chubby's grant of the lock that a server was using in this handler. A server may ignore a later grant. */
function grantAt(run: Run, handler: Handler) {
  const own = run.bootUpTo(handler);
  const generation = sent(own, 'keepAlive', 'fence', 'append', 'create').at(-1)?.message.generation;
  const arrivals = received(own, 'granted');
  const grant = run.senderOf(arrivals.find(({ message }) => message.generation === generation) ?? arrivals.at(-1));
  return grant && sent([grant], 'granted')[0];
}

/** The handler in which a server gets the reply to the call that the file system executed in this one. */
const replyTo = (run: Run, call: Handler) => received(run.handlers, 'reply').find((it) => run.senderOf(it) === call);

export function earlyAcknowledgement(run: Run, { id }: { id: string }): string | undefined {
  const { second, handlers } = run;
  const put = requestsIn(run).find((it) => it.id === id);
  if (!second || put?.type !== 'put') return undefined;
  const isOwn = ({ message }: { message: { records: readonly object[] } }) =>
    carries(message.records, hasValue(put.value));
  const call = sent(handlers, 'append', 'create').find(isOwn)?.by;
  if (call === undefined) return `${second.node} has not sent that value to the file system.`;
  const arrival = received(handlers, 'append', 'create').filter(isOwn);
  const [refusal] = sent<TabletTypes, 'reply'>(arrival, 'reply');
  if (refusal !== undefined)
    return `The file system refused the write with \`${refusal.message.error}\` in #${refusal.by.n}.`;
  const other = answeredCall(run, second);
  if (other !== undefined)
    return `The reply that ${second.node} gets in #${second.n} is not for this write, but for ${other}.`;
  return `${second.node} sends the write in #${call.n}, and does not wait for the reply.`;
}

/** A value that a get should never have seen. */
function strayValue(run: Run): string | undefined {
  const requests = requestsIn(run);
  const facts = [run.first, run.second].filter((it) => it !== undefined);
  for (const {
    by,
    value: { id, cells },
  } of outputs(facts, 'row')) {
    const get = requests.find((it) => it.id === id);
    for (const [column, value] of cells) {
      const put = requests.find((it) => it.type === 'put' && it.value === value);
      if (put?.type !== 'put' || get?.type !== 'get') continue;
      const name = showValue(value);
      if (put.row !== get.row || put.column !== column)
        return (
          `The value ${name} was put in column ${showValue(put.column)} of ${showRow(put.row)} (#${put.by.n}), ` +
          'which is another cell.'
        );
      const stored = entriesIn(run).find(({ entry }) => hasValue(value)(entry))?.by.n ?? Infinity;
      const refusal = outputs(run.handlers, 'refused').find((it) => it.value.id === put.id)?.by;
      if (refusal !== undefined && stored < Infinity)
        return (
          `${refusal.node} refuses the put of ${name} in #${refusal.n}, although it is stored in #${stored}. ` +
          'A write that may be in the log must not be refused.'
        );
      if (stored > by.n) return `${by.node} returns ${name} in #${by.n}, when the file system does not have it.`;
    }
  }
  return undefined;
}

/** A server that executes a request for a row of the other tablet, after a manifest has recorded the split. */
function wrongHalf(run: Run, request: Request): string | undefined {
  const manifest = manifestsIn(run).find(({ split }) => split !== undefined);
  const parent = manifest && run.senderOf(manifest.by);
  const lock = grantAt(run, request.by)?.message.lock;
  if (!manifest?.split || !parent || !lock || !('row' in request) || request.by.n < manifest.by.n) return undefined;
  const isUpperRow = request.row >= manifest.split.row;
  const isUpperTablet = lock !== grantAt(run, parent)?.message.lock;
  if (isUpperRow === isUpperTablet) return undefined;
  return (
    `${request.by.node} serves the tablet ${showValue(lock)}, but accepts a ${showOperation(request)} in ` +
    `#${request.by.n}. The split at ${showRow(manifest.split.row)} (#${manifest.by.n}) ` +
    `assigns ${showRow(request.row)} to the other tablet.`
  );
}

/** A server that answers a get although, before that get began, its lock had passed to the server that ran `other`. */
function formerHolder(run: Run, get: Request, answer: Handler, other: Handler): string | undefined {
  const [own, next] = [grantAt(run, answer), grantAt(run, other)];
  if (!own || own.message.lock !== next?.message.lock || own.to === next.to) return undefined;
  if (next.message.generation < own.message.generation || next.by.n > get.by.n) return undefined;
  return (
    `${answer.node} answers the get in #${answer.n}, ` +
    `but its lease of generation ${own.message.generation} has ended: ` +
    `Chubby gave the lock to ${next.to} in #${next.by.n}.`
  );
}

/** An acknowledged write that a later get does not reflect. */
interface Miss {
  readonly write: Request;
  /** The write, as a phrase. */
  readonly what: string;
  readonly stored: Stored;
  /** The entries, in any file, of the earlier puts whose values the get returns instead. */
  readonly stale: readonly Stored[];
  /** The handler that answers the get. */
  readonly answer: Handler;
}

/** Whether these tables have the write, or make it unnecessary. */
function isCovered(run: Run, { stored: { entry }, stale }: Miss, tables: readonly string[]): boolean {
  // After a rename, the name of a table no longer tells what is in it.
  if (outputs(run.handlers, 'renamed').some(({ value }) => tables.includes(value.to))) return true;
  // A deletion may go once there is nothing left for it to hide.
  if (entry.type === 'delete' && !stale.some(({ file }) => tables.includes(file))) return true;
  const replaces = (it: Entry) =>
    it.row === entry.row &&
    it.seq > entry.seq &&
    (it.type === 'delete' || (entry.type === 'put' && it.column === entry.column));
  return entriesIn(run).some((it) => tables.includes(it.file) && (isSame(entry, it.entry) || replaces(it.entry)));
}

/** The manifest from which on neither the tables nor the rest of the log have the write. */
function droppedByManifest(run: Run, miss: Miss, isOtherTablet: boolean): string | undefined {
  const { entry, file, by } = miss.stored;
  const log = entriesIn(run).filter((it) => it.file === file);
  const index = log.findIndex((it) => it.entry === entry);
  const manifests = manifestsIn(run).filter(
    (it) => it.log === file && it.by.n > by.n && it.by.n < miss.answer.n && !(isOtherTablet && it.split),
  );
  const lastGood = manifests.findLastIndex(({ redo, tables }) => redo <= index || isCovered(run, miss, tables));
  const dropping = manifests[lastGood + 1];
  if (dropping === undefined) return undefined;
  const what = `${miss.what}, which was logged in #${by.n}`;
  const manifest = `manifest of #${dropping.by.n}`;
  const inTables = entriesIn(run).filter((it) => !it.isLog && it.by.n <= dropping.by.n);
  const former = inTables.findLast((it) => isSame(entry, it.entry));
  if (former !== undefined)
    return `${showName(former.file)} had ${what}. The ${manifest} names neither it nor another table with that entry.`;

  // A table that reaches further into the log was meant to have the entry, so the redo point is not to blame.
  const later = log.slice(index + 1);
  const table = sent(run.handlers, 'create').find(
    (it) =>
      dropping.tables.includes(it.message.file) &&
      later.some((next) => carries(it.message.records, (e) => isSame(next.entry, e))),
  );
  if (table !== undefined && !carries(table.message.records, (it) => isSame(entry, it)))
    return (
      `${table.by.node} builds ${showName(table.message.file)} in #${table.by.n} without ${what}, ` +
      `although that table has a later entry. No other table in the ${manifest} has it either.`
    );
  const finding = `No table in the ${manifest} has ${what}, and a recovery no longer replays it from the log.`;
  const author = run.senderOf(dropping.by);
  const reply = replyTo(run, by);
  if (!author || !reply || !run.bootUpTo(reply).includes(author) || author === reply) return finding;
  return `${finding} ${author.node} sends the manifest in #${author.n}, before the log's reply arrives in #${reply.n}.`;
}

/** A split that does not give the write to the new tablet. */
function droppedBySplit(run: Run, miss: Miss): string | undefined {
  const { write, what, stored } = miss;
  const manifest = manifestsIn(run).find(({ split }) => split !== undefined);
  const author = run.senderOf(manifest?.by);
  if (!manifest?.split || !author) return undefined;
  const { row, tables } = manifest.split;
  if (stored.entry.row < row || isCovered(run, miss, tables)) return undefined;
  const finding = `The split of #${manifest.by.n} hands over no table with ${what} (logged in #${stored.by.n}).`;
  const clash = sent(run.handlers, 'reply').findLast(
    (it) => it.message.error === 'exists' && tables.includes(it.message.file),
  );
  if (clash)
    return `${finding} The \`create\` of ${showName(clash.message.file)} failed with \`exists\` in #${clash.by.n}.`;
  const own = run.bootUpTo(author);
  const asked = own.findLast(({ request }) => request?.type === 'split');
  if (asked === undefined || !own.includes(write.by)) return finding;
  const reply = replyTo(run, stored.by);
  if (write.by.n > asked.n)
    return `${finding} ${author.node} gets that write in #${write.by.n}, after the request to split in #${asked.n}.`;
  if (reply === undefined || reply.n < asked.n) return finding;
  return `${finding} The log's reply arrives in #${reply.n}, after the request to split in #${asked.n}.`;
}

/** Follows a stored write to the server that answers the get. */
function lostOnTheWay(run: Run, miss: Miss): string | undefined {
  const { write, what, stored, stale, answer } = miss;
  const { entry, file, by } = stored;
  const older = stale.find((it) => it.by.n < by.n && it.entry.seq >= entry.seq && it.entry.seq > 0);
  if (older?.entry.type === 'put')
    return (
      `${by.from} gives ${what} the sequence number ${entry.seq} (#${by.n}), ` +
      `although the earlier put of ${showValue(older.entry.value)} has ${older.entry.seq} (#${older.by.n}).`
    );
  const [writer, reader] = [grantAt(run, write.by), grantAt(run, answer)];
  if (!writer || !reader) return undefined;
  const isOtherTablet = writer.message.lock !== reader.message.lock;
  const dropped = droppedByManifest(run, miss, isOtherTablet);
  const advice = 'so look at how it keeps entries and merges them for a get.';
  if (writer.message.generation === reader.message.generation)
    return dropped ?? `${answer.node} itself executed ${what} (#${write.by.n}), ${advice}`;

  const replies = received(run.bootUpTo(answer), 'reply');
  const load = replies.findLast(({ message }) => carries(message.records, (it) => isSame(entry, it)));
  if (load !== undefined) {
    // A standby may follow the log before it gets the lock, and need not keep what it reads.
    return dropped ?? (load.n > reader.by.n ? `${answer.node} reads ${what} in #${load.n}, ${advice}` : undefined);
  }
  const read = received(run.handlers, 'read').findLast(
    (it) => it.from === answer.node && it.message.file === file && it.n > reader.by.n && it.n < answer.n,
  );
  if (read && read.n < by.n && !isOtherTablet)
    return (
      `${read.from} reads ${showName(file)} in #${read.n}, ` +
      `and no fence keeps ${by.from} from adding ${what} to it in #${by.n}.`
    );
  const leftBehind = dropped ?? (isOtherTablet ? droppedBySplit(run, miss) : undefined);
  if (leftBehind !== undefined) return leftBehind;
  const isStale = (it: Entry) => stale.some((old) => isSame(old.entry, it));
  const source = replies.find(({ message, n }) => n > reader.by.n && carries(message.records, isStale));
  return (
    `Nothing that ${answer.node} reads after its grant in #${reader.by.n} has ${what}, which was stored in #${by.n}.` +
    (source === undefined ? '' : ` It gets the old value from ${showName(source.message.file)} in #${source.n}.`)
  );
}

/** For a violation whose first fact acknowledges a write, and whose second answers a get. */
function missedWrite(run: Run, ids: readonly string[]): string | undefined {
  const { first, second } = run;
  if (!first || !second) return undefined;
  const requests = requestsIn(run);
  // One handler may answer several requests.
  const rows = outputs([second], 'row');
  const row = rows.length === 1 ? rows[0] : rows.find(({ value }) => ids.includes(value.id));
  const get = requests.find(({ id }) => id === row?.value.id);
  if (!row || get?.type !== 'get') return undefined;
  const acknowledged = outputs([first], 'ok').find(({ value }) => ids.includes(value.id));
  const write = requests.find(({ id }) => id === acknowledged?.value.id);
  const wrongReader = wrongHalf(run, get) ?? formerHolder(run, get, second, first);
  if ((write?.type !== 'put' && write?.type !== 'delete') || first.n > get.by.n) return wrongReader;
  const wrongServer = wrongHalf(run, write) ?? wrongReader;
  if (wrongServer !== undefined) return wrongServer;

  const what = `the ${write.type} ${showName(write.id)}`;
  const entries = entriesIn(run).filter(({ entry }) => entry.row === get.row);
  const stored = entries.find(({ entry, by }) =>
    write.type === 'put'
      ? hasValue(write.value)(entry)
      : entry.type === 'delete' && by.from === write.by.node && (run.senderOf(by)?.n ?? 0) >= write.by.n,
  );
  if (stored === undefined || stored.by.n > first.n)
    return `${first.node} acknowledges ${what} in #${first.n}, when the file system has no entry for it.`;
  const returned = row.value.cells.filter(([column]) => write.type === 'delete' || column === write.column);
  const stale = entries.filter(
    ({ entry }) =>
      returned.some(([, value]) => hasValue(value)(entry)) &&
      entries.some((it) => isSame(entry, it.entry) && it.by.n < stored.by.n),
  );
  const isMissed = stale.length > 0 || (write.type === 'put' && returned.length === 0);
  return isMissed ? lostOnTheWay(run, { write, what, stored, stale, answer: second }) : undefined;
}

/** `ids`: those of the requests that the violation is about. */
export const wrongRow = (run: Run, ids: readonly string[]): string | undefined =>
  strayValue(run) ?? missedWrite(run, ids);

export function garbageLeft(run: Run, { id, file }: { id: string; file: string }): string | undefined {
  const request = requestsIn(run).find((it) => it.id === id);
  const table = outputs(run.handlers, 'created').findLast(({ value }) => value.file === file);
  const author = run.senderOf(table?.by);
  if (!request || !table || !author) return undefined;
  const { node, n } = request.by;
  const removal = sent(run.handlers, 'remove').find(({ by, message }) => message.file === file && by.n >= author.n);
  if (removal !== undefined)
    return `${node} answers before the \`remove\` that it sent in #${removal.by.n} has taken effect.`;
  const writes = `${author.node} writes that table in #${author.n}`;
  const hasLater = sent(run.handlers, 'create').some(
    ({ by, message }) => message.file !== file && by.n >= Math.max(n, author.n),
  );
  if (author.n >= n && !hasLater)
    return `${writes}, as the result of the compaction, which should have dropped that entry.`;
  const then = hasLater ? 'does not remove it' : 'neither writes another table nor removes that one';
  return `${writes}. For the compaction that is requested in #${n}, it ${then}.`;
}
