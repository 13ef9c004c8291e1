/** Part D: the rules for the server. */
import { type AnyProperty, entry, own, type Ref, type Rule, showName, typed, Violation } from '#course';
import { namesInheritedKey, silentServer, wrongTicket } from './causes.ts';
import type { ByQuestion, WarmUpTypes } from './protocols.ts';
import { everyQuestionAnswered } from './questions.ts';

const { cause, property } = typed<WarmUpTypes>();

interface Tickets {
  /** The questions that have reached the server, each with the first message that carried it. */
  readonly reached: ByQuestion<Ref>;
  /** By question: the first answer, and how many crashes there were before it. */
  readonly given: ByQuestion<{ readonly ticket: number; readonly ref: Ref; readonly crashes: number }>;
  /** By ticket: the question that it was issued for. */
  readonly owners: { [ticket: number]: string };
  /** The size of `reached`. */
  questions: number;
  crashes: number;
  remembered: boolean;
}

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
    { saying: ['never received'], text: 'The answer has the wrong id. Copy it from the ask.' },
    cause({ text: wrongTicket }),
    cause({
      if: namesInheritedKey,
      text: 'If you keep the tickets in a plain object, use a Map: an object already has keys such as `constructor`.',
    }),
    cause({
      unless: ['crash'],
      if: (run) => !namesInheritedKey(run),
      text: 'The count must start at 0, and advance exactly once for each new question and never for a repeated one.',
    }),
  ],
  lecture: 'executing-once',
  initial: () => ({ reached: {}, given: {}, owners: {}, questions: 0, crashes: 0, remembered: false }),
  on: {
    crash: (state) => {
      state.crashes += 1;
      return state;
    },
    deliver: (state, { ref, message }) => {
      const { type, id } = message;
      if (type !== 'ask' || own(state.reached, id) !== undefined) return state;
      entry(state.reached, id, ref);
      state.questions += 1;
      return state;
    },
    send: (state, { ref, node, message }) => {
      const it = message;
      if (it.type !== 'answer') return state;
      const { id, ticket } = it;
      if (own(state.reached, id) === undefined)
        return new Violation({ facts: [ref] }, `${node} answers ${showName(id)}, which it never received.`);
      const before = own(state.given, id);
      if (before !== undefined && before.ticket !== ticket) {
        const gave = `it gave ticket ${before.ticket}, then ticket ${ticket}`;
        const because = `${node} executed ${showName(id)} twice: ${gave}.`;
        return new Violation({ facts: [before.ref, ref] }, because);
      }
      const owner = entry(state.owners, ticket, id);
      if (owner !== id) {
        const because = `${node} gave ticket ${ticket} to ${showName(owner)} and again to ${showName(id)}.`;
        return new Violation({ facts: [own(state.given, owner)?.ref ?? ref, ref] }, because);
      }
      if (before === undefined && ticket > state.questions) {
        const asks = Object.values(state.reached);
        const questions = asks.length === 1 ? 'one question' : `${asks.length} questions`;
        const because = `${node} has reached ticket ${ticket}, but received only ${questions}: a ticket is wasted.`;
        return new Violation({ facts: [Math.max(...asks), ref] }, because);
      }
      const given = entry(state.given, id, { ticket, ref, crashes: state.crashes });
      if (given.crashes < state.crashes) state.remembered = true;
      return state;
    },
  },
  goal: 'after a crash, the server is asked a question that it answered before the crash',
  exercised: (state) => state.remembered,
});

/** Our client asks until it has an answer, so in part D an unanswered question is the server's fault. */
export const serverAnswers: AnyProperty = {
  ...everyQuestionAnswered,
  id: 'server-answers',
  rule: 'The server eventually answers a client that keeps asking, even after a crash or a lost answer.',
  source: 'handout, part D',
  cause: [cause({ text: silentServer })],
  lecture: 'executing-once',
};

export const sameTicketAfterCrash: Rule = {
  id: 'same-ticket-after-a-crash',
  class: 'safety',
  isGuarantee: true,
  rule: 'After a crash, the server remembers which ticket it gave to which question, and counts on from there.',
  source: 'handout, rule 6',
  cause: [cause({ text: wrongTicket })],
  lecture: 'executing-once',
};
