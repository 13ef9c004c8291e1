/** What the nodes must report: their status, the results of reads, and the same vote for the same prepare. */
import {
  causeOf,
  type Description,
  entry,
  type Facts,
  type Fold,
  type Loose,
  type NodeId,
  own,
  type Ref,
  type Rule,
  type Subject,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Balances, Outcome, Vote } from '../../messages.ts';
import type { Run } from '../causes/run.ts';
import type { CommitTypes } from '../protocol.ts';
import {
  type AboutAccount,
  type AboutTx,
  type ByNode,
  type ByTx,
  coordinatorIn,
  type Decisions,
  done,
  isLateVote,
  learnDecision,
  learnWork,
  newsIn,
  openingIn,
  opsOf,
  type Tx,
  type Work,
  type YesVotes,
  yesVotes,
} from './ledger.ts';

const { property } = typed<CommitTypes>();

const lockNotListed = violationKind(
  ({ node, tx, account }: AboutAccount) =>
    `The status of ${node} lists ${showName(tx)} as prepared, but no lock on ${showName(account)}.`,
);
const voteOmitsRead = violationKind(
  ({ node, tx, account, vote }: AboutAccount & { vote: Vote }) =>
    `${node} votes ${vote} on ${showName(tx)}, but omits the result of its read of ${showName(account)}.`,
);
const commitOmitsRead = violationKind(
  ({ node, tx, account }: AboutAccount) =>
    `${node} reports the commit of ${showName(tx)}, but not the result of its read of ${showName(account)}.`,
);

const trueReports: Rule = {
  id: 'true-reports',
  class: 'convention',
  rule:
    'A participant’s status lists all of its accounts, its prepared transactions and their locks. ' +
    'A coordinator that has lost the results of the reads omits `read`.',
  source: 'the handout',
  cause: [
    causeOf(
      commitOmitsRead,
      'When it repeats a commit, the coordinator must report all of the reads, or else leave `read` out.',
    ),
    causeOf(
      lockNotListed,
      '`locks` must list every account that a prepared transaction touches, even one that it only reads.',
    ),
    {
      if: ({ second }: Run) => second?.isBoot === true && second.boot > 1,
      text: 'This is the participant’s first status after a crash. Look at what it rebuilds from its log.',
    },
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
  const wrong = (field: Omit<Subject, 'kind'>, description: Description, first = ref) =>
    new Violation({ facts: [first, ref], subject: { kind: 'status', ...field } }, description);
  const mayLock = (id: Tx, account: string) =>
    own(tx, id) === 'prepared' && opsOf(state.work, id, node).some((op) => op.account === account);
  for (const account in opening)
    if (own(balances, account) === undefined)
      return wrong(
        { path: ['balances', account], expected: { atLeast: 0 } },
        `The status of ${node} does not show the balance of ${showName(account)}.`,
      );
  for (const account in balances)
    if (own(opening, account) === undefined)
      return wrong(
        { path: ['balances', account] },
        `The status of ${node} lists ${showName(account)}, which is not one of its accounts.`,
      );
  for (const id in open)
    if (own(tx, id) !== 'prepared')
      return wrong(
        { path: ['tx', id], expected: { is: 'prepared' } },
        `The status of ${node} does not list ${showName(id)}, which has its yes and is undecided.`,
        open[id],
      );
  for (const [id, word] of newsIn(fact)) {
    if (word !== 'prepared') continue;
    state.exercised = true;
    const account = opsOf(state.work, id, node).find((op) => own(locks, op.account) === undefined)?.account;
    if (account === undefined) continue;
    const oneOf = Object.keys(tx).filter((it) => mayLock(it, account)); // readers may share a lock
    return wrong(
      { path: ['locks', account], expected: { oneOf } },
      lockNotListed({ node, tx: id, account }),
      own(open, id),
    );
  }
  for (const [account, id] of Object.entries(locks))
    if (!mayLock(id, account))
      return wrong(
        { path: ['locks', account] },
        `The status of ${node} says that ${showName(id)} locks ${showName(account)}, ` +
          'but no prepared transaction with that id touches it.',
      );
  return undefined;
}

export const trueStatus = property<Statuses>({
  ...trueReports,
  kind: 'always',
  goal: 'a participant lists a prepared transaction',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({ work: {}, open: {}, closed: {}, opening: openingIn(context), exercised: false }),
  on: {
    ...yesVotes,
    request: learnWork,
    status: (state, fact) => wrongStatus(yesVotes.status(state, fact), fact) ?? state,
  },
});

interface Reads extends Decisions {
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

/** No balance is ever below 0, so neither is the result of a read. */
const missingRead = (kind: 'send' | 'output', account: string): Subject => ({
  kind,
  path: ['read', account],
  expected: { atLeast: 0 },
});

const readsRule = {
  kind: 'always',
  goal: 'the coordinator reports a commit',
  exercised: ({ exercised }: Reads) => exercised,
} as const;

/** `isFirst`: judges the votes and the first report of a commit, rather than the reports that may omit `read`. */
const reads = (isFirst: boolean): Fold<Reads, CommitTypes> => ({
  initial: (context) => ({ work: {}, closed: {}, owed: {}, coordinator: coordinatorIn(context), exercised: false }),
  on: {
    request(state, fact) {
      if (fact.request.type === 'begin') entry(state.owed, fact.request.tx, fact.ref);
      return learnWork(state, fact);
    },
    crash: (state, { node }) => (node === state.coordinator ? Object.assign(state, { owed: {} }) : state),
    send(state, { node, message, ref }) {
      if (!isFirst || message.type !== 'vote' || message.vote === 'no') return state;
      const { tx, vote, read } = message;
      const left = isLateVote(state, node, tx) ? undefined : unreported(state, tx, [node], read);
      if (left === undefined) return state;
      return new Violation(
        { facts: [ref], subject: missingRead('send', left) },
        voteOmitsRead({ node, tx, account: left, vote }),
      );
    },
    output(state, fact) {
      const { node, ref } = fact;
      const { tx, outcome, read }: Loose<CommitTypes['output']> = fact.value;
      if (node !== state.coordinator) return learnDecision(state, fact);
      if (outcome === 'abort') return state;
      const begun = own(state.owed, tx);
      delete state.owed[tx];
      state.exercised = true;
      const isJudged = isFirst ? begun !== undefined : begun === undefined && read !== undefined;
      const left = isJudged ? unreported(state, tx, Object.keys(own(state.work, tx) ?? {}), read) : undefined;
      if (left === undefined) return state;
      return new Violation(
        { facts: [begun ?? ref, ref], subject: missingRead('output', left) },
        commitOmitsRead({ node, tx, account: left }),
      );
    },
  },
});

export const readsAreReported = property<Reads>({
  id: 'reads-are-reported',
  class: 'liveness',
  rule: 'The results of all reads reach the application with the commit, unless the coordinator has crashed.',
  source: 'the handout',
  cause: [
    causeOf(voteOmitsRead, 'Every yes or read-only vote, even a repeated one, carries the results of all its reads.'),
    causeOf(
      commitOmitsRead,
      'The coordinator must merge the `read` of every vote, and output the result with the commit.',
    ),
  ],
  lecture: 'intentions-and-locks',
  ...readsRule,
  ...reads(true),
});

export const allReadsOrNone = property<Reads>({ ...trueReports, ...readsRule, ...reads(false) });

interface Votes extends YesVotes {
  /** What each node has decided since its last crash. */
  readonly decided: ByNode<{ readonly outcome: Outcome; readonly ref: Ref }>;
  exercised: boolean;
}

const takesBackYes = violationKind(
  ({ node, tx }: AboutTx) => `${node} votes no on ${showName(tx)}, which has its yes and is undecided.`,
);
const votesAfterDeciding = violationKind(
  ({ node, tx, vote, outcome }: AboutTx & { vote: Vote; outcome: Outcome }) =>
    `${node} votes ${vote} on ${showName(tx)}, which it has ${done(outcome)}.`,
);
export const doesNotVoteAgain = violationKind(
  ({ node, tx }: AboutTx) => `${node} received the prepare of ${showName(tx)} twice, but did not vote again.`,
);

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
    causeOf(
      [takesBackYes, doesNotVoteAgain],
      'On a prepare, first check whether the transaction is already prepared. If so, repeat the yes, ' +
        'whatever has been locked or refused since.',
    ),
    causeOf(
      votesAfterDeciding,
      'The participant no longer remembers the outcome, or does not check it before it votes.',
    ),
  ],
  lecture: 'atomic-commitment',
  kind: 'always',
  goal: 'a participant votes yes',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ open: {}, closed: {}, decided: {}, exercised: false }),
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
          { facts: [since, ref], subject: { kind: 'send', path: ['vote'], expected: { is: 'yes' } } },
          takesBackYes({ node, tx }),
        );
      if (before !== undefined && (vote === 'yes' || before.outcome === 'commit')) {
        const { outcome } = before;
        // After a commit, any vote is one too many.
        const field = outcome === 'abort' && { path: ['vote'], expected: { is: 'no' } };
        return new Violation(
          { facts: [before.ref, ref], subject: { kind: 'send', ...field } },
          votesAfterDeciding({ node, tx, vote, outcome }),
        );
      }
      state.exercised ||= vote === 'yes';
      return yesVotes.send(state, fact);
    },
  },
});
