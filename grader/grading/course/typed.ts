/**
 * Gives a lab's rules and tests the types of its protocol. The engine knows every value only as `Json`, so each
 * function here accepts a typed definition and returns the same object with the engine's type. Nothing is wrapped or
 * checked.
 */
import type { Static } from '@sinclair/typebox';
import type { Json, NodeId } from '#contract';
import { type AnyProperty, type Fold, type Property, property } from '../../engine/checkers/property.ts';
import type { Prune } from '../../engine/model-checker/model.ts';
import type { MessageMatch, Workload, WorldPlan } from '../../engine/simulator/plan.ts';
import type { Instruction, Watch } from '../../engine/simulator/script.ts';
import type { ProtocolTypes } from '../../engine/trace/facts.ts';
import { type Domain, domain } from './domain.ts';
import type { Liberty } from './liberty.ts';
import type { Milestone } from './milestone.ts';
import { type NodeRule, nodeRule } from './node-rule.ts';
import * as script from './script.ts';
import type { Protocol, SingleMetricTest, StatisticalTest } from './suite.ts';

type FieldOf<Union> = Union extends object ? keyof Union : never;

/** A union in which any member's field can be read without narrowing. It is undefined in the members that lack it. */
export type Loose<Union, Field extends PropertyKey = FieldOf<Union>> = Union extends object
  ? Union & { readonly [F in Exclude<Field, keyof Union>]?: never }
  : Union;

type RolesOf<P extends Protocol, Name> = P extends Protocol ? P['roles'][Name & keyof P['roles']] : never;

/**
 * The types of a protocol, inferred from its schemas. Declare the protocol with `satisfies Protocol`, because an
 * annotation would erase them. Requests, outputs and statuses are unions over the roles; statuses have no tag, so they
 * are `Loose`. `Name` selects one role, for a rule that ignores the nodes of all other roles.
 */
export interface TypesOf<P extends Protocol, Options = unknown, Name extends keyof P['roles'] = keyof P['roles']> {
  readonly message: Static<P['message']>;
  readonly request: Exclude<Static<RolesOf<P, Name>['request']>, null>;
  readonly output: Static<RolesOf<P, Name>['output']>;
  readonly status: Loose<Static<RolesOf<P, Name>['status']>>;
  readonly options: Options;
}

type Predicate<Value> = (value: Value) => boolean;
type Match<T extends ProtocolTypes> = Omit<MessageMatch, 'where'> & { readonly where?: Predicate<Loose<T['message']>> };

interface TypedScript<T extends ProtocolTypes> {
  readonly ask: (node: NodeId, request: T['request']) => Instruction;
  readonly hold: (match: Match<T>) => Instruction;
  readonly release: (match: Match<T>) => Instruction;
  readonly discard: (match: Match<T>) => Instruction;
  readonly sendsMatching: (match: Match<T>) => Watch;
  readonly delivered: (match: Match<T>) => Watch;
  readonly status: (node: NodeId, wanted: Partial<T['status']> | Predicate<T['status']>) => Watch;
}

interface Typed<T extends ProtocolTypes> {
  readonly property: <S>(definition: Property<S, T>) => Property<S>;
  readonly nodeRule: <Known = object, Shared = null, Memory = undefined>(
    definition: NodeRule<Known, Shared, Memory, T>,
  ) => AnyProperty;
  /** The `fold` of a statistical test, with `metric` if the test has a single metric. */
  readonly fold: {
    <S>(definition: Fold<S, T> & { readonly metric: (state: S) => number | undefined }): SingleMetricTest['fold'];
    <S>(definition: Fold<S, T>): StatisticalTest['fold'];
  };
  readonly liberty: <Memory>(definition: Liberty<Memory, T['message']>) => Liberty;
  readonly prune: <S>(definition: Prune<S, T>) => Prune;
  readonly milestone: (definition: Milestone<T>) => Milestone;
  readonly workload: <S>(definition: Workload<S, T>) => Workload<S>;
  /** `S` is the state of the workload in the same world. */
  readonly endsWhen: <S>(definition: {
    readonly holds: (statuses: readonly (T['status'] | null)[], workload: S) => boolean;
    readonly for: number;
  }) => NonNullable<WorldPlan['endsWhen']>;
  readonly script: Omit<typeof script, keyof TypedScript<T>> & TypedScript<T>;
  /** A predicate on messages that several instructions or filters share. */
  readonly whereMessage: (predicate: Predicate<Loose<T['message']>>) => Predicate<Json>;
  readonly whereOutput: (predicate: Predicate<T['output']>) => Predicate<Json>;
  readonly domain: <D extends Domain<T>>(entries: D) => { readonly [Name in keyof D]: Untyped<D[Name]> };
}

type Untyped<Entry> = Entry extends { readonly seen: (...plan: never) => infer Seen }
  ? Omit<Entry, 'seen'> & { readonly seen: (...plan: Parameters<Domain[string]['seen']>) => Seen }
  : never;

const same = (definition: unknown) => definition;
const untyped: { readonly [Name in keyof Typed<ProtocolTypes>]: unknown } = {
  property,
  fold: same,
  liberty: same,
  prune: same,
  milestone: same,
  workload: same,
  endsWhen: same,
  script,
  nodeRule,
  whereMessage: same,
  whereOutput: same,
  domain,
};

/** `const { property, script } = typed<TypesOf<typeof protocol, Options>>();` */
export const typed = <T extends ProtocolTypes>() =>
  // Every value is checked against its schema before a rule sees it, and options come from the lab's own worlds.
  untyped as Typed<T>;

/** The options of a node of this world. */
export const optionsAt = <Options>(
  { options }: { readonly options: { readonly [node: NodeId]: Options } },
  node: NodeId,
) => options[node] as Options; // `contextOf` makes an entry for every node

/** For worlds in which all nodes have the same options. */
export const sharedOptions = <Options>(context: {
  readonly nodes: readonly NodeId[];
  readonly options: { readonly [node: NodeId]: Options };
}) => optionsAt(context, context.nodes[0] ?? '');
