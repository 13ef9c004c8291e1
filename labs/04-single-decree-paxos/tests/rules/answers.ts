/** Part A: which messages an acceptor must answer, how soon, and to whom. */

import { type Facts, type NodeId, Overdue, type Ref, type Rule, typed, Violation } from '#course';
import type { PaxosMessage } from '../../messages.ts';
import { missingAnswer } from '../causes/acceptor.ts';
import { findings } from '../causes/run.ts';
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

interface Duty {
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
  duties: Duty[];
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

function reasonFor({ highest, accept, promised }: Desk, { type, n }: Duty['asked']): Reason | undefined {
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
  if (n > desk.highest) desk.duties = [];
  if (reason !== undefined && reasons.includes(reason)) {
    const waiting = type === 'prepare' ? [from] : [...state.audience, from];
    desk.duties.push({ until: at + state.patience, ref, asked: message, waiting });
  }
  if (reason !== undefined && type === 'accept') desk.accept = { n, isCutOff: false };
  desk.heard[n] = true;
  desk.highest = Math.max(desk.highest, n);
  return state;
}

const answers = (message: PaxosMessage, { asked }: Duty): boolean =>
  asked.type === 'prepare'
    ? message.type === 'promise' && message.n === asked.n
    : message.type === 'accepted' && message.n === asked.n && message.value === asked.value;

function answered(state: Answers, desk: Desk, { to, message }: Facts<PaxosTypes>['send']): Answers {
  for (const duty of desk.duties) if (answers(message, duty)) duty.waiting = duty.waiting.filter((it) => it !== to);
  desk.duties = desk.duties.filter(({ waiting }) => waiting.length > 0);
  state.answered = true;
  if (message.type === 'promise') desk.promised = Math.max(desk.promised, message.n);
  return state;
}

/** Checks whom an `accepted` goes to, and that a refusal is truthful. */
function improper({ audience }: Answers, desk: Desk, fact: Facts<PaxosTypes>['send']): Violation | undefined {
  const { node, to, ref, message } = fact;
  if (message.type === 'accepted' && isLearner(to) && !audience.includes(to))
    return new Violation(
      { facts: [ref] },
      `${node} tells ${to} what it accepts, but there is a distinguished learner.`,
    );
  if (message.type !== 'refused') return undefined;
  const { n, promised } = message;
  if (promised >= desk.promised && desk.heard[promised]) return undefined;
  const because =
    `${node} refuses ${n} because it has promised ${promised}, but it has actually promised ` +
    `${desk.promised || 'nothing'}.`;
  return new Violation({ facts: [ref] }, because);
}

/** An acceptor must answer for these reasons within `delays` Δ. `check` judges each message that it sends. */
const answering = (about: Rule, reasons: readonly Reason[], delays: number, check?: typeof improper) => {
  const overdue = (
    { patience }: Answers,
    node: NodeId,
    { duties: [duty] }: Desk,
    at: number,
  ): Violation | undefined => {
    if (duty === undefined || duty.until >= at) return undefined;
    const { asked, waiting, ref } = duty;
    const [what, answer] =
      asked.type === 'prepare' ? [`promise ${asked.n}`, 'its promise'] : [`accept ${show(asked)}`, '`accepted`'];
    const because =
      `${node} was asked to ${what}, and had seen no higher number. ` +
      `Within ${inDeltas(delays, patience / delays / 1000)} it did not send ${answer} to ${waiting.join(', ')}.`;
    return new Overdue({ nodes: [node], must: `send ${answer}`, since: ref }, because);
  };
  const nothing = (): Desk => ({ heard: {}, highest: 0, accept: { n: 0, isCutOff: false }, promised: 0, duties: [] });
  return property<Answers>({
    ...about,
    kind: 'always',
    goal: 'an acceptor answers',
    exercised: ({ answered }) => answered,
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
        if (desk.duties.some(({ asked }) => asked.type === 'accept')) desk.accept = { ...desk.accept, isCutOff: true };
        desk.duties = [];
        return late ?? state;
      },
    },
    atEnd: (state) =>
      Object.entries(state.of)
        .map(([node, desk]) => overdue(state, node, desk, state.end))
        .find((found) => found !== undefined),
  });
};

/** Used in storms. Scenarios check the same rule with their own messages. */
export const acceptorAnswers = answering(
  {
    id: 'acceptor-answers',
    class: 'liveness',
    rule:
      'An acceptor promises any number greater than all those that it has seen. It accepts the proposal with that ' +
      'number unless it has seen a greater one since, and notifies the learners and the proposer.',
    source: 'Lamport 2001, §2.2, phases 1(b) and 2(b); §2.3',
    cause: findings(missingAnswer),
    lecture: 'acceptors',
  },
  ['needed'],
  REACTION_MAX,
);

/** `acceptorStatus` checks the status, and `answersProperly` the rest. */
export const acceptorConventions: Rule = {
  id: 'acceptor-conventions',
  class: 'convention',
  rule:
    'An acceptor answers within Δ, and answers a duplicate if a crash cut off its first answer. Its refusals and ' +
    'its status show what it has promised and accepted. If there is a distinguished learner, it notifies no other.',
  source: 'handout, part A',
  cause: [
    {
      saying: ['distinguished learner'],
      text: 'If `this.options.distinguishedLearner` is set, it replaces the list of learners.',
    },
    {
      saying: ['has actually promised'],
      text: 'In a refusal, `n` must be the refused number, and `promised` the highest one that you have promised.',
    },
    { saying: ['Its status says'], text: 'The status must show the same state that the answers are made from.' },
    ...findings(missingAnswer),
  ],
  lecture: 'acceptors',
};

export const answersProperly = answering(acceptorConventions, ['needed', 'repeated'], 1, improper);

export const acceptsUnprepared = answering(
  {
    id: 'accepts-unprepared',
    class: 'cost',
    rule: 'An acceptor also accepts a proposal whose number is greater than the one that it has promised.',
    source: 'Lamport 2001, §2.2, phase 2(b)',
    cause: findings(missingAnswer),
    lecture: 'acceptors',
  },
  ['unprepared'],
  REACTION_MAX,
);
