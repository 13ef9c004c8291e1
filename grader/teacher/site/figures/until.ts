/**
 * Finds a short run of a lab's solution in which something happens. The target becomes a property that is "violated" at
 * that moment, so the model checker returns a shortest path to it and the shrinker a short one.
 */
import type { Json } from '#contract';
import { didYouMean } from '../../../engine/base/nearest.ts';
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import type { FactKind, Facts } from '../../../engine/trace/facts.ts';
import { short } from '../../../engine/trace/short.ts';
import { Violation } from '../../../engine/trace/violation.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { WorldTest } from '../../../grading/course/make-world.ts';
import type { ModelCheck } from '../../../grading/course/suite.ts';
import type { Counterexample } from '../../../grading/judge/report.ts';
import { propertiesOf } from '../../../grading/judge/runs/judge-run.ts';
import { labProgram } from './programs.ts';

export interface Found extends Pick<Counterexample, 'nodes' | 'events' | 'seed'> {
  readonly test: WorldTest;
  /** What happens in the last event. */
  readonly what: string;
  /** Whether every shorter schedule of the test's world was tried. */
  readonly isShortest: boolean;
}

/** States per model check, and seeds per storm or sweep, before the search gives up. */
const STATES_MAX = 50_000;
const SEEDS_MAX = 50;
/** How many values of a field an error message lists. */
const VALUES_MAX = 6;

/**
 * `until`: the id of a rule (the run reaches the situation that the rule covers), or a state such as
 * `role=leader,term=2` or `s2:role=leader` (one status or output has these fields). `only`: the id of the test whose
 * world is searched; default: all of them. Throws a `UsageError` if there is no such rule or test, or no such run.
 */
export async function runUntil(lab: string, until: string, only?: string): Promise<Found> {
  const program = await labProgram(lab);
  const all = program.tests.filter((test) => test.kind !== 'statistical-test');
  const missing = `Lab ${lab} has no scenario, storm, sweep or model check`;
  const tests = only === undefined ? all : [findOrThrow(all, only, missing)];
  // An unscored rule has no goal.
  const rulesOf = (test: WorldTest) => propertiesOf(test).filter(({ isUnscored }) => !isUnscored);
  const seen = new Map<string, Set<string>>();
  const ofState = until.includes('=') ? stateTarget(until, seen) : undefined;
  const ruleIn = (some: readonly WorldTest[]) =>
    findOrThrow(some.flatMap(rulesOf), until, `${only ?? `Lab ${lab}`} has no rule`);
  const target = (test: WorldTest) => ofState ?? ruleTarget(ruleIn([test]));
  const wanted = ofState ?? ruleIn(tests);
  const fitting = tests.filter((test) => ofState || rulesOf(test).some(({ id }) => id === wanted.id));

  // A majority of one teaches nothing, so prefer worlds in which at least three nodes have the same role.
  const modelChecks = fitting.filter((test) => test.kind === 'model-check').filter((it) => only || it.nodes.length > 1);
  const hasThreePeers = ({ nodes }: ModelCheck) =>
    nodes.some(({ role }) => nodes.filter((it) => it.role === role).length > 2);
  const others = fitting.filter((test) => test.kind !== 'model-check');
  const tiers = [
    ...[modelChecks.filter(hasThreePeers), modelChecks.filter((it) => !hasThreePeers(it))].flatMap((some) => [
      { tests: some.map((test) => everySchedule(test, target(test))), seeds: [0], isShortest: true },
      { tests: some.map((test) => guided(test, target(test))), seeds: [0], isShortest: false },
    ]),
    ...[3, 2, 1, 0].map((nodes) => ({
      tests: others.map((test) => ({ ...test, properties: [withNodesAtLeast(nodes, target(test))] })),
      seeds: Array.from({ length: nodes === 0 ? SEEDS_MAX : 3 }, (_, i) => i + 1),
      isShortest: false,
    })),
  ];
  for (const { tests, seeds, isShortest } of tiers) {
    const found = tests.flatMap((test) => {
      const counterexample = program.counterexample(test, seeds, STATES_MAX);
      return counterexample?.property === 'until'
        ? [{ ...counterexample, test, what: counterexample.because, isShortest }]
        : [];
    });
    const [best] = found.sort((a, b) => a.events.length - b.events.length);
    if (best !== undefined) return best;
  }
  const values = [...seen].map(
    ([field, all]) => `${field} (${[...all].slice(0, VALUES_MAX).join(', ')}${all.size > VALUES_MAX ? ', …' : ''})`,
  );
  const advice = values.length === 0 ? '' : ` Values seen: ${values.join('; ')}.`;
  throw new UsageError(
    `No run of the solution reaches "${until}": ` +
      `${STATES_MAX} states of each model check and ${SEEDS_MAX} seeds of each storm and sweep were tried.${advice}`,
  );
}

/** The item with this id. `missing` is the start of the error message. */
export function findOrThrow<T extends { readonly id: string }>(among: readonly T[], id: string, missing: string): T {
  const found = among.find((it) => it.id === id);
  if (found !== undefined) return found;
  const ids = [...new Set(among.map((it) => it.id))];
  throw new UsageError(`${missing} "${id}".${didYouMean(id, ids)} Available: ${ids.join(', ')}.`);
}

/** Prunes and stages skip paths that may be the shortest. */
function everySchedule({ stages: _, ...test }: ModelCheck, target: AnyProperty): ModelCheck {
  return { ...test, properties: [target], prunes: [], bounds: {} };
}

/** The lab's own model check, which reaches much deeper, restricted to one rule. */
export function guided(test: ModelCheck, ...rule: readonly AnyProperty[]): ModelCheck {
  const goals = test.properties.filter(({ id }) => test.stages?.some(({ goal }) => goal === id));
  return { ...test, properties: [...rule, ...goals] };
}

const targetOf = (fold: Pick<AnyProperty, 'initial' | 'on' | 'watches'>): AnyProperty => ({
  ...fold,
  id: 'until',
  rule: '',
  class: 'safety' as const,
  source: '',
  cause: '',
  lecture: '',
  goal: '',
  kind: 'always',
  exercised: () => true,
});

/**
 * Restricts the target to worlds with at least this many nodes. Otherwise the shrinker would leave one site gossiping
 * with itself.
 */
function withNodesAtLeast(nodes: number, target: AnyProperty): AnyProperty {
  const tooFew = Symbol();
  const watching = (step: Step) => (state: unknown, fact: never) => (state === tooFew ? state : step(state, fact));
  return targetOf({
    initial: (context) => (context.nodes.length < nodes ? tooFew : target.initial(context)),
    on: eachStep(target, watching),
    watches: target.watches,
  });
}

type Step = (state: unknown, fact: never) => unknown;

const eachStep = ({ on }: AnyProperty, change: (step: Step) => Step): AnyProperty['on'] =>
  Object.fromEntries(Object.entries(on).map(([kind, step]) => [kind, change(step)]));

function ruleTarget(rule: AnyProperty): AnyProperty {
  const what = 'goal' in rule ? rule.goal : rule.rule;
  const isReached = (state: unknown) => {
    if (rule.kind === 'eventually') return rule.missing(state) === undefined;
    return rule.kind === 'sometimes' ? rule.reached(state) : rule.exercised(state);
  };
  const watching =
    (step: Step) =>
    (state: unknown, fact: Facts[FactKind]): unknown => {
      const before = isReached(state); // nothing is missing before the first request
      const next = step(state, fact as never); // `on` pairs each step with its kind of fact
      if (next instanceof Violation) throw new Error(`The solution violates ${rule.id}: ${next.because}`);
      return !before && isReached(next) ? new Violation({ facts: [fact.ref] }, what) : next;
    };
  return targetOf({ initial: rule.initial, on: eachStep(rule, watching), watches: rule.watches });
}

/**
 * `seen` collects the nodes, and the fields of their statuses and outputs with some values, in case the target is
 * misspelt.
 */
function stateTarget(text: string, seen: Map<string, Set<string>>): AnyProperty {
  const [, node, list = ''] = /^(?:(\w+):)?(.*)$/s.exec(text) ?? [];
  const fields = list.split(',').map((field) => field.split('=').map((it) => it.trim()));
  if (fields.some((field) => field.length !== 2 || field.includes('')))
    throw new UsageError(`"${text}" is not a state. Write role=leader, or "role=leader,term=2", or s2:role=leader.`);
  const judge = (fact: Facts['status' | 'output'], value: Json) => {
    const entries: [string, Json][] = [['nodes', fact.node], ...Object.entries<Json>(Object(value))];
    for (const [field, content] of entries) {
      const all = seen.get(field) ?? new Set();
      if (all.size <= VALUES_MAX) seen.set(field, all.add(short(content, 20)));
    }
    const fits =
      (node ?? fact.node) === fact.node && fields.every(([path = '', wanted]) => textAt(value, path) === wanted);
    return fits ? new Violation({ facts: [fact.ref] }, `${fact.node} has ${list}`) : null;
  };
  return targetOf({
    initial: () => null,
    on: { status: (_, fact) => judge(fact, fact.after), output: (_, fact) => judge(fact, fact.value) },
  });
}

/** `path`: "accepted.value". */
const textAt = (value: Json, path: string): string =>
  String(path.split('.').reduce<unknown>((it, name) => Object(it)[name], value));
