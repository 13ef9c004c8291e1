/** What must be true in the end. Each function takes the nodes that are up, and says what is still missing. */
import { type NodeId, showName } from '#course';
import type { ClusterStatus, SentinelStatus, ServerStatus } from '../../messages.ts';
import { slotOf } from '../worlds/nodes.ts';
import { isAt, nameOf, showPosition, showRole } from './common.ts';

type Status = ServerStatus | SentinelStatus | ClusterStatus;
export type Statuses = ReadonlyMap<NodeId, Status | null>;

/** Becomes an `Overdue`. Worlds ask after every change of a status, and know nothing about events. */
export interface Lack {
  readonly because: string;
  readonly nodes: readonly NodeId[];
  readonly duty: string;
  /** The wait began when this node crashed or last changed its status. Default: with the last fault. */
  readonly after?: NodeId;
}

const having = <Field extends string>(statuses: Statuses, field: Field) =>
  new Map(
    [...statuses].filter(
      (it): it is [NodeId, Extract<Status, Record<Field, unknown>>] => it[1] !== null && field in it[1],
    ),
  );

export function replicaBehind(statuses: Statuses): Lack | undefined {
  const servers = having(statuses, 'data');
  for (const [node, status] of servers) {
    const master = servers.get(status.master ?? '');
    if (master?.master === null && !isAt(status, master))
      return {
        because:
          `${node} is at ${showPosition(status)}, ` + `but its master ${status.master} is at ${showPosition(master)}.`,
        nodes: [node],
        duty: `catch up with ${status.master}`,
        after: node,
      };
  }
  return undefined;
}

export function masterMissing(statuses: Statuses): Lack | undefined {
  const [first, ...others] = having(statuses, 'configEpoch');
  if (first === undefined) return undefined;
  const [sentinel, { master }] = first;
  for (const [other, status] of others)
    if (status.master !== master)
      return {
        because: `${sentinel} names ${master} as the master, but ${other} names ${status.master}.`,
        nodes: [sentinel, other],
        duty: 'agree on the master',
      };
  if (!statuses.has(master))
    return {
      because: `Every running sentinel still names ${master}, which is down.`,
      nodes: [sentinel, ...others.map(([other]) => other)],
      duty: `replace ${master}`,
      after: master,
    };
  for (const [node, status] of having(statuses, 'data'))
    if (status.master !== (node === master ? null : master))
      return {
        because: `Every running sentinel names ${master} as the master, but ${node} is ${showRole(status.master)}.`,
        nodes: [node],
        duty: node === master ? 'become the master' : `follow ${master}`,
      };
  return undefined;
}

export function ownerMissing(statuses: Statuses): Lack | undefined {
  const nodes = [...having(statuses, 'slots')];
  for (const [node, { master, offset, slots }] of nodes) {
    if (master !== null && offset > 0 && !statuses.has(master))
      return {
        because: `${node} has not replaced ${master}, which is down.`,
        nodes: [node],
        duty: `replace ${master}`,
        after: master,
      };
    for (const [slot, { owner, epoch }] of slots.entries()) {
      if (master === null && owner[0] === node[0] && !statuses.has(owner))
        return {
          because: `${node} has replaced ${owner}, which is down, but has not claimed slot ${slot}.`,
          nodes: [node],
          duty: `claim slot ${slot}`,
          after: owner,
        };
      const first = nodes[0]?.[1].slots[slot];
      // A collision can be resolved only while both masters are running.
      const isStuck = first?.epoch === epoch && !(statuses.has(owner) && statuses.has(first.owner));
      const other = nodes[0]?.[0] ?? node;
      if (first?.owner !== owner && !isStuck)
        return {
          because:
            `${other} and ${node} disagree about the owner of slot ${slot}: ` +
            `${other} names ${first?.owner ?? 'nobody'}, and ${node} names ${owner}.`,
          nodes: [other, node],
          duty: `agree on the owner of slot ${slot}`,
        };
    }
  }
  return undefined;
}

export function epochShared(statuses: Statuses): Lack | undefined {
  const masters = new Map<number, NodeId>();
  for (const [node, { slots }] of having(statuses, 'slots')) {
    const epoch = slots.find(({ owner }) => owner === node)?.epoch;
    if (epoch === undefined) continue;
    if (masters.has(epoch))
      return {
        because: `${masters.get(epoch)} and ${node} still share the configuration epoch ${epoch}.`,
        nodes: [masters.get(epoch) ?? node, node],
        duty: 'resolve their epoch collision',
      };
    masters.set(epoch, node);
  }
  return undefined;
}

/** `moves`: slots, each with the nodes of the shard that it moves to. */
export function moveUnfinished(
  statuses: Statuses,
  moves: readonly (readonly [number, readonly NodeId[]])[],
): Lack | undefined {
  for (const [node, { slots, data }] of having(statuses, 'slots'))
    for (const [slot, target] of moves) {
      const owner = slots[slot]?.owner ?? '';
      const down = owner === '' || statuses.has(owner) ? '' : ', which is down';
      if (!target.includes(owner) || !statuses.has(owner))
        return {
          because: `${node} still assigns slot ${slot} to ${nameOf(owner, node)}${down}.`,
          nodes: [owner, ...target].filter((it) => statuses.has(it)),
          duty: `finish moving slot ${slot}`,
        };
      const left = target.includes(node) ? undefined : data.find(([key]) => slotOf(key, slots.length) === slot);
      if (left)
        return {
          because: `${node} still has ${showName(left[0])}, although slot ${slot} has moved to ${owner}.`,
          nodes: [node],
          duty: `delete ${showName(left[0])}`,
        };
    }
  return undefined;
}
