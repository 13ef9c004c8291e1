/** Part D: the rules for the server. */
import {
  causeOf,
  type ExpectedValue,
  entry,
  type NodeId,
  Overdue,
  own,
  type Ref,
  type Rule,
  type Subject,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Run } from '../causes/run.ts';
import { involvesInheritedKey, silentServer, wrongTicket } from '../causes/tickets.ts';
import type { ByQuestion, WarmUpTypes } from '../protocol.ts';
import { firstUnanswered, type Unanswered, unanswered } from './questions.ts';

const { property } = typed<WarmUpTypes>();

interface Tickets {
  /** The questions that have reached the server, each with the first message that carried it. */
  readonly reached: ByQuestion<Ref>;
  /** By question: the first answer, and how many crashes there were before it. */
  readonly issued: ByQuestion<{ readonly ticket: number; readonly ref: Ref; readonly crashes: number }>;
  /** By ticket: the question that it was issued for. */
  readonly owners: { [ticket: number]: string };
  /** The size of `reached`. */
  questions: number;
  crashes: number;
  remembered: boolean;
}

/** `node` has answered the question `id` with this ticket. */
interface Issue {
  readonly node: NodeId;
  readonly id: string;
  readonly ticket: number;
}

const neverReceived = violationKind(
  ({ node, id }: Issue) => `${node} answers ${showName(id)}, which it never received.`,
);
const twoTickets = violationKind(
  ({ node, id, ticket, earlier }: Issue & { readonly earlier: number }) =>
    `${node} executed ${showName(id)} twice: it gave ticket ${earlier}, then ticket ${ticket}.`,
);
const twoOwners = violationKind(
  ({ node, id, ticket, owner }: Issue & { readonly owner: string }) =>
    `${node} gave ticket ${ticket} to ${showName(owner)} and again to ${showName(id)}.`,
);

const ticketThat = (expected: ExpectedValue): Subject => ({ kind: 'send', path: ['ticket'], expected });

export const executedAtMostOnce = property<Tickets>({
  kind: 'always',
  id: 'executed-at-most-once',
  class: 'safety',
  isGuarantee: true,
  rule:
    'Each question has one ticket, each ticket belongs to one question, and no ticket is wasted, no matter ' +
    'when crashes occur.',
  source: 'handout, rule 6',
  cause: [
    causeOf(neverReceived, 'The answer has the wrong id. Copy it from the ask.'),
    wrongTicket,
    {
      if: involvesInheritedKey,
      text: 'If you keep the tickets in a plain object, use a Map: an object already has keys such as `constructor`.',
    },
    {
      unless: ['crash'],
      if: (run: Run) => !involvesInheritedKey(run),
      text: 'The count must start at 0, and advance exactly once for each new question and never for a repeated one.',
    },
  ],
  lecture: 'executing-once',
  initial: () => ({ reached: {}, issued: {}, owners: {}, questions: 0, crashes: 0, remembered: false }),
  on: {
    crash(state) {
      state.crashes += 1;
      return state;
    },
    deliver(state, { ref, message }) {
      const { type, id } = message;
      if (type !== 'ask' || own(state.reached, id) !== undefined) return state;
      entry(state.reached, id, ref);
      state.questions += 1;
      return state;
    },
    send(state, { ref, node, message }) {
      if (message.type !== 'answer') return state;
      const { id, ticket } = message;
      if (own(state.reached, id) === undefined) {
        const subject: Subject = { kind: 'send', path: ['id'], expected: { isNot: id } };
        return new Violation({ facts: [ref], subject }, neverReceived({ node, id, ticket }));
      }
      const before = own(state.issued, id);
      if (before !== undefined && before.ticket !== ticket)
        return new Violation(
          { facts: [before.ref, ref], subject: ticketThat({ is: before.ticket }) },
          twoTickets({ node, id, ticket, earlier: before.ticket }),
        );
      const owner = entry(state.owners, ticket, id);
      if (owner !== id)
        return new Violation(
          { facts: [own(state.issued, owner)?.ref ?? ref, ref], subject: ticketThat({ isNot: ticket }) },
          twoOwners({ node, id, ticket, owner }),
        );
      if (before === undefined && ticket > state.questions) {
        const asks = Object.values(state.reached);
        const questions = asks.length === 1 ? 'one question' : `${asks.length} questions`;
        const description = `${node} has reached ticket ${ticket}, but received only ${questions}: a ticket is wasted.`;
        return new Violation(
          { facts: [Math.max(...asks), ref], subject: ticketThat({ atMost: state.questions }) },
          description,
        );
      }
      const issued = entry(state.issued, id, { ticket, ref, crashes: state.crashes });
      if (issued.crashes < state.crashes) state.remembered = true;
      return state;
    },
  },
  goal: 'after a crash, the server is asked a question that it answered before the crash',
  exercised: (state) => state.remembered,
});

/** Our client asks until it has an answer, so in part D an unanswered question is the server's fault. */
export const serverAnswers = property<Unanswered>({
  kind: 'eventually',
  id: 'server-answers',
  class: 'liveness',
  rule: 'The server eventually answers a client that keeps asking, even after a crash or a lost answer.',
  source: 'handout, part D',
  cause: [silentServer],
  lecture: 'executing-once',
  ...unanswered,
  missing(state) {
    const question = firstUnanswered(state);
    if (question === undefined) return undefined;
    const { id, node, ref, ignored, description } = question;
    const absent = { kind: 'send', pattern: { type: 'answer', id }, to: [node] } as const;
    return new Overdue(
      { nodes: [state.server], must: `answer ${showName(id)}`, absent, since: ignored ?? ref },
      description,
    );
  },
});

export const sameTicketAfterCrash: Rule = {
  id: 'same-ticket-after-a-crash',
  class: 'safety',
  isGuarantee: true,
  rule: 'After a crash, the server remembers which ticket it gave to which question, and counts on from there.',
  source: 'handout, rule 6',
  cause: [wrongTicket],
  lecture: 'executing-once',
};
