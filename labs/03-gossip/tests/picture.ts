/** Each site's copy of the database, and where each entry came from, which shows how an update spreads. */
import {
  type Box,
  type DetailedViolation,
  type DrawPicture,
  explainsDashes,
  legendOf,
  type NodeView,
  type PictureRow,
} from '#course';
import { type GossipTypes, isScripted } from './protocol.ts';
import { certificatesExpire, certificatesOnTime } from './rules/certificates.ts';
import { stampNotLater } from './rules/database.ts';
import { compare, entriesOf, isSame, keyOf, type Told } from './rules/entries.ts';
import { certificatesAreKept } from './rules/retention.ts';

type Site = NodeView<GossipTypes>;

const KEYS_MAX = 6;

const DOUBTFUL = 'certificate?';
const DISCARDED = 'discarded?';

export const picture: DrawPicture<GossipTypes> = (nodes, violation) => {
  // `nodes` is in the order of `this.nodes`, which breaks ties between stamps.
  const ids = nodes.map(({ node }) => node);
  const copies = new Map(nodes.map((site) => [site.node, copyAt(site, violation)]));
  const updates = updatesIn(nodes).sort((a, b) => compare(a.stamp, b.stamp, ids));
  // A deletion that every site has discarded is over, unless a report is about to explain that its item is back.
  const isHeld = (it: Told) => [...copies.values()].some((copy) => nameOf(copy.get(it.key)) === nameOf(it));
  const counted = updates.filter((it) => it.value !== null || violation !== undefined || isHeld(it));
  const latest = new Map(counted.map((it) => [it.key, it]));
  const known = [...updates.map(({ key }) => key).reverse(), ...nodes.flatMap(keysAt)];
  const involved = violation && keyOf(violation, nodes);
  const named = known.find((key) => key === involved);
  const allKeys = [...new Set(named === undefined ? known : [named, ...known])];
  const keys = allKeys.slice(0, KEYS_MAX).sort();
  const colours = new Map([...new Set(updates.map(nameOf))].map((name, i) => [name, i]));
  const hasStamps = [violation?.details, violation?.absent?.pattern].some((it) => 'stamp' in Object(it));
  const hasCounts =
    violation !== undefined && isAboutCertificates(violation) && nodes.some((site) => countsAt(site) !== undefined);

  /** With the latest stamp but another value, an entry is neither ahead nor behind. */
  function isTied(entry: Told): boolean {
    const last = latest.get(entry.key);
    const rivals = [...updates, ...[...copies.values()].flatMap((copy) => copy.get(entry.key) ?? [])];
    if (last === undefined || !isSame(entry.stamp, last.stamp)) return false;
    return rivals.some((it) => it.key === entry.key && isSame(it.stamp, entry.stamp) && it.value !== entry.value);
  }

  function rowOf(site: Site): PictureRow {
    const { node } = site;
    if (isScripted(node)) return { node, summary: 'scripted', boxes: [] };
    const copy = copies.get(node) ?? new Map<string, Told>();
    function isCurrent(key: string): boolean {
      const [own, last] = [copy.get(key), latest.get(key)];
      return own === undefined ? (last?.value ?? null) === null : nameOf(own) === nameOf(last) || isTied(own);
    }
    const hot = site.isUp && site.status !== null && 'hot' in site.status ? site.status.hot : [];
    const boxes = keys.flatMap((key, column): Box[] => {
      const entry = copy.get(key);
      const isTentative = !isCurrent(key);
      const isMissed = key === named || (isTentative && violation !== undefined);
      if (entry === undefined) return isMissed ? [{ column, text: 'none reported', isTentative }] : [];
      const { time, site: origin } = entry.stamp;
      const text = entry.value === null ? certificateText(site) : entry.value || '""';
      const source = text === DISCARDED ? '' : sourceOf(site, entry);
      const stamped = text === DISCARDED ? `(stamp ${time}, ${origin})` : `stamped ${time}, ${origin}`;
      const detail = key === named && hasStamps ? stamped : source;
      return [{ column, text, detail, colour: colours.get(nameOf(entry)) ?? 0, isTentative }];
    });
    const counts = countsAt(site);
    if (hasCounts && counts !== undefined)
      boxes.push({ column: keys.length, text: `${counts.certificates} active, ${counts.dormant} dormant` });
    const isBehind = ![...latest.keys(), ...copy.keys()].every(isCurrent);
    const hasTie = [...copy.values()].some(isTied);
    let state = hasTie ? 'one stamp, two values' : 'has the latest values';
    if (isBehind) state = 'out of date';
    // Such an entry may have the highest stamp of all.
    if (isBehind && [...copy.values()].some((it) => !colours.has(nameOf(it)))) state = 'has a made-up entry';
    return {
      node,
      summary: hot.length > 0 ? 'has a hot rumour' : state,
      ...(hot.length > 0 && { isHighlighted: true }),
      // The circles take on the colour of the newest update as it reaches them.
      ...(!isBehind && !hasTie && colours.size > 0 && { colour: colours.get(nameOf(counted.at(-1))) ?? 0 }),
      boxes,
    };
  }

  const rows = nodes.map(rowOf);
  // Two keys may differ only by a space at the end.
  const columns = keys.map((key) => (key === key.trim() ? key : `"${key}"`));
  const legend = legendFor(rows, violation, keys.length < allKeys.length);
  return { legend, columns: hasCounts ? [...columns, 'status'] : columns, rows };
};

const certificateRules = [certificatesExpire, certificatesOnTime, certificatesAreKept].map(({ id }) => id);

/** Whether it helps to see how many certificates each status counts. */
function isAboutCertificates(violation: DetailedViolation): boolean {
  const { rule, subject, absent } = violation;
  const fields = [...(subject?.path ?? []), ...Object.keys(absent?.pattern ?? {})];
  // Whether a site should send a certificate depends on whether it is active.
  const isAboutSharing = absent?.kind === 'send' || (subject?.kind === 'send' && subject.path.length === 0);
  return (
    certificateRules.some((id) => id === rule) ||
    fields.some((it) => it === 'certificates' || it === 'dormant') ||
    isAboutSharing ||
    stampNotLater.detailsOf(violation)?.before.value === null
  );
}

/** In a report, it explains only what the boxes use. Elsewhere, it changes as little as possible in a run. */
function legendFor(rows: readonly PictureRow[], violation: DetailedViolation | undefined, omitsKeys: boolean): string {
  const boxes = rows.flatMap((row) => row.boxes);
  const hasSources = violation === undefined || boxes.some(({ detail }) => detail?.startsWith('from'));
  return legendOf(
    "Each site's copy, according to its outputs.",
    omitsKeys && `Only ${KEYS_MAX} of the keys are shown.`,
    hasSources && '"From" names the first sender.',
    boxes.some(({ text }) => text === DOUBTFUL) && '"Certificate?": may be gone, since the status counts fewer.',
    boxes.some(({ text }) => text === DISCARDED) && '"Discarded?": the status counts no certificate.',
    explainsDashes(rows, violation) &&
      (violation === undefined ? 'Dashed: out of date.' : 'Dashed: not the latest update.'),
    violation !== undefined && '"Latest" and "out of date" go by the stamp that each update first had.',
  );
}

const keysAt = ({ requests }: Site): string[] =>
  requests.flatMap(({ request }) => ('key' in request ? request.key : []));

/** The entries in a site's outputs, oldest first. */
function toldBy({ requests, outputs }: Site): Told[] {
  const changes = new Map(requests.flatMap(({ request }) => ('key' in request ? [[request.id, request]] : [])));
  return outputs.flatMap(({ value: output }): Told[] => {
    if (output.stamp === null) return [];
    const { stamp } = output;
    if (output.type !== 'updated') return [{ key: output.key, value: output.value, stamp }];
    const change = changes.get(output.id);
    return change ? [{ key: change.key, value: change.type === 'update' ? change.value : null, stamp }] : [];
  });
}

/** The real updates. An entry that a site has invented, or given a new stamp, must not count as the latest. */
function updatesIn(nodes: readonly Site[]): Told[] {
  const originOf = (site: string, key: string, value: string | null) => JSON.stringify([site, key, value]);
  const requested = new Map<string, number>();
  for (const { node, requests } of nodes)
    for (const { request } of requests) {
      if (request.type !== 'update' && request.type !== 'delete') continue;
      const origin = originOf(node, request.key, request.type === 'update' ? request.value : null);
      requested.set(origin, (requested.get(origin) ?? 0) + 1);
    }
  const arrived = nodes.flatMap(({ received }) =>
    received.flatMap(({ from, message }) => (isScripted(from) ? entriesOf(message) : [])),
  );
  // The site that made an update has its first stamp. Another site's clock may be behind, so the lowest is a guess.
  const atOrigin = nodes.flatMap((site) => toldBy(site).filter(({ stamp }) => stamp.site === site.node));
  const anywhere = nodes.flatMap(toldBy).sort((a, b) => a.stamp.time - b.stamp.time);
  const made = new Map([...atOrigin, ...anywhere].map((it) => [nameOf(it), it]));
  const own = [...made.values()].filter(({ key, value, stamp }) => {
    const origin = originOf(stamp.site, key, value);
    const left = requested.get(origin) ?? 0;
    requested.set(origin, left - 1);
    return left > 0;
  });
  return [...new Map(arrived.map((it) => [nameOf(it), it])).values(), ...own];
}

/** Key → the entry that the site last output. A get shows what a crash has lost. */
function lastOutputsOf(site: Site): Map<string, Told> {
  const copy = new Map<string, Told>();
  for (const { value: output } of site.outputs) {
    if (output.type === 'updated') continue;
    const { key, value, stamp } = output;
    if (stamp !== null) copy.set(key, { key, value, stamp });
    else if (copy.get(key)?.value !== null) copy.delete(key);
  }
  return copy;
}

/** No output announces that a certificate is dormant or discarded, so these counts are all that we have to go by. */
function countsAt({ status }: Site) {
  if (status === null || !('dormant' in status)) return undefined;
  const { certificates = 0, dormant = 0 } = status;
  return { certificates, dormant };
}

/** Key → the entry to draw. A discarded certificate disappears, except in a report, which may be about it. */
function copyAt(site: Site, violation: DetailedViolation | undefined): Map<string, Told> {
  const counts = countsAt(site);
  const isGone = violation === undefined && counts?.certificates === 0 && counts.dormant === 0;
  return new Map([...lastOutputsOf(site)].filter(([, { value }]) => value !== null || !isGone));
}

/** If the status counts fewer certificates than the site has output, any of them may be gone. */
function certificateText(site: Site): string {
  const counts = countsAt(site);
  if (counts === undefined) return 'certificate';
  const counted = counts.certificates + counts.dormant;
  const output = [...lastOutputsOf(site).values()].filter(({ value }) => value === null).length;
  // A site that crashes inside a handler reports no new status.
  if (counted < output) return counted === 0 && site.isUp ? DISCARDED : DOUBTFUL;
  return counts.certificates === 0 ? 'dormant certificate' : 'certificate';
}

/** Two entries with one stamp are still different if their values are. */
const nameOf = (entry: Told | undefined) =>
  entry && `${entry.stamp.time} ${entry.stamp.site} ${entry.key} ${entry.value}`;

function sourceOf({ node, received }: Site, { key, stamp }: Told): string {
  if (stamp.site === node) return 'made here';
  const first = received.find(({ message }) =>
    entriesOf(message).some((it) => it.key === key && isSame(it.stamp, stamp)),
  );
  return first === undefined ? '' : `from ${first.from}`;
}
