/** Findings about how entries travel by mail and by anti-entropy. */
import { eventOf, type NodeId, showName } from '#course';
import { compare, entriesOf, isSame, show, type Told } from '../entries.ts';
import { lostInRestart } from './copies.ts';
import {
  blamed,
  firstOf,
  type Handler,
  handlersAt,
  has,
  keyOf,
  optionsOf,
  ownSites,
  type Run,
  receivedIn,
  stalledTimer,
  storedIn,
  timersSet,
} from './runs.ts';

const sumOf = (status: Handler['after']): string | undefined => (status && 'sum' in status ? status.sum : undefined);
const isExchange = ({ type }: { readonly type: string }): boolean => type === 'checksum' || type === 'contents';

/** The entry that the site should have: the latest one for the key, among those that the violation names, if any. */
function wantedIn(run: Run): Told | undefined {
  const key = keyOf(run);
  const ids = run.nodes.map(({ node }) => node);
  const all = run.handlers.flatMap((it) => [...storedIn(it), ...receivedIn(it)]).filter((it) => it.key === key);
  const named = all.filter(({ stamp }) => run.because.includes(show(stamp)));
  return (named.length > 0 ? named : all).sort((a, b) => compare(b.stamp, a.stamp, ids))[0];
}

/** The entry has reached the site. */
function notKept(run: Run, node: NodeId, wanted: Told): string | undefined {
  const handlers = handlersAt(run, node);
  const entryIn = (it: Handler) => storedIn(it).findLast(({ key }) => key === wanted.key);
  const holds = handlers.findLast(entryIn);
  const own = holds && entryIn(holds);
  const last = handlers.at(-1);
  if (own && last && isSame(own.stamp, wanted.stamp)) return lostInRestart(run, wanted, last);
  const hint =
    own?.stamp.time === wanted.stamp.time
      ? ' The two times are equal, so the order of `nodes` decides.'
      : own?.value === null && wanted.value !== null
        ? ' A certificate wins only against an earlier stamp.'
        : '';
  const stored = handlers.find((it) => has(storedIn(it), wanted));
  if (stored && holds) return `${node} stores the latest entry in #${stored.n}, but replaces it in #${holds.n}.${hint}`;
  const arrival = handlers.findLast((it) => has(receivedIn(it), wanted) && !it.event.cut);
  return arrival && `The entry reaches ${node} in #${arrival.n}, but ${node} does not output \`stored\` for it.${hint}`;
}

export function entryNotKept(run: Run): string | undefined {
  const [node, wanted] = [blamed(run), wantedIn(run)];
  return node && wanted && notKept(run, node, wanted);
}

export function notMailed(run: Run): string | undefined {
  const [node, wanted] = [blamed(run), wantedIn(run)];
  const update = wanted && run.handlers.find((it) => it.request !== undefined && has(storedIn(it), wanted));
  if (!update || update.node === node) return undefined;
  const isMailed = run.handlers.some(({ sends }) =>
    sends.some(({ to, message }) => to === node && has(entriesOf(message), wanted)),
  );
  return isMailed ? undefined : `${update.node} makes the update in #${update.n}, but never mails it to ${node}.`;
}

/** Follows the exchanges between the site that lacks an entry and those that have it. */
export function notExchanged(run: Run): string | undefined {
  const [node, wanted] = [blamed(run), wantedIn(run)];
  if (node === undefined || wanted === undefined) return undefined;
  const stores = run.handlers.filter((it) => has(storedIn(it), wanted));
  const [origin] = stores;
  const hasArrived = handlersAt(run, node).some((it) => has(receivedIn(it), wanted) && !it.event.cut);
  if (origin === undefined || hasArrived || stores.some((it) => it.node === node)) return undefined;
  const stalled = firstOf([node, origin.node], (site) => stalledTimer(run, site));
  if (stalled !== undefined) return stalled;
  const holdsAt = (site: NodeId, n: number) => stores.some((it) => it.node === site && it.n <= n);
  const isBetween = (a: NodeId, b: NodeId, n: number) => (a === node && holdsAt(b, n)) || (b === node && holdsAt(a, n));
  const sends = run.handlers.flatMap((from) =>
    from.sends
      .filter((it) => isExchange(it.message) && isBetween(from.node, it.to, from.n))
      .map((it) => ({ ...it, from })),
  );
  if (sends.length === 0)
    return `From #${origin.n} on, no checksum or contents pass between ${node} and a site that has the entry.`;
  const toNode = sends.filter(({ to }) => to === node);
  const carrier = toNode.findLast(({ message }) => has(entriesOf(message), wanted))?.from;
  const contents = toNode.findLast(({ message, from }) => message.type === 'contents' && from.n > (carrier?.n ?? 0));
  if (carrier !== undefined) {
    // Without a later exchange, the entry may simply be on its way.
    if (!run.handlers.some((it) => it.n > carrier.n && it.from && isBetween(it.node, it.from, it.n))) return undefined;
    return `${carrier.node} sends ${node} the entry in #${carrier.n}, but it does not arrive, and is never sent again.`;
  }
  if (contents !== undefined)
    return `${contents.from.node} has the entry, but leaves it out of its contents for ${node} in #${contents.from.n}.`;
  const last = run.handlers.findLast(
    ({ event: { cause, cut }, node: site, message }) =>
      cause.kind === 'deliver' &&
      !cut &&
      message &&
      isExchange(message) &&
      isBetween(site, cause.from, eventOf(cause.sent)),
  );
  if (last?.message === undefined || last.sends.some(({ to }) => to === last.from)) return undefined;
  const { type } = last.message;
  if (last.message.type === 'contents' && !last.message.reply) return undefined;
  const what = type === 'checksum' ? 'a checksum' : 'contents with `reply: true`';
  return `In #${last.n}, ${last.node} receives ${what} from ${last.from}, whose copy differs, but sends nothing back.`;
}

/** The two sites that the violation says have one sum, each with the event at which it had it. */
function collidingIn(run: Run): readonly { readonly node: NodeId; readonly n: number }[] {
  const sites = ownSites(run);
  const pair = sites
    .flatMap((a) => sites.map((b) => [a, b] as const))
    .find(([a, b]) =>
      [' send the same', ' had different'].some((it) => ` ${run.because}`.includes(` ${a} and ${b}${it}`)),
    );
  if (pair === undefined) return [];
  if (run.wait !== undefined) return pair.map((node) => ({ node, n: Infinity }));
  const observed = run.events.filter((it) => it.kind === 'observe');
  const second = observed.findLast(({ node }) => node === pair[1]);
  const first = observed.find((it) => it.node === pair[0] && Object(it.status).sum === Object(second?.status).sum);
  return first && second ? [first, second] : [];
}

export function sumsCollide(run: Run): string | undefined {
  const sides = collidingIn(run).map(({ node, n }) => handlersAt(run, node).filter((it) => it.n < n));
  const [a, b] = sides.map((handlers) => new Map(handlers.flatMap(storedIn).map((it) => [it.key, it])));
  if (a === undefined || b === undefined) return undefined;
  const sums = new Set(run.handlers.flatMap(({ after }) => sumOf(after) ?? []));
  if (sums.size > 1 && [...sums].every(({ length }) => length <= 4))
    return 'No sum in this run has more than four characters, so sums collide by chance. Use about 64 bits.';
  const unchanged = sides
    .map((handlers) => handlers.findLast((it) => storedIn(it).length > 0))
    .find((it) => it && !it.event.cut && sumOf(it.after) !== undefined && sumOf(it.after) === sumOf(it.before));
  if (unchanged !== undefined)
    return `In #${unchanged.n}, ${unchanged.node} stores an entry, but the \`sum\` in its status stays the same.`;
  const [key, ...others] = [...new Set([...a.keys(), ...b.keys()])].filter((it) => {
    const [one, other] = [a.get(it), b.get(it)];
    return !one || !other || !isSame(one.stamp, other.stamp);
  });
  if (key === undefined) return undefined;
  if (others.length > 0)
    return (
      `The copies differ in ${others.length + 1} keys, and the sum hides that. It must cover the key and the whole ` +
      'stamp of every entry. Sort the entries and hash them as one string, so that equal changes cannot cancel.'
    );
  const [one, other] = [a.get(key), b.get(key)];
  const isTie = one?.stamp.time === other?.stamp.time && one?.value === other?.value;
  const part = `${isTie ? 'the site in the stamp of' : 'the entry for'} ${showName(key)}`;
  return `The copies differ only in ${part}. The checksum leaves that out, or is not recomputed.`;
}

export function needlessContents({ first: cycle, handlers }: Run): string | undefined {
  const sender = handlers.find(
    (it) => cycle && it.n >= cycle.n && it.sends.some((to) => to.message.type === 'contents'),
  );
  if (sender === undefined) return undefined;
  const { node, n, message, after } = sender;
  if (message === undefined) return `In #${n}, ${node} sends its contents without comparing sums first.`;
  if (message.type !== 'checksum' || sumOf(after) === undefined) return undefined;
  return message.sum === sumOf(after)
    ? `In #${n}, ${node} receives a sum that is equal to its own, but sends its contents anyway.`
    : `In #${n}, ${node} receives a different sum. A sum must depend only on the entries, in any order.`;
}

export function wrongDirection({ second: stores, wait, handlers }: Run): string | undefined {
  const cause = stores?.event.cause;
  if (wait !== undefined || cause?.kind !== 'deliver') return undefined;
  const sender = handlers.find(({ n }) => n === eventOf(cause.sent));
  if (sender?.message?.type !== 'contents' || !sender.message.reply) return undefined;
  return `In #${sender.n}, ${sender.from} asks for entries in return (\`reply\`), which is only for push-pull.`;
}

export function exchangesStop(run: Run): string | undefined {
  const node = run.wait?.nodes[0];
  return node !== undefined && run.because.includes('has not started an exchange')
    ? stalledTimer(run, node)
    : undefined;
}

export function cyclesTooShort(run: Run): string | undefined {
  const { second: starts } = run;
  const { period = 0 } = optionsOf(run);
  if (starts?.timer === undefined || run.wait !== undefined) return undefined;
  const timer = timersSet(starts).find(({ name, ms }) => name === starts.timer && ms < period);
  return timer && `In #${starts.n}, ${starts.node} sets its timer for ${timer.ms} ms, but \`period\` is ${period}.`;
}
