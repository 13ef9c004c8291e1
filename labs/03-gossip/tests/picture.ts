/** Each site's copy of the database, and where each entry came from, which shows how an update spreads. */
import type { Box, DrawPicture, NodeView, PictureRow } from '#course';
import { compare, entriesOf, isSame, keyIn, type Told } from './rules/entries.ts';
import { type GossipTypes, isScripted } from './rules/protocols.ts';

type Site = NodeView<GossipTypes>;

const KEYS_MAX = 6;

export const picture: DrawPicture<GossipTypes> = (nodes, violation) => {
  // `nodes` is in the order of `this.nodes`, which breaks ties between stamps.
  const ids = nodes.map(({ node }) => node);
  const copies = new Map(nodes.map((site) => [site.node, copyAt(site)]));
  const updates = updatesIn(nodes).sort((a, b) => compare(a.stamp, b.stamp, ids));
  // A deletion that every site has discarded is over, unless a report is about to explain that its item is back.
  const isHeld = (it: Told) => [...copies.values()].some((copy) => nameOf(copy.get(it.key)) === nameOf(it));
  const counted = updates.filter((it) => it.value !== null || violation !== '' || isHeld(it));
  const latest = new Map(counted.map((it) => [it.key, it]));
  const known = [...updates.map(({ key }) => key).reverse(), ...nodes.flatMap(keysAt)];
  const named = keyIn(violation, new Set(known));
  const keys = [...new Set(named === undefined ? known : [named, ...known])].slice(0, KEYS_MAX).sort();
  const colours = new Map([...new Set(updates.map(nameOf))].map((name, i) => [name, i]));

  function rowOf(site: Site): PictureRow {
    const { node } = site;
    if (isScripted(node)) return { node, summary: 'scripted', boxes: [] };
    const copy = copies.get(node) ?? new Map<string, Told>();
    const outputs = lastOutputsOf(site);
    function isCurrent(key: string): boolean {
      const [own, last] = [copy.get(key), latest.get(key)];
      if (own !== undefined) return nameOf(own) === nameOf(last);
      // In a report, a site that has discarded an older certificate is still behind the latest deletion.
      const discarded = violation === '' ? undefined : outputs.get(key);
      return (last?.value ?? null) === null && (discarded === undefined || nameOf(discarded) === nameOf(last));
    }
    const hot = site.isUp && site.status !== null && 'hot' in site.status ? site.status.hot : [];
    const boxes = keys.flatMap((key, column): Box[] => {
      const entry = copy.get(key);
      const isTentative = !isCurrent(key);
      const isMissed = key === named || (isTentative && violation !== '');
      if (entry === undefined) return isMissed ? [{ column, text: 'no entry', isTentative }] : [];
      const { time, site: origin } = entry.stamp;
      const detail = key === named && violation.includes('stamp') ? `stamp ${time}, ${origin}` : sourceOf(site, entry);
      const text = entry.value === null ? deletionText(site, copy) : entry.value || '""';
      return [{ column, text, detail, colour: colours.get(nameOf(entry)) ?? 0, isTentative }];
    });
    const isBehind = ![...latest.keys(), ...copy.keys()].every(isCurrent);
    return {
      node,
      summary: hot.length > 0 ? 'has a hot rumour' : isBehind ? 'out of date' : 'up to date',
      ...(hot.length > 0 && { badge: 'hot', isHighlighted: true }),
      // The circles take on the colour of the newest update as it reaches them.
      ...(!isBehind && colours.size > 0 && { colour: colours.get(nameOf(counted.at(-1))) ?? 0 }),
      boxes,
    };
  }

  return {
    legend: "Each site's copy, according to its outputs and its status. Dashed: out of date.",
    // Two keys may differ only by a space at the end.
    columns: keys.map((key) => (key === key.trim() ? key : `"${key}"`)),
    rows: nodes.map(rowOf),
  };
};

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
  const made = new Map(nodes.flatMap(toldBy).map((it) => [nameOf(it), it]));
  const own = [...made.values()]
    .sort((a, b) => a.stamp.time - b.stamp.time)
    .filter(({ key, value, stamp }) => {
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

/**
 * The number of dormant certificates in the status, or undefined unless it counts no active ones. No output announces
 * that a certificate is dormant or discarded, so this is all that we have to go by.
 */
const onlyDormantAt = ({ status }: Site): number | undefined =>
  status !== null && 'dormant' in status && status.certificates === 0 ? status.dormant : undefined;

/** Key → the entry that the site has now. A discarded certificate leaves none. */
const copyAt = (site: Site): Map<string, Told> =>
  new Map([...lastOutputsOf(site)].filter(([, { value }]) => value !== null || onlyDormantAt(site) !== 0));

/** If the status counts fewer dormant certificates than the site has output, any of them may be gone. */
function deletionText(site: Site, copy: ReadonlyMap<string, Told>): string {
  const certificates = [...copy.values()].filter(({ value }) => value === null);
  return onlyDormantAt(site) === certificates.length ? 'dormant' : 'deleted';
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
