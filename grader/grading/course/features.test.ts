import { expect, test } from 'vitest';
import type { Fault } from '../../engine/simulator/plan.ts';
import { type Features, featureProblems } from './features.ts';
import { worldOf } from './make-world.ts';
import type { Storm } from './suite.ts';

const named = (name: string, excludes: string[] = []): Features[string] => ({
  seen: ({ nodes }) => nodes.some(({ id }) => id === name),
  excludes,
});
const features = { snapshots: named('snapshots'), changes: named('changes') };
const restart: Fault = { kind: 'crash', node: 'p1', at: 1, restartAfter: 1 };

/** Its worlds have a node for each feature in their mixture. */
const storm = (allowed: string[], changes: Partial<Storm> = {}, faults = [restart]): Storm =>
  ({
    kind: 'storm',
    id: allowed.join('-'),
    protocol: { id: 'raft' },
    features: allowed,
    world: (_, has) => {
      const nodes = Object.keys(features).flatMap((id) => (has(id) ? [{ id, role: '' }] : []));
      return { plan: { nodes, faults, network: { delay: 1 }, until: 1 } };
    },
    ...changes,
  }) as Storm;

const worldsOf = (it: Storm) => Array.from({ length: 100 }, (_, seed) => worldOf(it, seed));
const problemsOf = (storms: Storm[], all: Features = features) =>
  featureProblems(
    all,
    storms.map((it) => ({ test: it, worlds: worldsOf(it) })),
  );

test('each run draws its own mixture of the features that the storm allows', () => {
  const mixtures = (it: Storm) => new Set(worldsOf(it).map(({ plan }) => plan.nodes.map(({ id }) => id).join(' ')));
  expect(mixtures(storm(['snapshots', 'changes']))).toEqual(new Set(['', 'snapshots', 'changes', 'snapshots changes']));
  expect(mixtures(storm(['changes']))).toEqual(new Set(['', 'changes']));
  expect(problemsOf([storm(['snapshots', 'changes'])])).toEqual([]);
});

test('two features must meet, unless they exclude each other or belong to different programs', () => {
  const apart = [storm(['snapshots']), storm(['changes'])];
  expect(problemsOf(apart)).toEqual([
    'snapshots and changes meet in 0 runs of the storms and sweeps, but 7 are needed',
  ]);
  expect(problemsOf(apart, { ...features, changes: named('changes', ['snapshots']) })).toEqual([]);
  const protocol = { id: 'other' } as Storm['protocol'];
  expect(problemsOf([storm(['snapshots']), storm(['changes'], { protocol })])).toEqual([]);
});

test('a feature must meet a restart, and a crash alone is not one', () => {
  const crash: Fault = { kind: 'crash', node: 'p1', at: 1 };
  expect(problemsOf([storm(['snapshots', 'changes'], {}, [crash]), storm(['changes'])])).toEqual([
    'snapshots and a restart meet in 0 runs of the storms and sweeps, but 7 are needed',
  ]);
});

test('a storm must have the features that it lists, and no others', () => {
  const { world } = storm([]);
  const onlySnapshots: Storm['world'] = (draw) => world(draw, (name) => name === 'snapshots');
  expect(problemsOf([storm(['changes'], { world: onlySnapshots })])).toEqual([
    'storm changes: its worlds have snapshots, but its `features` do not list that',
    'storm changes: it lists the feature changes, but no world has it',
    'no storm or sweep has the feature changes',
  ]);
});

test('a storm that draws no mixture needs no list', () => {
  const { world, features: _, ...rest } = storm([]);
  expect(problemsOf([{ ...rest, world: (draw) => world(draw, () => true) }])).toEqual([]);
});
