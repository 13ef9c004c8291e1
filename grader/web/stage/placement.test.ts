import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { NodeId } from '#contract';
import { type Arrangement, arrangeTaller, inColumn, type NodeSize, rectsOf } from './arrange.ts';
import { type Envelope, placeEnvelopes, type Surroundings } from './envelopes.ts';
import { centreOf, clip, collide, crossing, isInside, lengthOf, type Rect } from './geometry.ts';
import { listMessages } from './listing.ts';
import type { Scene, SceneMessage } from './scene.ts';
import { cutWords, tearOf } from './tear.ts';

const between = (min: number, max: number) => fc.integer({ min, max });
const idsUpTo = (count: number) => Array.from({ length: count }, (_, i) => `s${i + 1}`);
const fullNodes = (count: number) => idsUpTo(count).map((id) => ({ id, width: 306, height: 190, above: 38, below: 0 }));
const LAPTOP = { width: 1000, height: 520 };

function surroundings(sizes: readonly NodeSize[], arrangement: Arrangement, isColumn = false): Surroundings {
  const nodeOf = (it: NodeSize) => [it.id, rectsOf(it, arrangement)] as const;
  const { width, height } = arrangement;
  return { width, height, nodes: new Map(sizes.map(nodeOf)), obstacles: [], tear: [], isColumn };
}

const envelopeOf = (key: string, from: NodeId, to: NodeId): Envelope => ({
  key,
  from,
  to,
  isCut: false,
  width: 112,
  height: 56,
});

function onLaptop(count: number): Surroundings {
  const nodes = fullNodes(count);
  const arrangement = arrangeTaller(nodes, 'ring', LAPTOP);
  if (arrangement === undefined) throw new Error('The nodes do not fit.');
  return surroundings(nodes, arrangement);
}

describe('for any nodes, messages and screen', () => {
  const heights = fc.array(fc.record({ height: between(70, 260), above: between(22, 70) }), {
    minLength: 1,
    maxLength: 10,
  });
  const setting = fc.record({
    heights,
    width: fc.constantFrom(136, 236),
    box: fc.record({ width: between(390, 1100), height: between(250, 600) }),
    groups: between(1, 4),
    links: fc.array(fc.tuple(fc.nat(9), fc.nat(9)), { maxLength: 6 }),
  });

  it('nothing overlaps or leaves the stage, and a delivery moves no other envelope', () => {
    const property = fc.property(setting, ({ heights, width, box, groups, links }) => {
      const nodes = heights.map((it, i) => ({ id: `s${i + 1}`, width, below: 0, ...it }));
      const ids = nodes.map(({ id }) => id);
      const rows = idsUpTo(groups).map((_, group) => ids.filter((_, i) => i % groups === group));
      const spread = arrangeTaller(nodes, groups === 1 ? 'ring' : { rows }, box);
      const around = surroundings(nodes, spread ?? inColumn(nodes, box), spread === undefined);
      const idAt = (place: number) => `s${(place % nodes.length) + 1}`;
      const envelopes = links.map(([from, to], i) => envelopeOf(`m${i}`, idAt(from), idAt(to)));

      const placed = placeEnvelopes(envelopes, around, new Map());
      const rects: Rect[] = [...around.nodes.values()].map(({ bounds }) => bounds);
      rects.push(...[...placed.values()].map(({ rect }) => rect));
      expect(rects.filter((it) => !isInside(it, around))).toEqual([]);
      expect(rects.filter((one) => rects.some((other) => other !== one && collide(one, other)))).toEqual([]);

      const next = placeEnvelopes([...envelopes.slice(1), envelopeOf('reply', idAt(0), idAt(1))], around, placed);
      for (const [key, { rect }] of placed) if (key !== 'm0') expect(next.get(key)?.rect).toEqual(rect);
    });
    fc.assert(property, { seed: 1, numRuns: 25 });
  });
});

describe('with three nodes on a laptop', () => {
  const around = onLaptop(3);

  it('nothing scrolls, and two messages on each link all get an envelope', () => {
    const links = idsUpTo(3).flatMap((from) => idsUpTo(3).flatMap((to) => (from === to ? [] : [[from, to] as const])));
    const envelopes = [...links, ...links].map(([from, to], i) => envelopeOf(`m${i}`, from, to));
    expect(around.height).toBe(LAPTOP.height);
    expect(placeEnvelopes(envelopes, around, new Map()).size).toBe(12);
  });

  it('the older message is nearer the receiver', () => {
    const placed = placeEnvelopes([envelopeOf('old', 's1', 's3'), envelopeOf('new', 's1', 's3')], around, new Map());
    expect(placed.get('old')?.rect.x).toBeGreaterThan(placed.get('new')?.rect.x ?? Number.NaN);
  });

  it('a reply does not appear under the pointer', () => {
    const first = placeEnvelopes([envelopeOf('ask', 's1', 's2')], around, new Map());
    const second = placeEnvelopes([envelopeOf('reply', 's2', 's1')], around, first);
    const ask = first.get('ask')?.rect;
    const reply = second.get('reply')?.rect;
    expect(ask && reply && collide(ask, reply)).toBe(false);
  });
});

describe('cut links', () => {
  const apart = (one: readonly NodeId[], other: readonly NodeId[]): Scene['cuts'] =>
    one.flatMap((a) => other.flatMap((b) => [[a, b] as const, [b, a] as const]));
  const around = onLaptop(4);
  const cards = new Map([...around.nodes].map(([id, { card }]) => [id, card]));

  it('a tear touches no node, and stops the arrows that would cross it', () => {
    const tear = tearOf(cards, apart(['s1', 's4'], ['s2', 's3']), around);
    expect(tear.reduce((sum, piece) => sum + lengthOf(piece), 0)).toBeCloseTo(around.height);
    expect([...cards.values()].filter((card) => tear.some((piece) => clip(piece, card)))).toEqual([]);
    const envelope = { ...envelopeOf('m', 's1', 's2'), isCut: true };
    const placed = placeEnvelopes([envelope], { ...around, tear }, new Map()).get('m');
    expect(placed?.arrow[1].x).toBeLessThan(around.width / 2);
  });

  it.each(idsUpTo(4))('a tear goes all the way round %s when it is isolated', (id) => {
    const others = idsUpTo(4).filter((it) => it !== id);
    const tear = tearOf(cards, apart([id], others), around);
    const centre = (node: NodeId) => centreOf(cards.get(node) as Rect);
    const isTorn = (a: NodeId, b: NodeId) => tear.some((it) => crossing([centre(a), centre(b)], it) !== undefined);
    const neighbours = others.filter((it) => centre(it).x === centre(id).x || centre(it).y === centre(id).y);
    expect(neighbours.map((it) => isTorn(id, it))).toEqual([true, true]);
  });

  it.each([
    ['one node', apart(['s3'], ['s1', 's2', 's4']), ['s3: isolated']],
    ['one link', apart(['s1'], ['s2']), ['s1: cut off from s2']],
    ['one direction', [['s2', 's1']] as const, ['s2: cannot reach s1']],
  ])('%s is named in words', (_, cuts, expected) => {
    expect([...cutWords(idsUpTo(4), cuts)].map(([id, words]) => `${id}: ${words}`)).toEqual(expected);
  });
});

describe('a crowded link', () => {
  const messageOf = (key: string): SceneMessage => ({ key, from: 's1', to: 's2', phrase: { words: key }, raw: '' });
  const nodes = idsUpTo(2).map((id) => ({ id, isUp: true, role: { word: '' }, fields: [], outputs: [] }));
  const scene: Scene = { layout: 'ring', nodes, cuts: [], messages: [...'abcde'].map(messageOf) };
  const keysOf = (messages: readonly SceneMessage[]) => messages.map(({ key }) => key).join('');

  it('draws its newest messages and the one that the tutorial asks for, and loses none', () => {
    const suggested = { ...messageOf('s'), move: { name: 's', isSuggested: true, make() {} } };
    const { shown, drawn } = listMessages({ ...scene, messages: [suggested, ...scene.messages] }, false, false);
    expect([keysOf(shown), keysOf(drawn)]).toEqual(['sabcde', 'sde']);
  });

  it('shows only the blamed messages of a violation, until the user asks for the others', () => {
    const blame = { outcome: 'violated', nodes: [], messages: [messageOf('x'), messageOf('a')] } as const;
    expect(listMessages({ ...scene, blame }, false, false)).toMatchObject({ shown: blame.messages, otherCount: 4 });
    expect(keysOf(listMessages({ ...scene, blame }, false, true).shown)).toBe('xabcde');
  });
});
