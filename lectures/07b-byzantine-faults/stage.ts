/** The words on the stage for this chapter's challenge. */
import { asSeats, type NodeId, type NodeView, type StageDescription } from '#course';
import { QUORUM } from './pbft.ts';

/** A backup ignores the votes that arrive before its first proposal, which counts as the primary's vote. */
// biome-ignore lint/suspicious/noExplicitAny: as in `StageDescription`
function votersOf({ node, status, received }: NodeView<any>): NodeId[] {
  const first = received.findIndex(({ message }) => message.type === 'pre-prepare');
  if (first < 0) return [];
  const matching = received.slice(first).filter(({ message }) => message.value === status.accepted);
  return matching.map(({ from }) => from).toSpliced(1, 0, node);
}

export const stage: StageDescription = {
  role({ role, status }) {
    if (role === 'faulty') return { word: 'lying primary', authority: 'holds' };
    return status.prepared ? 'prepared' : 'backup';
  },
  fields(node) {
    if (node.role === 'faulty') return [{ label: 'proposed', memory: 'x and y' }];
    return [
      { label: 'voted for', memory: node.status.accepted ?? 'nothing' },
      { label: 'votes', memory: asSeats(votersOf(node), QUORUM) },
    ];
  },
  message: ({ type, value }) => (type === 'prepare' ? `Prepare ${value}` : `Pre-prepare ${value}`),
  output: ({ value }) => `prepared for ${value}`,
};
