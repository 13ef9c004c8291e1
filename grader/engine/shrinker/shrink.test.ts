import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Offer, substitutesOf } from '../base/substitutes.ts';
import type { ChoicePoint } from '../simulator/observer.ts';
import type { WorldPlan } from '../simulator/plan.ts';
import type { Choice } from '../trace/transcript.ts';
import { faults } from './candidates.ts';
import { type Replay, type Shrunk, shrink } from './shrink.ts';
import type { Trial } from './trial.ts';

const plan: WorldPlan = {
  nodes: ['p1', 'p2', 'p3'].map((id) => ({ id, role: 'node' })),
  network: { delay: [1, 9] },
  faults: [1, 2, 3].map((at) => ({ kind: 'pause', node: 'p1', at, for: 1 })),
  requests: Array.from({ length: 20 }, (_, i) => ({ at: i + 10, node: 'p1', request: null })),
  until: 100,
};
const message = (nth: number): ChoicePoint => ({
  kind: 'message',
  identity: `message p1/1>p2 ask ${nth}`,
  from: 'p1',
  to: 'p2',
  type: 'ask',
  nth,
  sent: nth * 1000,
  at: nth * 1000 + 5000,
  filter: 0,
});
const choicePoints = [1, 2, 3, 4].map(message);

interface Toy {
  /** What the failure needs. None of it may be left out or arrive late. */
  readonly needs: readonly string[];
  /** Late messages still count as events. */
  readonly late?: boolean;
  /** Without this, the run fails in another way. */
  readonly masks?: string;
}

const all = [
  ...plan.nodes.map(({ id }) => `node ${id}`),
  ...[1, 2, 3].map((nth) => `fault ${nth}`),
  ...Array.from({ length: 20 }, (_, i) => `request ${i + 1}`),
  ...choicePoints.map((it) => it.identity),
];

/** A world in which everything that has not been left out is one event. */
function toy({ needs, masks, late = false }: Toy): { replay: Replay; trial: Trial; asked: string[] } {
  const asked: string[] = [];
  const run = (choices: readonly Choice[]): Trial | undefined => {
    const gone = new Set(choices.filter(({ deviation }) => isGone(deviation)).map(({ identity }) => identity));
    if (needs.some((need) => gone.has(need) || (gone.has('messages ask') && need.startsWith('message'))))
      return undefined;
    if (gone.has('messages p1>p2 ask') && needs.some((need) => need.startsWith('message'))) return undefined;
    return {
      failure: masks !== undefined && gone.has(masks) ? 'another' : 'rule x',
      events: all.filter((it) =>
        it.startsWith('message') ? late || !(gone.has(it) || gone.has('messages ask')) : !gone.has(it),
      ).length,
      end: 100_000,
      choicePoints,
    };
  };
  const replay: Replay = (candidates, failure, eventsMax) => {
    for (const [place, choices] of candidates.entries()) {
      asked.push(JSON.stringify(choices));
      const trial = run(choices);
      if (trial?.failure === failure && trial.events <= eventsMax) return { place, trial };
    }
    return undefined;
  };
  const trial = run([]);
  if (trial === undefined) throw new Error('the toy does not fail');
  return { replay, trial, asked };
}

const isGone = (deviation: Choice['deviation']): boolean =>
  deviation === 'out' ||
  (typeof deviation === 'object' && deviation !== null && 'delay' in deviation && deviation.delay === 'late');

const left = ({ choices }: Shrunk): string[] => {
  const gone = new Set(choices.filter(({ deviation }) => isGone(deviation)).map(({ identity }) => identity));
  return all.filter((it) => !gone.has(it) && !(gone.has('messages ask') && it.startsWith('message')));
};

const shrunk = (it: Toy, replaysMax = 400, scripted = false, events = Number.POSITIVE_INFINITY) => {
  const { replay, trial, asked } = toy(it);
  return { ...shrink({ planOf: () => plan, trial, scripted }, replay, { replays: replaysMax, events }), asked };
};

describe('only what the failure needs is left', () => {
  test.each<[string, Toy]>([
    ['nothing', { needs: [] }],
    ['one request', { needs: ['request 7'] }],
    ['three requests far apart', { needs: ['request 1', 'request 11', 'request 20'] }],
    ['a fault and a node', { needs: ['node p3', 'fault 2'] }],
    ['a message', { needs: ['message p1/1>p2 ask 3'] }],
    ['some of each', { needs: ['node p1', 'fault 1', 'fault 3', 'request 4', 'request 5', 'message p1/1>p2 ask 1'] }],
    ['everything', { needs: all }],
  ])('%s', (_, it) => {
    expect(left(shrunk(it))).toEqual(it.needs);
  });

  test('what would lead to another failure if left out also stays', () => {
    expect(left(shrunk({ needs: ['request 7'], masks: 'request 9' }))).toEqual(['request 7', 'request 9']);
  });

  test('no message is delayed needlessly', () => {
    const { choices } = shrunk({ needs: ['request 7'], late: true });
    expect(choices.filter(({ identity }) => identity.startsWith('message')).map(({ deviation }) => deviation)).toEqual([
      { delay: 5 },
    ]);
  });

  test('a run with a script keeps its nodes', () => {
    const nodes = ['node p1', 'node p2', 'node p3'];
    expect(left(shrunk({ needs: ['request 7'] }, 400, true))).toEqual([...nodes, 'request 7']);
  });
});

test('the bound on events holds too, so a long run gets fewer replays', () => {
  const it = { needs: ['fault 2'] };
  const { events } = toy(it).trial;
  expect([shrunk(it, 400, false, events - 1).replays, shrunk(it, 400, false, events).replays]).toEqual([0, 1]);
  expect(shrunk(it).replays).toBeGreaterThan(1);
});

test('the bound on replays holds, and the result is the simplest run found by then', () => {
  const needs = ['request 1', 'request 11', 'request 20'];
  for (const max of [0, 1, 7, 20, 60]) {
    const found = shrunk({ needs }, max);
    const { asked, replays, trial } = found;
    expect(replays).toBeLessThanOrEqual(max);
    expect(asked.length).toBeLessThanOrEqual(max + 1); // one more may show that some choices were not needed
    expect(trial.events).toBe(left(found).length);
    expect(left(found)).toEqual(expect.arrayContaining(needs));
  }
  expect(shrunk({ needs }, 0).choices).toEqual([]);
});

test('the same run is shrunk in the same way, replay by replay', () => {
  const it: Toy = { needs: ['fault 2', 'request 4', 'request 17', 'message p1/1>p2 ask 2'] };
  expect(shrunk(it)).toEqual(shrunk(it));
});

test('no replay is spent on late messages where delays are fixed', () => {
  const { replay, trial, asked } = toy({ needs: [] });
  shrink({ planOf: () => ({ ...plan, network: { delay: 5 } }), trial, scripted: true }, replay, {
    replays: 400,
    events: 20_000,
  });
  expect(asked.join()).not.toContain('late');
});

test('faults and filters are candidates under the numbers that the simulator gives them, which start at 1', () => {
  const drop = { then: { kind: 'drop' } } as const;
  const filtered: WorldPlan = { ...plan, network: { ...plan.network, filters: [drop, drop] } };
  const candidates = faults(filtered, toy({ needs: [] }).trial, false).map(({ identity }) => identity);
  expect(candidates).toEqual(['fault 1', 'fault 2', 'fault 3', 'filter 1', 'filter 2']);
});

describe('substitutes', () => {
  const keys = ['', '0', '__proto__', 'a b', 'toString'];

  /** Shrinks a failure that needs these keys and this many servers, and returns the world that is left. */
  function worldAfter(needed: readonly string[], least: number, replays: number) {
    const worldOf = (choices: readonly Choice[]) => {
      const offers: Offer[] = [];
      const { unusual, reducible } = substitutesOf(choices, (it) => offers.push(it));
      const odd = keys.filter((key) => unusual('key', key, 'x') === key);
      const servers = reducible('servers', 7, [9, 5, 3]);
      return { odd, servers, trial: { failure: 'rule x', events: servers, end: 100_000, choicePoints, offers } };
    };
    const replay: Replay = (candidates) => {
      const worlds = candidates.map(worldOf);
      const found = worlds.find(({ odd, servers }) => servers >= least && needed.every((key) => odd.includes(key)));
      return found && { place: worlds.indexOf(found), trial: found.trial };
    };
    const result = shrink({ planOf: () => plan, trial: worldOf([]).trial, scripted: false }, replay, {
      replays,
      events: 20_000,
    });
    expect(result.replays).toBeLessThanOrEqual(replays);
    return worldOf(result.choices);
  }

  test('exactly the values and the size that the failure needs are left', () => {
    fc.assert(
      fc.property(fc.subarray(keys), fc.constantFrom(3, 5, 7), (odd, servers) => {
        expect(worldAfter(odd, servers, 400)).toMatchObject({ odd, servers });
      }),
    );
  });

  test('they come early enough for a budget of four replays', () => {
    expect(worldAfter([], 1, 4)).toMatchObject({ odd: [], servers: 3 });
  });

  test.each([4, 9, '3', null])('a saved run cannot ask for the size %j, which is not on offer', (deviation) => {
    expect(substitutesOf([{ identity: 'size servers', deviation }]).reducible('servers', 7, [3, 9])).toBe(7);
  });
});
