/** Lab 07 A: every short schedule of two rival changes. No other rule is checked, so a run shows the damage. */
import { type Test, typed } from '#course';
import * as raft from '#lab/07-raft-membership';

const { property, prune } = typed<raft.RaftTypes>();
const { configuration, machines, remove } = raft;

/** The goal of a stage: this server has won this term, and has then been asked for its change. */
const asked = (node: string, term: number) =>
  property<'waits' | 'leads' | 'asked'>({
    class: 'liveness',
    id: `${node}-asked`,
    rule: `${node} wins term ${term}, and is asked for a change.`,
    source: 'the test',
    cause: [],
    lecture: 'the-model',
    kind: 'sometimes',
    initial: () => 'waits',
    on: {
      status(phase, fact) {
        const status = fact.after;
        return phase === 'waits' && fact.node === node && status?.role === 'leader' && status.term === term
          ? 'leads'
          : phase;
      },
      request: (phase, fact) => (phase === 'leads' && fact.node === node ? 'asked' : phase),
    },
    reached: (phase) => phase === 'asked',
  });

interface Path {
  isOver: boolean;
  hasReturned: boolean;
}

/**
 * A path ends when any server stands for election, other than s1 in terms 1 and 3 and s2 in term 2. It also ends when a
 * vote is refused (a lost request covers that case), and when the third leader starts its work.
 */
const threeTerms = prune({
  initial: (): Path => ({ isOver: false, hasReturned: false }),
  on: {
    send(path: Path, fact) {
      const { message } = fact;
      path.isOver ||= message.type === 'requestVote' && fact.node !== ['', 's1', 's2', 's1'][message.term];
      path.isOver ||= message.type === 'voteReply' && !message.granted;
      path.hasReturned ||= message.type === 'appendEntries' && message.term === 3;
      return path;
    },
    deliver(path: Path, fact) {
      const { type, term } = fact.message;
      path.isOver ||= type === 'appendEntries' && term === 3;
      return path;
    },
  },
  when: ({ isOver }: Path) => isOver,
  goal: { what: 's1 wins term 3', reached: ({ hasReturned }: Path) => hasReturned },
});

export const modelChecks: readonly Test[] = [
  raft.harmIn('A').modelCheck({
    id: 'rival-changes',
    title: 'among four voters, two leaders in a row are each asked to remove the other (every short schedule)',
    nodes: machines('s1 s2 s3 s4', configuration('s1 s2 s3 s4'), {
      all: { electionTimeoutMin: 60, electionTimeoutMax: 90, heartbeatInterval: 30 },
      s2: { term: 1 },
    }),
    network: 'set',
    partition: [['s1'], ['s2']],
    requests: [
      { at: 0, node: 's1', request: remove(1, 's2') },
      { at: 0, node: 's2', request: remove(2, 's1') },
    ],
    properties: [raft.quorumsOverlap, asked('s1', 1), asked('s2', 2)],
    prunes: [threeTerms],
    stages: [{ goal: 's1-asked' }, { goal: 's2-asked' }],
    bounds: { states: 60_000 },
  }),
];
