/**
 * Lab 02, every schedule of a small world: one transaction, or two that conflict. Messages are lost, doubled and overtaken; with
 * one transaction, nodes crash between any two effects. Most mistakes in commit protocols show in such a world.
 */
import { type Exploration, type NodeId, testsOf, typed } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { prune } = typed<lab.CommitTypes>();

type Prune = NonNullable<Exploration['prunes']>[number];

/** Only these nodes ask: the questions of another participant would lead to the same. */
const asking = (...allowed: readonly NodeId[]) =>
  prune({
    initial: () => ({ others: false }),
    on: {
      send: (state: { others: boolean }, { node, message }) =>
        message.type === 'inquire' && !allowed.includes(node) ? { others: true } : state,
    },
    when: ({ others }: { others: boolean }) => others,
  });

interface Said {
  readonly said: { [node: NodeId]: string[] };
  /** Nodes that boot. */
  readonly booting: { [node: NodeId]: true };
  again: boolean;
}

/**
 * No node repeats a message, except in the handler of a restart. A message stays deliverable for ever here, so a repetition
 * changes nothing for others. And a program that counts its questions, or records each, has only finitely many states.
 */
const noRepeats: Prune = {
  initial: (): Said => ({ said: {}, booting: {}, again: false }),
  on: {
    boot(state: Said, { node }) {
      state.booting[node] = true;
      return state;
    },
    send(state: Said, { node, to, message }) {
      const words = `${to} ${JSON.stringify(message)}`;
      const said = state.said[node] ?? [];
      if (!said.includes(words)) state.said[node] = [...said, words].sort();
      else if (!state.booting[node]) state.again = true;
      return state;
    },
    /** Comes at the end of a handler that changed the status: that of a restart always does. */
    status(state: Said, { node }) {
      delete state.booting[node];
      return state;
    },
  },
  when: ({ again }: Said) => again,
};

interface Crashes {
  readonly crashed: { [node: NodeId]: number };
}

const onceEach: Prune = {
  initial: (): Crashes => ({ crashed: {} }),
  on: {
    crash(state: Crashes, { node }) {
      state.crashed[node] = Math.min(2, (state.crashed[node] ?? 0) + 1);
      return state;
    },
  },
  when: ({ crashed }: Crashes) => Object.values(crashed).includes(2),
};

const [t1, t2] = [
  { at: 0, node: 'c', request: lab.begin('t1', lab.transfer(30, 'p1.a', 'p2.a')) },
  { at: 1, node: 'c', request: lab.begin('t2', lab.transfer(80, 'p1.a', 'p2.b')) },
];

const twoConflict = testsOf('B', lab.commitProtocol).exploration({
  id: 'two-conflict',
  title: 'two transactions that want the same account: every schedule',
  nodes: lab.bank(2),
  network: 'set',
  requests: [t1, t2],
  properties: [lab.ac1Agreement, lab.ac2NoReversal, lab.ac3AllVotedYes, lab.locksUntilDecided, lab.trueBalances],
  prunes: [asking(), noRepeats],
  bounds: { states: 1_000_000 },
});

const everyCrash = testsOf('C', lab.commitProtocol).exploration({
  id: 'every-crash',
  title: 'one transaction; each node crashes once, between any two effects: every schedule',
  nodes: lab.bank(2),
  network: 'set',
  requests: [t1],
  crashes: { most: 3, nodes: ['c', 'p1', 'p2'] },
  properties: [
    lab.ac1Agreement,
    lab.ac2NoReversal,
    lab.ac3AllVotedYes,
    lab.yesIsRecorded,
    lab.commitIsRecorded,
    lab.acknowledgedIsRecorded,
    lab.presumedAbort,
    lab.locksUntilDecided,
    lab.trueBalances,
  ],
  prunes: [asking('p1'), noRepeats, onceEach],
  bounds: { states: 2_500_000 },
});

export const explorations = [twoConflict, everyCrash];
