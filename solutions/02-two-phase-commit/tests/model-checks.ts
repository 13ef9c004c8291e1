/**
 * Lab 02, model checks: every schedule of a small world, with one transaction or two that conflict. Messages are lost,
 * duplicated and reordered. With one transaction, nodes also crash between any two effects. Such a world exposes most
 * mistakes in commit protocols.
 */
import { type ModelCheck, type NodeId, testsOf, typed } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { prune } = typed<lab.CommitTypes>();

type Prune = NonNullable<ModelCheck['prunes']>[number];

/** Only these nodes may inquire, because another participant's inquiries would have the same results. */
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
  /** Nodes that are booting. */
  readonly booting: { [node: NodeId]: true };
  again: boolean;
}

/**
 * No node repeats a message, except in the handler of a restart. Messages stay deliverable forever here, so a repeat
 * changes nothing for other nodes. This also keeps the state space finite for a program that counts or records its
 * inquiries.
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
    /** A status fact ends every handler that changes the status, and the handler of a restart always does. */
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

const t1 = { at: 0, node: 'c', request: lab.begin('t1', lab.transfer(30, 'p1.a', 'p2.a')) };
const t2 = { at: 1, node: 'c', request: lab.begin('t2', lab.transfer(80, 'p1.a', 'p2.b')) };

const twoConflict = testsOf('B', lab.commitProtocol).modelCheck({
  id: 'two-conflict',
  title: 'two transactions that contend for the same account: every schedule',
  nodes: lab.bank(2),
  network: 'set',
  requests: [t1, t2],
  properties: lab.guarantees,
  prunes: [asking(), noRepeats],
  bounds: { states: 1_000_000 },
});

const everyCrash = testsOf('C', lab.commitProtocol).modelCheck({
  id: 'every-crash',
  title: 'one transaction; each node crashes once, between any two effects: every schedule',
  nodes: lab.bank(2),
  network: 'set',
  requests: [t1],
  crashes: { most: 3, among: ['c', 'p1', 'p2'] },
  properties: [
    lab.ac1Agreement,
    lab.ac2NoReversal,
    lab.ac3AllVotedYes,
    lab.yesIsRecorded,
    lab.commitIsRecorded,
    lab.acknowledgedIsRecorded,
    lab.refusalIsRecorded,
    lab.trueBalances,
  ],
  prunes: [asking('p1'), noRepeats, onceEach],
  bounds: { states: 2_500_000 },
});

export const modelChecks = [twoConflict, everyCrash];
