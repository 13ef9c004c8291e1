/** Checks what the handout promises about the worlds, on many seeds of each storm. */
import { expect, test } from 'vitest';
import { drawFrom, filters, type Json, times } from '#course';
import { accused, correctPrograms, worldOf } from '#grading';
import * as clocks from '#lab/01-lamport-clock';
import { publicTests } from '../../../labs/01-lamport-clock/tests/public.suite.ts';
import { hiddenTests } from '../tests/index.ts';

const seeds = Array.from({ length: 50 }, (_, i) => i + 1);

/** The worlds of all storms of these parts. */
const plans = (...parts: readonly string[]) =>
  [...publicTests, ...hiddenTests]
    .filter((it) => it.kind === 'storm' && parts.includes(it.part))
    .flatMap((it) => (it.kind === 'storm' ? seeds.map((seed) => worldOf(it, seed).plan) : []));

test('A to C: nodes pause and never crash, and no message is duplicated', () => {
  for (const { network, faults = [] } of plans('A', 'B', 'C')) {
    for (const filter of network.filters ?? []) expect(filter.then.kind).not.toBe('duplicate');
    for (const fault of faults) expect(fault.kind).toBe('pause');
  }
});

test('A and C: ids are never used twice, and broadcasts are not lost', () => {
  for (const { network, requests = [] } of plans('A', 'C')) {
    const ids = requests.map(({ request }) => (request as { id: Json }).id);
    expect(new Set(ids).size).toBe(ids.length);
    for (const { type, then } of network.filters ?? []) if (then.kind === 'drop') expect(type).toBe('event');
  }
});

test('B: reliable FIFO links, and healed before the end', () => {
  for (const { network, healAt, until } of plans('B')) {
    expect(network.fifo).toBe(true);
    expect(healAt).toBeLessThan(until);
  }
});

test('B: the workload makes one request per process, releases what was granted, and ignores other grants', () => {
  const turn = { think: 5, hold: 2 };
  const { init, onOutput } = clocks.mutexWorkload({ p1: [turn, turn], p2: [turn] });
  const { state, requests } = init();
  const asks = (node: string, after: number, id: string) => ({
    node,
    after,
    request: { type: 'request', id },
    optional: true,
  });
  expect(requests).toEqual([asks('p1', 5, 'p1.1'), asks('p2', 5, 'p2.1')]);
  expect(onOutput?.(state, 'p1', { type: 'granted', id: 'p1.1' }).requests).toEqual([
    { node: 'p1', after: 2, request: { type: 'release', id: 'p1.1' } }, // owed, so not optional
    asks('p1', 7, 'p1.2'),
  ]);
  expect(onOutput?.(state, 'p1', { type: 'granted', id: 'p1.2' })).toEqual({ state });
});

test('D: rates within 1 ± κ, and every arc has its μ', () => {
  for (const { nodes, network, faults = [] } of plans('D')) {
    const optionsOf = (id: string) => nodes.find((node) => node.id === id)?.options as clocks.PhysicalOptions;
    const { kappa } = optionsOf(nodes[0]?.id ?? '');
    const rates = [...nodes.map(({ clock }) => clock?.rate), ...faults.map((it) => it.kind === 'clock' && it.rate)];
    for (const rate of rates) expect(Math.abs(Number(rate) - 1)).toBeLessThan(kappa);
    for (const { id } of nodes) {
      for (const to of optionsOf(id).neighbours) {
        const filter = network.filters?.find((it) => it.from === id && it.to === to);
        expect(filter?.then).toMatchObject({ kind: 'deliver', delay: [optionsOf(to).mu[id], expect.any(Number)] });
      }
    }
  }
});

test('D: the diameters of graphs', () => {
  const four = clocks.named(4);
  const five = clocks.named(5);
  expect(clocks.diameter(four, clocks.line(four))).toBe(3);
  expect(clocks.diameter(five, clocks.ring(five))).toBe(4);
  expect(clocks.diameter(five, clocks.star(five))).toBe(2);
  expect(clocks.diameter(['p1', 'p2'], [['p1', 'p2']])).toBe(Number.POSITIVE_INFINITY); // no way back
  expect([clocks.ring, clocks.line, clocks.star].map((graph) => graph(['p1']))).toEqual([[], [], []]);
  const drawn = seeds.map((seed) => JSON.stringify(clocks.randomGraph(drawFrom(seed), five)));
  expect(new Set(drawn).size).toBeGreaterThan(40);
});

// The graded tests spare simple programs this world, but the specification allows it.
test('C: the correct programs cope if the largest backlog arrives in reverse, and is unblocked at once', async () => {
  const count = clocks.promises.backlog.to;
  const storm = clocks.partC.storm({
    id: 'reversed-backlog',
    title: '',
    seeds: 1,
    properties: [clocks.causalDelivery, clocks.deliveredEverywhere],
    world: () => ({
      plan: {
        nodes: clocks.processes(['p1', 'p2']),
        network: { delay: 1, filters: times(count, (i) => filters.holdUntil({ nth: i + 1 }, 2000 - i)) },
        requests: times(count, (i) => ({ at: 1 + i / 10, node: 'p2', request: { type: 'broadcast', id: `b${i}` } })),
        healAt: 2010,
        until: 2100,
      },
    }),
  });
  expect(accused(await correctPrograms('01-lamport-clock'), storm, { seed: 1, choices: [] })).toEqual([]);
});
