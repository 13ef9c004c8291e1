/** Invariants that judge each node by what that node has seen and done. */
import type { NodeId } from '#contract';
import { type AnyProperty, type PropertyContext, property, type Rule } from '../../engine/checkers/property.ts';
import type { Violation } from '../../engine/checkers/violation.ts';
import type { FactKind, Facts, JsonTypes, ProtocolTypes } from '../../engine/trace/facts.ts';

/** A violation, or true if the fact reaches the rule's goal. */
// biome-ignore lint/suspicious/noConfusingVoidType: a function that only takes notes returns nothing
export type Judgement = Violation | boolean | void;

export interface NodeRule<Known, Shared, T extends ProtocolTypes = JsonTypes> extends Rule {
  /** What some run must reach, since a program that does nothing violates nothing. */
  readonly goal: string;
  /** The nodes that it judges. Default: all. */
  readonly watches?: (node: NodeId) => boolean;
  /** What the rule knows about one node. It outlives a crash, unless `on.crash` resets it. Default: null. */
  readonly perNode?: (node: NodeId, context: PropertyContext<T>) => Known;
  /** What it knows about all nodes together. Default: null. */
  readonly shared?: (context: PropertyContext<T>) => Shared;
  /** Each function may change `known` and `shared` in place. */
  readonly on: { readonly [K in FactKind]?: (fact: Facts<T>[K], known: Known, shared: Shared) => Judgement };
}

interface State<Known, Shared> {
  readonly nodes: { readonly [node: NodeId]: Known };
  readonly shared: Shared;
  isExercised: boolean;
}

/** A model check can use the result if it does not watch `handled`, and if all that it knows is JSON data. */
export function nodeRule<Known = null, Shared = null>(definition: NodeRule<Known, Shared>): AnyProperty {
  const { perNode, shared, on, ...rule } = definition;
  const folding =
    (judge: (fact: never, known: Known, shared: Shared) => Judgement) =>
    (state: State<Known, Shared>, fact: Facts[FactKind]) => {
      const known = state.nodes[fact.node];
      // `on` pairs each function with its kind of fact.
      const judgement = known !== undefined && judge(fact as never, known, state.shared);
      if (judgement === true) state.isExercised = true;
      return typeof judgement === 'object' ? judgement : state;
    };
  return property<State<Known, Shared>>({
    ...rule,
    kind: 'always',
    initial(context) {
      const judged = context.nodes.filter((node) => rule.watches?.(node) ?? true);
      // The type arguments default to null, like these values.
      const nodes = Object.fromEntries(judged.map((node) => [node, (perNode?.(node, context) ?? null) as Known]));
      return { nodes, shared: (shared?.(context) ?? null) as Shared, isExercised: false };
    },
    on: Object.fromEntries(Object.entries(on).map(([kind, judge]) => [kind, folding(judge)])),
    exercised: ({ isExercised }) => isExercised,
  });
}
