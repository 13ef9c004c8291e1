/** Findings about one site's copy: its stamps, and how it stores its entries. */

import { showName, showValue } from '#course';
import { isSame, type KeyAt, named, show, type Told } from '../rules/entries.ts';
import { type Handler, has, type Run, receivedIn, restartSince, storedIn } from './run.ts';

/** A number in storage that followed the time of an entry back from `greatest`, and stayed below it. */
function timeGoesBack(earlier: readonly Handler[], greatest: number): string | undefined {
  const numbers = earlier.flatMap((handler) =>
    handler.writes.flatMap(({ op }) =>
      op.kind === 'set' && typeof op.value === 'number' ? { handler, key: op.key, value: op.value } : [],
    ),
  );
  const high = numbers.findLast(({ value }) => value === greatest);
  const low = high && numbers.slice(numbers.indexOf(high) + 1).find(({ key }) => key === high.key);
  if (low === undefined || low.value >= greatest) return undefined;
  const { node, n } = low.handler;
  return (
    `In #${n}, ${node} lowers ${showValue(low.key)} in its storage from ${greatest} to ${low.value}. After a ` +
    'restart, it should continue from the greatest time that it has ever stored, not from the last one.'
  );
}

/** The violation's last handler gives an update a time that is no later than one stored for that key. */
export function stampTooEarly(run: Run): string | undefined {
  const { second: update } = run;
  if (update?.request?.type !== 'update' && update?.request?.type !== 'delete') return undefined;
  const { node, n } = update;
  const { key } = update.request;
  const time = update.outputs.find(({ stamp }) => stamp?.site === node)?.stamp?.time;
  const earlier = run.handlersOf(node).filter((it) => it.n < n);
  const [top] = earlier
    .flatMap((handler) => storedIn(handler).map((entry) => ({ handler, entry })))
    .filter(({ entry }) => entry.key === key)
    .sort((a, b) => b.entry.stamp.time - a.entry.stamp.time);
  if (top === undefined || time === undefined || time > top.entry.stamp.time) return undefined;
  const { handler, entry } = top;
  const facts =
    `${node} stores an entry for ${showName(key)} with the time ${entry.stamp.time} in #${handler.n}, but issues ` +
    `the time ${time} in #${n}.`;
  const restart = restartSince(run, handler, update, (it) => has([it], entry));
  if (restart === undefined) {
    const whose = entry.stamp.site === node ? '' : ', whichever site issued it';
    const gone = entry.value === null ? ', even if the certificate has since been discarded' : '';
    return `${facts} A new time must be later than the stored one${whose}${gone}.`;
  }
  const isDiscarded = earlier.some((it) => it.n > handler.n && it.writes.some(({ op }) => op.kind === 'delete'));
  const advice =
    entry.value === null && isDiscarded
      ? 'That time belonged to a certificate, so it must be stored separately before the certificate is discarded.'
      : 'It should continue from the greatest time that it has ever stored, whichever site issued it.';
  return timeGoesBack(earlier, entry.stamp.time) ?? `${facts} In between, it restarts in #${restart}. ${advice}`;
}

/** Whether the violation's last handler takes the entry from a message, and is in the same boot as its first. */
export function takesFromMessage({ first, second }: Run, entry: Told): boolean {
  if (!first || !second || first.node !== second.node || first.boot !== second.boot) return false;
  return storedIn(second).some((it) => it.key === entry.key && has(receivedIn(second), it));
}

export function olderEntryWins(run: Run, entry: Told): string | undefined {
  const { second } = run;
  if (second === undefined || !takesFromMessage(run, entry)) return undefined;
  return (
    `${second.node} stores the older entry from the ${second.message?.type} in #${second.n}. Look at how that ` +
    'handler compares stamps.'
  );
}

/** The site no longer has this entry after a restart. `end`: the handler that shows it. */
export function lostInRestart(run: Run, entry: Told, end: Handler): string | undefined {
  const handlers = run.handlersOf(end.node).filter(({ n }) => n <= end.n);
  const stores = handlers.find((it) => has(storedIn(it), entry));
  // An output at a start is about what an earlier handler wrote.
  if (stores === undefined || stores.boot === end.boot || stores.isBoot) return undefined;
  const { node, n, writes, event } = stores;
  if (writes.length === 0)
    return event.cut?.lost
      ? `In #${n}, ${node} outputs \`stored\`, and crashes before it has written the entry. Write first.`
      : `In #${n}, ${node} outputs \`stored\`, but writes nothing to its storage.`;
  const write = writes.findLast(({ op }) => contains(op, entry));
  if (write?.lazy) return `In #${n}, ${node} writes the entry lazily, so a crash can lose it.`;
  if (write?.op.kind !== 'set') return undefined;
  const { key } = write.op;
  const storageKey = `the storage key ${showValue(key)}`;
  const restart = run.bootUpTo(end)[0]?.n ?? end.n;
  const changeIn = (it: Handler) => it.writes.findLast(({ op }) => 'key' in op && op.key === key);
  const last = handlers.findLast((it) => it.n <= restart && changeIn(it)) ?? stores;
  const { op, lazy } = changeIn(last) ?? write;
  const written = `In #${n}, ${node} writes the entry under ${storageKey}`;
  if (op.kind === 'delete') return `${written}, but it deletes that storage key in #${last.n}.`;
  if (lazy) return undefined;
  // A crash may have cut off the output of a later entry for the same key, which is no loss.
  const concernsKey = (it: Handler) => {
    const keys = it.request && 'key' in it.request ? [it.request.key] : receivedIn(it).map((told) => told.key);
    return keys.includes(entry.key) || contains((changeIn(it) ?? write).op, entry);
  };
  if (concernsKey(last))
    return `${node} writes ${storageKey} in #${last.n}. Look at how it reads that back when it restarts in #${restart}.`;
  const changes = handlers.filter((it) => it.n >= n && it.n <= restart && changeIn(it));
  const kept = changes.findLast(concernsKey) ?? stores;
  const next = changes.find((it) => it.n > kept.n) ?? last;
  return (
    `In #${kept.n}, which concerns ${showName(entry.key)}, ${node} writes ${storageKey}. It overwrites that in ` +
    `#${next.n}, which does not concern ${showName(entry.key)}.`
  );
}

/** The layout of the storage is up to the program, so this looks only for the entry's value and time. */
function contains(op: Handler['writes'][number]['op'], { value, stamp }: Told): boolean {
  const json = JSON.stringify(op);
  return json.includes(`${stamp.time}`) && (value === null || json.includes(JSON.stringify(value).slice(1, -1)));
}

export function rolledBackByRestart(run: Run, { key }: KeyAt): string | undefined {
  const { first, second } = run;
  if (first === undefined || second === undefined) return undefined;
  const entry = run
    .handlersOf(second.node)
    .flatMap((it) => (it.n <= first.n ? storedIn(it) : []))
    .findLast((it) => it.key === key);
  // After a message, the site may also have compared the stamps wrongly.
  return entry && second.request?.type === 'get' ? lostInRestart(run, entry, second) : undefined;
}

export function entryAltered(run: Run, wrong: Told): string | undefined {
  const { second: handler } = run;
  if (handler === undefined) return undefined;
  const { node, n } = handler;
  const arrived = receivedIn(handler).find(({ key }) => key === wrong.key);
  if (arrived && has(storedIn(handler), wrong)) {
    if (arrived.value === wrong.value && !isSame(arrived.stamp, wrong.stamp))
      return `In #${n}, ${node} receives the stamp ${show(arrived.stamp)} and changes it. An entry keeps its stamp.`;
    if (arrived.value !== wrong.value && isSame(arrived.stamp, wrong.stamp))
      return `In #${n}, ${node} receives ${named(arrived)} with this stamp, but stores another value.`;
  }
  const otherValuesIn = (it: Handler) => storedIn(it).filter(({ value }) => value !== wrong.value);
  const original = run.handlersOf(node).find((it) => it.n < n && has(otherValuesIn(it), wrong));
  if (original === undefined) return undefined;
  const boot = restartSince(run, original, handler, (it) => has([it], wrong) && it.value !== wrong.value);
  const restart = boot === undefined ? '' : ` It has restarted since, in #${boot}.`;
  return `In #${original.n}, ${node} stored another value of ${showName(wrong.key)} with this stamp.${restart}`;
}
