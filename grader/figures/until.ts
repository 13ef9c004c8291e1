/**
 * Finds a short run of a lab's solution in which something happens. The wish becomes a property that "breaks" at that moment:
 * the explorer then returns a shortest way there, and the shrinker a short one.
 */
import type { Json } from '#contract';
import { type AnyProperty, type FactKind, type Facts, Violation } from '../checkers/property.ts';
import { UsageError } from '../course/errors.ts';
import type { WorldTest } from '../course/make-world.ts';
import { didYouMean } from '../course/nearest.ts';
import type { Exploration } from '../course/suite.ts';
import type { Failure } from '../judge/report.ts';
import { propertiesOf } from '../judge/runs/judge-run.ts';
import { short } from '../trace/short.ts';
import { labProgram } from './programs.ts';

export interface Found extends Pick<Failure, 'nodes' | 'events' | 'seed'> {
  readonly test: WorldTest;
  /** What happens in the last event. */
  readonly what: string;
  /** Whether every shorter schedule of the test's world was tried. */
  readonly isShortest: boolean;
}

/** States per exploration, and seeds per storm, before the search gives up. */
const STATES_MAX = 50_000;
const SEEDS_MAX = 50;
/** Values of a field that an error lists. */
const VALUES_MAX = 6;

/**
 * `until`: the id of a rule (the run reaches what the rule is about), or a state such as `role=leader,term=2` or
 * `s2:role=leader` (one status or output has these fields). `only`: the id of the test whose world is searched; default: all
 * of them. Throws a `UsageError` if there is no such rule or test, or no such run.
 */
export async function runUntil(lab: string, until: string, only?: string): Promise<Found> {
  const program = await labProgram(lab);
  const all = program.tests.filter((test) => test.kind !== 'measure');
  const tests = only === undefined ? all : [named(all, only, `Lab ${lab} has no scenario, storm or exploration`)];
  // A rule that is held in passing has no goal.
  const rulesOf = (test: WorldTest) => propertiesOf(test).filter(({ isInPassing }) => !isInPassing);
  const seen = new Map<string, Set<string>>();
  const ofState = until.includes('=') ? stateWish(until, seen) : undefined;
  const ruleIn = (some: readonly WorldTest[]) =>
    named(some.flatMap(rulesOf), until, `${only ?? `Lab ${lab}`} has no rule`);
  const wish = (test: WorldTest) => ofState ?? ruleWish(ruleIn([test]));
  const wanted = ofState ?? ruleIn(tests);
  const fitting = tests.filter((test) => ofState || rulesOf(test).some(({ id }) => id === wanted.id));

  // Nothing is chosen by a majority of one: worlds in which three nodes play the same role come first.
  const explorations = fitting
    .filter((test) => test.kind === 'exploration')
    .filter((it) => only || it.nodes.length > 1);
  const isRoomy = ({ nodes }: Exploration) =>
    nodes.some(({ role }) => nodes.filter((it) => it.role === role).length > 2);
  const others = fitting.filter((test) => test.kind !== 'exploration');
  const tiers = [
    ...[explorations.filter(isRoomy), explorations.filter((it) => !isRoomy(it))].flatMap((some) => [
      { tests: some.map((test) => everySchedule(test, wish(test))), seeds: [0], isShortest: true },
      { tests: some.map((test) => guided(test, wish(test))), seeds: [0], isShortest: false },
    ]),
    ...[3, 2, 1, 0].map((nodes) => ({
      tests: others.map((test) => ({ ...test, properties: [among(nodes, wish(test))] })),
      seeds: Array.from({ length: nodes === 0 ? SEEDS_MAX : 3 }, (_, i) => i + 1),
      isShortest: false,
    })),
  ];
  for (const { tests, seeds, isShortest } of tiers) {
    const found = tests.flatMap((test) => {
      const failure = program.failure(test, seeds, STATES_MAX);
      return failure?.property === 'until' ? [{ ...failure, test, what: failure.because, isShortest }] : [];
    });
    const [best] = found.sort((a, b) => a.events.length - b.events.length);
    if (best !== undefined) return best;
  }
  const values = [...seen].map(
    ([field, all]) => `${field} (${[...all].slice(0, VALUES_MAX).join(', ')}${all.size > VALUES_MAX ? ', …' : ''})`,
  );
  const advice = values.length === 0 ? '' : ` The runs had: ${values.join('; ')}.`;
  throw new UsageError(
    `No run of the solution reaches "${until}": ${STATES_MAX} states of each exploration and ${SEEDS_MAX} seeds of each storm were tried.${advice}`,
  );
}

/** The one of that id; `missing` begins the error. */
export function named<T extends { readonly id: string }>(among: readonly T[], id: string, missing: string): T {
  const found = among.find((it) => it.id === id);
  if (found !== undefined) return found;
  const ids = [...new Set(among.map((it) => it.id))];
  throw new UsageError(`${missing} "${id}".${didYouMean(id, ids)} There are: ${ids.join(', ')}.`);
}

/** Prunes and stages skip paths that may be the shortest. */
function everySchedule({ stages: _, ...test }: Exploration, wish: AnyProperty): Exploration {
  return { ...test, properties: [wish], prunes: [], bounds: {} };
}

/** The exploration as the lab has it, which gets much deeper, for one rule alone. */
export function guided(test: Exploration, ...rule: readonly AnyProperty[]): Exploration {
  const goals = test.properties.filter(({ id }) => test.stages?.some(({ goal }) => goal === id));
  return { ...test, properties: [...rule, ...goals] };
}

const wishOf = (fold: Pick<AnyProperty, 'initial' | 'on'>): AnyProperty => ({
  ...fold,
  ...{ id: 'until', rule: '', source: '', cause: '', lecture: '', goal: '' },
  kind: 'always',
  exercised: () => true,
});

/** The wish, in worlds of at least so many nodes: or else the shrinker would leave one site to gossip with itself. */
function among(nodes: number, wish: AnyProperty): AnyProperty {
  const tooFew = Symbol();
  const watching = (step: Step) => (state: unknown, fact: never) => (state === tooFew ? state : step(state, fact));
  return wishOf({
    initial: (context) => (context.nodes.length < nodes ? tooFew : wish.initial(context)),
    on: eachStep(wish, watching),
  });
}

type Step = (state: unknown, fact: never) => unknown;

const eachStep = ({ on }: AnyProperty, change: (step: Step) => Step): AnyProperty['on'] =>
  Object.fromEntries(Object.entries(on).map(([kind, step]) => [kind, change(step)]));

function ruleWish(rule: AnyProperty): AnyProperty {
  const what = 'goal' in rule ? rule.goal : rule.rule;
  const isReached = (state: unknown) => {
    if (rule.kind === 'eventually') return rule.missing(state) === undefined;
    return rule.kind === 'sometimes' ? rule.reached(state) : rule.exercised(state);
  };
  const watching =
    (step: Step) =>
    (state: unknown, fact: Facts[FactKind]): unknown => {
      const before = isReached(state); // nothing is missing before anything was asked
      const next = step(state, fact as never); // `on` keeps each step with its kind of fact
      if (next instanceof Violation) throw new Error(`The solution breaks ${rule.id}: ${next.because}`);
      return !before && isReached(next) ? new Violation(what, fact.ref, fact.ref) : next;
    };
  return wishOf({ initial: rule.initial, on: eachStep(rule, watching) });
}

/** `seen` collects the nodes, and the fields of their statuses and outputs with some values, in case the wish is misspelt. */
function stateWish(text: string, seen: Map<string, Set<string>>): AnyProperty {
  const [, node, list = ''] = /^(?:(\w+):)?(.*)$/s.exec(text) ?? [];
  const fields = list.split(',').map((field) => field.split('=').map((it) => it.trim()));
  if (fields.some((field) => field.length !== 2 || field.includes('')))
    throw new UsageError(`"${text}" is not a state. Write role=leader, or role=leader,term=2, or s2:role=leader.`);
  const judge = (fact: Facts['status' | 'output'], value: Json) => {
    for (const [field, it] of [['nodes', fact.node], ...Object.entries(Object(value))] as [string, Json][]) {
      const all = seen.get(field) ?? new Set();
      if (all.size <= VALUES_MAX) seen.set(field, all.add(short(it, 20)));
    }
    const fits =
      (node ?? fact.node) === fact.node && fields.every(([path = '', wanted]) => textAt(value, path) === wanted);
    return fits ? new Violation(`${fact.node} has ${list}`, fact.ref, fact.ref) : null;
  };
  return wishOf({
    initial: () => null,
    on: { status: (_, fact) => judge(fact, fact.after), output: (_, fact) => judge(fact, fact.value) },
  });
}

/** `path`: "accepted.value". */
const textAt = (value: Json, path: string): string =>
  String(path.split('.').reduce<unknown>((it, name) => Object(it)[name], value));
