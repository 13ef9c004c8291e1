/** A run counts for a rule only if the rule has been judged on it. */
import { expect, test } from 'vitest';
import { about } from '#dev/model-checking/about';
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import type { Storm } from '../../course/suite.ts';
import type { Judged } from './judge-run.ts';
import { summaryOf } from './run-summary.ts';

const fold = { initial: () => null, on: {} };
const invariant = (id: string, more = {}): AnyProperty => ({
  ...about(id),
  ...fold,
  kind: 'always',
  goal: 'anything',
  exercised: () => true,
  ...more,
});
const atEnd = () => undefined;
const properties: AnyProperty[] = [
  invariant('facts'),
  invariant('prefixes', { atEnd, judgesStuckRuns: true }),
  invariant('end', { atEnd }),
  invariant('heir', { inherits: { from: 'lab 05', notes: '', properties: [invariant('earlier', { atEnd })] } }),
  { ...about('liveness'), ...fold, kind: 'eventually', missing: () => undefined },
];

test.each([
  ['finished', ['facts', 'prefixes', 'end', 'heir', 'liveness']],
  ['overdue', ['facts', 'prefixes']],
  ['unexpected', ['facts']],
  ['unmet-assumption', ['facts']],
  ['walked', ['facts']],
  ['node-error', []],
  ['events-max', []],
])('a run that ends as %s', (kind, ids) => {
  const judged = {
    world: { outcome: { kind }, setup: { plan: { nodes: [] } } },
    folds: { reached: () => true },
    violations: [],
    undecided: new Map(),
  };
  const { held } = summaryOf({ kind: 'storm', properties } as unknown as Storm, judged as unknown as Judged);
  expect(held.map(({ id }) => id)).toEqual(ids);
});
