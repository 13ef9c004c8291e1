/** Rules for retries: a client keeps asking until the answer arrives, but no more often than necessary. */
import {
  entry,
  type Micros,
  millisBetween,
  type NodeId,
  Overdue,
  own,
  type Ref,
  showMs,
  showName,
  toMicros,
  typed,
  Violation,
} from '#course';
import { lateRetry, needlessAsk } from '../causes/asking.ts';
import { answerFrom, type ByQuestion, toldTo, WAIT_MAX, type WarmUpTypes } from '../protocol.ts';

const { property } = typed<WarmUpTypes>();

interface Asked {
  readonly node: NodeId;
  /** The latest ask. */
  at: Micros;
  ref: Ref;
  answered: boolean;
}

interface Asking {
  readonly server: NodeId;
  readonly until: Micros;
  readonly questions: ByQuestion<Asked>;
  again: boolean;
}

/** The wait for a client to repeat its latest ask. */
const nextAsk = (server: NodeId, id: string, { node, ref }: Asked) => ({
  nodes: [node],
  must: `ask ${showName(id)} again`,
  absent: { kind: 'send', pattern: { type: 'ask', id }, to: [server] } as const,
  since: ref,
});

/** Do not use this in worlds where clients pause, because a paused client cannot ask. */
export const lostAskIsSentAgain = property<Asking>({
  kind: 'atMost',
  id: 'lost-ask-is-sent-again',
  class: 'cost',
  rule: `A client repeats an unanswered question at most ${WAIT_MAX} ms after the previous ask.`,
  source: 'handout, rule 3',
  cause: [lateRetry],
  lecture: 'the-message-that-is-lost',
  goal: 'a question is asked a second time',
  exercised: ({ again }) => again,
  initial: (context) => ({
    server: toldTo(context).server,
    until: toMicros(context.until),
    questions: {},
    again: false,
  }),
  on: {
    deliver(state, fact) {
      const question = own(state.questions, answerFrom(state.server, fact)?.id ?? '');
      if (question?.node === fact.node) question.answered = true;
      return state;
    },
    send(state, { node, at, message, ref }) {
      const { type, id } = message;
      if (type !== 'ask') return state;
      const question = entry(state.questions, id, { node, at, ref, answered: false });
      if (question.ref === ref || question.answered) return state;
      if (at - question.at > toMicros(WAIT_MAX))
        return new Overdue(
          { ...nextAsk(state.server, id, question), until: ref },
          `${node} waits ${showMs(millisBetween(question.at, at))} before asking ${showName(id)} again.`,
        );
      Object.assign(question, { at, ref });
      state.again = true;
      return state;
    },
  },
  atEnd({ server, questions, until }) {
    for (const [id, question] of Object.entries(questions)) {
      const { node, at, answered } = question;
      if (answered || until - at <= toMicros(WAIT_MAX)) continue;
      const description =
        `${node} has no answer to ${showName(id)}, but does not ask again ` +
        `in the last ${showMs(millisBetween(at, until))} of the run.`;
      return new Overdue(nextAsk(server, id, question), description);
    }
    return undefined;
  },
});

interface Patience {
  readonly server: NodeId;
  readonly resendMs: number;
  readonly questions: ByQuestion<{ readonly at: Micros; readonly ref: Ref; asks: number; answered: Ref | null }>;
  again: boolean;
}

/** Time is counted from the application's request, so a client may retry all its open questions at the same moment. */
export const messagesPerAnswer = property<Patience>({
  kind: 'atMost',
  id: 'messages-per-answer',
  class: 'cost',
  rule:
    'A client sends one ask at a time, the next only after resendMs without an answer, and none once the ' +
    'answer has arrived.',
  source: 'handout, rule 4',
  cause: [needlessAsk],
  lecture: 'what-patience-costs',
  goal: 'a question is asked a second time',
  exercised: ({ again }) => again,
  initial: (context) => ({ ...toldTo(context), questions: {}, again: false }),
  on: {
    request(state, { at, ref, request }) {
      entry(state.questions, request.id, { at, ref, asks: 0, answered: null });
      return state;
    },
    deliver(state, fact) {
      const question = own(state.questions, answerFrom(state.server, fact)?.id ?? '');
      if (question !== undefined) question.answered ??= fact.ref;
      return state;
    },
    send(state, { node, at, message, ref }) {
      const { type, id } = message;
      const question = type === 'ask' ? own(state.questions, id) : undefined;
      if (question === undefined) return state;
      if (question.answered !== null)
        return new Violation(
          { facts: [question.answered, ref] },
          `${node} asks ${showName(id)} again, although its answer has arrived.`,
        );
      question.asks++;
      if (question.asks > 1) state.again = true;
      const waited = Math.round(millisBetween(question.at, at));
      if (question.asks <= 2 + Math.floor(waited / state.resendMs)) return state;
      const description =
        `${node} sends ask number ${question.asks} for ${showName(id)} ${waited} ms after the request, but ` +
        `once every resendMs = ${state.resendMs} ms is enough.`;
      return new Violation({ facts: [question.ref, ref] }, description);
    },
  },
});
