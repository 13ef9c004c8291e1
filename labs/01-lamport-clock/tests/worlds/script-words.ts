/** The words of this lab's scripts. Those common to all labs are in `script` of `#course`. */
import { type Instruction, type NodeId, type Script, script } from '#course';
import { PATIENCE } from './patience.ts';

const { ask, assume, expect, output } = script;

/** The requests, for `ask`. Each has the id of its event, or of its turn with the resource. */
export const local = (id: string) => ({ type: 'local', id }) as const;
export const send = (id: string, to: NodeId) => ({ type: 'send', id, to }) as const;
export const broadcast = (id: string) => ({ type: 'broadcast', id }) as const;
export const requestOf = (id: string) => ({ type: 'request', id }) as const;
export const releaseOf = (id: string) => ({ type: 'release', id }) as const;
export const read = (id: string) => ({ type: 'read', id }) as const;

export const expectReceipt = (node: NodeId, id: string, within = 50): Instruction =>
  expect(output(node, { kind: 'receive', id }), within, `${node} did not output a receive event for ${id}.`);

/** The process broadcasts, and the script continues once `to` has delivered the broadcast. */
export const broadcastAndReach = (from: NodeId, id: string, to: NodeId): Script => [
  ask(from, broadcast(id)),
  assume(
    output(to, { type: 'deliver', id }),
    PATIENCE,
    `${to} never delivered ${id}, which the next broadcast was meant to depend on.`,
  ),
];
