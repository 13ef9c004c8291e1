/** The lab's own words for scripts. Times are in ms. */
import { type NodeId, type Script, typed, violationKind } from '#course';
import type { Mark } from '../../messages.ts';
import type { ClusterTypes } from '../protocol.ts';
import { PERIOD, set } from './nodes.ts';

const { ask, crash, expect, output, restart, sendsMatching, status, wait } = typed<ClusterTypes>().script;

/** The specification's "in the end". */
export const IN_THE_END = 130 * PERIOD;
/** How long a `may` waits for the moment of a fault. A program that never gets there is judged by how the run ends. */
export const LONG_ENOUGH = 40 * PERIOD;

/** Long enough for replicas to synchronise. */
export const synchronise = wait(2.5 * PERIOD);
/** Long enough for a cluster that has just booted to serve clients. */
export const startServing = wait(7 * PERIOD);

/** The messages that bring these replicas up to date. */
export const copiesTo = (...to: NodeId[]) => ({ to, type: ['stream', 'partialResync', 'fullResync'] });
export const write = (node: NodeId, id: number, key: string) => [ask(node, set(id, key)), wait(PERIOD / 4)];

export const names = (sentinel: NodeId, master: NodeId) => status(sentinel, { master });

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

export const noTakeover = violationKind(
  ({ master, replicas }: { master: NodeId; replicas: NodeId[] }) =>
    `${master} can no longer be reached, but no heartbeat from ${replicas.join(' or ')} says that it has taken over.`,
);
export const replaced = (master: NodeId, ...replicas: NodeId[]) =>
  expect(claimBy(replicas), IN_THE_END, noTakeover({ master, replicas }));

export const noHandOver = violationKind(
  ({ slot, target }: { slot: number; target: NodeId }) =>
    `The operator has started to move slot ${slot}, but no heartbeat from ${target} claims it.`,
);
export const handedOver = (slot: number, target: NodeId) =>
  expect(claimBy([target], slot), IN_THE_END, noHandOver({ slot, target }));

export const noDemotion = violationKind(
  ({ node, downFor, within }: { node: NodeId; downFor: number; within: number }) =>
    `${node} was down for ${downFor} periods, and is still a master ${within} periods after its return.`,
);
/** A master crashes, and becomes a replica after its return. These two times are in periods. */
export const returnsAsReplica = (node: NodeId, { downFor, within }: { downFor: number; within: number }): Script => [
  crash(node),
  wait(downFor * PERIOD),
  restart(node),
  expect(
    status(node, (it) => it.master !== null),
    within * PERIOD,
    noDemotion({ node, downFor, within }),
  ),
];

/** The operator marks the slot at a master. `other` is any node of the shard at the other end. */
export const setSlot = (id: number, slot: number, state: Mark['state'], other: NodeId) =>
  ({ type: 'setSlot', id, slot, state, shard: 'abcde'.indexOf(other.charAt(0)) }) as const;

/** Marks the slot at both masters, with command ids from 100 on. */
export function startMove(slot: number, source: NodeId, target: NodeId): Script {
  const confirms = (node: NodeId, command: ReturnType<typeof setSlot>) => [
    ask(node, command),
    expect(output(node, { type: 'ok', id: command.id }), IN_THE_END, `${node} did not confirm setSlot ${command.id}.`),
  ];
  return [
    confirms(target, setSlot(100 + slot, slot, 'importing', source)),
    confirms(source, setSlot(200 + slot, slot, 'migrating', target)),
  ];
}
