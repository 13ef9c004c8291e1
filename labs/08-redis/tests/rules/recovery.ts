/** Scenarios that wait for the program instead of the clock, so that a fault strikes every design at the same step. */
import type { Instruction, MessageFilter, NodeId, NodePlan } from '#course';
import { symmetric, typed, unscored } from '#course';
import type { Mark } from '../../messages.ts';
import { epochShared, masterMissing, moveUnfinished, ownerMissing, type Statuses } from './convergence.ts';
import { judging, rules } from './monitor.ts';
import { cluster, get, keyIn, PERIOD, sentinels, servers, set, shardsOf, slotTable } from './nodes.ts';
import { type ClusterTypes, partA, partB, partC, partD } from './protocol.ts';
import type { RedisTypes } from './roles.ts';
import type { RuleId } from './statements.ts';
import { endsWithout } from './worlds.ts';

const { script, workload } = typed<ClusterTypes>();
const { ask, discard, expect, may, output, releaseAll, sendsMatching, wait } = script;

/** The specification's "in the end", in ms. */
export const IN_THE_END = 130 * PERIOD;
/** The id of a read that follows each script. Its reply tells the world that the faults are over. */
const LAST_COMMAND = 999;

const parts = {
  A: { tests: partA, ending: 'replicas-converge' },
  B: { tests: partB, ending: 'one-master' },
  C: { tests: partC, ending: 'one-owner' },
  D: { tests: partD, ending: 'move-ends' },
} as const;

interface Recovery {
  readonly id: string;
  readonly title: string;
  readonly nodes: readonly NodePlan[];
  /** It must leave the network healthy. A node that it does not restart stays down. */
  readonly script: readonly Instruction[];
  /** The rule that the script's `expect` steps check. Default: the part's rule about the end. */
  readonly ownRule?: RuleId;
  /** Other rules that the run must exercise. */
  readonly scored?: readonly RuleId[];
  /** Makes the world `symmetric`. */
  readonly tieOrder?: readonly NodeId[];
  readonly filters?: readonly MessageFilter[];
}

function longestTimeOf(step: Instruction): number {
  if (step.kind === 'wait') return step.ms;
  return 'within' in step ? step.within : 0;
}

function staysDown(node: NodeId, script: readonly Instruction[]): boolean {
  return script.findLast((it) => (it.kind === 'crash' || it.kind === 'restart') && it.node === node)?.kind === 'crash';
}

/** The slots that the script moves, each with the nodes of its target shard. */
function movesIn({ nodes, script }: Recovery) {
  return script.flatMap((step) => {
    if (step.kind !== 'request') return [];
    const { state, slot }: Partial<Mark> = Object(step.request);
    const shard = nodes.map(({ id }) => id).filter((id) => id[0] === step.node[0]);
    return state === 'importing' && slot !== undefined ? [[slot, shard] as const] : [];
  });
}

/** Ends a run once the nodes in `up` have converged, whichever part they belong to. */
export function endsWhenRecovered(up: readonly NodeId[], moves: Parameters<typeof moveUnfinished>[1] = []) {
  const missing = (it: Statuses) =>
    masterMissing(it) ?? moveUnfinished(it, moves) ?? ownerMissing(it) ?? epochShared(it);
  return endsWithout(up, PERIOD, missing);
}

type Phase = 'script' | 'converging' | 'time-up';

/** How long a script takes depends on the program, so the time to converge counts from its last command. */
const phases = workload<Phase>({
  init: () => ({ state: 'script' }),
  onOutput(phase, _node, reply) {
    if (phase !== 'script' || reply.id !== LAST_COMMAND) return { state: phase };
    return { state: 'converging', wake: [{ after: IN_THE_END, key: 'time-up' }] };
  },
  onTime: () => ({ state: 'time-up' }),
});

/** After its script, the run goes on until the nodes have converged, or until they should have "in the end". */
export function recovery(part: keyof typeof parts, test: Recovery) {
  const { tests, ending } = parts[part];
  const { id, title, nodes, script, ownRule = ending, scored = [], tieOrder, filters = [] } = test;
  const up = nodes.map((it) => it.id).filter((node) => !staysDown(node, script));
  const recovered = endsWhenRecovered(up, movesIn(test));
  const plan = {
    nodes,
    network: { delay: 2, filters },
    until: script.reduce((sum, step) => sum + longestTimeOf(step), IN_THE_END),
    endsWhen: typed<RedisTypes>().endsWhen<Phase>({
      holds: (statuses, phase) => phase === 'time-up' || (phase === 'converging' && recovered.holds(statuses, null)),
      for: recovered.for,
    }),
  };
  return tests.scenario({
    id,
    title,
    ownRule: rules[ownRule],
    properties: [...judging(part, ending, ...scored), ...(part === 'A' ? [] : [unscored(rules['replicas-converge'])])],
    world: { plan: tieOrder ? symmetric(plan, { delay: 2, tieOrder }) : plan, workload: phases },
    script: [...script, wait(1), ask(up[0] ?? '', get(LAST_COMMAND, 'x'))],
  });
}

/**
 * A scenario in which only the script judges `ownRule`, and which ends with the script. That rule's monitor also has
 * deadlines, and a program that merely misses those has not given up.
 */
export function withoutDeadlines(
  part: keyof typeof parts,
  { id, title, nodes, script, ownRule }: Required<Pick<Recovery, 'id' | 'title' | 'nodes' | 'script' | 'ownRule'>>,
) {
  const until = script.reduce((sum, step) => sum + longestTimeOf(step), PERIOD);
  return parts[part].tests.scenario({
    id,
    title,
    ownRule: rules[ownRule],
    properties: judging(part).filter((it) => it.id !== ownRule),
    world: { plan: { nodes, network: { delay: 2 }, until } },
    script: [...script, { kind: 'end' }],
  });
}

// ── Nodes

/** Servers and their sentinels. By default the servers are promoted in the order of `ids`. */
export function withSentinels(
  count: number,
  ids: readonly NodeId[],
  priorities: Record<NodeId, number> = {},
): NodePlan[] {
  const ranked = servers(ids).map((it, i) => ({
    ...it,
    options: { ...it.options, priority: priorities[it.id] ?? i + 1 },
  }));
  return [...ranked, ...sentinels(count, ids)];
}

const SLOTS = 7;

/** Shards of these sizes, with seven slots. Of three shards, the first has the slots 0, 3 and 6. */
export function clusterOf(sizes: readonly number[], options: Parameters<typeof cluster>[1] = {}): NodePlan[] {
  const shards = shardsOf(sizes);
  return cluster(shards, { slots: slotTable(shards, SLOTS), ...options });
}

// ── Steps

/** Long enough for replicas to synchronise. */
export const synchronise = wait(2.5 * PERIOD);
/** Long enough for a cluster that has just booted to serve clients. */
export const startServing = wait(7 * PERIOD);
/** Loses the held messages, and ends all holds. */
export const heal = [discard({}), releaseAll];

/** A key in this slot of `clusterOf`. */
export const keyOf = (slot: number, nth = 1): string => `{${keyIn(slot, SLOTS)}}${nth}`;
/** The messages that bring these replicas up to date. */
export const copiesTo = (...to: NodeId[]) => ({ to, type: ['stream', 'partialResync', 'fullResync'] });
export const write = (node: NodeId, id: number, key: string) => [ask(node, set(id, key)), wait(PERIOD / 4)];
export const cutOff = (node: NodeId) => [script.hold({ from: node }), script.hold({ to: node })];

/** Waits for the moment of the next fault. A program that never gets there is judged by how the run ends. */
export const upTo = (what: Parameters<typeof may>[0]) => may(what, 40 * PERIOD);

export const names = (sentinel: NodeId, master: NodeId) => script.status(sentinel, (it) => it.master === master);

/** One of `owners` announces that a slot, by default any, belongs to one of them. */
export const claimBy = (owners: readonly NodeId[], slot?: number) => ({
  ...sendsMatching({
    from: owners,
    type: 'heartbeat',
    where: ({ claim }) => !!claim && owners.includes(claim.owner) && (slot === undefined || claim.slots.includes(slot)),
  }),
  // Fields cannot say "one of these owners" or "among its slots", and without that any heartbeat would seem to fit.
  ...(owners.length === 1 &&
    slot === undefined && { fields: { type: 'heartbeat', claim: { owner: owners[0] ?? '' } } }),
});

export const replaced = (master: NodeId, ...replicas: NodeId[]) =>
  expect(
    claimBy(replicas),
    IN_THE_END,
    `${master} can no longer be reached, but no heartbeat from ${replicas.join(' or ')} says that it has taken over.`,
  );

export const handedOver = (slot: number, target: NodeId) =>
  expect(
    claimBy([target], slot),
    IN_THE_END,
    `The operator has started to move slot ${slot}, but no heartbeat from ${target} claims it.`,
  );

/** The operator marks the slot at a master. `other` is any node of the shard at the other end. */
export const setSlot = (id: number, slot: number, state: Mark['state'], other: NodeId) =>
  ({ type: 'setSlot', id, slot, state, shard: 'abcde'.indexOf(other.charAt(0)) }) as const;

/** Marks the slot at both masters, with command ids from 100 on. */
export function startMove(slot: number, source: NodeId, target: NodeId): Instruction[] {
  const confirms = (node: NodeId, command: ReturnType<typeof setSlot>) => [
    ask(node, command),
    expect(output(node, { type: 'ok', id: command.id }), IN_THE_END, `${node} did not confirm setSlot ${command.id}.`),
  ];
  return [
    ...confirms(target, setSlot(100 + slot, slot, 'importing', source)),
    ...confirms(source, setSlot(200 + slot, slot, 'migrating', target)),
  ];
}
