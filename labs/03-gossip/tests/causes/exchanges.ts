/** Findings about how entries travel by mail and by anti-entropy. */

import { eventOf, firstOf, type NodeId, showName } from '#course';
import { compare, entriesOf, entryOf, isSame, show, type Told } from '../rules/entries.ts';
import { shortfallAt } from './certificates.ts';
import { lostInRestart } from './database.ts';
import {
  type Handler,
  has,
  isWaiting,
  keyIn,
  optionsOf,
  type Run,
  receivedIn,
  restartSince,
  siteIn,
  stalledTimer,
  storedIn,
} from './run.ts';

const sumOf = (status: Handler['after']): string | undefined => (status && 'sum' in status ? status.sum : undefined);
const isExchange = ({ type }: { readonly type: string }): boolean => type === 'checksum' || type === 'contents';

/** The entry that the site should have: the one whose stamp the violation gives, or else the latest one for the key. */
function wantedIn(run: Run): Told | undefined {
  const { value, stamp } = entryOf(run.violation);
  const key = keyIn(run);
  const ids = run.nodes.map(({ node }) => node);
  return run.handlers
    .flatMap((it) => [...storedIn(it), ...receivedIn(it)])
    .filter((it) => it.key === key && (!stamp || (isSame(it.stamp, stamp) && it.value === value)))
    .sort((a, b) => compare(b.stamp, a.stamp, ids))[0];
}

/** A reminder of why the wanted entry wins against the site's own, where that is easy to get wrong. */
function whyItWins(wanted: Told, own: Told | undefined): string {
  if (own?.stamp.time === wanted.stamp.time) return ' The two times are equal, so the order of `nodes` must decide.';
  return own?.value === null && wanted.value !== null ? ' A certificate wins only against an earlier stamp.' : '';
}

/** The entry has reached the site. */
function notKept(run: Run, node: NodeId, wanted: Told): string | undefined {
  const handlers = run.handlersOf(node);
  const entryIn = (it: Handler | undefined) => it && storedIn(it).findLast(({ key }) => key === wanted.key);
  const entry = `entry for ${showName(wanted.key)} with stamp ${show(wanted.stamp)}`;
  const stores = handlers.findLast((it) => has(storedIn(it), wanted));
  if (stores === undefined) {
    const arrival = handlers.findLast((it) => has(receivedIn(it), wanted) && !it.event.cut);
    if (arrival === undefined) return undefined;
    const own = entryIn(handlers.findLast((it) => it.n <= arrival.n && entryIn(it)));
    const facts = `The ${entry} reaches ${node} in #${arrival.n}, but ${node} does not output \`stored\` for it.`;
    return facts + whyItWins(wanted, own);
  }
  const replaces = handlers.find((it) => {
    const own = entryIn(it);
    return it.n >= stores.n && own !== undefined && !isSame(own.stamp, wanted.stamp);
  });
  if (replaces === undefined) return lostInRestart(run, wanted, handlers.at(-1) ?? stores);
  const boot = restartSince(run, stores, replaces, (it) => has([it], wanted));
  const restart = boot === undefined ? '' : `, after its restart in #${boot}`;
  const facts = `${node} stores the ${entry} in #${stores.n}, but replaces it in #${replaces.n}${restart}.`;
  return facts + whyItWins(wanted, entryIn(replaces));
}

export function entryNotKept(run: Run): string | undefined {
  const node = siteIn(run);
  const wanted = wantedIn(run);
  return node && wanted && notKept(run, node, wanted);
}

export function notMailed(run: Run): string | undefined {
  const node = siteIn(run);
  const wanted = wantedIn(run);
  const update = wanted && run.handlers.find((it) => it.request !== undefined && has(storedIn(it), wanted));
  if (!update || update.node === node) return undefined;
  const isMailed = run.handlers.some(({ sends }) =>
    sends.some(({ to, message }) => to === node && has(entriesOf(message), wanted)),
  );
  return isMailed ? undefined : `${update.node} makes the update in #${update.n}, but never mails it to ${node}.`;
}

/** Follows the exchanges between the site that lacks an entry and those that have it. */
export function notExchanged(run: Run): string | undefined {
  const node = siteIn(run);
  const wanted = wantedIn(run);
  if (node === undefined || wanted === undefined) return undefined;
  const stores = run.handlers.filter((it) => has(storedIn(it), wanted));
  const [origin] = stores;
  const hasArrived = run.handlersOf(node).some((it) => has(receivedIn(it), wanted) && !it.event.cut);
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
    return `From #${origin.n} on, no checksum or contents are sent between ${node} and a site with the entry.`;
  const toNode = sends.filter(({ to }) => to === node);
  const carrier = toNode.findLast(({ message }) => has(entriesOf(message), wanted))?.from;
  if (carrier !== undefined) {
    // Without a later exchange, the entry may simply be on its way.
    if (!run.handlers.some((it) => it.n > carrier.n && it.from && isBetween(it.node, it.from, it.n))) return undefined;
    return (
      `${carrier.node} sends ${node} the entry in #${carrier.n}, but ${node} never gets to merge that message, and ` +
      'no later exchange sends the entry again.'
    );
  }
  // The first, because a certificate may rightly be left out of later ones.
  const sender = toNode.find(({ message }) => message.type === 'contents')?.from;
  // Only an active certificate may be sent, so the mistake may be that it is not active.
  const shortfall = sender && wanted.value === null ? shortfallAt(run, sender.node, wanted.key) : undefined;
  if (shortfall !== undefined) return shortfall;
  if (sender !== undefined)
    return (
      `${sender.node} stores the entry in #${stores.find((it) => it.node === sender.node)?.n}, but leaves it out of ` +
      `the contents that it sends ${node} in #${sender.n}, and of any later ones.`
    );
  const last = run.handlers.findLast(
    ({ event: { cause, cut }, node: site, message }) =>
      cause.kind === 'deliver' &&
      !cut &&
      message &&
      isExchange(message) &&
      isBetween(site, cause.from, eventOf(cause.sent)),
  );
  if (last?.message === undefined || last.sends.some(({ to }) => to === last.from)) return undefined;
  const { message } = last;
  if (message.type === 'contents' && !message.reply) return undefined;
  // In push, it is not up to the site that lacks the entry to go on.
  if (message.type === 'checksum' && message.reply && last.node === node) return undefined;
  // If the other site has lost the entry in a restart, the two copies may well be equal.
  const atHolder = last.node === node ? run.senderOf(last) : last;
  const stored = stores.find((it) => it.node === atHolder?.node);
  if (stored && atHolder && restartSince(run, stored, atHolder, (it) => has([it], wanted)) !== undefined)
    return undefined;
  const what = message.type === 'checksum' ? 'a checksum' : 'contents with `reply: true`';
  const facts = `In #${last.n}, ${last.node} receives ${what} from ${last.from}, whose copy differs`;
  const hint = message.type === 'checksum' ? collisionHint(message, last) : '';
  return `${facts}, but sends nothing back.${hint}`;
}

/** Empty if the message has no parts and the receiver's status shows a different sum. No status shows parts. */
function collisionHint({ sum, parts }: { readonly sum: string; readonly parts?: object }, receiver: Handler): string {
  const own = sumOf(receiver.after);
  if (parts === undefined && own !== undefined && own !== sum) return '';
  return ' If the sums matched, check that they are up to date, cover whole entries and do not collide easily.';
}

/** Two copies that have one sum. */
export interface Collision {
  readonly node: NodeId;
  readonly other: NodeId;
  /** The numbers of the events at which `node` and `other` had them. Default: the end of the run. */
  readonly observed?: readonly [number, number];
}

export function sumsCollide(run: Run, { node, other, observed }: Collision): string | undefined {
  const sides = [node, other].map((site, i) => run.handlersOf(site).filter(({ n }) => n < (observed?.[i] ?? Infinity)));
  const [a, b] = sides.map((handlers) => new Map(handlers.flatMap(storedIn).map((it) => [it.key, it])));
  if (a === undefined || b === undefined) return undefined;
  const sums = new Set(run.handlers.flatMap(({ after }) => sumOf(after) ?? []));
  if (sums.size > 1 && [...sums].every(({ length }) => length <= 4))
    return 'No sum in this run has more than four characters, which is too few. Use a hash of about 64 bits.';
  const unchanged = sides
    .map((handlers) => handlers.findLast((it) => storedIn(it).length > 0))
    .find((it) => it && !it.event.cut && sumOf(it.after) !== undefined && sumOf(it.after) === sumOf(it.before));
  if (unchanged !== undefined)
    return `In #${unchanged.n}, ${unchanged.node} stores an entry, but the \`sum\` in its status stays the same.`;
  const [key, ...others] = [...new Set([...a.keys(), ...b.keys()])].filter((it) => {
    const one = a.get(it);
    const two = b.get(it);
    // No output shows whether a certificate is still in the sum.
    if (![one, two].some((entry) => typeof entry?.value === 'string')) return false;
    return !one || !two || !isSame(one.stamp, two.stamp);
  });
  if (key === undefined) return undefined;
  if (others.length > 0)
    return (
      `The items differ for ${others.length + 1} keys, and the sum hides that. It must cover the key and the whole ` +
      'stamp of every entry. If it combines a hash for each entry, check that equal changes cannot cancel.'
    );
  const one = a.get(key);
  const two = b.get(key);
  const isTie = one?.stamp.time === two?.stamp.time && one?.value === two?.value;
  const part = `${isTie ? 'the site in the stamp of' : 'the entry for'} ${showName(key)}`;
  return `The items differ only in ${part}. The checksum leaves out what differs there, or is not recomputed.`;
}

export function needlessContents({ first: cycle, handlers }: Run): string | undefined {
  const sender = handlers.find(
    (it) => cycle && it.n >= cycle.n && it.sends.some((to) => to.message.type === 'contents'),
  );
  if (sender === undefined) return undefined;
  const { node, n, message, after } = sender;
  if (message === undefined) return `In #${n}, ${node} sends its contents without comparing sums first.`;
  if (message.type !== 'checksum' || message.parts !== undefined || sumOf(after) === undefined) return undefined;
  return message.sum === sumOf(after)
    ? `In #${n}, ${node} receives a sum that is equal to its own, but sends its contents anyway.`
    : `In #${n}, ${node} receives a sum that differs from its own. A sum must depend only on the entries, ` +
        'not on their order.';
}

export function wrongDirection(run: Run): string | undefined {
  const sender = isWaiting(run) ? undefined : run.senderOf(run.second);
  if (sender?.message?.type !== 'contents' || !sender.message.reply) return undefined;
  return (
    `In #${sender.n}, ${sender.node} receives contents with \`reply: true\` from ${sender.from}, and answers with ` +
    'its own entries. Entries may travel both ways only in push-pull.'
  );
}

export const exchangesStop = (run: Run, { node }: { readonly node: NodeId }): string | undefined =>
  stalledTimer(run, node);

export function cyclesTooShort(run: Run): string | undefined {
  const { second: starts } = run;
  const { period = 0 } = optionsOf(run);
  if (starts?.timer === undefined) return undefined;
  const timer = starts.timersSet.find(({ name, ms }) => name === starts.timer && ms < period);
  return timer && `In #${starts.n}, ${starts.node} sets its timer for ${timer.ms} ms, but \`period\` is ${period}.`;
}
