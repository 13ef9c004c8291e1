/**
 * Lab 05, every schedule of a small cluster. A message may arrive any number of times or never. Any timer may fire at
 * any time, which covers every timeout that a server can draw.
 */
import { type Test, typed } from '#course';
import * as raft from '#lab/05-raft-election';

const { prune } = typed<raft.RaftTypes>();

interface Terms {
  over: boolean;
  won: boolean;
}

/** Prunes a path once it goes beyond this term. */
const termsUpTo = (last: number) =>
  prune({
    initial: (): Terms => ({ over: false, won: false }),
    on: {
      write(state: Terms, { op }) {
        state.over ||= op.kind === 'set' && raft.hardStateOf(op.value).currentTerm > last;
        return state;
      },
      send(state: Terms, fact) {
        state.over ||= fact.message.term > last;
        return state;
      },
      status(state: Terms, { after: status }) {
        state.won ||= status?.role === 'leader' && status.term === last;
        return state;
      },
    },
    when: ({ over }: Terms) => over,
    goal: { what: `a server wins term ${last}`, reached: ({ won }: Terms) => won },
  });

interface Detour {
  over: boolean;
  begun: boolean;
  down: boolean;
}

/**
 * Prunes paths that add many states but rarely expose mistakes: a server other than s1 times out first; something
 * changes while a server is down (a slow server has the same effect); a vote is refused, or a heartbeat is answered.
 * That event itself is still checked, and `crashes-anywhere` and the storms cover what follows.
 */
const detours = prune({
  initial: (): Detour => ({ over: false, begun: false, down: false }),
  on: {
    send(state: Detour, fact) {
      const { message } = fact;
      const isNoVote = message.type === 'appendReply' || (message.type === 'voteReply' && !message.granted);
      return { ...state, over: state.over || isNoVote || (!state.begun && fact.node !== 's1'), begun: true };
    },
    crash: (state: Detour) => ({ ...state, over: state.over || state.down, down: true }),
    status: (state: Detour, { before }) => ({
      ...state,
      over: state.over || (state.down && before !== null),
      down: false,
    }),
  },
  when: ({ over }: Detour) => over,
});

/** The shortest times, so that a server which counts ticks has few of them to count. */
const servers = (size: number) =>
  ({
    nodes: raft.cluster(...Array(size).fill({ electionTimeoutMin: 60, electionTimeoutMax: 90, heartbeatInterval: 30 })),
    network: 'set',
    randoms: { outcomes: [0, 0.999] },
  }) as const;

export const modelChecks: readonly Test[] = [
  raft.partA.modelCheck({
    id: 'three-terms',
    title:
      'every order of timeouts and granted votes for three servers, terms up to 3 and two crashes between handlers',
    ...servers(3),
    crashes: { most: 2, betweenHandlers: true },
    properties: [raft.electionSafety],
    prunes: [termsUpTo(3), detours],
    bounds: { states: 400_000 },
  }),

  raft.partA.modelCheck({
    id: 'four-servers',
    title: 'every order of timeouts and granted votes for four servers and terms up to 2',
    ...servers(4),
    properties: [raft.electionSafety],
    prunes: [termsUpTo(2), detours],
    bounds: { states: 100_000 },
  }),

  raft.partA.modelCheck({
    id: 'crashes-anywhere',
    title: 'every schedule for three servers in one term, with all messages and a crash between any two effects',
    ...servers(3),
    crashes: { most: 1 },
    properties: [raft.electionSafety, raft.voteKept, raft.oneVotePerTerm, raft.survivesCrashes],
    prunes: [termsUpTo(1)],
    bounds: { states: 100_000 },
  }),
];
