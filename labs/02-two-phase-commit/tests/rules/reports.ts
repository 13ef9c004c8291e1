/** What the nodes must report: their status, the results of reads, and the same vote for the same prepare. */
import {
  entry,
  type Facts,
  type Loose,
  type NodeId,
  own,
  type Ref,
  type Rule,
  showName,
  typed,
  Violation,
} from '#course';
import type { Balances, Outcome } from '../../messages.ts';
import type { CommitTypes } from '../protocol.ts';
import {
  type ByNode,
  type ByTx,
  coordinatorIn,
  done,
  learnWork,
  newsIn,
  openingIn,
  opsOf,
  type Tx,
  type Work,
  type YesVotes,
  yesVotes,
} from './ledger.ts';

const { cause, property } = typed<CommitTypes>();

const trueReports: Rule = {
  id: 'true-reports',
  class: 'convention',
  rule:
    'A participant’s status lists all of its accounts, its prepared transactions and their locks. ' +
    'A coordinator that has lost the results of the reads omits `read`.',
  source: 'the handout',
  cause: [
    {
      saying: ['but not the result of'],
      text: 'When it repeats a commit, the coordinator must report all of the reads, or else leave `read` out.',
    },
    {
      saying: ['but no lock on'],
      text: '`locks` must list every account that a prepared transaction touches, even one that it only reads.',
    },
    cause({
      if: ({ second }) => second?.event.cause.kind === 'start' && second.boot > 1,
      text: 'This is the participant’s first status after a crash. Look at what it rebuilds from its log.',
    }),
  ],
  lecture: 'intentions-and-locks',
};

interface Statuses extends YesVotes {
  readonly work: ByTx<Work>;
  readonly opening: { readonly [node: NodeId]: Balances };
  exercised: boolean;
}

function wrongStatus(state: Statuses, fact: Facts<CommitTypes>['status']): Violation | undefined {
  const { node, after, ref } = fact;
  const { tx, locks, balances } = after;
  if (locks === undefined) return undefined; // not a participant's
  const open = state.open[node] ?? {};
  const opening = state.opening[node] ?? {};
  const wrong = (what: string, first = ref) => new Violation({ facts: [first, ref] }, `The status of ${node} ${what}.`);
  for (const account in opening)
    if (own(balances, account) === undefined) return wrong(`does not show the balance of ${showName(account)}`);
  for (const account in balances)
    if (own(opening, account) === undefined)
      return wrong(`lists ${showName(account)}, which is not one of its accounts`);
  for (const id in open)
    if (own(tx, id) !== 'prepared')
      return wrong(`does not list ${showName(id)}, which has its yes and is undecided`, open[id]);
  for (const [id, word] of newsIn(fact)) {
    if (word !== 'prepared') continue;
    state.exercised = true;
    const free = opsOf(state.work, id, node).find(({ account }) => own(locks, account) === undefined);
    if (free !== undefined)
      return wrong(`lists ${showName(id)} as prepared, but no lock on ${showName(free.account)}`, own(open, id));
  }
  for (const [account, id] of Object.entries(locks))
    if (own(tx, id) !== 'prepared' || !opsOf(state.work, id, node).some((op) => op.account === account))
      return wrong(
        `says that ${showName(id)} locks ${showName(account)}, but no prepared transaction with that id touches it`,
      );
  return undefined;
}

export const trueStatus = property<Statuses>({
  ...trueReports,
  kind: 'always',
  goal: 'a participant lists a prepared transaction',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({ work: {}, open: {}, opening: openingIn(context), exercised: false }),
  on: {
    ...yesVotes,
    request: learnWork,
    status: (state, fact) => wrongStatus(yesVotes.status(state, fact), fact) ?? state,
  },
});

interface Reads {
  readonly work: ByTx<Work>;
  /** Transactions whose reads the coordinator has yet to report. A crash makes it forget them. */
  owed: ByTx<Ref>;
  readonly coordinator: NodeId;
  exercised: boolean;
}

/** The first read of these participants whose result is not in `read`. */
const unreported = ({ work }: Reads, tx: Tx, nodes: readonly NodeId[], read: Balances | undefined) =>
  nodes.flatMap((node) => opsOf(work, tx, node)).find((op) => op.type === 'read' && own(read, op.account) === undefined)
    ?.account;

/** `isFirst`: judges the votes and the first report of a commit, rather than the reports that may omit `read`. */
const reads = (rule: Rule, isFirst: boolean) =>
  property<Reads>({
    ...rule,
    kind: 'always',
    goal: 'the coordinator reports a commit',
    exercised: ({ exercised }) => exercised,
    initial: (context) => ({ work: {}, owed: {}, coordinator: coordinatorIn(context), exercised: false }),
    on: {
      request(state, fact) {
        if (fact.request.type === 'begin') entry(state.owed, fact.request.tx, fact.ref);
        return learnWork(state, fact);
      },
      crash: (state, { node }) => (node === state.coordinator ? Object.assign(state, { owed: {} }) : state),
      send(state, { node, message, ref }) {
        if (!isFirst || message.type !== 'vote' || message.vote === 'no') return state;
        const { tx, vote, read } = message;
        const left = unreported(state, tx, [node], read);
        if (left === undefined) return state;
        return new Violation(
          { facts: [ref] },
          `${node} votes ${vote} on ${showName(tx)}, but omits the result of its read of ${showName(left)}.`,
        );
      },
      output(state, { node, value, ref }) {
        const { tx, outcome, read }: Loose<CommitTypes['output']> = value;
        if (node !== state.coordinator || outcome === 'abort') return state;
        const begun = own(state.owed, tx);
        delete state.owed[tx];
        state.exercised = true;
        const isJudged = isFirst ? begun !== undefined : begun === undefined && read !== undefined;
        const left = isJudged ? unreported(state, tx, Object.keys(own(state.work, tx) ?? {}), read) : undefined;
        if (left === undefined) return state;
        const omitted = `its read of ${showName(left)}`;
        const because = `${node} reports the commit of ${showName(tx)}, but not the result of ${omitted}.`;
        return new Violation({ facts: [begun ?? ref, ref] }, because);
      },
    },
  });

export const readsAreReported = reads(
  {
    id: 'reads-are-reported',
    class: 'liveness',
    rule: 'The results of all reads reach the application with the commit, unless the coordinator has crashed.',
    source: 'the handout',
    cause: [
      {
        saying: ['omits the result'],
        text: 'Every yes or read-only vote, even a repeated one, carries the results of all its reads.',
      },
      {
        saying: ['but not the result of'],
        text: 'The coordinator must merge the `read` of every vote, and output the result with the commit.',
      },
    ],
    lecture: 'intentions-and-locks',
  },
  true,
);

export const allReadsOrNone = reads(trueReports, false);

interface Votes extends YesVotes {
  /** What each node has decided since its last crash. */
  readonly decided: ByNode<{ readonly outcome: Outcome; readonly ref: Ref }>;
  exercised: boolean;
}

/** A scenario script checks that the second yes is sent at all. */
export const sameVoteAgain = property<Votes>({
  id: 'same-vote-again',
  class: 'convention',
  rule:
    'A participant that has voted yes votes yes again until it has decided. ' +
    'After a commit it no longer votes, and after an abort it does not vote yes. It copes with the liberties of ' +
    'other coordinators.',
  source: 'the handout',
  cause: [
    {
      saying: ['has its yes and is undecided', 'did not vote again'],
      text:
        'On a prepare, first check whether the transaction is already prepared. If so, repeat the yes, ' +
        'whatever has been locked or refused since.',
    },
    {
      saying: ['which it has'],
      text: 'The participant no longer remembers the outcome, or does not check it before it votes.',
    },
  ],
  lecture: 'atomic-commitment',
  kind: 'always',
  goal: 'a participant votes yes',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ open: {}, decided: {}, exercised: false }),
  on: {
    status: yesVotes.status,
    crash(state, { node }) {
      delete state.decided[node]; // the record may have been lazy
      return state;
    },
    output(state, fact) {
      entry(entry(state.decided, fact.node, {}), fact.value.tx, { outcome: fact.value.outcome, ref: fact.ref });
      return yesVotes.output(state, fact);
    },
    send(state, fact) {
      const { node, ref, message } = fact;
      if (message.type !== 'vote' || message.vote === 'read-only') return state;
      const { tx, vote } = message;
      const since = own(state.open[node], tx);
      const before = own(state.decided[node], tx);
      if (vote === 'no' && since !== undefined)
        return new Violation(
          { facts: [since, ref] },
          `${node} votes no on ${showName(tx)}, which has its yes and is undecided.`,
        );
      if (before !== undefined && (vote === 'yes' || before.outcome === 'commit'))
        return new Violation(
          { facts: [before.ref, ref] },
          `${node} votes ${vote} on ${showName(tx)}, which it has ${done(before.outcome)}.`,
        );
      state.exercised ||= vote === 'yes';
      return yesVotes.send(state, fact);
    },
  },
});
