/** Steps for this lab's scenario scripts. */
import { type Instruction, type NodeId, script } from '#course';
import { PATIENCE } from './patience.ts';

/** `asks('p1', 'send', 'm1', 'p2')` */
export const asks = (node: NodeId, type: string, id: string, to?: NodeId): Instruction =>
  script.ask(node, to === undefined ? { type, id } : { type, id, to });

export const expectReceipt = (node: NodeId, id: string, within = 50): Instruction =>
  script.expect(
    script.output(node, { kind: 'receive', id }),
    within,
    `${node} did not output a receive event for ${id}.`,
  );

/** The process broadcasts, and the script continues once `to` has delivered the broadcast. */
export const broadcastAndReach = (from: NodeId, id: string, to: NodeId): Instruction[] => [
  asks(from, 'broadcast', id),
  script.assume(
    script.output(to, { type: 'deliver', id }),
    PATIENCE,
    `${to} never delivered ${id}, which the next broadcast was meant to depend on.`,
  ),
];
