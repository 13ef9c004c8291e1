/** Scenarios that fit any design: they name links and moments, but never a type of message. */
import {
  type AnyProperty,
  type Instruction,
  instructionsOf,
  type MessageFilter,
  type NodeId,
  type Rule,
  type Script,
  script,
  typed,
  unscored,
} from '#course';
import type { StoreOptions } from '../../messages.ts';
import { type Part, type StoreTypes, testsFor } from '../protocol.ts';
import { safetyIn } from '../rules/durability.ts';
import { answered, shardsIndependent, succeedsAlone } from '../rules/progress.ts';
import { DELAY, PERIOD, raftNodes, storeNodes, storeOptions } from './nodes.ts';
import { ATTEMPTS_MAX, attemptAt, attemptIn, BACKOFF, isSuccess } from './requests.ts';
import { Store } from './script-words.ts';

const { end } = script;
const { workload } = typed<StoreTypes>();

/** Its state is the ids that it has heard about, because a client may repeat an answer. */
const workloadOf = ({ retried, successors }: Store) =>
  workload<readonly string[]>({
    init: () => ({ state: [] }),
    onOutput(before, node, answer) {
      if (before.includes(answer.id)) return { state: before };
      const state = [...before, answer.id];
      const successor = successors.get(answer.id);
      if (successor !== undefined) return { state, requests: [{ node, after: 0, request: successor }] };
      const { first, attempt } = attemptIn(answer.id);
      const request = retried.get(first);
      if (request === undefined || isSuccess(answer) || attempt >= ATTEMPTS_MAX) return { state };
      return { state, requests: [{ node, after: BACKOFF * PERIOD, request: attemptAt(request, attempt + 1) }] };
    },
  });

export type StoreScript = (store: Store) => Script;

export interface StoreScenario {
  readonly id: string;
  readonly title: string;
  /** The rule that is violated unless every `commit` and `move` succeeds. By default they need only be `answered`. */
  readonly ownRule?: Rule;
  /** Besides the usual ones. */
  readonly properties?: readonly AnyProperty[];
  /** Default: a at g1, and b at g2. The world also has the groups that the script moves a shard to. */
  readonly owners?: StoreOptions['owners'];
  readonly filters?: readonly MessageFilter[];
  /** Default: only if the script restarts a group. */
  readonly takesSnapshots?: boolean;
  readonly script: StoreScript;
}

/** A client that crashes is dead for good, so the script no longer waits for its answers. */
function withoutWaitsForDead(instructions: readonly Instruction[]): Instruction[] {
  const crashed = new Set<NodeId | undefined>();
  return instructions.filter((it) => {
    if (it.kind === 'crash') crashed.add(it.node);
    return it.kind !== 'expect' || !crashed.has(it.sinceRequestTo);
  });
}

export function storeScenario(part: Part, scenario: StoreScenario) {
  const { id, title, ownRule = answered, properties = [], owners = { a: 'g1', b: 'g2' }, filters = [] } = scenario;
  const store = new Store(scenario.ownRule !== undefined);
  const instructions = withoutWaitsForDead(instructionsOf(scenario.script(store)));
  const asked = instructions.filter((it) => it.kind === 'request');
  const clients = [...new Set(asked.map(({ node }) => node))].sort();
  const requests = [...asked.map(({ request }) => request), ...store.successors.values()];
  const groups = new Set(['g1', 'g2', ...Object.values(owners), ...requests.flatMap((it) => Object(it).to ?? [])]);
  const options = storeOptions(owners, groups.size);
  const { takesSnapshots = instructions.some(({ kind }) => kind === 'restart') } = scenario;
  const nodes = part === 'E' ? raftNodes(options, clients) : storeNodes(options, clients, takesSnapshots);
  const safety = safetyIn(part, takesSnapshots);
  // In the scenarios of that rule, the faults never stop.
  const usual = ownRule === shardsIndependent ? [safety] : [safety, answered, succeedsAlone];
  return testsFor(part, takesSnapshots).scenario({
    id,
    title,
    ownRule,
    properties: [...usual.map((it) => (it === ownRule ? it : unscored(it))), ...properties],
    world: {
      // The script ends the run long before.
      plan: { nodes, network: { delay: DELAY, filters }, until: 30_000 * PERIOD },
      workload: workloadOf(store),
    },
    script: [instructions, end()],
  });
}
