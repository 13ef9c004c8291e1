/** The search against the reference search: the same states, verdicts and shortest paths, on small worlds. */
import { describe, expect, test } from 'vitest';
import { exploreModel, exploreReference, summariseReference, summariseSearch } from '#dev/model-checking/explored';
import { smallWorlds } from '#dev/model-checking/small-worlds';
import type { WorldModel } from './model.ts';

const networks = ['set', 'multiset', 'fifo'] as const;

describe.each(smallWorlds)('$name', ({ program, model, states, violated = [{}, {}, {}], threw = [] }) => {
  test.each(networks.map((network, i) => [network, states[i], i] as const))('%s: %i states', (network, count, i) => {
    const whole: WorldModel = { ...model, network };
    const said = summariseSearch(exploreModel(whole, program));
    const reference = summariseReference(exploreReference(whole, program));
    // An exception ends both searches, but they may have seen different numbers of states by then.
    if (said.threw === undefined) expect(said).toEqual(reference);
    expect(reference.threw).toBe(said.threw);
    expect([said.states, said.violated, said.threw]).toEqual([count, violated[i], threw[i]]);
  });
});
