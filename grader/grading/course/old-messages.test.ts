import fc from 'fast-check';
import { expect, test } from 'vitest';
import { program } from '#dev/model-checking/parts';
import { drawFrom } from '../../engine/base/draw.ts';
import { simulate } from '../../engine/simulator/simulate.fixture.ts';
import { type OldMessages, withOldMessages } from './old-messages.ts';

const DELAY = 0.25;
const nodes = ['a', 'b', 'c'].map((id) => ({ id, role: 'beacon' }));
const world = { plan: { nodes, network: { delay: DELAY }, healAt: 30, until: 30.4 } };

/** Every node broadcasts two messages per millisecond, and outputs those that it receives. */
const beacons = program({
  beacon: {
    start: (node) => node.setTimer('beat', 0.5),
    timer(node) {
      for (const type of ['lock', 'unlock']) node.broadcast({ type, from: node.self, sent: node.now() });
      node.setTimer('beat', 1);
    },
    message: (node, message) => node.output(message),
  },
});

function arrivals(seed: number, old: OldMessages) {
  const all = simulate(beacons, withOldMessages(drawFrom(seed), world, old).plan, seed).map(({ node, at, value }) => ({
    ...(value as { type: string; from: string; sent: number }),
    to: node,
    at: at / 1000,
  }));
  return {
    originals: all.filter(({ sent, at }) => at === sent + DELAY),
    copies: all.filter(({ sent, at }) => at !== sent + DELAY),
  };
}

test('every original arrives as usual, and copies keep to the given times and nodes', () => {
  const period = (min: number, max: number) =>
    fc.tuple(fc.integer({ min, max }), fc.integer({ min: 1, max: 7 })).map(([from, ms]) => [from, from + ms] as const);
  fc.assert(
    fc.property(fc.nat(), period(0, 7), period(14, 23), (seed, sent, arrive) => {
      const { originals, copies } = arrivals(seed, { sent, arrive, among: ['a', 'b'] });
      const isIn = ([from, to]: readonly [number, number], time: number) => from <= time && time <= to;
      expect(originals).toHaveLength(30 * 2 * 6);
      expect(copies.filter((it) => !isIn(sent, it.sent) || !isIn(arrive, it.at))).toEqual([]);
      expect(copies.flatMap(({ from, to }) => [from, to])).not.toContain('c');
    }),
    { numRuns: 30 },
  );
});

test('runs replay everything, a sample, some types or some receivers, and out of order', () => {
  const selections = Array.from({ length: 30 }, (_, seed) => {
    const { copies } = arrivals(seed, { sent: [0, 10], arrive: [20, 30] });
    const times = copies.map(({ sent }) => sent);
    if (times.length > 0) expect(times).not.toEqual(times.toSorted((a, b) => a - b));
    if (new Set(copies.map(({ type }) => type)).size < 2) return 'types';
    if (new Set(copies.map(({ to }) => to)).size < 3) return 'receivers';
    return copies.length > 110 ? 'everything' : 'sample';
  });
  expect(new Set(selections)).toEqual(new Set(['everything', 'sample', 'types', 'receivers']));
});

test('times that cannot work are refused', () => {
  expect(() => arrivals(1, { sent: [0, 10], arrive: [5, 20] })).toThrow('the second must follow the first');
  expect(() => arrivals(1, { sent: [0, 10], arrive: [20, 31] })).toThrow('after healing (30 ms)');
});
