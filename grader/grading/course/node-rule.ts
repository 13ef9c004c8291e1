/** Invariants that judge each node by what that node has seen and done. */
import type { NodeId } from '#contract';
import { type AnyProperty, type PropertyContext, property, type Rule } from '../../engine/checkers/property.ts';
import type { FactKind, Facts, JsonTypes, ProtocolTypes } from '../../engine/trace/facts.ts';
import type { Violation } from '../../engine/trace/violation.ts';

/** A violation, or true if the fact reaches the rule's goal. */
// biome-ignore lint/suspicious/noConfusingVoidType: a function that only takes notes returns nothing
export type Judgement = Violation | boolean | void;

/** Each must return nothing, since `nodeRule` would take a result for a judgement. */
type Updates<Known, T extends ProtocolTypes> = {
  readonly [K in FactKind]?: (fact: Facts<T>[K], known: Known) => undefined;
};

/** Bookkeeping about one node that many rules need, such as the log that it has stored. Each rule has its own copy. */
export interface Tracker<Known, T extends ProtocolTypes = JsonTypes> {
  /** The nodes that it can track. Default: all. */
  readonly watches?: (node: NodeId) => boolean;
  readonly initial: (node: NodeId, context: PropertyContext<T>) => Known;
  /** These change `known` in place before the rule's `on` sees the fact … */
  readonly before?: Updates<Known, T>;
  /** … and these afterwards. */
  readonly after?: Updates<Known, T>;
}

type Judges<Known, Shared, T extends ProtocolTypes> = {
  readonly [K in FactKind]?: (fact: Facts<T>[K], known: Known, shared: Shared) => Judgement;
};

export interface NodeRule<Known, Shared, Memory, T extends ProtocolTypes = JsonTypes> extends Rule {
  /** What some run must reach, since a program that does nothing violates nothing. */
  readonly goal: string;
  /** The nodes that it judges. Default: those that its tracker watches, or else all. */
  readonly watches?: (node: NodeId) => boolean;
  /** What the rule knows about one node: its initial value, or a tracker. It outlives a crash. Default: `{}`. */
  readonly perNode?: Tracker<Known, T>['initial'] | Tracker<Known, T>;
  /** The initial value of `known.memory`. A crash resets it, once `on.crash` has seen it. */
  readonly memory?: (node: NodeId) => Memory;
  /** What it knows about all nodes together. Default: null. */
  readonly shared?: (context: PropertyContext<T>) => Shared;
  /** Each function may change `known` and `shared` in place. */
  readonly on: Judges<Known & { memory: Memory }, Shared, T>;
  /** Like `on`, but these see the fact last, when the tracker's `after` has taken it into account. */
  readonly onceTracked?: Judges<Known & { memory: Memory }, Shared, T>;
}

interface State<Known, Shared> {
  readonly nodes: { readonly [node: NodeId]: Known };
  /** The same by `nodeIndex`, which is faster. Empty unless the rule watches `handled`. */
  readonly byIndex: readonly (Known | undefined)[];
  readonly shared: Shared;
  exercised: boolean;
}

/** A model check can use the result if it does not watch `handled`, and if all that it knows is JSON data. */
export function nodeRule<Known = object, Shared = null, Memory = undefined>(
  definition: NodeRule<Known, Shared, Memory>,
): AnyProperty {
  // The type arguments default to the types of these values.
  const { perNode = () => ({}) as Known, shared = () => null as Shared, memory, on, onceTracked, ...rule } = definition;
  const tracker: Tracker<Known> = typeof perNode === 'function' ? { initial: perNode } : perNode;
  const watches = rule.watches ?? tracker.watches;
  const withNewMemory = (node: NodeId, known: Known) =>
    memory ? Object.assign(known as object, { memory: memory(node) }) : known;
  const forgetting = memory && { crash: ({ node }: Facts['crash'], known: Known) => void withNewMemory(node, known) };
  const stages = [tracker.before, on, tracker.after, forgetting, onceTracked] as readonly Stage<Known, Shared>[];
  const kinds = new Set(stages.flatMap((stage) => Object.keys(stage ?? {}) as FactKind[]));
  return property<State<Known, Shared>>({
    ...rule,
    kind: 'always',
    ...(watches && { watches }),
    initial(context) {
      const judged = context.nodes.filter((node) => watches?.(node) ?? true);
      const nodes = Object.fromEntries(
        judged.map((id) => [id, withNewMemory(id, tracker.initial(id, context)) as Known]),
      );
      const byIndex = kinds.has('handled') ? context.nodes.map((id) => nodes[id]) : [];
      return { nodes, byIndex, shared: shared(context), exercised: false };
    },
    on: Object.fromEntries(
      [...kinds].map((kind) => [kind, folding(kind, inTurn(stages.map((stage) => stage?.[kind])))]),
    ),
    exercised: ({ exercised }) => exercised,
  });
}

/** `nodeRule` gives it only facts of the kind under which it is listed. */
type Judge<Known, Shared> = (fact: Facts[FactKind], known: Known, shared: Shared) => Judgement;
type Stage<Known, Shared> = { readonly [K in FactKind]?: Judge<Known, Shared> } | undefined;

/** Shows a fact to each function, until one finds a violation. */
function inTurn<Known, Shared>(judges: readonly (Judge<Known, Shared> | undefined)[]): Judge<Known, Shared> {
  return judges
    .filter((judge) => judge !== undefined)
    .reduce((first, second) => (fact, known, shared) => {
      const judgement = first(fact, known, shared);
      return typeof judgement === 'object' ? judgement : second(fact, known, shared) || judgement;
    });
}

/** The fold's function for this kind of fact. */
function folding<Known, Shared>(kind: FactKind, judge: Judge<Known, Shared>) {
  const isHandled = kind === 'handled';
  return (state: State<Known, Shared>, fact: Facts[FactKind]) => {
    const known = isHandled ? state.byIndex[(fact as Facts['handled']).nodeIndex] : state.nodes[fact.node];
    if (known === undefined) return state;
    const judgement = judge(fact, known, state.shared);
    if (judgement === true) state.exercised = true;
    return typeof judgement === 'object' ? judgement : state;
  };
}
