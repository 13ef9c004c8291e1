/**
 * The features of a lab: what its worlds can switch on, such as snapshots or membership changes. Bugs hide where two
 * features meet, so each run of a storm draws its own mixture (swarm testing, Groce et al. 2012), and `check` fails if
 * two features never meet, or if one never meets a restart.
 */
import type { Draw } from '../../engine/base/draw.ts';
import type { WorldPlan } from '../../engine/simulator/plan.ts';
import type { JsonTypes, ProtocolTypes } from '../../engine/trace/facts.ts';
import type { FirstRequests } from './domain.ts';
import type { Mixture, PlannedWorld, Storm, Sweep } from './suite.ts';

export interface Feature<T extends ProtocolTypes = JsonTypes> {
  /** Whether this world has the feature. `check` trusts this, and not what a storm declares. */
  readonly seen: (plan: WorldPlan<T>, world: FirstRequests<T>) => boolean;
  /** The features that no world can combine with this one, such as the other values of one option. */
  readonly excludes?: readonly string[];
}

/** A lab exports these from `tests/worlds/domain.ts`, as `features`. */
export interface Features<T extends ProtocolTypes = JsonTypes> {
  readonly [name: string]: Feature<T>;
}

/** Each allowed feature is in 70 % of the runs, like each kind of fault. */
export const mixtureOf =
  (draw: Draw, allowed: readonly string[] = []): Mixture =>
  (feature) =>
    allowed.includes(feature) && draw.chance('feature', feature) < 0.7;

/** With seven runs expected, one student in a thousand gets none (e⁻⁷). */
const RUNS_MIN = 7;
const RESTART = 'a restart';

function hasRestart({ faults = [], healAt, up = 'all' }: WorldPlan): boolean {
  const restartsOnHealing = (node: string) => healAt !== undefined && (up === 'all' || up.includes(node));
  const crashes = faults.filter((fault) => fault.kind === 'crash');
  return crashes.some(({ restartAfter, node }) => restartAfter !== undefined || restartsOnHealing(node));
}

/** `seen`: the features of its worlds. A storm without a list draws no mixture, and neither does a sweep. */
function declarationProblems({ id, features: declared }: Storm, seen: ReadonlySet<string>): string[] {
  if (declared === undefined) return [];
  const unlisted = [...seen].filter((name) => name !== RESTART && !declared.includes(name));
  const unseen = declared.filter((name) => !seen.has(name));
  return [
    ...unlisted.map((name) => `storm ${id}: its worlds have ${name}, but its \`features\` do not list that`),
    ...unseen.map((name) => `storm ${id}: it lists the feature ${name}, but no world has it`),
  ];
}

/**
 * Returns a sentence for each pair that meets too rarely, and for each storm whose worlds differ from what it declares.
 * Only features of the same program can meet: those that occur in tests of one protocol.
 */
export function featureProblems(
  features: Features,
  tests: readonly { readonly test: Storm | Sweep; readonly worlds: readonly PlannedWorld[] }[],
): string[] {
  const problems: string[] = [];
  const byProtocol = new Map<string, string[][]>();
  for (const { test, worlds } of tests) {
    const runs = worlds.map((world) => [
      ...Object.entries(features).flatMap(([name, { seen }]) => (seen(world.plan, world) ? [name] : [])),
      ...(hasRestart(world.plan) ? [RESTART] : []),
    ]);
    if (test.kind === 'storm') problems.push(...declarationProblems(test, new Set(runs.flat())));
    byProtocol.set(test.protocol.id, [...(byProtocol.get(test.protocol.id) ?? []), ...runs]);
  }
  const excludes = (one: string, other: string) => features[one]?.excludes?.includes(other) === true;
  const occursIn = (runs: readonly string[][], name: string) => runs.some((run) => run.includes(name));
  for (const name of Object.keys(features))
    if (!occursIn([...byProtocol.values()].flat(), name)) problems.push(`no storm or sweep has the feature ${name}`);
  for (const runs of byProtocol.values()) {
    const names = [...Object.keys(features), RESTART].filter((name) => occursIn(runs, name));
    for (const [place, one] of names.entries()) {
      for (const other of names.slice(place + 1).filter((it) => !excludes(one, it) && !excludes(it, one))) {
        const both = runs.filter((run) => run.includes(one) && run.includes(other)).length;
        if (both < RUNS_MIN)
          problems.push(
            `${one} and ${other} meet in ${both} runs of the storms and sweeps, but ${RUNS_MIN} are needed`,
          );
      }
    }
  }
  return problems;
}
