/** What must be true in the end. Each function takes the nodes that are up, and says what is still missing. */
import { type Missed, type NodeId, showName, violationKind } from '#course';
import type { ClusterStatus, SentinelStatus, ServerStatus } from '../../messages.ts';
import { slotOf } from '../worlds/nodes.ts';
import { isAt, nameOf, showPosition, showRole } from './common.ts';

type Status = ServerStatus | SentinelStatus | ClusterStatus;
export type Statuses = ReadonlyMap<NodeId, Status | null>;

/** Becomes an `Overdue`. Worlds ask after every change of a status, and know nothing about events. */
export interface Lack extends Missed {
  readonly nodes: readonly NodeId[];
  readonly blames?: readonly NodeId[];
  /** The wait began when this node crashed or last changed its status. Default: with the last fault. */
  readonly after?: NodeId;
}

export const namesDeadMaster = violationKind(
  ({ master }: { master: NodeId }) => `Every running sentinel still names ${master}, which is down.`,
);
export const hasUncorrectedRole = violationKind(
  ({ node, follows, master }: { node: NodeId; follows: NodeId | null; master: NodeId }) =>
    `Every running sentinel names ${master} as the master, but ${node} is ${showRole(follows)}.`,
);
export const followsDeadMaster = violationKind(
  ({ node, master }: { node: NodeId; master: NodeId }) => `${node} has not replaced ${master}, which is down.`,
);
export const disagreeAboutOwner = violationKind(
  ({ slot, nodes: [one, other], owners }: { slot: number; nodes: NodeId[]; owners: (NodeId | undefined)[] }) =>
    `${one} and ${other} disagree about the owner of slot ${slot}: ` +
    `${one} names ${owners[0] ?? 'nobody'}, and ${other} names ${owners[1]}.`,
);
export const keepsOldOwner = violationKind(
  ({ node, slot, owner, isDown }: { node: NodeId; slot: number; owner: NodeId; isDown: boolean }) =>
    `${node} still assigns slot ${slot} to ${nameOf(owner, node)}${isDown ? ', which is down' : ''}.`,
);
const keepsMovedKey = violationKind(
  ({ node, key, slot, owner }: { node: NodeId; key: string; slot: number; owner: NodeId }) =>
    `${node} still has ${showName(key)}, although slot ${slot} has moved to ${owner}.`,
);

/** A status with these fields would end the wait. There is no pattern if different ones would. */
const statusWith = (pattern?: object) => ({ kind: 'status', pattern }) as const;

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
        description:
          `${node} is at ${showPosition(status)}, but its master ${status.master} ` + `is at ${showPosition(master)}.`,
        nodes: [node],
        blames: [node, status.master ?? node],
        must: `catch up with ${status.master}`,
        absent: statusWith({ replId: master.replId, offset: master.offset }),
        after: node,
      };
  }
  return undefined;
}

export function masterMissing(statuses: Statuses): Lack | undefined {
  const [first, ...others] = having(statuses, 'configEpoch');
  if (first === undefined) return undefined;
  const [sentinel, { master }] = first;
  const sentinels = [sentinel, ...others.map(([other]) => other)];
  for (const [other, status] of others)
    if (status.master !== master)
      return {
        description: `${sentinel} names ${master} as the master, but ${other} names ${status.master}.`,
        nodes: [sentinel, other],
        must: 'agree on the master',
        absent: statusWith(),
      };
  if (!statuses.has(master))
    return {
      description: namesDeadMaster({ master }),
      nodes: sentinels,
      must: `replace ${master}`,
      absent: statusWith(),
      after: master,
    };
  for (const [node, status] of having(statuses, 'data'))
    if (status.master !== (node === master ? null : master))
      return {
        description: hasUncorrectedRole({ node, follows: status.master, master }),
        nodes: [node],
        // A server changes its role only when a sentinel tells it to.
        blames: [...sentinels, node],
        must: node === master ? 'become the master' : `follow ${master}`,
        absent: statusWith({ master: node === master ? null : master }),
      };
  return undefined;
}

export function ownerMissing(statuses: Statuses): Lack | undefined {
  const nodes = [...having(statuses, 'slots')];
  for (const [node, { master, offset, slots }] of nodes) {
    if (master !== null && offset > 0 && !statuses.has(master))
      return {
        description: followsDeadMaster({ node, master }),
        nodes: [node],
        must: `replace ${master}`,
        absent: statusWith({ master: null }),
        after: master,
      };
    for (const [slot, { owner, epoch }] of slots.entries()) {
      if (master === null && owner[0] === node[0] && !statuses.has(owner))
        return {
          description: `${node} has replaced ${owner}, which is down, but has not claimed slot ${slot}.`,
          nodes: [node],
          must: `claim slot ${slot}`,
          absent: statusWith({ slots: { [slot]: { owner: node } } }),
          after: owner,
        };
      const first = nodes[0]?.[1].slots[slot];
      // A collision can be resolved only while both masters are running.
      const isStuck = first?.epoch === epoch && !(statuses.has(owner) && statuses.has(first.owner));
      const other = nodes[0]?.[0] ?? node;
      if (first?.owner !== owner && !isStuck)
        return {
          description: disagreeAboutOwner({ slot, nodes: [other, node], owners: [first?.owner, owner] }),
          nodes: [other, node],
          must: `agree on the owner of slot ${slot}`,
          absent: statusWith(),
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
        description: `${masters.get(epoch)} and ${node} still share the configuration epoch ${epoch}.`,
        nodes: [masters.get(epoch) ?? node, node],
        must: 'resolve their epoch collision',
        absent: statusWith(),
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
      if (!target.includes(owner) || !statuses.has(owner))
        return {
          description: keepsOldOwner({ node, slot, owner, isDown: owner !== '' && !statuses.has(owner) }),
          nodes: [owner, ...target].filter((it) => statuses.has(it)),
          must: `finish moving slot ${slot}`,
          absent: statusWith(),
        };
      const left = target.includes(node) ? undefined : data.find(([key]) => slotOf(key, slots.length) === slot);
      if (left)
        return {
          description: keepsMovedKey({ node, key: left[0], slot, owner }),
          nodes: [node],
          must: `delete ${showName(left[0])}`,
          absent: statusWith(),
        };
    }
  return undefined;
}
