/** Part A: which messages an acceptor must answer, how soon, and to whom. */

import {
  causeOf,
  type Facts,
  type Fold,
  type NodeId,
  Overdue,
  type Ref,
  type Rule,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { AcceptorStatus, PaxosMessage, Proposal } from '../../messages.ts';
import { missingAnswer } from '../causes/acceptor.ts';
import {
  deltaOf,
  inDeltas,
  isAcceptor,
  isLearner,
  optionsOf,
  type PaxosTypes,
  REACTION_MAX,
  show,
} from '../protocol.ts';

const { property } = typed<PaxosTypes>();

/**
 * Why an answer is due. `needed`: no attempt can succeed without it. `repeated`: the accept is a duplicate, but a crash
 * cut off the first answer. `unprepared`: the acceptor has not promised the accept's number.
 */
type Reason = 'needed' | 'repeated' | 'unprepared';

/** An answer that is due. */
interface Debt {
  /** µs. */
  readonly until: number;
  readonly ref: Ref;
  readonly asked: Extract<PaxosMessage, { type: 'prepare' | 'accept' }>;
  /** The agents that it has yet to answer. */
  waiting: readonly NodeId[];
}

/** What an acceptor has been asked, and what it owes. */
interface Desk {
  /** Numbers that others have sent it, and the highest of them. */
  readonly heard: { [n: number]: true };
  highest: number;
  /** The last accept that it had to answer, and whether it crashed before it had done so. */
  accept: { readonly n: number; readonly isCutOff: boolean };
  /** The highest number that it has promised. */
  promised: number;
  debts: Debt[];
}

interface Answers {
  readonly of: { readonly [acceptor: NodeId]: Desk };
  /** The time for an answer, and the end of the run, µs. */
  readonly patience: number;
  readonly end: number;
  /** The learners that acceptors notify, besides the proposer. */
  readonly audience: readonly NodeId[];
  answered: boolean;
}

function reasonFor({ highest, accept, promised }: Desk, { type, n }: Debt['asked']): Reason | undefined {
  if (type === 'prepare') return n > highest ? 'needed' : undefined;
  if (n < highest || (n === accept.n && !accept.isCutOff)) return undefined;
  if (n !== promised) return 'unprepared';
  return n === accept.n ? 'repeated' : 'needed';
}

function asked(state: Answers, desk: Desk, fact: Facts<PaxosTypes>['deliver'], reasons: readonly Reason[]): Answers {
  const { from, at, ref, message } = fact;
  if (message.type !== 'prepare' && message.type !== 'accept') return state;
  const { type, n } = message;
  const reason = reasonFor(desk, message);
  // An acceptor that handles messages in batches need only answer the highest number.
  if (n > desk.highest) desk.debts = [];
  if (reason !== undefined && reasons.includes(reason)) {
    const waiting = type === 'prepare' ? [from] : [...state.audience, from];
    desk.debts.push({ until: at + state.patience, ref, asked: message, waiting });
  }
  if (reason !== undefined && type === 'accept') desk.accept = { n, isCutOff: false };
  desk.heard[n] = true;
  desk.highest = Math.max(desk.highest, n);
  return state;
}

const answers = (message: PaxosMessage, { asked }: Debt): boolean =>
  asked.type === 'prepare'
    ? message.type === 'promise' && message.n === asked.n
    : message.type === 'accepted' && message.n === asked.n && message.value === asked.value;

function answered(state: Answers, desk: Desk, { to, message }: Facts<PaxosTypes>['send']): Answers {
  for (const debt of desk.debts) if (answers(message, debt)) debt.waiting = debt.waiting.filter((it) => it !== to);
  desk.debts = desk.debts.filter(({ waiting }) => waiting.length > 0);
  state.answered = true;
  if (message.type === 'promise') desk.promised = Math.max(desk.promised, message.n);
  return state;
}

export const hidesPromise = violationKind(
  ({ node, promised, status }: { node: NodeId; promised: number; status: AcceptorStatus }) =>
    `${node} promised ${promised}. Its status says that it has promised ${status.promised || 'nothing'}.`,
);
export const hidesAcceptance = violationKind(
  ({ node, accepted, status }: { node: NodeId; accepted: Proposal; status: AcceptorStatus }) =>
    `${node} accepted ${show(accepted)}. Its status says that it has accepted ${show(status.accepted)}.`,
);
const refusesFalsely = violationKind(
  ({ node, refusal, promised }: { node: NodeId; refusal: { n: number; promised: number }; promised: number }) =>
    `${node} refuses ${refusal.n} because it has promised ${refusal.promised}, but it has actually promised ` +
    `${promised || 'nothing'}.`,
);
const tellsOtherLearner = violationKind(
  ({ node, to }: { node: NodeId; to: NodeId }) =>
    `${node} tells ${to} what it accepts, but there is a distinguished learner.`,
);
export const bypassesDistinguished = violationKind(
  ({ node, to, proposal, distinguished }: { node: NodeId; to: NodeId; proposal: Proposal; distinguished: NodeId }) =>
    `${node} told ${to} that it accepted ${show(proposal)}, but that is the job of the distinguished learner, ` +
    `${distinguished}.`,
);

/** Checks whom an `accepted` goes to, and that a refusal is truthful. */
function improper({ audience }: Answers, desk: Desk, fact: Facts<PaxosTypes>['send']): Violation | undefined {
  const { node, to, ref, message } = fact;
  if (message.type === 'accepted' && isLearner(to) && !audience.includes(to))
    return new Violation({ facts: [ref] }, tellsOtherLearner({ node, to }));
  if (message.type !== 'refused') return undefined;
  const { promised } = message;
  if (promised >= desk.promised && desk.heard[promised]) return undefined;
  const oneOf = Object.keys(desk.heard)
    .map(Number)
    .filter((n) => n >= desk.promised);
  return new Violation(
    { facts: [ref], subject: { kind: 'send', path: ['promised'], expected: { oneOf } } },
    refusesFalsely({ node, refusal: message, promised: desk.promised }),
  );
}

/** The fold in which an acceptor must answer for these reasons within `delays` Δ. `check` judges what it sends. */
function answering(reasons: readonly Reason[], delays: number, check?: typeof improper) {
  const overdue = ({ patience }: Answers, node: NodeId, { debts: [debt] }: Desk, at: number): Violation | undefined => {
    if (debt === undefined || debt.until >= at) return undefined;
    const { asked, waiting, ref } = debt;
    const [what, answer] =
      asked.type === 'prepare' ? [`promise ${asked.n}`, 'its promise'] : [`accept ${show(asked)}`, '`accepted`'];
    const because =
      `${node} was asked to ${what}, and had seen no higher number. ` +
      `Within ${inDeltas(delays, patience / delays / 1000)} it did not send ${answer} to ${waiting.join(', ')}.`;
    const pattern = { ...asked, type: asked.type === 'prepare' ? 'promise' : 'accepted' };
    const absent = { kind: 'send', pattern, to: waiting } as const;
    return new Overdue({ nodes: [node], must: `send ${answer}`, absent, since: ref }, because);
  };
  const nothing = (): Desk => ({ heard: {}, highest: 0, accept: { n: 0, isCutOff: false }, promised: 0, debts: [] });
  const fold: Fold<Answers, PaxosTypes> = {
    initial: (context) => {
      const { learners, distinguishedLearner } = optionsOf(context);
      return {
        of: Object.fromEntries(context.nodes.filter(isAcceptor).map((id) => [id, nothing()])),
        patience: delays * deltaOf(context),
        end: 1000 * context.until,
        audience: distinguishedLearner === undefined ? learners : [distinguishedLearner],
        answered: false,
      };
    },
    on: {
      deliver(state, fact) {
        const desk = state.of[fact.node];
        return desk === undefined
          ? state
          : (overdue(state, fact.node, desk, fact.at) ?? asked(state, desk, fact, reasons));
      },
      send(state, fact) {
        const desk = state.of[fact.node];
        if (desk === undefined) return state;
        return overdue(state, fact.node, desk, fact.at) ?? check?.(state, desk, fact) ?? answered(state, desk, fact);
      },
      crash(state, { node, at }) {
        const desk = state.of[node];
        if (desk === undefined) return state;
        const late = overdue(state, node, desk, at);
        if (desk.debts.some(({ asked }) => asked.type === 'accept')) desk.accept = { ...desk.accept, isCutOff: true };
        desk.debts = [];
        return late ?? state;
      },
    },
  };
  return {
    ...fold,
    kind: 'always',
    goal: 'an acceptor answers',
    exercised: ({ answered }: Answers) => answered,
    atEnd: (state: Answers) =>
      Object.entries(state.of)
        .map(([node, desk]) => overdue(state, node, desk, state.end))
        .find((found) => found !== undefined),
  } as const;
}

/** Used in storms. Scenarios check the same rule with their own messages. */
export const acceptorAnswers = property<Answers>({
  id: 'acceptor-answers',
  class: 'liveness',
  rule:
    'An acceptor promises any number greater than all those that it has seen. It accepts the proposal with that ' +
    'number unless it has seen a greater one since, and notifies the learners and the proposer.',
  source: 'Lamport 2001, §2.2, phases 1(b) and 2(b); §2.3',
  cause: [missingAnswer],
  lecture: 'acceptors',
  ...answering(['needed'], REACTION_MAX),
});

/** `acceptorStatus` checks the status, and `answersProperly` the rest. */
export const acceptorConventions: Rule = {
  id: 'acceptor-conventions',
  class: 'convention',
  rule:
    'An acceptor answers within Δ, and answers a duplicate if a crash cut off its first answer. Its refusals and ' +
    'its status show what it has promised and accepted. If there is a distinguished learner, it notifies no other.',
  source: 'handout, part A',
  cause: [
    causeOf(
      [tellsOtherLearner, bypassesDistinguished],
      'If `this.options.distinguishedLearner` is set, it replaces the list of learners.',
    ),
    causeOf(
      refusesFalsely,
      'In a refusal, `n` must be the refused number, and `promised` the highest one that you have promised.',
    ),
    causeOf<object>(
      [hidesPromise, hidesAcceptance],
      'The status must show the same state that the answers are made from.',
    ),
    missingAnswer,
  ],
  lecture: 'acceptors',
};

export const answersProperly = property<Answers>({
  ...acceptorConventions,
  ...answering(['needed', 'repeated'], 1, improper),
});

export const acceptsUnprepared = property<Answers>({
  id: 'accepts-unprepared',
  class: 'cost',
  rule: 'An acceptor also accepts a proposal whose number is greater than the one that it has promised.',
  source: 'Lamport 2001, §2.2, phase 2(b)',
  cause: [missingAnswer],
  lecture: 'acceptors',
  ...answering(['unprepared'], REACTION_MAX),
});
