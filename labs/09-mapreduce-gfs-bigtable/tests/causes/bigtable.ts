/** What a failing run of parts C and D shows about its cause. */
import { type FailingRun, mentions, type RanHandler, showName } from '#course';
import type { Entry, Manifest, TabletOptions, TabletRequest } from '../../messages.ts';
import type { TabletTypes } from '../rules/protocols.ts';
import { answeredCall, bootUntil, lately, outputs, received, senderOf, sent } from './run.ts';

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

/** Chubby's grant of the lock that a server was using in this handler. */
function grantAt(run: Run, handler: Handler) {
  const generation = sent(bootUntil(run, handler), 'keepAlive', 'fence', 'append', 'create').at(-1)?.generation;
  const grants = sent(run.handlers, 'granted').filter(
    ({ receiver, by }) => receiver === handler.node && by.n < handler.n,
  );
  return grants.find((it) => it.generation === generation) ?? grants.at(-1);
}

export function earlyAcknowledgement(run: Run): string | undefined {
  const { second, handlers, because } = run;
  const put = requestsIn(run).find(({ id }) => mentions(because, `put ${showName(id)},`));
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
      const name = showName(value);
      if (put.row !== get.row || put.column !== column)
        return (
          `${name} was put in column ${showName(put.column)} of row ${showName(put.row)} (#${put.by.n}), ` +
          'which is another cell.'
        );
      const stored = entriesIn(run).find(({ entry }) => hasValue(value)(entry))?.by.n ?? Infinity;
      const refusal = outputs(run.handlers, 'refused').find((it) => it.id === put.id)?.by;
      if (refusal !== undefined && stored < Infinity)
        return (
          `${refusal.node} refuses the put of ${name} in #${refusal.n}, although it is stored in #${stored}. ` +
          'A write that may be in the log cannot be refused.'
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
  if (request.row >= manifest.split.row !== (lock === grantAt(run, parent)?.lock)) return undefined;
  return (
    `${request.by.node} has the tablet ${showName(lock)}, but accepts a ${request.type} for row ` +
    `${showName(request.row)} in #${request.by.n}. ` +
    `The split at ${showName(manifest.split.row)} (#${manifest.by.n}) left that row to the other tablet.`
  );
}

/** A server that answers a get in an earlier generation of its lock than the one in which `other` ran. */
function formerHolder(run: Run, answer: Handler, other: Handler): string | undefined {
  const [own, next] = [grantAt(run, answer), grantAt(run, other)];
  if (!own || own.lock !== next?.lock || next.generation <= own.generation) return undefined;
  return (
    `${answer.node} answers the get in #${answer.n} in generation ${own.generation}, whose lease had ended: ` +
    `Chubby gave the lock to ${next.receiver} in #${next.by.n}.`
  );
}

/** The manifest, or the split, that leaves an entry behind. `hidden`: the values that it should hide. */
function leftBehind(run: Run, stored: Stored, hidden: readonly Stored[], what: string, isOtherTablet: boolean) {
  const { entry, file, by } = stored;
  const entries = entriesIn(run);
  const place = entries.filter((it) => it.file === file).findIndex((it) => it.entry === entry);
  const isCovered = (tables: readonly string[]) => {
    const inTables = entries.filter((it) => tables.includes(it.file) && it.entry.row === entry.row);
    // A deletion may go once there is nothing left for it to hide.
    if (entry.type === 'delete' && !hidden.some((it) => tables.includes(it.file))) return true;
    return inTables.some(
      (it) => it.entry.seq === entry.seq || (it.entry.type === 'delete' && it.entry.seq > entry.seq),
    );
  };
  const manifests = manifestsIn(run);
  const dropping = manifests.find(
    (it) =>
      it.log === file && it.redo > place && it.by.n > by.n && !isCovered(it.tables) && !(isOtherTablet && it.split),
  );
  const reply = received(run.handlers, 'reply').find((it) => senderOf(run, it) === by);
  if (dropping !== undefined) {
    const author = senderOf(run, dropping.by);
    const isInFlight =
      author?.node === by.from && (reply?.n ?? Infinity) > (author?.n ?? 0) && author?.boot === senderOf(run, by)?.boot;
    return (
      `No table in the manifest of #${dropping.by.n} has ${what}, which was logged in #${by.n}, ` +
      "before that manifest's redo point." +
      (isInFlight ? ' The write was still in flight when the manifest was sent.' : '')
    );
  }
  const splitting = manifests.find(({ split }) => split !== undefined);
  if (!isOtherTablet || !splitting?.split || isCovered(splitting.split.tables)) return undefined;
  const { tables } = splitting.split;
  const clash = sent(run.handlers, 'reply').findLast((it) => it.error === 'exists' && tables.includes(it.file));
  const split = requestsIn(run).findLast(
    (it) => it.type === 'split' && it.by.n <= (senderOf(run, splitting.by)?.n ?? 0),
  );
  const overlaps = split && (reply?.n ?? Infinity) > split.by.n;
  const note = clash
    ? ` The \`create\` of ${showName(clash.file)} failed with \`exists\` in #${clash.by.n}.`
    : overlaps
      ? ` That write was not complete when the split was asked for in #${split.by.n}.`
      : '';
  return `The split of #${splitting.by.n} hands over no table with ${what}, which was logged in #${by.n}.${note}`;
}

/** Follows a write that a later get does not reflect, from the log to the server that answers the get. */
function missedWrite(run: Run): string | undefined {
  const { first, second, handlers } = run;
  const requests = requestsIn(run);
  const row = second && outputs([second], 'row').at(-1);
  const get = requests.find(({ id }) => id === row?.id);
  if (!first || !row || get?.type !== 'get') return undefined;
  const acknowledged = outputs([first], 'ok').map(({ id }) => id);
  const write = requests.findLast((it) => acknowledged.includes(it.id) && 'row' in it && it.row === get.row);
  if ((write?.type !== 'put' && write?.type !== 'delete') || first.n > get.by.n)
    return wrongHalf(run, get) ?? formerHolder(run, row.by, first);
  const misplaced = wrongHalf(run, write) ?? wrongHalf(run, get) ?? formerHolder(run, row.by, first);
  if (misplaced !== undefined) return misplaced;

  const what = `the ${write.type} ${showName(write.id)}`;
  const entries = entriesIn(run).filter(({ entry }) => entry.row === get.row);
  const stored = entries.find(({ entry, by }) =>
    write.type === 'put'
      ? hasValue(write.value)(entry)
      : entry.type === 'delete' && by.n > write.by.n && by.from === write.by.node,
  );
  if (stored === undefined || stored.by.n > first.n)
    return `${first.node} acknowledges ${what} in #${first.n}, when the file system has no entry for it.`;
  const { entry, file, by } = stored;
  const returned = row.cells.filter(([column]) => write.type === 'delete' || column === write.column);
  const hidden = entries.filter((it) => returned.some(([, value]) => hasValue(value)(it.entry)));
  const older = hidden.find((it) => it.by.n < by.n && it.entry.seq >= entry.seq && it.entry.seq > 0);
  if (older !== undefined)
    return (
      `${first.node} gives ${what} the sequence number ${entry.seq} (#${by.n}), ` +
      `although the earlier put of that value has ${older.entry.seq} (#${older.by.n}).`
    );

  const [writer, reader] = [grantAt(run, write.by), grantAt(run, get.by)];
  if (!writer || !reader) return undefined;
  const own = bootUntil(run, row.by).filter(({ n }) => n > reader.by.n);
  const replies = received(own, 'reply');
  const isSame = (it: Entry) => it.row === entry.row && it.seq === entry.seq && it.type === entry.type;
  const load = replies.find(({ message }) => carries(message.records, isSame));
  const isUnread = writer.generation !== reader.generation && load === undefined;
  const read = received(handlers, 'read').findLast(
    (it) => it.from === row.by.node && it.message.file === file && it.n > reader.by.n,
  );
  if (isUnread && read && read.n < by.n && writer.lock === reader.lock)
    return (
      `${read.from} reads ${showName(file)} in #${read.n}, ` +
      `and no fence keeps ${first.node} from adding ${what} to it in #${by.n}.`
    );
  const dropped = leftBehind(run, stored, hidden, what, writer.lock !== reader.lock);
  if (dropped !== undefined) return dropped;
  if (!isUnread)
    return (
      `${row.by.node} has had the entry for ${what} since #${(load ?? write.by).n}, ` +
      'so look at how it keeps entries, and merges them for a get.'
    );
  // A standby may follow the log before it gets the lock.
  if (received(bootUntil(run, row.by), 'reply').some(({ message }) => carries(message.records, isSame)))
    return undefined;
  const source = replies.find(({ message }) => returned.some(([, value]) => carries(message.records, hasValue(value))));
  return (
    `Nothing that ${row.by.node} reads after its grant in #${reader.by.n} has ${what}, which was stored in #${by.n}.` +
    (source === undefined ? '' : ` It gets the old value from ${showName(source.message.file)} in #${source.n}.`)
  );
}

export const wrongRow = (run: Run): string | undefined => strayValue(run) ?? missedWrite(run);

export function garbageLeft(run: Run): string | undefined {
  const request = requestsIn(run).findLast(({ type }) => type === 'compact');
  const tables = outputs(run.handlers, 'created');
  const table = tables.findLast(({ file }) => run.because.includes(`, ${showName(file)} still`));
  if (!request || !table) return undefined;
  const { node, n } = request.by;
  const name = showName(table.file);
  const isNew = ({ by }: typeof table) => (senderOf(run, by)?.n ?? 0) >= n;
  if (isNew(table))
    return (
      `${name} is written after the request, in #${table.by.n}, ` +
      'so the compaction does not drop everything that it should.'
    );
  const removal = sent(run.handlers, 'remove').find(({ file }) => file === table.file);
  if (removal !== undefined)
    return `${node} answers before the \`remove\` that it sent in #${removal.by.n} has taken effect.`;
  const writes = tables.some(isNew) ? 'does not remove it' : 'neither writes a table nor removes this one';
  return `${name} is an old table, from #${table.by.n}. After the request in #${n}, ${node} ${writes}.`;
}

export function longReplay(run: Run): string | undefined {
  const [read] = run.second ? received([run.second], 'read') : [];
  if (read === undefined) return undefined;
  const { file, from = 0 } = read.message;
  const manifest = manifestsIn(run).findLast(({ log }) => log === file);
  if (manifest !== undefined && manifest.redo > from)
    return (
      `${read.from} reads ${showName(file)} from entry ${from}, ` +
      `although the manifest of #${manifest.by.n} has the redo point ${manifest.redo}.`
    );
  const appends = entriesIn(run)
    .filter((it) => it.file === file)
    .slice(from)
    .map(({ by }) => by);
  const generations = new Set(received(appends, 'append').map(({ message }) => message.generation)).size;
  if (generations > 2)
    return (
      `${generations} generations have added to the log since #${appends[0]?.n}, ` +
      'and none has moved the redo point past that entry. A recovery can fill the memtable too.'
    );
  const last = senderOf(run, appends.at(-1));
  const answered = last ? received(bootUntil(run, last), 'reply').map((it) => senderOf(run, it)) : [];
  const { length } = appends.filter(
    (it) => senderOf(run, it)?.boot === last?.boot && it.from === last?.node && !answered.includes(it),
  );
  if (last && length > 2 * optionsOf(run).memtableSize)
    return `By #${last.n}, ${last.node} has ${length} writes in flight, and a successor has to replay all of them.`;
  return undefined;
}

export function surplusTables(run: Run): string | undefined {
  const manifest = manifestsIn(run).at(-1);
  if (manifest === undefined) return undefined;
  const { tables, by } = manifest;
  if (tables.length > optionsOf(run).tablesMax)
    return `The last manifest (#${by.n}) names ${tables.length} tables, so too few are merged.`;
  const gone = outputs(run.handlers, 'removed', 'renamed').map(({ file }) => file);
  const unused = entriesIn(run).find(({ file, isLog }) => !isLog && !tables.includes(file) && !gone.includes(file));
  return (
    unused && `The last manifest (#${by.n}) does not name ${showName(unused.file)}, but that table is never removed.`
  );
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
  const change = outputs(run.handlers, 'created', 'appended', 'removed').findLast(
    (it) => it.file === file && it.by.n < by.n,
  );
  const history =
    change === undefined
      ? 'has not been created'
      : `was ${change.type === 'appended' ? 'written' : change.type} in #${change.by.n}`;
  const named = error === 'missing' ? `A manifest names that table (#${naming(file)?.by.n}), but it` : 'That file';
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
  const [denial, again] = received(late, 'denied').filter(({ message }) => message.generation > 0);
  if (denial && again?.message.generation === denial.message.generation)
    return (
      `${denial.node} keeps sending \`keepAlive\` for generation ${denial.message.generation}, ` +
      `although Chubby answers \`denied\` (#${denial.n}).`
    );
  const grants = sent(run.handlers, 'granted');
  if (grants.length === 0) return 'No `acquire` reaches Chubby.';
  const held = sent(late, 'granted', 'extended');
  const locks = [...new Set(grants.map(({ lock }) => lock))];
  const free = locks.find((lock) => !held.some((it) => it.lock === lock));
  if (free !== undefined) {
    const last = sent(run.handlers, 'acquire', 'keepAlive').findLast(({ lock }) => lock === free);
    return `After #${last?.by.n}, no server asks for the lock ${showName(free)} or keeps it alive.`;
  }
  const request = requestsIn(run).at(-1);
  const splits = requestsIn(run).flatMap((it) => (it.type === 'split' ? it : []));
  const split = outputs(run.handlers, 'ok').find(({ id }) => splits.some((it) => it.id === id));
  const isUpper =
    request && 'row' in request && request.type !== 'split' && splits.some(({ row }) => request.row >= row);
  if (split && isUpper && locks.length === 1)
    return `The split is acknowledged in #${split.by.n}, but no server ever asks for a second lock.`;
  const [grant, next] = received(late, 'granted').filter(
    (it) => !held.some((h) => h.type === 'extended' && h.lock === it.message.lock),
  );
  if (grant && next)
    return (
      `Chubby grants the lock ${showName(grant.message.lock)} again and again (#${grant.n}, #${next.n}), ` +
      'but no server keeps it alive.'
    );
  const holders = [...new Map(held.map(({ receiver, lock }) => [receiver, lock]))].flatMap(([node, lock]) => {
    const asked = requestsIn(run).find(({ by }) => by.node === node && late.includes(by));
    const answer = outputs(late, 'ok', 'row', 'refused').find(({ id }) => id === asked?.id);
    if (asked === undefined || (answer && answer.type !== 'refused')) return [];
    return (
      `${node} holds the lock ${showName(lock)}, but ${answer ? 'refuses' : 'never answers'} the ${asked.type} ` +
      `of #${asked.by.n}.`
    );
  });
  return holders.join(' ') || undefined;
}
