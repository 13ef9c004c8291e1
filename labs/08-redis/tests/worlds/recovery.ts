/** Scenarios that wait for the program instead of the clock, so that a fault strikes every design at the same stage. */
import type { Instruction, MessageFilter, NodeId, NodePlan, Script } from '#course';
import { instructionsOf, symmetric, typed, unscored } from '#course';
import type { Mark } from '../../messages.ts';
import { type ClusterTypes, partA, partB, partC, partD, type RedisTypes } from '../protocol.ts';
import { epochShared, masterMissing, moveUnfinished, ownerMissing, type Statuses } from '../rules/convergence.ts';
import type { RuleId } from '../rules/ids.ts';
import { judging, rules } from '../rules/monitor.ts';
import { endsWithout } from './generators.ts';
import { get, PERIOD } from './nodes.ts';
import { IN_THE_END } from './script-words.ts';

const { workload } = typed<ClusterTypes>();
const { ask, end, wait } = typed<ClusterTypes>().script;

/** The id of a read that follows each script. Its reply tells the world that the faults are over. */
const LAST_COMMAND = 999;

const parts = {
  A: { tests: partA, ending: 'replicas-converge' },
  B: { tests: partB, ending: 'one-master' },
  C: { tests: partC, ending: 'one-owner' },
  D: { tests: partD, ending: 'move-ends' },
} as const;

interface Recovery {
  readonly part: keyof typeof parts;
  readonly id: string;
  readonly title: string;
  readonly nodes: readonly NodePlan[];
  /** It must leave the network healthy. A node that it does not restart stays down. */
  readonly script: Script;
  /** The rule that the script's `expect` instructions check. Default: the part's rule about the end. */
  readonly ownRule?: RuleId;
  /** Other rules that the run must exercise. */
  readonly scored?: readonly RuleId[];
  /** Makes the world `symmetric`. */
  readonly tieOrder?: readonly NodeId[];
  readonly filters?: readonly MessageFilter[];
}

function longestTimeOf(instruction: Instruction): number {
  if (instruction.kind === 'wait') return instruction.ms;
  return 'within' in instruction ? instruction.within : 0;
}

/** `margin` ms after the latest time at which the script can end. */
const timeAfter = (script: Script, margin: number): number =>
  instructionsOf(script).reduce((sum, it) => sum + longestTimeOf(it), margin);

function staysDown(node: NodeId, script: Script): boolean {
  const last = instructionsOf(script).findLast(
    (it) => (it.kind === 'crash' || it.kind === 'restart') && it.node === node,
  );
  return last?.kind === 'crash';
}

/** The slots that the script moves, each with the nodes of its target shard. */
function movesIn({ nodes, script }: Recovery) {
  return instructionsOf(script).flatMap((instruction) => {
    if (instruction.kind !== 'request') return [];
    const { state, slot }: Partial<Mark> = Object(instruction.request);
    const shard = nodes.map(({ id }) => id).filter((id) => id[0] === instruction.node[0]);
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
export function recovery(test: Recovery) {
  const { part } = test;
  const { tests, ending } = parts[part];
  const { id, title, nodes, script, ownRule = ending, scored = [], tieOrder, filters = [] } = test;
  const up = nodes.map((it) => it.id).filter((node) => !staysDown(node, script));
  const recovered = endsWhenRecovered(up, movesIn(test));
  const plan = {
    nodes,
    network: { delay: 2, filters },
    until: timeAfter(script, IN_THE_END),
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
    script: [script, wait(1), ask(up[0] ?? '', get(LAST_COMMAND, 'x'))],
  });
}

/**
 * A scenario in which only the script judges `ownRule`, and which ends with the script. That rule's monitor also has
 * deadlines, and a program that merely misses those has not given up.
 */
export function withoutDeadlines(test: Required<Omit<Recovery, 'scored' | 'tieOrder' | 'filters'>>) {
  const { part, id, title, nodes, script, ownRule } = test;
  return parts[part].tests.scenario({
    id,
    title,
    ownRule: rules[ownRule],
    properties: judging(part).filter((it) => it.id !== ownRule),
    world: { plan: { nodes, network: { delay: 2 }, until: timeAfter(script, PERIOD) } },
    script: [script, end()],
  });
}
