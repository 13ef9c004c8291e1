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
    // A player's fix may need more votes than the flawed program.
    const voters = [...new Set(votersOf(node))];
    const needed = node.status.prepared ? QUORUM : Math.max(QUORUM, voters.length + 1);
    return [
      { label: 'voted for', memory: node.status.accepted ?? 'nothing' },
      { label: 'votes', memory: asSeats(voters, needed) },
    ];
  },
  message: ({ type, value }) => (type === 'prepare' ? `Prepare ${value}` : `Pre-prepare ${value}`),
  output: ({ value }) => `prepared for ${value}`,
};
