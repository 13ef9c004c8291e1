/** The nemesis (Jepsen's term) injects one random fault after another into a real cluster, and repairs each. */
import type { NodeId } from '#contract';
import type { FaultSpan } from '../../views/reports/timeline.ts';
import type { Cluster } from '../cluster.ts';
import { machineTime } from '../gateway/sessions.ts';
import { operate } from '../operator.ts';

/** In ms. Faults last for up to a few election timeouts, and the gaps between them are often too short to recover. */
const FAULT_MS = 1200;
const GAP_MS = 1200;

/** The caller guarantees that there is a choice. */
export const pick = <T>(choices: readonly T[]): T => choices[Math.floor(Math.random() * choices.length)] as T;

const shuffled = <T>(items: readonly T[]): T[] =>
  items
    .map((item) => ({ item, rank: Math.random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);

/** Kinds are dealt from shuffled decks, so that even a short run has all of them. */
const deck = ['kill', 'kill', 'poweroff', 'pause', 'partition', 'partition'] as const;

/** Runs until `isOver`, and leaves every node running. Adds each fault to `faults`, with `machineTime()` times. */
export async function injectFaults(
  cluster: Cluster,
  faults: FaultSpan[],
  isOver: () => boolean,
  beforeFault = async () => {},
): Promise<void> {
  const wait = (most: number) => cluster.until(isOver, most * (0.1 + 0.9 * Math.random()));
  let kinds: (typeof deck)[number][] = [];
  await wait(GAP_MS);
  while (!isOver()) {
    if (kinds.length === 0) kinds = shuffled(deck);
    const kind = kinds.pop() ?? 'kill';
    await beforeFault();
    const nodes = victimsOf(cluster, kind === 'kill' || kind === 'poweroff');
    const from = machineTime();
    if (kind === 'pause') cluster.pause(nodes);
    else if (kind === 'partition') cluster.partition(nodes);
    else await cluster.kill(nodes, kind === 'poweroff');
    await wait(FAULT_MS);
    cluster.heal();
    await cluster.restart(nodes);
    faults.push({ kind, nodes, from, to: machineTime() });
    await wait(GAP_MS);
  }
}

/** Usually from one group, and sometimes from every group at once. */
function victimsOf(cluster: Cluster, mayBeAll: boolean): NodeId[] {
  const groups = [...cluster.links.groups.keys()];
  const chosen = Math.random() < 0.25 ? groups : [pick(groups)];
  return chosen.flatMap((group) => victimsIn(cluster, group, mayBeAll));
}

/** Usually a minority that includes the leader. With `mayBeAll`, sometimes a majority or the whole group. */
function victimsIn({ links, plan }: Cluster, group: string, mayBeAll: boolean): NodeId[] {
  const members = links.groups.get(group) ?? [];
  const leader = Math.random() < 0.7 ? links.leader(group)?.id : undefined;
  const order = [...new Set([leader ?? [], shuffled(members)].flat())];
  const most = mayBeAll && Math.random() < 0.4 ? members.length : Math.floor((plan.servers - 1) / 2);
  const count = pick([most, Math.ceil(most * Math.random())]);
  return order.slice(0, Math.max(1, count)).sort();
}

/** Runs the lab's operator commands until `isOver`, independently of the faults, and adds the successful ones. */
export async function changeMembers(cluster: Cluster, faults: FaultSpan[], isOver: () => boolean): Promise<void> {
  const { operator } = cluster.plan.deployment;
  if (operator === undefined) return;
  while (!(await cluster.until(isOver, 2 * GAP_MS * Math.random()))) {
    const leader = cluster.links.leader();
    if (leader === undefined) continue;
    const [kind, node] = operator.choose(leader, cluster.local, pick);
    const from = machineTime();
    const why = await operate(cluster, operator, kind, node);
    if (why === undefined) faults.push({ kind, nodes: [node], from, to: machineTime() });
  }
}
