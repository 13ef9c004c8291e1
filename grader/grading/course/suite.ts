/**
 * The types of a lab's tests. A test is data and pure functions. The judge and the guest both run it, so it must not
 * depend on the clock or the machine, and `Draw` is its only source of randomness.
 */
import { type TNull, type TSchema, Type } from '@sinclair/typebox';
import type { Arbitrary } from 'fast-check';
import type { Json } from '#contract';
import { type Draw, drawFrom } from '../../engine/base/draw.ts';
import { noSubstitutes, type Substitutes } from '../../engine/base/substitutes.ts';
import { type AnyProperty, type PropertyContext, type Rule, unscored } from '../../engine/checkers/property.ts';
import type { WorldModel } from '../../engine/model-checker/model.ts';
import type { AnyWorkload, NodePlan, WorldPlan } from '../../engine/simulator/plan.ts';
import { type Instruction, instructionsOf, type Script } from '../../engine/simulator/script.ts';
import type { FactKind, Facts } from '../../engine/trace/facts.ts';
import type { DrawPicture } from '../../engine/trace/picture.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import type { Description } from '../../engine/trace/violation-data.ts';
import type { Liberty } from './liberty.ts';
import { referenceName } from './manifest.ts';
import { type CaseOf, casesOf, type Dimensions, type SweepCase } from './sweep.ts';

export type { Rule, RuleClass } from '../../engine/checkers/property.ts';

/** One class of a protocol: its file, and the schemas of what it exchanges with the workload. */
export interface Role<Request = TSchema, Output = TSchema, Status = TSchema> {
  readonly file: string;
  readonly export: string;
  readonly request: Request;
  readonly output: Output;
  readonly status: Status;
  /** If `file` only runs a class of the student's: the file of that class, whose handlers a page then shows. */
  readonly hosts?: string;
  /** In such a host: the fields that hold the student's objects. A report shows no others. Default: all. */
  readonly hostedFields?: readonly string[];
  /** Only the test plays it. A report may leave out its events, and shows its messages where they arrive. */
  readonly isPlayed?: boolean;
  /** For a played role: it only uses the system, as a client or an operator does, so it is not one of our peers. */
  readonly isClient?: boolean;
}

/** The class `LamportClock` of `lamport-clock.ts`. A schema that is omitted allows only null. */
export function roleOf<Request extends TSchema = TNull, Output extends TSchema = TNull, Status extends TSchema = TNull>(
  name: string,
  schemas: {
    readonly request?: Request;
    readonly output?: Output;
    readonly status?: Status;
    readonly isPlayed?: boolean;
  },
): Role<NoInfer<Request>, NoInfer<Output>, NoInfer<Status>>;
export function roleOf(name: string, schemas: Partial<Omit<Role, 'file' | 'export'>>): Role {
  return {
    file: `${name.replace(/(?!^)[A-Z]/g, '-$&').toLowerCase()}.ts`,
    export: name,
    request: Type.Null(),
    output: Type.Null(),
    status: Type.Null(),
    ...schemas,
  };
}

export interface Protocol {
  readonly id: string;
  /** The messages between nodes of all roles: a union tagged by `type`. */
  readonly message: TSchema;
  readonly roles: { readonly [role: string]: Role };
  /**
   * What played and reference nodes do that some correct designs never do. Default: none. If the scenario of one also
   * takes another, list that other one first.
   */
  readonly liberties?: readonly Liberty[];
  /**
   * A sentence for the report if the options of these nodes take away the program's randomness, as a range with only
   * one value does. Default: they never do. A failure gets it only if its words mention a timeout or randomness.
   */
  readonly fixedRandomness?: (nodes: readonly NodePlan[]) => string | undefined;
}

/**
 * The protocol with these roles filled by the solution, so that a test of one part judges only that part. The
 * manifest's `reference` names their files. A student copy has no solution, so there the student's own nodes fill
 * these roles (`judge/lab/stand-ins.ts`). Only hidden tests may use it.
 */
export const withReference = (protocol: Protocol, ...roles: readonly string[]): Protocol => ({
  ...protocol,
  roles: Object.fromEntries(
    Object.entries(protocol.roles).map(([name, role]) => [
      name,
      roles.includes(name) ? { ...role, file: referenceName(role.file) } : role,
    ]),
  ),
});

export interface PlannedWorld {
  readonly plan: WorldPlan;
  readonly workload?: AnyWorkload;
}

interface TestBase {
  /** Kebab-case, unique in the lab. */
  readonly id: string;
  /** One line for the report: what the test tries. */
  readonly title: string;
  /** The part it belongs to: "A". */
  readonly part: string;
  /** Present if it checks a step of the lesson (`lesson-steps.ts`). */
  readonly step?: LessonStep;
}

export interface LessonStep {
  /** Its part and one digit: "A4". */
  readonly id: string;
  readonly title: string;
  /** The hand-in file in which most of the work is done. */
  readonly file: string;
}

export type StepCheck = (Scenario | PropertyTest) & {
  readonly step: LessonStep;
  /** The title of the step's hint or common mistake that fits a failure of this check. */
  readonly about?: string;
};

/** Whether a run has a feature. */
export type Mixture = (feature: string) => boolean;

/** Random schedules from seeds. */
export interface Storm extends TestBase {
  readonly kind: 'storm';
  readonly protocol: Protocol;
  readonly properties: readonly AnyProperty[];
  /** Default 500. */
  readonly seeds?: number;
  /** The names of the lab's features (`features.ts`) that its worlds may have. Omit it if `world` ignores `has`. */
  readonly features?: readonly string[];
  /** `has` says which of `features` are in this run's mixture. A storm may ignore it for a feature that it is about. */
  readonly world: (draw: Draw, has: Mixture) => PlannedWorld;
}

/** Every combination of a few values (`sweep.ts`). Its seeds number the cases, and are the same for everybody. */
export interface Sweep extends TestBase {
  readonly kind: 'sweep';
  readonly protocol: Protocol;
  readonly properties: readonly AnyProperty[];
  /** A function, so that a grading without this test does not pay for the list. */
  readonly cases: () => readonly SweepCase[];
  readonly world: (it: SweepCase, substitutes: Substitutes) => PlannedWorld;
}

export interface SweepDefinition<D extends Dimensions> extends Pick<Sweep, 'id' | 'title'> {
  /** A violation counts, but passing earns no points, so no case has to reach a goal. */
  readonly properties: readonly AnyProperty[];
  readonly dimensions: D;
  /** Whether a combination is outside the lab's model, or the same as another. Default: none is. */
  readonly skips?: (it: CaseOf<D>) => boolean;
  /** It draws nothing. Only the simulator's own choices, such as timeouts, depend on the case's seed. */
  readonly world: (it: CaseOf<D>, substitutes: Substitutes) => PlannedWorld;
}

/** One fixed schedule, which is hand-written unless it is `pinnedFrom` a storm. */
export interface Scenario extends TestBase {
  readonly kind: 'scenario';
  readonly protocol: Protocol;
  readonly properties: readonly AnyProperty[];
  /** The rule that the `expect` and `never` instructions of its script check. */
  readonly ownRule: Rule;
  readonly world: PlannedWorld;
  readonly script: readonly Instruction[];
  /** Builds both again for a shrunk run; see `withSubstitutes`. */
  readonly rebuild?: (substitutes: Substitutes) => Pick<Scenario, 'world' | 'script'>;
  /**
   * A property that the protocol does not guarantee. If the test passes and the run violates this, the report draws
   * the run as a lesson, with the property's `cause` as the explanation. No verdict depends on it.
   */
  readonly demonstrates?: AnyProperty;
  /** The id of the storm that drew its world; see `pinned`. */
  readonly pinnedFrom?: string;
}

/** A property of one pure exported function, checked on a table of inputs or on generated ones. */
export interface PropertyTest extends TestBase {
  readonly kind: 'property-test';
  readonly ownRule: Rule;
  readonly call: { readonly file: string; readonly export: string };
  readonly cases:
    | { readonly table: readonly (readonly Json[])[] }
    | { readonly arbitrary: Arbitrary<Json[]>; readonly runs: number };
  /** What is wrong with the answer, if anything. */
  readonly check: (args: readonly Json[], answer: Json) => Description | undefined;
}

/**
 * Metrics, averaged over one set of runs. The test ends early once one metric is clearly wrong and the others are
 * decided.
 */
export interface StatisticalTest extends TestBase {
  readonly kind: 'statistical-test';
  readonly protocol: Protocol;
  readonly runs: number;
  readonly world: (draw: Draw) => PlannedWorld;
  readonly fold: {
    // biome-ignore lint/suspicious/noExplicitAny: the fold's state is its own business
    readonly initial: (context: PropertyContext) => any;
    // biome-ignore lint/suspicious/noExplicitAny: as above
    readonly on: { readonly [K in FactKind]?: (state: any, fact: Facts[K]) => any };
    readonly watches?: AnyProperty['watches'];
  };
  /** If none of them is checked against a rule, the test awards no points. */
  readonly metrics: readonly Metric[];
  /** Every run is much like any other, so even a full run ends as soon as all means are clearly correct. */
  readonly onlyMeansMatter?: boolean;
  /** A table for the report, from the fold's state after each run. No verdict depends on it. */
  // biome-ignore lint/suspicious/noExplicitAny: as above
  readonly table?: (states: readonly any[]) => Table;
}

export interface Table {
  readonly title: string;
  /** What was measured, and in which units. */
  readonly caption: string;
  /** The first row has the headings. Each row starts with its label, and a label on its own starts a section. */
  readonly rows: string[][];
}

export interface Metric {
  /** The value for one run; undefined when the run has none (the test is then `not established`). */
  // biome-ignore lint/suspicious/noExplicitAny: the state of the test's fold
  readonly of: (state: any) => number | undefined;
  /** "messages per answer". */
  readonly unit: string;
  /**
   * The rule and reference that the metric is checked against; without them, it is only shown. Several may share one
   * rule.
   */
  readonly held?: { readonly rule: Rule; readonly reference: Reference };
  /** The published value, shown for comparison. */
  readonly published?: { readonly value: string; readonly source: string };
  /** Shows the metric's percentiles, as one row of a table and a plot. */
  readonly row?: Row;
  /** On a page, shows the metric's mean as a bar next to the published one. It must not be negative. */
  readonly point?: Point;
}

/** Tests that name the same table are shown together, with one chart for each quantity. */
export interface Point {
  /** Its caption. All metrics of one test must name the same table. */
  readonly table: string;
  /** "Traffic: updates sent per site" */
  readonly quantity: string;
  /** "k = 2" */
  readonly name: string;
  readonly published: number;
}

/** Tests of one part that name the same table are shown together, each next to the published numbers. */
export interface Row {
  /** Its caption. */
  readonly table: string;
  /** "150–300" */
  readonly name: string;
  readonly published: { readonly [K in 'p5' | 'p50' | 'p90' | 'p99' | 'max' | 'mean']: number };
  /** A run ends when its metric reaches this, so the true value is greater. */
  readonly cutOff: number;
}

/**
 * What a metric is compared with, and how far from it a correct value may be. The mean is a published one, or is taken
 * over at least 4,000 runs of the reference solution or of a simulation that agrees with it. With `atMost`, any smaller
 * value is correct too.
 */
export interface Reference {
  readonly mean: number;
  /** For the mean of all `runs` of the test. At least 5.5 standard errors, because stopping early relies on that. */
  readonly tolerance: number;
  readonly runs: number;
  readonly atMost?: boolean;
  /** The median of the runs must match this, with the same tolerance. Default: not checked. */
  readonly median?: number;
}

/** A statistical test of one metric. */
export interface SingleMetricTest
  extends Omit<StatisticalTest, 'kind' | 'metrics' | 'fold'>,
    Pick<Metric, 'unit' | 'published'> {
  readonly ownRule: Rule;
  readonly reference: Reference;
  readonly fold: StatisticalTest['fold'] & { readonly metric: Metric['of'] };
}

/** Every schedule of a small world, up to stated bounds. */
export interface ModelCheck extends TestBase, WorldModel {
  readonly kind: 'model-check';
  readonly protocol: Protocol;
  /**
   * For designs with too many states, such as those with timestamps or counters. If the search reaches its bound
   * without a violation, these are tried in turn, and the first that concludes gives the verdict.
   */
  readonly fallbacks?: readonly Fallback[];
}

/** A subset of a model check's schedules. Its fields replace those of the model check. */
export interface Fallback extends Partial<Pick<WorldModel, 'network' | 'prunes' | 'bounds'>> {
  /** Follows "every schedule" in a report: "with at most one timeout". */
  readonly restriction: string;
}

export type Test = Storm | Sweep | Scenario | ModelCheck | PropertyTest | StatisticalTest;

export type Visibility = 'public' | 'hidden';
export interface Suite {
  /** The lab's folder name. */
  readonly lab: string;
  readonly public: readonly Test[];
  readonly hidden: readonly Test[];
  /** From the lab's `tests/steps/index.ts`, in the order of the lesson. */
  readonly stepChecks?: readonly StepCheck[];
  /** From the lab's `tests/picture.ts` and `tests/stage.ts`. No verdict depends on them, so the hash omits them. */
  readonly picture?: DrawPicture | undefined;
  readonly stage?: StageDescription | undefined;
}

export const allTests = (suite: Suite): readonly Test[] => [...suite.public, ...suite.hidden];

/** Everything that can be run by its id: the tests, and the checks of the steps. */
export const testsAndChecks = (suite: Suite): readonly Test[] => [...allTests(suite), ...(suite.stepChecks ?? [])];

/** The hand-in files that a test uses. A file may appear twice. */
export const filesOf = (test: Test): readonly string[] =>
  test.kind === 'property-test' ? [test.call.file] : Object.values(test.protocol.roles).map((role) => role.file);

/** Constructors for the tests of one part: `const { scenario, storm } = testsOf('B', protocol);` */
export const testsOf = (part: string, protocol: Protocol) => ({
  part,
  protocol,
  storm: (test: Omit<Storm, 'kind' | 'part' | 'protocol'>): Storm => ({ kind: 'storm', part, protocol, ...test }),
  sweep<const D extends Dimensions>(test: SweepDefinition<D>): Sweep {
    // Its functions only ever get combinations of its own dimensions.
    const { dimensions, skips, properties, ...rest } = test as unknown as SweepDefinition<Dimensions>;
    const cases = casesOf(dimensions, skips);
    return { kind: 'sweep', part, protocol, ...rest, properties: properties.map(unscored), cases };
  },
  scenario: (
    test: Omit<Scenario, 'kind' | 'part' | 'protocol' | 'script'> & { readonly script: Script },
  ): Scenario => ({
    kind: 'scenario',
    part,
    protocol,
    ...test,
    script: instructionsOf(test.script),
  }),
  /** A statistical test that earns no points, and only puts a table in the report. */
  experiment: (test: Omit<StatisticalTest, 'kind' | 'part' | 'protocol' | 'metrics'>): StatisticalTest =>
    statisticalTest({ part, protocol, metrics: [], ...test }),
  modelCheck: (test: Omit<ModelCheck, 'kind' | 'part' | 'protocol'>): ModelCheck => ({
    kind: 'model-check',
    part,
    protocol,
    ...test,
  }),
});

/** A scenario whose unusual values the shrinker may replace: `withSubstitutes(({ unusual }) => scenario({ … }))`. */
export const withSubstitutes = (build: (substitutes: Substitutes) => Scenario): Scenario => ({
  ...build(noSubstitutes),
  rebuild: build,
});

/**
 * One of a storm's worlds as the scenario `ID-NUMBER`, which every grading runs, whatever its seeds. Use it for a world
 * that exposes a rare mistake. It earns no points, and it changes whenever the storm's generator does.
 */
export function pinned({ id, title, part, protocol, world, properties: scored }: Storm, number: number): Scenario {
  const properties = scored.map(unscored);
  const [ownRule] = properties;
  if (ownRule === undefined) throw new Error(`The storm ${id} has no rules, so none of its worlds can be pinned.`);
  return withSubstitutes((substitutes) => ({
    kind: 'scenario',
    id: `${id}-${number}`,
    title,
    part,
    protocol,
    properties,
    ownRule,
    world: world(drawFrom(number, substitutes), () => false),
    script: [],
    pinnedFrom: id,
  }));
}

export const propertyTest = (test: Omit<PropertyTest, 'kind'>): PropertyTest => ({ kind: 'property-test', ...test });

export function statisticalTest(test: SingleMetricTest | Omit<StatisticalTest, 'kind'>): StatisticalTest {
  if ('metrics' in test) return { kind: 'statistical-test', ...test };
  const { ownRule, reference, unit, published, fold, ...rest } = test;
  const { metric, ...folding } = fold;
  const only: Metric = { of: metric, unit, held: { rule: ownRule, reference }, ...(published && { published }) };
  return { kind: 'statistical-test', ...rest, fold: folding, metrics: [only] };
}
