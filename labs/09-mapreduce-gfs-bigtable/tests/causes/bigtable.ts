/** What a failing run of parts C and D shows about its cause. */
import { type FailingRun, mentions, type RanHandler, showName, showValue } from '#course';
import type { Entry, Manifest, TabletOptions, TabletRequest } from '../../messages.ts';
import type { TabletTypes } from '../protocol.ts';
import { showOperation, showRow } from '../rules/names.ts';
import { answeredCall, bootUntil, lately, outputs, received, repetition, senderOf, sent } from './run.ts';

type Run = FailingRun<TabletTypes>;
type Handler = RanHandler<TabletTypes>;

const optionsOf = ({ nodes }: Run) => nodes.find(({ role }) => role === 'server')?.options as TabletOptions;

const requestsIn = ({ handlers }: Run) => handlers.flatMap((by) => (by.request ? { ...by.request, by } : []));
type Request = TabletRequest & { readonly by: Handler };

/** The entries that the file system has stored, in order. `by` is its handler. */
const entriesIn = ({ handlers }: Run) =>
  outputs(handlers, 'appended', 'created').flatMap(({ records, file, type, by }) =>
    records.flatMap((it) => ('row' in it ? { entry: it as Entry, file, isLog: type === 'appended', by } : [])),
  );
type Stored = ReturnType<typeof entriesIn>[number];

const manifestsIn = ({ handlers }: Run) =>
  outputs(handlers, 'appended', 'created').flatMap(({ records, by }) =>
    records.flatMap((it) => ('redo' in it ? { ...(it as Manifest), by } : [])),
  );

const carries = (records: readonly object[], isWanted: (entry: Entry) => boolean) =>
  records.some((it) => 'row' in it && isWanted(it as Entry));
const hasValue = (value: string) => (entry: Entry) => entry.type === 'put' && entry.value === value;

/** A value identifies its put, even if a compaction gives the entry another sequence number. */
const isSame = (a: Entry, b: Entry) =>
  a.type === 'put' ? hasValue(a.value)(b) : b.type === 'delete' && a.row === b.row && a.seq === b.seq;

/** Chubby's grant of the lock that a server was using in this handler. A server may ignore a later grant. */
function grantAt(run: Run, handler: Handler) {
  const own = bootUntil(run, handler);
  const generation = sent(own, 'keepAlive', 'fence', 'append', 'create').at(-1)?.generation;
  const arrivals = received(own, 'granted');
  const grant = senderOf(run, arrivals.find(({ message }) => message.generation === generation) ?? arrivals.at(-1));
  return grant && sent([grant], 'granted')[0];
}

/** The handler in which a server gets the reply to the call that the file system executed in this one. */
const replyTo = (run: Run, call: Handler) => received(run.handlers, 'reply').find((it) => senderOf(run, it) === call);

export function earlyAcknowledgement(run: Run): string | undefined {
  const { second, handlers, because } = run;
  const put = requestsIn(run).find(({ id }) => mentions(because, id));
  if (!second || put?.type !== 'put') return undefined;
  const isOwn = ({ records }: { records: readonly object[] }) => carries(records, hasValue(put.value));
  const call = sent(handlers, 'append', 'create').find(isOwn)?.by;
  if (call === undefined) return `${second.node} has not sent that value to the file system.`;
  const arrival = received(handlers, 'append', 'create').filter(({ message }) => isOwn(message));
  const [refusal] = sent<TabletTypes, 'reply'>(arrival, 'reply');
  if (refusal !== undefined) return `The file system refused the write with \`${refusal.error}\` in #${refusal.by.n}.`;
  const other = answeredCall(run, second);
  if (other !== undefined)
    return `The reply that ${second.node} gets in #${second.n} is not for this write, but for ${other}.`;
  return `${second.node} sends the write in #${call.n}, and does not wait for the reply.`;
}

/** A value that a get should never have seen. */
function strayValue(run: Run): string | undefined {
  const requests = requestsIn(run);
  const facts = [run.first, run.second].filter((it) => it !== undefined);
  for (const { id, cells, by } of outputs(facts, 'row')) {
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
      const refusal = outputs(run.handlers, 'refused').find((it) => it.id === put.id)?.by;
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
  const parent = manifest && senderOf(run, manifest.by);
  const lock = grantAt(run, request.by)?.lock;
  if (!manifest?.split || !parent || !lock || !('row' in request) || request.by.n < manifest.by.n) return undefined;
  const isUpperRow = request.row >= manifest.split.row;
  const isUpperTablet = lock !== grantAt(run, parent)?.lock;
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
  if (!own || own.lock !== next?.lock || own.receiver === next.receiver) return undefined;
  if (next.generation < own.generation || next.by.n > get.by.n) return undefined;
  return (
    `${answer.node} answers the get in #${answer.n}, but its lease of generation ${own.generation} has ended: ` +
    `Chubby gave the lock to ${next.receiver} in #${next.by.n}.`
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
  if (outputs(run.handlers, 'renamed').some(({ to }) => tables.includes(to))) return true;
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
  const place = log.findIndex((it) => it.entry === entry);
  const manifests = manifestsIn(run).filter(
    (it) => it.log === file && it.by.n > by.n && it.by.n < miss.answer.n && !(isOtherTablet && it.split),
  );
  const lastGood = manifests.findLastIndex(({ redo, tables }) => redo <= place || isCovered(run, miss, tables));
  const dropping = manifests[lastGood + 1];
  if (dropping === undefined) return undefined;
  const what = `${miss.what}, which was logged in #${by.n}`;
  const manifest = `manifest of #${dropping.by.n}`;
  const inTables = entriesIn(run).filter((it) => !it.isLog && it.by.n <= dropping.by.n);
  const former = inTables.findLast((it) => isSame(entry, it.entry));
  if (former !== undefined)
    return `${showName(former.file)} had ${what}. The ${manifest} names neither it nor another table with that entry.`;

  // A table that reaches further into the log was meant to have the entry, so the redo point is not to blame.
  const later = log.slice(place + 1);
  const table = sent(run.handlers, 'create').find(
    (it) =>
      dropping.tables.includes(it.file) && later.some((next) => carries(it.records, (e) => isSame(next.entry, e))),
  );
  if (table !== undefined && !carries(table.records, (it) => isSame(entry, it)))
    return (
      `${table.by.node} builds ${showName(table.file)} in #${table.by.n} without ${what}, ` +
      `although that table has a later entry. No other table in the ${manifest} has it either.`
    );
  const finding = `No table in the ${manifest} has ${what}, and a recovery no longer replays it from the log.`;
  const [author, reply] = [senderOf(run, dropping.by), replyTo(run, by)];
  if (!author || !reply || !bootUntil(run, reply).includes(author) || author === reply) return finding;
  return `${finding} ${author.node} sends the manifest in #${author.n}, before the log's reply arrives in #${reply.n}.`;
}

/** A split that does not give the write to the new tablet. */
function droppedBySplit(run: Run, miss: Miss): string | undefined {
  const { write, what, stored } = miss;
  const manifest = manifestsIn(run).find(({ split }) => split !== undefined);
  const author = senderOf(run, manifest?.by);
  if (!manifest?.split || !author) return undefined;
  const { row, tables } = manifest.split;
  if (stored.entry.row < row || isCovered(run, miss, tables)) return undefined;
  const finding = `The split of #${manifest.by.n} hands over no table with ${what} (logged in #${stored.by.n}).`;
  const clash = sent(run.handlers, 'reply').findLast((it) => it.error === 'exists' && tables.includes(it.file));
  if (clash) return `${finding} The \`create\` of ${showName(clash.file)} failed with \`exists\` in #${clash.by.n}.`;
  const own = bootUntil(run, author);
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
  const isOtherTablet = writer.lock !== reader.lock;
  const dropped = droppedByManifest(run, miss, isOtherTablet);
  const advice = 'so look at how it keeps entries and merges them for a get.';
  if (writer.generation === reader.generation)
    return dropped ?? `${answer.node} itself executed ${what} (#${write.by.n}), ${advice}`;

  const replies = received(bootUntil(run, answer), 'reply');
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
function missedWrite(run: Run): string | undefined {
  const { first, second, because } = run;
  if (!first || !second) return undefined;
  const requests = requestsIn(run);
  // One handler may answer several requests.
  const rows = outputs([second], 'row');
  const row = rows.length === 1 ? rows[0] : rows.find(({ id }) => mentions(because, id));
  const get = requests.find(({ id }) => id === row?.id);
  if (!row || get?.type !== 'get') return undefined;
  const acknowledged = outputs([first], 'ok').find(({ id }) => mentions(because, id));
  const write = requests.find(({ id }) => id === acknowledged?.id);
  const wrongReader = wrongHalf(run, get) ?? formerHolder(run, get, second, first);
  if ((write?.type !== 'put' && write?.type !== 'delete') || first.n > get.by.n) return wrongReader;
  const wrongServer = wrongHalf(run, write) ?? wrongReader;
  if (wrongServer !== undefined) return wrongServer;

  const what = `the ${write.type} ${showName(write.id)}`;
  const entries = entriesIn(run).filter(({ entry }) => entry.row === get.row);
  const stored = entries.find(({ entry, by }) =>
    write.type === 'put'
      ? hasValue(write.value)(entry)
      : entry.type === 'delete' && by.from === write.by.node && (senderOf(run, by)?.n ?? 0) >= write.by.n,
  );
  if (stored === undefined || stored.by.n > first.n)
    return `${first.node} acknowledges ${what} in #${first.n}, when the file system has no entry for it.`;
  const returned = row.cells.filter(([column]) => write.type === 'delete' || column === write.column);
  const stale = entries.filter(
    ({ entry }) =>
      returned.some(([, value]) => hasValue(value)(entry)) &&
      entries.some((it) => isSame(entry, it.entry) && it.by.n < stored.by.n),
  );
  const isMissed = stale.length > 0 || (write.type === 'put' && returned.length === 0);
  return isMissed ? lostOnTheWay(run, { write, what, stored, stale, answer: second }) : undefined;
}

export const wrongRow = (run: Run): string | undefined => strayValue(run) ?? missedWrite(run);

export function garbageLeft(run: Run): string | undefined {
  const request = requestsIn(run).find(({ id }) => mentions(run.because, id));
  const tables = outputs(run.handlers, 'created');
  const table = tables.findLast(({ file }) => run.because.includes(`, ${showName(file)} still`));
  const author = senderOf(run, table?.by);
  if (!request || !table || !author) return undefined;
  const { node, n } = request.by;
  const removal = sent(run.handlers, 'remove').find(({ file, by }) => file === table.file && by.n >= author.n);
  if (removal !== undefined)
    return `${node} answers before the \`remove\` that it sent in #${removal.by.n} has taken effect.`;
  const writes = `${author.node} writes that table in #${author.n}`;
  const hasLater = sent(run.handlers, 'create').some(
    ({ by, file }) => file !== table.file && by.n >= Math.max(n, author.n),
  );
  if (author.n >= n && !hasLater)
    return `${writes}, as the result of the compaction, which should have dropped that entry.`;
  const then = hasLater ? 'does not remove it' : 'neither writes another table nor removes that one';
  return `${writes}. For the compaction that is requested in #${n}, it ${then}.`;
}

export function longReplay(run: Run): string | undefined {
  const [read] = run.second ? received([run.second], 'read') : [];
  if (read === undefined) return undefined;
  const { file, from = 0 } = read.message;
  const manifest = manifestsIn(run).findLast(({ by }) => by.n < read.n);
  // A design with several logs has other ways to skip entries.
  if (manifest !== undefined && manifest.log !== file) return undefined;
  if (manifest !== undefined && manifest.redo > from)
    return (
      `${read.from} reads ${showName(file)} from entry ${from}, ` +
      `although the manifest of #${manifest.by.n} has the redo point ${manifest.redo}.`
    );
  const appends = entriesIn(run)
    .filter((it) => it.file === file)
    .slice(from)
    .map(({ by }) => by);
  const { memtableSize } = optionsOf(run);
  const generations = received(appends, 'append').map(({ message }) => message.generation);
  if (
    generations.length > memtableSize &&
    generations.every((it) => generations.filter((other) => other === it).length < memtableSize)
  )
    return (
      `From #${appends[0]?.n} on, ${new Set(generations).size} generations add to the log, and the redo point ` +
      'never passes their entries. None of them adds a whole memtable, but replayed entries fill it too.'
    );
  const last = senderOf(run, appends.at(-1));
  const answered = last ? received(bootUntil(run, last), 'reply').map((it) => senderOf(run, it)) : [];
  const { length } = appends.filter(
    (it) => senderOf(run, it)?.boot === last?.boot && it.from === last?.node && !answered.includes(it),
  );
  if (last && length > 2 * memtableSize)
    return (
      `By #${last.n}, ${last.node} has sent ${length} entries to the log for which it has no reply yet. ` +
      'A successor has to replay all of them.'
    );
  return undefined;
}

export function surplusTables(run: Run): string | undefined {
  const manifest = manifestsIn(run).at(-1);
  if (manifest === undefined) return undefined;
  const { tables, by } = manifest;
  if (tables.length > optionsOf(run).tablesMax)
    return `The last manifest (#${by.n}) names ${tables.length} tables, which is more than \`tablesMax\`.`;
  const gone = outputs(run.handlers, 'removed', 'renamed').map(({ file }) => file);
  const unused = entriesIn(run).find(({ file, isLog }) => !isLog && !tables.includes(file) && !gone.includes(file));
  return unused && `The last manifest (#${by.n}) does not name ${showName(unused.file)}, but that table still exists.`;
}

/** A table that is missing or exists already, unless the server that found this had got over it before the wait. */
function fileError(run: Run): string | undefined {
  const naming = (file: string) =>
    manifestsIn(run).findLast((it) => [...it.tables, ...(it.split?.tables ?? [])].includes(file));
  const since = run.wait?.since ?? 0;
  const replies = sent(run.handlers, 'reply');
  const last = replies.findLast(({ error, file, by, receiver }) => {
    if (error !== 'exists' && !(error === 'missing' && by.message?.type === 'read' && naming(file))) return false;
    return by.n > since || !outputs(run.handlers, 'ok', 'row').some((it) => it.by.node === receiver && it.by.n > by.n);
  });
  if (last === undefined) return undefined;
  // A table that could not be created is often missed later.
  const { error, file, receiver, by } = replies.find((it) => it.file === last.file && it.error === 'exists') ?? last;
  const change = outputs(run.handlers, 'created', 'appended', 'renamed', 'removed').findLast(
    (it) => (it.file === file || ('to' in it && it.to === file)) && it.by.n < by.n,
  );
  const history =
    change === undefined
      ? 'has not been created'
      : `was ${change.type === 'appended' ? 'written' : change.type} in #${change.by.n}`;
  const named = error === 'missing' ? `The manifest of #${naming(file)?.by.n} names that file, which` : 'That file';
  return (
    `${receiver}'s \`${by.message?.type}\` of ${showName(file)} fails with \`${error}\` in #${by.n}. ` +
    `${named} ${history}.`
  );
}

/** Follows the locks, and then the request, as far as they get. */
export function stalledTablet(run: Run): string | undefined {
  const error = fileError(run);
  if (error !== undefined) return error;
  const late = lately(run, run.wait?.since);
  const denials = received(late, 'denied').filter(({ message }) => message.generation > 0);
  const [denial] = repetition(denials, ({ message }) => message.generation);
  const renewals = sent(late, 'keepAlive').filter(({ generation }) => generation === denial?.message.generation);
  if (denial && renewals.some(({ by }) => by.n > denial.n))
    return (
      `${denial.node} keeps sending \`keepAlive\` for generation ${denial.message.generation}, ` +
      `although Chubby answers \`denied\` (#${denial.n}).`
    );
  const locks = new Set(sent(run.handlers, 'granted').map(({ lock }) => lock));
  if (locks.size === 0) return 'No `acquire` reaches Chubby.';
  const requests = requestsIn(run);
  const splits = requests.flatMap((it) => (it.type === 'split' ? it : []));
  const wanted = new Set(sent(late, 'acquire', 'keepAlive').map(({ lock }) => lock));
  const abandoned = [...locks].find((lock) => !wanted.has(lock));
  // A design may stop using a lock, as long as there is one for each tablet.
  if (abandoned !== undefined && wanted.size < (splits.length > 0 ? 2 : 1)) {
    const last = sent(run.handlers, 'acquire', 'keepAlive').findLast(({ lock }) => lock === abandoned);
    return `After #${last?.by.n}, no server asks for the lock ${showValue(abandoned)} or keeps it alive.`;
  }
  const request = requests.at(-1);
  const split = outputs(run.handlers, 'ok').find(({ id }) => splits.some((it) => it.id === id));
  const isUpper =
    request && 'row' in request && request.type !== 'split' && splits.some(({ row }) => request.row >= row);
  if (split && isUpper && locks.size === 1)
    return `The split is acknowledged in #${split.by.n}, but no server ever asks for a second lock.`;
  const extensions = sent(late, 'extended');
  const unkept = received(late, 'granted').filter(({ message }) => !extensions.some((it) => it.lock === message.lock));
  const [grant, next] = repetition(unkept, ({ message }) => message.lock);
  if (grant && next)
    return (
      `Chubby grants the lock ${showValue(grant.message.lock)} in #${senderOf(run, grant)?.n} ` +
      `and again in #${senderOf(run, next)?.n}, but no server keeps it alive.`
    );
  const holders = run.nodes.flatMap(({ node }) => unhelpfulHolder(run, late, node) ?? []);
  return holders.join(' ') || undefined;
}

/** A server that does not execute a request, although its lease is extended both before and after it. */
function unhelpfulHolder(run: Run, late: readonly Handler[], node: string): string | undefined {
  const extensions = received(late, 'extended').filter((it) => it.node === node);
  const [first, last] = [extensions[0], extensions.at(-1)];
  if (!first || !last || first.message.generation !== last.message.generation) return undefined;
  const asked = requestsIn(run).find(({ by }) => by.node === node && by.n > first.n && by.n < last.n);
  const answer = outputs(late, 'ok', 'row', 'refused').find(({ id }) => id === asked?.id);
  if (asked === undefined || (answer && answer.type !== 'refused')) return undefined;
  return (
    `${node} ${answer ? 'refuses' : 'never answers'} the ${asked.type} request of #${asked.by.n}, ` +
    `while it holds the lock ${showValue(first.message.lock)}.`
  );
}
