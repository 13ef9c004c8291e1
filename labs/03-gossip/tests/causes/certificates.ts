/** Findings about death certificates. They rely on the counts in the status, since no output shows a discard. */

import { firstOf, type NodeId, showName } from '#course';
import type { Entry, Stamp } from '../../messages.ts';
import { compare, isSame, type KeyAt, type Told } from '../rules/entries.ts';
import {
  entriesSentIn,
  type Handler,
  has,
  keyIn,
  optionsOf,
  ownSites,
  type Run,
  receivedIn,
  siteIn,
  storedIn,
} from './run.ts';

/** In ms. The clocks of part D differ by less than this. */
const slack = 50;

const timeOf = ({ event }: Handler): number => Math.floor(event.at / 1000);

const countsAny = ({ after }: Handler): boolean =>
  after !== null && 'dormant' in after && (after.certificates ?? 0) + (after.dormant ?? 0) > 0;

/** A certificate that a site must have, and the handler that gave it this activation. */
interface Due {
  readonly stamp: Stamp;
  readonly activated: number;
  readonly handler: Handler;
  readonly how: string;
}

/** Follows the certificate for the key at one site, up to the first handler that falls short of it. */
export function shortfallAt(run: Run, node: NodeId, key: string): string | undefined {
  const { tau1 = 0, tau2 = 0, retention = 0 } = optionsOf(run);
  const ids = run.nodes.map((it) => it.node);
  const sent = run.handlers.flatMap(entriesSentIn).filter((it) => it.key === key && it.value === null);
  const lifeOf = ({ stamp }: Due) =>
    retention >= run.nodes.length || sent.some((it) => isSame(it.stamp, stamp) && it.sites?.includes(node))
      ? tau1 + tau2
      : tau1;

  function afterArrival(due: Due | undefined, { value, stamp, activated = 0 }: Entry, handler: Handler) {
    const now = timeOf(handler);
    if (due === undefined || compare(stamp, due.stamp, ids) > 0) {
      const isTaken = value === null && has(storedIn(handler), { key, value, stamp });
      return isTaken ? { stamp, activated, handler, how: 'receives the certificate' } : undefined;
    }
    if (value !== null) {
      const isDormant = now > due.activated + tau1 + slack && now < due.activated + lifeOf(due) - slack;
      const how = 'receives an older item that must awaken its dormant certificate';
      // If the site has nothing left to awaken, the mistake is an earlier one.
      return isDormant && countsAny(handler) ? { ...due, activated: now, handler, how } : due;
    }
    const isLater = isSame(stamp, due.stamp) && activated > due.activated + slack && now < activated + tau1 - slack;
    return isLater ? { ...due, activated, handler, how: 'receives the certificate with a later activation' } : due;
  }

  let due: Due | undefined;
  for (const handler of run.handlersOf(node)) {
    const { n, request, after, isBoot, event } = handler;
    const now = timeOf(handler);
    if (due !== undefined && now > due.activated + lifeOf(due) - slack) due = undefined;
    if (request !== undefined && request.type !== 'get' && request.type !== 'cycle' && request.key === key) {
      const stamp = request.type === 'delete' && handler.outputs.find((it) => it.stamp)?.stamp;
      due = stamp ? { stamp, activated: now, handler, how: 'deletes the item' } : undefined;
    }
    for (const entry of receivedIn(handler)) if (entry.key === key) due = afterArrival(due, entry, handler);
    if (event.cut && due?.handler === handler) due = undefined;
    // A handler in which the site crashes reports no status, even if all its effects have happened.
    if (due === undefined || event.cut || after === null || !('dormant' in after)) continue;
    const isActive = now < due.activated + tau1 - slack;
    if (now > due.activated + lifeOf(due) - slack || (isActive ? after.certificates !== 0 : countsAny(handler)))
      continue;
    const facts = `In #${due.handler.n}, ${node} ${due.how}`;
    const none = `no ${isActive ? 'active ' : ''}certificate`;
    if (due.handler === handler) return `${facts}, but its status then counts ${none}.`;
    const when = isBoot ? `after its restart in #${n}` : `in #${n}`;
    const until = Math.floor(due.activated + (isActive ? tau1 : lifeOf(due)));
    const isUnwritten = isBoot && due.handler.writes.every(({ op }) => op.kind === 'delete');
    return (
      `${facts}, so the certificate should ${isActive ? 'be active' : 'be kept'} until about ${until} ms. ` +
      `But ${when}, at ${now} ms, the status counts ${none}.` +
      (isUnwritten ? ` No value was written to storage in #${due.handler.n}.` : '')
    );
  }
  const isIgnored = due?.handler.writes.length === 0 && due.handler === run.first;
  return due && isIgnored ? `In #${due.handler.n}, ${node} ${due.how}, but writes nothing to its storage.` : undefined;
}

export function certificateNotKept(run: Run): string | undefined {
  const key = keyIn(run);
  const node = run.second?.node;
  return key === undefined || node === undefined ? undefined : shortfallAt(run, node, key);
}

/** An item also returns if another site has failed to keep the certificate. */
export function certificateNotKeptAnywhere(run: Run): string | undefined {
  const key = keyIn(run);
  if (key === undefined) return undefined;
  return certificateNotKept(run) ?? firstOf(ownSites(run), (node) => shortfallAt(run, node, key));
}

export function certificateRestamped(run: Run): string | undefined {
  const key = keyIn(run);
  // The stamp of an interrupted deletion may show up for the first time when its certificate awakens.
  if (run.handlers.some(({ request, event }) => request?.type === 'delete' && event.cut)) return undefined;
  const isNew = (entry: Told, { n }: Handler) =>
    !run.handlers.some((it) => (it.n <= n && has(receivedIn(it), entry)) || (it.n < n && has(storedIn(it), entry)));
  const restamps = run.handlers.find(
    (handler) =>
      handler.message !== undefined &&
      storedIn(handler).some(
        (it) => it.key === key && it.value === null && it.stamp.site === handler.node && isNew(it, handler),
      ),
  );
  return (
    restamps &&
    `In #${restamps.n}, ${restamps.node} gives the certificate a new stamp. Awakening may change only \`activated\`.`
  );
}

export function wrongAwakening(run: Run, { node, key, activated }: KeyAt & { activated: number }): string | undefined {
  const distance = (it: Handler) => Math.abs(timeOf(it) - activated);
  const [awakens] = run
    .handlersOf(node)
    .filter((it) => distance(it) <= slack && receivedIn(it).some((entry) => entry.key === key))
    .sort((a, b) => distance(a) - distance(b));
  const arrived = awakens && receivedIn(awakens).find((it) => it.key === key);
  if (!awakens || !arrived || arrived.activated === activated) return undefined;
  const subject = `At about that time, in #${awakens.n}, ${node} receives`;
  return arrived.value === null
    ? `${subject} a certificate for ${showName(key)}. Only an item may set \`activated\` to now.`
    : `${subject} an item. Only a dormant certificate awakens, and only if the item is older.`;
}

export function itemBlocked(run: Run): string | undefined {
  const key = keyIn(run);
  const { tau1 = 0 } = optionsOf(run);
  const arrival = run
    .handlersOf(siteIn(run))
    .find((it) => timeOf(it) > tau1 && receivedIn(it).some((entry) => entry.key === key && entry.value !== null));
  return (
    arrival &&
    `The item reaches ${arrival.node} in #${arrival.n}. Look for something that ${arrival.node} has kept of the ` +
      'certificate.'
  );
}
