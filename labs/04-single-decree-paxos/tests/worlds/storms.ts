/** What storms draw: agents, values, requests and faults. */
import {
  type Draw,
  type Fault,
  filters,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  textsOf,
  times,
  within,
} from '#course';
import { agents, named } from './agents.ts';
import { promises, usualMax } from './domain.ts';

/** Skips 10, which is one of the unusual ids. */
const ordinaryId = (index: number): string => `${index + (index < 9 ? 1 : 2)}`;

/** Names this many agents. In half of the worlds, half of them have unusual ids. */
const idsOf = (draw: Draw, letter: string, count: number): NodeId[] =>
  draw.chance('odd ids') < 0.5
    ? named(letter, count)
    : textsOf(draw, promises.ids, count, ordinaryId, letter).map((text) => letter + text);

type Kind = keyof typeof usualMax;

/**
 * Draws a storm's Δ, acceptors, proposers and learners. `least`: default 1 of each kind. `many`: there are more of this
 * kind than usual. Only one kind is ever large, because the number of messages grows with their product.
 */
export function company(draw: Draw, least: { readonly [kind in Kind]?: number } = {}, many?: Kind) {
  const some = (kind: Kind) => {
    const [from, to] = kind === many ? [usualMax[kind] + 1, promises[kind].to] : [1, usualMax[kind]];
    const fewest = least[kind] ?? 1;
    const count = within(draw, { from: Math.max(from, fewest), to }, kind);
    return idsOf(draw, kind.charAt(0), draw.reducible(kind, count, [fewest, Math.max(fewest, 3)]));
  };
  return {
    delta: within(draw, promises.delta, 'delta'),
    acceptors: some('acceptors'),
    proposers: some('proposers'),
    learners: some('learners'),
    distinguishedLearner: draw.chance('distinguished') < 0.4,
  };
}
export type Company = ReturnType<typeof company>;

/**
 * Picks which kinds of fault occur in a run: all, none, or some. A mistake that one fault hides then shows up in the
 * runs without it.
 */
export function mixture(draw: Draw): (kind: string) => boolean {
  const share = draw.pick([0, 0.3, 0.6, 1], 'mixture');
  return (kind) => draw.chance('mixed in', kind) < share;
}

interface Rough {
  /** The number of requests to proposers. */
  readonly requests: number;
  /** How long faults occur, in Δ. After that the network heals. */
  readonly span: number;
  /** How long the run continues after healing, in Δ. It must be enough even for a backoff without a cap. */
  readonly calmFor: number;
  /** Agents that are up from then on. */
  readonly up: readonly NodeId[];
  /**
   * The number of proposer crashes. Four runs in five have them, because once a value is chosen, only a proposer that
   * has forgotten it does any work.
   */
  readonly restarts: number;
  /** Others that may crash, and how often they do. */
  readonly crashes?: { readonly [kind: string]: readonly [nodes: readonly NodeId[], count: number] };
  readonly partitions?: number;
}

/** A world for storms: each run has its own mixture of faults, until the network heals. */
export function rough(draw: Draw, who: Company, more: Rough): PlannedWorld {
  const { delta } = who;
  const has = mixture(draw);
  const span = more.span * delta;
  const healAt = (more.span + 10) * delta;
  const nodes = agents(who);
  const cut = has('partition') ? (more.partitions ?? 0) : 0;
  // Otherwise a value is chosen early, and the run never shows whether these agents can still choose one after the
  // faults.
  const fruitless = filters.drop({ type: 'accept', window: [0, healAt] });
  return {
    plan: {
      nodes,
      network: {
        delay: [delta / 10, delta],
        filters: [...(draw.chance('fruitless') < 0.3 ? [fruitless] : []), ...lossy(draw, delta, has)],
      },
      faults: [
        ...(draw.chance('restarts') < 0.8
          ? crashes(draw, who.proposers, more.restarts, { span, delta }, 'proposers')
          : []),
        ...Object.entries(more.crashes ?? {}).flatMap(([kind, [some, count]]) =>
          has(kind) ? crashes(draw, some, count, { span, delta }, kind) : [],
        ),
        ...partitions(
          draw,
          nodes.map(({ id }) => id),
          cut,
          { span, delta },
        ),
      ],
      requests: proposals(draw, who.proposers, more.requests, span),
      healAt,
      up: more.up,
      until: healAt + more.calmFor * delta,
    },
  };
}

/** Some messages are lost, some duplicated, and some reordered. */
export const lossy = (draw: Draw, delta: number, has: (kind: string) => boolean): MessageFilter[] => [
  ...(has('loss') ? [filters.drop({ chance: draw.between(0.02, 0.2, 'loss') })] : []),
  ...(has('copies') ? [filters.duplicate({ chance: 0.1 }, [0, 15 * delta])] : []),
  ...(has('late') ? [filters.reorder({ chance: 0.15 }, [delta / 2, 12 * delta])] : []),
];

/** `count` values, in all the forms that the handout promises. One in ten repeats another. */
export function valuesOf(draw: Draw, count: number): string[] {
  const values = textsOf(draw, promises.values, count, (index) => `v${index + 1}`);
  return values.map((value, i) => (draw.chance('again', i) < 0.1 ? draw.pick(values, 'which again', i) : value));
}

/**
 * Each proposer gets a value near the end of the span. The other requests go to any proposer at any time, and one
 * in four of them is `lead` instead.
 */
function proposals(draw: Draw, proposers: readonly NodeId[], count: number, span: number) {
  return valuesOf(draw, Math.max(count, proposers.length)).map((value, i) => {
    const propose = { type: 'propose', value };
    const late = proposers[i];
    if (late !== undefined) return { at: draw.between(0.9 * span, span, 'late', i), node: late, request: propose };
    return {
      at: draw.between(0, span, 'propose at', i),
      node: draw.pick(proposers, 'proposer', i),
      request: draw.chance('leads', i) < 0.25 ? { type: 'lead' } : propose,
    };
  });
}

interface Within {
  /** ms. */
  readonly span: number;
  readonly delta: number;
}

/** This many crashes of agents drawn from `nodes`, seven in ten of them inside a handler. All the agents restart. */
export const crashes = (
  draw: Draw,
  nodes: readonly NodeId[],
  count: number,
  { span, delta }: Within,
  what = 'crash',
): Fault[] =>
  times(count, (i) => ({
    kind: 'crash',
    node: draw.pick(nodes, what, 'node', i),
    at: draw.between(0, span, what, 'at', i),
    ...(draw.chance(what, 'inside', i) < 0.7 && { u: draw.chance(what, 'u', i), waitMs: 6 * delta }),
    restartAfter: draw.between(delta / 10, 6 * delta, what, 'for', i),
  }));

/** One or two agents are cut off from all the others, sometimes in one direction only. */
const partitions = (draw: Draw, nodes: readonly NodeId[], count: number, { span, delta }: Within): Fault[] =>
  times(count, (i) => {
    const cut = [...new Set([draw.pick(nodes, 'cut', i), draw.pick(nodes, 'cut too', i)])];
    const rest = nodes.filter((node) => !cut.includes(node));
    return {
      kind: 'partition',
      at: draw.between(0, span, 'cut at', i),
      for: draw.between(delta, 10 * delta, 'cut for', i),
      sides: draw.chance('cut outward', i) < 0.5 ? [cut, rest] : [rest, cut],
      oneWay: draw.chance('cut one way', i) < 0.4,
    };
  });

/** A random bare majority of the acceptors. */
export function survivors(draw: Draw, acceptors: readonly NodeId[]): NodeId[] {
  const first = draw.integer(0, acceptors.length - 1, 'first survivor');
  const inTurn = [...acceptors.slice(first), ...acceptors.slice(0, first)];
  return inTurn.slice(0, Math.floor(acceptors.length / 2) + 1);
}
