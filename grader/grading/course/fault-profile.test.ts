import { describe, expect, test } from 'vitest';
import { drawFrom } from '../../engine/base/draw.ts';
import type { Fault } from '../../engine/simulator/plan.ts';
import { CourseError } from './errors.ts';
import { drawFaults, type FaultProfile, type FaultScope } from './fault-profile.ts';

const nodes = ['a', 'b', 'c', 'd', 'e'];
const scope: FaultScope = { nodes, before: 1000 };
const always = { shareOfRuns: 1 };
const everything: FaultProfile = {
  timeUnit: 10,
  loss: { probability: [0, 0.2] },
  duplication: { probability: [0.1, 0.3], maxDelay: { oneOf: [1, 2] } },
  reordering: { probability: [0.1, 0.7], maxDelay: [1, 5] },
  slowMessages: { probability: [0.1, 0.2], minDelay: 1, maxDelay: [2, 3] },
  crashes: { count: 2, duration: [1, 2], handlerWait: 1 },
  pauses: { count: 2, duration: [1, 3] },
  partitions: { count: 2, duration: [1, 4], oneWay: 0.4, partial: true },
};

const runs = (profile: FaultProfile, where = scope) =>
  Array.from({ length: 500 }, (_, seed) => drawFaults(drawFrom(seed), profile, where));
const all = <K extends Fault['kind']>(kind: K, profile: FaultProfile, where = scope) =>
  runs(profile, where)
    .flatMap(({ faults }) => faults)
    .filter((fault): fault is Extract<Fault, { kind: K }> => fault.kind === kind);
const share = <T>(list: readonly T[], has: (item: T) => unknown) => list.filter(has).length / list.length;
const distinct = <T>(list: readonly T[]) => [...new Set(list)].sort();

/** The values stay inside the range and come close to both ends. */
function expectToFill(values: readonly number[], from: number, to: number) {
  const places = values.map((value) => (value - from) / (to - from));
  expect(places.every((place) => place >= 0 && place < 1)).toBe(true);
  expect(Math.min(...places)).toBeLessThan(0.05);
  expect(Math.max(...places)).toBeGreaterThan(0.95);
}

describe('the mixture of a run', () => {
  test('an empty profile injects nothing', () => {
    expect(drawFaults(drawFrom(1), {}, scope)).toEqual({ faults: [], filters: [] });
  });

  test('each kind is in 70 % of the runs, independently, unless the profile says otherwise', () => {
    const mixed = runs({ loss: { probability: 0.1 }, pauses: { duration: 5 } });
    expect(share(mixed, ({ filters }) => filters.length)).toBeCloseTo(0.7, 1);
    expect(share(mixed, ({ faults }) => faults.length)).toBeCloseTo(0.7, 1);
    expect(share(mixed, ({ faults, filters }) => faults.length && filters.length)).toBeCloseTo(0.49, 1);
    expect(all('pause', { pauses: { duration: 5, shareOfRuns: 0 } })).toHaveLength(0);
    expect(all('pause', { pauses: { duration: 5, shareOfRuns: 1 } })).toHaveLength(500);
  });

  test('removing one kind leaves the others as they were', () => {
    const { crashes: _, loss: __, ...rest } = everything;
    const expected = runs(everything).map(({ faults, filters }) => ({
      faults: faults.filter(({ kind }) => kind !== 'crash'),
      filters: filters.filter(({ then }) => then.kind !== 'drop'),
    }));
    expect(runs(rest)).toEqual(expected);
  });

  test('a seed always draws the same faults: the schedules of the labs depend on it', () => {
    const complete = runs(everything).find(({ faults, filters }) => faults.length + filters.length === 10);
    expect(
      [...(complete?.filters ?? []), ...(complete?.faults ?? [])].map((it) => JSON.stringify(it)).join('\n'),
    ).toMatchInlineSnapshot(`
      "{"chance":0.108,"then":{"kind":"drop"}}
      {"chance":0.156,"then":{"kind":"duplicate","copies":1,"spread":[0,10]}}
      {"chance":0.64,"then":{"kind":"reorder","by":[0,36.62]}}
      {"chance":0.157,"then":{"kind":"deliver","delay":[10,22.22]}}
      {"kind":"crash","node":"e","at":671.246,"u":0.33290603174827993,"waitMs":10,"restartAfter":12.569999999999999}
      {"kind":"crash","node":"d","at":604.801,"restartAfter":17.509999999999998}
      {"kind":"pause","node":"e","at":332.611,"for":27.229999999999997}
      {"kind":"pause","node":"c","at":333.769,"for":23.27}
      {"kind":"partition","at":35.496,"for":39.99,"sides":[["a"],["b"]],"oneWay":true}
      {"kind":"partition","at":294.919,"for":33,"sides":[["b","c","d"],["e"]],"oneWay":false}"
    `);
  });
});

describe('message faults', () => {
  test('become filters in the documented order, with delays in time units', () => {
    const profile: FaultProfile = {
      timeUnit: 10,
      slowMessages: { ...always, probability: 0.4, minDelay: 5, maxDelay: 6 },
      reordering: { ...always, probability: 0.3, minDelay: 3, maxDelay: 4 },
      duplication: { ...always, probability: 0.2, copies: 3, maxDelay: 2 },
      loss: { ...always, probability: 0.1, only: { type: 'gossip', to: 'a' } },
    };
    expect(drawFaults(drawFrom(1), profile, scope).filters).toEqual([
      { type: 'gossip', to: 'a', chance: 0.1, then: { kind: 'drop' } },
      { chance: 0.2, then: { kind: 'duplicate', copies: 3, spread: [0, 20] } },
      { chance: 0.3, then: { kind: 'reorder', by: [30, 40] } },
      { chance: 0.4, then: { kind: 'deliver', delay: [50, 60] } },
    ]);
  });

  test('each run draws its own probability from a range or a list', () => {
    const chances = (profile: FaultProfile) => runs(profile).flatMap((run) => run.filters.map((it) => it.chance ?? 1));
    expectToFill(chances({ loss: { probability: [0.25, 0.5] } }), 0.25, 0.5);
    expect(distinct(chances({ loss: { probability: { oneOf: [0.1, 0.9] } } }))).toEqual([0.1, 0.9]);
  });
});

describe.each([
  ['crashes', 'crash'],
  ['pauses', 'pause'],
  ['partitions', 'partition'],
] as const)('%s', (field, kind) => {
  const profile = { timeUnit: 10, [field]: { ...always, count: 3, duration: [2, 4] } };
  const duration = (fault: Fault) => (fault.kind === 'crash' ? fault.restartAfter : 'for' in fault && fault.for) || 0;
  const victims = (fault: Fault) => (fault.kind === 'partition' ? fault.sides.flat() : ['node' in fault && fault.node]);

  test('start at any time before the limit, and each has its own duration', () => {
    const faults = all(kind, profile);
    expect(faults).toHaveLength(3 * 500);
    expectToFill(
      faults.map(({ at }) => at),
      0,
      1000,
    );
    expectToFill(faults.map(duration), 20, 40);
    expect(distinct(faults.slice(0, 3).map(duration))).toHaveLength(3);
  });

  test('hit any node, or only those in `among`', () => {
    expect(distinct(all(kind, profile).flatMap(victims))).toEqual(nodes);
    expect(distinct(all(kind, { [field]: { duration: 1, among: ['b', 'd'] } }).flatMap(victims))).toEqual(['b', 'd']);
  });
});

describe('a crash', () => {
  test('is inside a handler as often as the profile says, at any point of it', () => {
    const crashes = all('crash', { timeUnit: 10, crashes: { count: 4, insideHandler: 0.2, handlerWait: 3 } });
    expect(share(crashes, ({ u }) => u !== undefined)).toBeCloseTo(0.2, 1);
    expectToFill(
      crashes.flatMap(({ u }) => u ?? []),
      0,
      1,
    );
    expect(crashes.every(({ u, waitMs }) => waitMs === (u === undefined ? undefined : 30))).toBe(true);
  });

  test('by default is mostly inside a handler, and lasts until the world heals', () => {
    const crashes = all('crash', { crashes: { count: 4 } });
    expect(share(crashes, ({ u }) => u !== undefined)).toBeCloseTo(0.7, 1);
    expect(share(crashes, (crash) => 'restartAfter' in crash || 'waitMs' in crash)).toBe(0);
  });
});

describe('a partition', () => {
  test('by default puts every node on exactly one side, and cuts both directions', () => {
    const partitions = all('partition', { partitions: { duration: 1 } });
    expect(distinct(partitions.map(({ sides }) => sides.flat().sort().join('')))).toEqual(['abcde']);
    expect(distinct(partitions.map(({ sides }) => sides[0].length))).toEqual([1, 2, 3, 4]);
    expect(share(partitions, ({ oneWay }) => oneWay)).toBe(0);
  });

  test('can be partial or one-way, but never has an empty side', () => {
    const partitions = all('partition', { partitions: { count: 4, duration: 1, partial: true, oneWay: 0.4 } });
    expect(distinct(partitions.map(({ sides }) => new Set(sides.flat()).size))).toEqual([2, 3, 4, 5]);
    expect(share(partitions, ({ sides }) => sides.some((side) => side.length === 0))).toBe(0);
    expect(share(partitions, ({ oneWay }) => oneWay)).toBeCloseTo(0.4, 1);
  });

  test('needs two nodes', () => {
    expect(all('partition', { partitions: { duration: 1 } }, { ...scope, nodes: ['a'] })).toEqual([]);
  });
});

describe('an invalid profile is rejected', () => {
  test.each<[object, string]>([
    [{ crahses: {} }, 'there is no field "crahses". Did you mean "crashes"?'],
    [{ loss: { probabilty: 0.1 } }, 'there is no field "loss.probabilty". Did you mean "probability"?'],
    [{ loss: 0.1 }, 'loss is 0.1, but must be an object.'],
    [{ loss: { probability: 20 } }, 'loss.probability is 20, but must be a number from 0 to 1, or a range'],
    [{ loss: { probability: 20, shareOfRuns: 0 } }, 'loss.probability is 20'],
    [{ loss: { probability: [0.5, 0.1] } }, 'loss.probability is [0.5,0.1]'],
    [{ loss: { probability: [0.1, 0.2, 0.3] } }, 'loss.probability is [0.1,0.2,0.3]'],
    [{ loss: { probability: { oneOf: [] } } }, 'loss.probability is {"oneOf":[]}'],
    [{ loss: { probability: { oneOf: [0.1, 2] } } }, 'loss.probability is {"oneOf":[0.1,2]}'],
    [{ loss: { probability: 0.1, shareOfRuns: 70 } }, 'loss.shareOfRuns is 70'],
    [{ duplication: { probability: 0.1, maxDelay: 1, copies: 0 } }, 'duplication.copies is 0'],
    [
      { reordering: { probability: 0.1, minDelay: 2, maxDelay: [1, 3] } },
      'could end up less than reordering.minDelay.',
    ],
    [{ pauses: {} }, 'pauses.duration is missing'],
    [{ pauses: { duration: -1 } }, 'pauses.duration is -1'],
    [{ pauses: { duration: Number.POSITIVE_INFINITY } }, 'pauses.duration is Infinity'],
    [{ crashes: { count: 1.5 } }, 'crashes.count is 1.5, but must be a whole number'],
    [{ crashes: { among: ['z'] } }, 'crashes.among is ["z"]'],
    [{ crashes: { among: [] } }, 'crashes.among is []'],
    [{ partitions: { duration: 1, oneWay: true } }, 'partitions.oneWay is true, but must be a number from 0 to 1.'],
    [{ timeUnit: 0 }, 'timeUnit is 0'],
  ])('%j', (profile, message) => {
    const attempt = () => drawFaults(drawFrom(1), profile, scope);
    expect(attempt).toThrow(CourseError);
    expect(attempt).toThrow(message);
  });

  test.each<[FaultScope, string]>([
    [{ nodes: [], before: 1 }, 'nodes is []'],
    [{ nodes: ['a', 'a'], before: 1 }, 'nodes is ["a","a"]'],
    [{ nodes, before: Number.NaN }, 'before is NaN'],
  ])('%j', (where, message) => {
    expect(() => drawFaults(drawFrom(1), {}, where)).toThrow(message);
  });
});

describe('second faults', () => {
  const secondFaults = { ...always, triggers: [() => true], duration: 2 };

  test('wait from the start of another fault, and change no other draw', () => {
    const without = runs(everything);
    for (const [seed, { faults, filters }] of runs({ ...everything, secondFaults }).entries()) {
      const second = faults.pop();
      expect({ faults, filters }).toEqual(without[seed]);
      if (faults.length > 0) expect(faults.map(({ at }) => at)).toContain(second?.at);
    }
  });

  test('combine every kind, victim and position', () => {
    const profile = { timeUnit: 10, secondFaults: { ...secondFaults, among: ['a'], after: 3, delay: 1 } };
    const faults = all('triggered', profile);
    expect(distinct(faults.map((it) => `${it.fault} ${it.victim} ${it.nth}`))).toHaveLength(3 * 2 * 3);
    expect(faults[0]).toMatchObject({ at: 30, before: 1000, delay: 10, for: 20, among: ['a'], cutFrom: nodes });
  });

  test('need a trigger', () => {
    expect(() => runs({ secondFaults: { ...secondFaults, triggers: [] } })).toThrow(/secondFaults.triggers is/);
  });
});

describe('aimed crashes', () => {
  const afterSend = [(message: unknown) => message === 'vote', (message: unknown) => message === 'ack'];
  const aimedCrashes = { ...always, count: 3, afterSend, duration: [1, 2], wait: 4 } as const;

  test('wait for each kind of send equally often, or else interrupt a handler', () => {
    const crashes = all('crash', { timeUnit: 10, aimedCrashes });
    expect(crashes).toHaveLength(3 * 500);
    for (const aim of [...afterSend, undefined])
      expect(share(crashes, (it) => it.afterSend === aim)).toBeCloseTo(1 / 3, 1);
    for (const crash of crashes) expect('u' in crash).toBe(crash.afterSend === undefined);
    expect(distinct(crashes.map(({ waitMs }) => waitMs))).toEqual([40]);
    expectToFill(
      crashes.map(({ restartAfter = 0 }) => restartAfter),
      10,
      20,
    );
  });

  test('hit a node twice as often if it is listed twice', () => {
    const crashes = all('crash', { aimedCrashes: { ...aimedCrashes, among: ['a', 'b', 'b'] } });
    expect(share(crashes, ({ node }) => node === 'b')).toBeCloseTo(2 / 3, 1);
  });

  test('must name nodes of the world', () => {
    expect(() => runs({ aimedCrashes: { ...aimedCrashes, among: ['z'] } })).toThrow(/aimedCrashes.among is/);
  });
});
