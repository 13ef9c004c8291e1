/** Two of Raft's safety properties, checked against the status of the model's servers. */
import { property, type Ref, Violation } from '#course';
import type { Status } from './server.ts';

/** Entries that a leader held, or had committed, in a term. */
type Sighting = { readonly node: string; readonly term: number; readonly log: readonly string[]; readonly ref: Ref };

export const electionSafety = property<Sighting[]>({
  kind: 'always',
  id: 'election-safety',
  rule: 'A term has at most one leader.',
  class: 'safety',
  source: 'Raft, Figure 3',
  cause: 'Two candidates counted majorities that share no server.',
  lecture: 'why-a-direct-switch-fails',
  goal: 'a server leads',
  exercised: (leaders) => leaders.length > 0,
  initial: () => [],
  on: {
    status(leaders, { node, after, ref }) {
      const { role, term, log } = after as Status;
      if (role !== 'leader') return leaders;
      const rival = leaders.find((it) => it.term === term && it.node !== node);
      if (rival === undefined) return [...leaders, { node, term, log, ref }];
      return new Violation(
        { facts: [rival.ref, ref], subject: { kind: 'status', path: ['role'] }, nodes: [rival.node, node] },
        `${rival.node} and ${node} both lead term ${term}.`,
      );
    },
  },
});

export const leaderCompleteness = property<{ leaders: Sighting[]; commits: Sighting[] }>({
  kind: 'always',
  id: 'leader-completeness',
  rule: 'A leader has every entry that was committed in an earlier term.',
  class: 'safety',
  source: 'Raft, Figure 3',
  cause: 'The majority that elected the leader shares no server with the one that stored the entry.',
  lecture: 'the-correction-of-2015',
  goal: 'an entry is committed',
  exercised: ({ commits }) => commits.some(({ log }) => log.length > 0),
  initial: () => ({ leaders: [], commits: [] }),
  on: {
    status(state, { node, after, ref }) {
      const { role, term, log, commit } = after as Status;
      if (role === 'leader') state.leaders.push({ node, term, log, ref });
      state.commits.push({ node, term, log: log.slice(0, commit), ref });
      for (const leader of state.leaders) {
        const earlier = state.commits.filter((it) => it.term < leader.term);
        const lost = earlier.find((it) => it.log.some((entry, i) => entry !== leader.log[i]));
        if (lost === undefined) continue;
        const subject = { kind: 'status', in: leader.ref, path: ['role'] } as const;
        return new Violation(
          { facts: [lost.ref, ref], subject, nodes: [lost.node, leader.node] },
          `${leader.node} leads without an entry that is committed.`,
        );
      }
      return state;
    },
  },
});
