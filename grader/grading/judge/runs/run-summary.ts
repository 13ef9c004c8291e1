/** What a test keeps of a run that it has judged. It refers to no world, so it is small enough to cache. */
import { wrongResult } from '../../../engine/base/results.ts';
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import { judgesStuckRuns, needsWholeRun } from '../../../engine/checkers/when-judged.ts';
import type { Outcome } from '../../../engine/simulator/world-state.ts';
import { ourPeers } from '../../course/liberties.ts';
import type { WorldTest } from '../../course/make-world.ts';
import type { Metric } from '../../course/suite.ts';
import { type Judged, propertiesOf } from './judge-run.ts';

export interface RunSummary extends Omit<Judged, 'world' | 'folds'> {
  readonly outcome: Outcome | undefined;
  /** When the run ended, in µs. */
  readonly end: number;
  readonly messages: number;
  readonly deliveries: number;
  readonly faults: number;
  /** See `TestFailure`. */
  readonly hasOurPeers: boolean;
  /** The properties that the run put to the test, and that held. */
  readonly held: readonly AnyProperty[];
  /** The value of each metric of a statistical test, if the run produced one. */
  readonly metrics: readonly (number | undefined)[];
  /** The state of its fold, if the test has a table. This can be large. */
  readonly state: unknown;
}

export function summaryOf(test: WorldTest, judged: Judged): RunSummary {
  const { world, folds, ending, violations, undecided, events } = judged;
  const { outcome, now: end, messages, deliveries, faults } = world;
  const isStatistical = test.kind === 'statistical-test';
  const metrics = isStatistical ? test.metrics.map((metric) => measure(metric, folds.stateOf())) : [];
  const state = isStatistical && test.table ? folds.stateOf() : undefined;
  const held = heldIn(test, judged);
  const hasOurPeers = ourPeers(world.setup.plan.nodes, test.protocol).length > 0;
  const counts = { events, end, messages, deliveries, faults };
  return { ending, violations, undecided, outcome, ...counts, hasOurPeers, held, metrics, state };
}

function measure({ of, unit }: Metric, state: unknown): number | undefined {
  const value = of(state);
  if (value === undefined || typeof value === 'number') return value;
  throw wrongResult(`The metric "${unit}"`, value, 'a number or undefined');
}

function heldIn(test: WorldTest, { world: { outcome }, folds, violations, undecided }: Judged): AnyProperty[] {
  if (outcome?.kind === 'node-error' || outcome?.kind === 'events-max') return [];
  return propertiesOf(test).filter((property) => {
    if (undecided.has(property) || violations.some((it) => it.property === property)) return false;
    const rules = [property, ...(property.inherits?.properties ?? [])];
    return rules.every((rule) => wasJudged(rule, outcome)) && folds.reached(property);
  });
}

/** Whether a run with this outcome has asked the rule all that it has to say. */
function wasJudged(rule: AnyProperty, outcome: Outcome | undefined): boolean {
  if (outcome?.kind === 'finished') return true;
  return judgesStuckRuns(rule) ? outcome?.kind === 'overdue' : !needsWholeRun(rule);
}
