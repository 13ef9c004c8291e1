/** Finds what a run keeps doing until its end, and one round of it. */
import type { NodeId } from '#contract';
import { groupBy } from '../../engine/base/groups.ts';
import { distinctBy, type Step, senderOf } from './kinds.ts';

/** Something has to happen this often to count as repeating. */
const TIMES_MIN = 3;
/** It has stopped if the run goes on without it for this many of its longest gaps, which allows for backoff. */
const GAPS_MAX = 2.5;

/** A round is looked for among this many of the last steps that repeat. */
const WINDOW = 400;

/** The steps whose kind keeps occurring at their node until the time `end`, in µs. */
export function repeating(steps: readonly Step[], end: number): Step[] {
  const groups = [...groupBy(steps, ({ localKind }) => localKind).values()].filter((group) => {
    const times = group.slice(-2 * TIMES_MIN).map(({ event }) => event.at);
    const gaps = times.map((time, i) => time - (times[i - 1] ?? time));
    return times.length >= TIMES_MIN && end - Math.max(...times) <= GAPS_MAX * Math.max(...gaps);
  });
  return groups.flat().sort((a, b) => a.n - b.n);
}

/** The step, the one that sent its message, and so on back to a timer or a request, or until they repeat. */
function chainOf(last: Step, among: ReadonlySet<Step>): Step[] {
  const chain = new Map<string, Step>();
  for (let step: Step | undefined = last; step && among.has(step) && !chain.has(step.localKind); step = step.parent)
    chain.set(step.localKind, step);
  return [...chain.values()];
}

/**
 * The last complete round: one step for each thing that each node keeps doing, with the steps that led to it. Undefined
 * if that takes more than `max` steps.
 */
export function wholeRoundOf(repeats: readonly Step[], max: number): Step[] | undefined {
  const kinds = new Set(repeats.map(({ localKind }) => localKind)).size;
  if (kinds > max) return undefined;
  const among = new Set(repeats);
  const isRoot = ({ parent }: Step) => parent === undefined || !among.has(parent);
  // Nodes that only answer each other have no root, so any step can begin their round.
  const last = repeats.slice(-WINDOW);
  const starts = last.some(isRoot) ? last.filter(isRoot) : last;
  for (const start of starts.toReversed()) {
    const later = new Set<Step>();
    for (const step of last) {
      const followsOn = isRoot(step) || (step.parent !== undefined && later.has(step.parent));
      if (step === start || (step.n > start.n && followsOn)) later.add(step);
    }
    const firsts = distinctBy([...later], ({ localKind }) => localKind);
    if (firsts.length < kinds) continue;
    const round = [...new Set(firsts.flatMap((step) => chainOf(step, later)))].sort((a, b) => a.n - b.n);
    return round.length <= max ? round : undefined;
  }
  return undefined;
}

/**
 * A part of a round: one late step of each kind among `repeats`, with the steps that led to it, about `max` in all.
 * What involves more of the `stuck` nodes comes first, and a node that is listed twice counts twice. Then comes
 * whatever began last, because heartbeats were there all along.
 */
export function roundOf(repeats: readonly Step[], all: readonly Step[], stuck: readonly NodeId[], max: number): Step[] {
  const among = new Set(repeats);
  const began = new Map(distinctBy(all, ({ kind }) => kind).map(({ kind, n }) => [kind, n]));
  const nearnessOf = (chain: readonly Step[]) =>
    stuck.filter((it) => chain.some(({ node, event }) => it === node || it === senderOf(event))).length;
  const options = [...groupBy(repeats, ({ localKind }) => localKind).values()].map((group) => {
    const chains = group
      .slice(-TIMES_MIN)
      .reverse()
      .map((step) => chainOf(step, among));
    const [latest = []] = chains;
    const newest = Math.max(...latest.map(({ kind }) => began.get(kind) ?? 0));
    return { chains, kind: latest[0]?.kind, nearness: nearnessOf(latest), newest, length: latest.length };
  });
  options.sort((a, b) => b.nearness - a.nearness || b.newest - a.newest || b.length - a.length);

  const round: Step[] = [];
  for (const { chains, kind } of options) {
    if (round.some((step) => step.kind === kind)) continue;
    const additions = chains.map((chain) => chain.filter((step) => !round.includes(step)));
    const [fewest = []] = additions.sort((a, b) => a.length - b.length);
    if (round.length === 0 || round.length + fewest.length <= max) round.push(...fewest.slice(0, 2 * max));
  }
  return round.sort((a, b) => a.n - b.n);
}
