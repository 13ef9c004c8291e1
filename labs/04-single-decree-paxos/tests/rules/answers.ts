/** Part A: an acceptor answers, and its refusals are truthful. */
import { type Facts, type NodeId, type Ref, typed, Violation } from '#course';
import type { PaxosMessage } from '../../messages.ts';
import { deltaOf, isAcceptor, isLearner, optionsOf, type PaxosTypes } from './protocol.ts';

const { property } = typed<PaxosTypes>();

interface Duty {
  /** µs. */
  readonly until: number;
  readonly ref: Ref;
  /** "a1 was asked to promise 5" */
  readonly asked: string;
  /** "promise 5 to p1" */
  answers: readonly string[];
  /** The number, if it was asked to accept. */
  readonly accept?: number;
}

/** What an acceptor has been asked, and what it owes. */
interface Desk {
  /** Numbers that others have sent it, and the highest of them. */
  readonly heard: { [n: number]: true };
  highest: number;
  /** Numbers that it was asked to accept. It need not answer a duplicate, unless it crashed before answering. */
  readonly accepts: { [n: number]: true };
  /** The highest number promised since its last crash. */
  promised: number;
  duties: Duty[];
}

interface Answers {
  readonly of: { readonly [acceptor: NodeId]: Desk };
  /** Δ and the end of the run, µs. */
  readonly delta: number;
  readonly end: number;
  /** The learners that acceptors notify, besides the proposer. */
  readonly audience: readonly NodeId[];
  answered: boolean;
}

const answer = (message: PaxosMessage, to: NodeId): string =>
  message.type === 'accepted'
    ? `accepted ${message.n} (${message.value}) to ${to}`
    : `${message.type} ${'n' in message ? message.n : ''} to ${to}`;

function asked(state: Answers, desk: Desk, fact: Facts<PaxosTypes>['deliver']): Answers {
  const { node, from, at, ref, message } = fact;
  if (message.type !== 'prepare' && message.type !== 'accept') return state;
  const { type, n } = message;
  const owe = (what: string, answers: readonly string[]) =>
    desk.duties.push({
      until: at + state.delta,
      ref,
      asked: `${node} was asked to ${what}`,
      answers,
      ...(type === 'accept' && { accept: n }),
    });
  if (type === 'prepare' && n > desk.highest)
    owe(`promise ${n}, the highest number it had seen`, [answer({ type: 'promise', n, accepted: null }, from)]);
  if (type === 'accept' && n >= desk.highest && !desk.accepts[n]) {
    const accepted = { ...message, type: 'accepted' } as const;
    const told = [...new Set([...state.audience, from])];
    owe(
      `accept proposal ${n} (${message.value}), and had seen no higher number`,
      told.map((to) => answer(accepted, to)),
    );
  }
  if (type === 'accept') desk.accepts[n] = true;
  desk.heard[n] = true;
  desk.highest = Math.max(desk.highest, n);
  return state;
}

function answered(state: Answers, desk: Desk, fact: Facts<PaxosTypes>['send']): Answers | Violation {
  const { node, to, ref, message } = fact;
  const said = answer(message, to);
  for (const duty of desk.duties) duty.answers = duty.answers.filter((it) => it !== said);
  desk.duties = desk.duties.filter(({ answers }) => answers.length > 0);
  state.answered = true;
  if (message.type === 'promise') desk.promised = Math.max(desk.promised, message.n);
  if (message.type === 'accepted' && isLearner(to) && !state.audience.includes(to))
    return new Violation(`${node} tells ${to} what it accepts, but there is a distinguished learner.`, ref, ref);
  if (message.type !== 'refused') return state;
  const { n, promised } = message;
  if (promised >= Math.max(n, desk.promised) && desk.heard[promised]) return state;
  const because =
    `${node} refuses ${n} because it has promised ${promised}, but it has actually promised ` +
    `${desk.promised || 'nothing'}.`;
  return new Violation(because, ref, ref);
}

function overdue({ of }: Answers, at: number): Violation | undefined {
  for (const { duties } of Object.values(of)) {
    const duty = duties.find(({ until }) => until < at);
    if (duty === undefined) continue;
    const because = `${duty.asked}. Within Δ it did not send: ${duty.answers.join(', ')}.`;
    return new Violation(because, duty.ref, duty.ref);
  }
  return undefined;
}

/** Used in storms. Scenarios check the same rule with their own messages. */
export const acceptorAnswers = property<Answers>({
  id: 'acceptor-answers',
  rule:
    'An acceptor promises any number greater than all those that it has seen. ' +
    'It accepts a proposal unless it has promised a greater number, and notifies the learners and the proposer.',
  source: 'Lamport 2001, §2.2, phases 1(b) and 2(b); §2.3',
  cause:
    'An accept with exactly the promised number is the normal case, so compare with <, not with ≤. ' +
    'Send `accepted` to every learner (or to the distinguished one alone), and to the proposer that asked.',
  lecture: 'acceptors',
  kind: 'always',
  goal: 'an acceptor answers',
  exercised: ({ answered }) => answered,
  initial: (context) => {
    const { learners, distinguishedLearner } = optionsOf(context);
    return {
      of: Object.fromEntries(
        context.nodes
          .filter(isAcceptor)
          .map((id) => [id, { heard: {}, highest: 0, accepts: {}, promised: 0, duties: [] }]),
      ),
      delta: deltaOf(context),
      end: 1000 * context.until,
      audience: distinguishedLearner === undefined ? learners : [distinguishedLearner],
      answered: false,
    };
  },
  on: {
    deliver(state, fact) {
      const desk = state.of[fact.node];
      return overdue(state, fact.at) ?? (desk === undefined ? state : asked(state, desk, fact));
    },
    send(state, fact) {
      const desk = state.of[fact.node];
      return overdue(state, fact.at) ?? (desk === undefined ? state : answered(state, desk, fact));
    },
    crash(state, { node }) {
      const desk = state.of[node];
      if (desk === undefined) return state;
      for (const { accept } of desk.duties) if (accept !== undefined) delete desk.accepts[accept];
      Object.assign(desk, { duties: [], promised: 0 });
      return state;
    },
  },
  atEnd: (state) => overdue(state, state.end),
});
