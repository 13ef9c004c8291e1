/** Each site's copy of the database, and where each entry came from, which shows how an update spreads. */
import type { Box, DrawPicture, NodeView, PictureRow } from '#course';
import { compare, entriesOf, isSame, type Told } from './rules/entries.ts';
import { type GossipTypes, isScripted } from './rules/protocols.ts';

type Site = NodeView<GossipTypes>;

const KEYS_MAX = 6;

export const picture: DrawPicture<GossipTypes> = (nodes) => {
  const ids = nodes.map(({ node }) => node);
  const updates = nodes.flatMap(storedBy).sort((a, b) => compare(a.stamp, b.stamp, ids));
  const held = nodes.flatMap((site) => [...copyAt(site).values()]).sort((a, b) => compare(a.stamp, b.stamp, ids));
  const latest = new Map(held.map((it) => [it.key, it]));
  const keys = [...new Set(updates.map(({ key }) => key).reverse())].slice(0, KEYS_MAX).sort();
  const colours = new Map([...new Set(updates.map(nameOf))].map((name, i) => [name, i]));

  function rowOf(site: Site): PictureRow {
    const { node } = site;
    if (isScripted(node)) return { node, summary: 'scripted', boxes: [] };
    const copy = copyAt(site);
    const isCurrent = (key: string) => nameOf(copy.get(key)) === nameOf(latest.get(key));
    const hot = site.isUp && site.status !== null && 'hot' in site.status ? site.status.hot : [];
    const boxes = keys.flatMap((key, column): Box[] => {
      const entry = copy.get(key);
      const text = entry && textOf(site, entry);
      if (entry === undefined || text === undefined) return [];
      const colour = colours.get(nameOf(entry)) ?? 0;
      return [{ column, text, detail: sourceOf(site, entry), colour, isTentative: !isCurrent(key) }];
    });
    const isBehind = ![...latest.keys()].every(isCurrent);
    return {
      node,
      summary: hot.length > 0 ? 'has a hot rumour' : isBehind ? 'out of date' : 'up to date',
      ...(hot.length > 0 && { badge: 'hot', isHighlighted: true }),
      // The circles take on the colour of the newest update as it reaches them.
      ...(!isBehind && colours.size > 0 && { colour: colours.get(nameOf(held.at(-1))) ?? 0 }),
      boxes,
    };
  }

  return {
    legend: 'One column for each key. Dashed: another site has a later entry.',
    columns: keys,
    rows: nodes.map(rowOf),
  };
};

const storedBy = ({ outputs }: Site): Told[] =>
  outputs.flatMap(({ value }) => (value.type === 'stored' ? [value] : []));

/** Key → the entry that the site has now. A discarded certificate leaves none. */
function copyAt(site: Site): Map<string, Told> {
  const last = new Map(storedBy(site).map((it) => [it.key, it]));
  return new Map([...last].filter(([, entry]) => textOf(site, entry) !== undefined));
}

const nameOf = (entry: Told | undefined) => entry && `${entry.stamp.time} ${entry.stamp.site}`;

/** No output announces that a certificate is dormant or discarded, but the counts in the status can show it. */
function textOf({ status }: Site, { value }: Told): string | undefined {
  if (value !== null) return value === '' ? '""' : value;
  if (status === null || !('dormant' in status) || status.certificates !== 0) return 'deleted';
  return status.dormant > 0 ? 'dormant' : undefined;
}

function sourceOf({ node, received }: Site, { key, stamp }: Told): string {
  if (stamp.site === node) return 'made here';
  const first = received.find(({ message }) =>
    entriesOf(message).some((it) => it.key === key && isSame(it.stamp, stamp)),
  );
  return first === undefined ? '' : `from ${first.from}`;
}
