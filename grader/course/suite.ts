/**
 * The types of a lab's tests. A test is data and pure functions. The judge and the guest both run it, so it may not depend on
 * the clock or the machine, and `Draw` is its only source of chance.
 */
import { type TNull, type TSchema, Type } from '@sinclair/typebox';
import type { Arbitrary } from 'fast-check';
import type { Json } from '#contract';
import type { Draw } from '../base/draw.ts';
import type { AnyProperty, FactKind, Facts, PropertyContext, Rule } from '../checkers/property.ts';
import type { Model } from '../explorer/model.ts';
import type { AnyEnvironment, WorldPlan } from '../simulator/plan.ts';
import type { Step } from '../simulator/script.ts';
import { referenceName } from './manifest.ts';

export type { Rule } from '../checkers/property.ts';

/** One class of a protocol: its file, and the schemas of what it exchanges with the application. */
export interface Role<Request = TSchema, Output = TSchema, Status = TSchema> {
  readonly file: string;
  readonly export: string;
  readonly request: Request;
  readonly output: Output;
  readonly status: Status;
}

/** The class `LamportClock` of `lamport-clock.ts`. What is left out of `schemas` is always null. */
export function roleOf<Request extends TSchema = TNull, Output extends TSchema = TNull, Status extends TSchema = TNull>(
  name: string,
  schemas: { readonly request?: Request; readonly output?: Output; readonly status?: Status },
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
}

/**
 * The protocol with these roles played by the solution, so that a test of one part judges only that part. The manifest's
 * `reference` names their files.
 */
export const beside = (protocol: Protocol, ...roles: readonly string[]): Protocol => ({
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
  readonly environment?: AnyEnvironment;
}

interface TestBase {
  /** Kebab-case, unique in the lab. */
  readonly id: string;
  /** One line for the report: what the test tries. */
  readonly title: string;
  /** The part it belongs to: "A". */
  readonly part: string;
}

/** Random schedules from seeds. */
export interface Storm extends TestBase {
  readonly kind: 'storm';
  readonly protocol: Protocol;
  readonly properties: readonly AnyProperty[];
  /** Default 500. */
  readonly seeds?: number;
  readonly world: (draw: Draw) => PlannedWorld;
}

/** A hand-written schedule. */
export interface Scenario extends TestBase {
  readonly kind: 'scenario';
  readonly protocol: Protocol;
  readonly properties: readonly AnyProperty[];
  /** The rule that the `expect` and `never` steps check. */
  readonly ownRule: Rule;
  readonly world: PlannedWorld;
  readonly script: readonly Step[];
}

/** A property of one pure exported function, by table or by generation. */
export interface Law extends TestBase {
  readonly kind: 'law';
  readonly ownRule: Rule;
  readonly call: { readonly file: string; readonly export: string };
  readonly cases:
    | { readonly table: readonly (readonly Json[])[] }
    | { readonly arbitrary: Arbitrary<Json[]>; readonly runs: number };
  /** What is wrong with the answer, as a sentence; undefined when it is right. */
  readonly check: (args: readonly Json[], answer: Json) => string | undefined;
}

/** Figures: means over one set of runs. It ends early once a figure is plainly wrong and the others are clear. */
export interface Measure extends TestBase {
  readonly kind: 'measure';
  readonly protocol: Protocol;
  readonly runs: number;
  readonly world: (draw: Draw) => PlannedWorld;
  readonly fold: {
    // biome-ignore lint/suspicious/noExplicitAny: the fold's state is its own business
    readonly initial: (context: PropertyContext) => any;
    // biome-ignore lint/suspicious/noExplicitAny: as above
    readonly on: { readonly [K in FactKind]?: (state: any, fact: Facts[K]) => any };
  };
  /** If none of them is held to a rule, the measure decides no points. */
  readonly figures: readonly Figure[];
}

export interface Figure {
  /** The figure of one run; undefined when the run has none (then the measure is `not established`). */
  // biome-ignore lint/suspicious/noExplicitAny: the state of the measure's fold
  readonly of: (state: any) => number | undefined;
  /** "messages per answer". */
  readonly unit: string;
  /** The rule and reference that the figure is held to; without them, it is only shown. Several may share one rule. */
  readonly held?: { readonly rule: Rule; readonly reference: Reference };
  /** The published figure, shown beside it. */
  readonly published?: { readonly value: string; readonly source: string };
  /** Shows the figure's percentiles, as one row of a table and a plot. */
  readonly row?: Row;
}

/** Measures of one part that name the same table are shown together, each beside what was published. */
export interface Row {
  /** Its caption. */
  readonly table: string;
  /** "150–300" */
  readonly name: string;
  readonly published: { readonly [K in 'p5' | 'p50' | 'p90' | 'p99' | 'max' | 'mean']: number };
  /** A run ends when its figure reaches this: the true figure is greater. */
  readonly cutOff: number;
}

/**
 * What a figure is compared with: the mean over at least 4,000 runs of the reference solution, or of a simulation that it
 * agrees with, or a published mean; and how far from this mean is still right. `atMost`: any smaller figure is right too.
 */
export interface Reference {
  readonly mean: number;
  /** For the mean of all `runs` of the measure: at least 5.5 standard errors, since an early end counts on that. */
  readonly tolerance: number;
  readonly runs: number;
  readonly atMost?: boolean;
  /** The median of the runs is held to this, with the same tolerance. Default: it is free. */
  readonly median?: number;
}

/** A measure of one figure. */
export interface SingleMeasure extends Omit<Measure, 'kind' | 'figures' | 'fold'>, Pick<Figure, 'unit' | 'published'> {
  readonly ownRule: Rule;
  readonly reference: Reference;
  readonly fold: Measure['fold'] & { readonly figure: Figure['of'] };
}

/** Every schedule of a small world, up to stated bounds. */
export interface Exploration extends TestBase, Model {
  readonly kind: 'exploration';
  readonly protocol: Protocol;
}

export type Test = Storm | Scenario | Exploration | Law | Measure;

export type Visibility = 'public' | 'hidden';
export interface Suite {
  /** The lab's folder name. */
  readonly lab: string;
  readonly public: readonly Test[];
  readonly hidden: readonly Test[];
}

export const allTests = (suite: Suite): readonly Test[] => [...suite.public, ...suite.hidden];

/** The hand-in files that a test uses. A file may appear twice. */
export const filesOf = (test: Test): readonly string[] =>
  test.kind === 'law' ? [test.call.file] : Object.values(test.protocol.roles).map((role) => role.file);

/** The words for the tests of one part: `const { scenario, storm } = testsOf('B', protocol);` */
export const testsOf = (part: string, protocol: Protocol) => ({
  storm: (test: Omit<Storm, 'kind' | 'part' | 'protocol'>): Storm => ({ kind: 'storm', part, protocol, ...test }),
  scenario: (test: Omit<Scenario, 'kind' | 'part' | 'protocol'>): Scenario => ({
    kind: 'scenario',
    part,
    protocol,
    ...test,
  }),
  exploration: (test: Omit<Exploration, 'kind' | 'part' | 'protocol'>): Exploration => ({
    kind: 'exploration',
    part,
    protocol,
    ...test,
  }),
});

export const law = (test: Omit<Law, 'kind'>): Law => ({ kind: 'law', ...test });

export function measure(test: SingleMeasure | Omit<Measure, 'kind'>): Measure {
  if ('figures' in test) return { kind: 'measure', ...test };
  const { ownRule, reference, unit, published, fold, ...rest } = test;
  const { figure, ...folding } = fold;
  const only: Figure = { of: figure, unit, held: { rule: ownRule, reference }, ...(published && { published }) };
  return { kind: 'measure', ...rest, fold: folding, figures: [only] };
}
