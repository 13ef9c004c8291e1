/** The rules for your client. They only observe what happens between the nodes, and never look inside them. */
import {
  causeOf,
  entry,
  type Fold,
  type Micros,
  type NodeId,
  Overdue,
  own,
  type Ref,
  type Rule,
  type Subject,
  showName,
  toMillis,
  typed,
  Violation,
  violationKind,
} from '#course';
import { reportWithoutAnswer, secondReport, stuckQuestion } from '../causes/questions.ts';
import { answerFrom, type ByQuestion, toldTo, type WarmUpTypes } from '../protocol.ts';

const { property } = typed<WarmUpTypes>();

export const answeredOnce = property<{ readonly server: NodeId; readonly told: ByQuestion<Ref>; again: boolean }>({
  kind: 'always',
  id: 'answered-once',
  class: 'safety',
  isGuarantee: true,
  rule: 'A client reports the answer to a question at most once.',
  source: 'handout, rule 2',
  cause: [secondReport],
  lecture: 'the-answer-that-comes-twice',
  initial: (context) => ({ server: toldTo(context).server, told: {}, again: false }),
  on: {
    deliver(state, fact) {
      if (own(state.told, answerFrom(state.server, fact)?.id ?? '') !== undefined) state.again = true;
      return state;
    },
    output(state, { ref, node, value }) {
      const { id } = value;
      const first = own(state.told, id);
      if (first !== undefined)
        return new Violation({ facts: [first, ref] }, `${node} reported the answer to ${showName(id)} twice.`);
      entry(state.told, id, ref);
      return state;
    },
  },
  goal: 'a second answer arrives for a question whose answer was already reported',
  exercised: (state) => state.again,
});

interface Open {
  readonly node: NodeId;
  /** The request. */
  readonly ref: Ref;
  /** The tickets that have reached the client so far, each with the first answer that carried it. */
  readonly arrived: { readonly ticket: number; readonly ref: Ref }[];
  /** The same tickets as keys. Searching the list would take quadratic time if a client never stops asking. */
  readonly tickets: { [ticket: number]: true };
}

/** `node` has reported this ticket for the question `id`. */
interface Report {
  readonly node: NodeId;
  readonly id: string;
  readonly ticket: number;
}

const neverAsked = violationKind(
  ({ node, id }: Report) => `${node} reported an answer to ${showName(id)}, which it was never asked.`,
);
const noAnswerYet = violationKind(
  ({ node, id, ticket }: Report) =>
    `${node} reported ticket ${ticket} for ${showName(id)} before receiving any answer to ${showName(id)} from the ` +
    'server.',
);
const otherTicket = violationKind(
  ({ node, id, ticket, received }: Report & { readonly received: number }) =>
    `${node} reported ticket ${ticket} for ${showName(id)}, but the answer that it received says ${received}.`,
);

export const answerMatches = property<{ readonly server: NodeId; readonly open: ByQuestion<Open>; told: boolean }>({
  kind: 'always',
  id: 'answer-matches',
  class: 'safety',
  isGuarantee: true,
  rule:
    'A client reports a ticket for a question only after it has received the server’s answer to that question, ' +
    'with that ticket.',
  source: 'handout, rule 1',
  cause: [
    causeOf([neverAsked, noAnswerYet], reportWithoutAnswer),
    causeOf(otherTicket, 'Copy the ticket, unchanged, from the answer with that id.'),
  ],
  lecture: 'which-question-was-that',
  initial: (context) => ({ server: toldTo(context).server, open: {}, told: false }),
  on: {
    request(state, { ref, node, request }) {
      entry(state.open, request.id, { node, ref, arrived: [], tickets: {} });
      return state;
    },
    deliver(state, fact) {
      const answer = answerFrom(state.server, fact);
      const question = answer && own(state.open, answer.id);
      if (answer === undefined || question?.node !== fact.node) return state;
      if (!question.tickets[answer.ticket]) question.arrived.push({ ticket: answer.ticket, ref: fact.ref });
      question.tickets[answer.ticket] = true;
      return state;
    },
    output(state, { ref, node, value }) {
      const { id, ticket } = value;
      const question = own(state.open, id);
      if (question?.node !== node) {
        const subject: Subject = { kind: 'output', path: ['id'], expected: { isNot: id } };
        return new Violation({ facts: [ref], subject }, neverAsked({ node, id, ticket }));
      }
      const last = question.arrived.at(-1);
      if (last === undefined) return new Violation({ facts: [question.ref, ref] }, noAnswerYet({ node, id, ticket }));
      if (!question.tickets[ticket]) {
        const tickets = question.arrived.map((it) => it.ticket);
        const subject: Subject = { kind: 'output', path: ['ticket'], expected: { oneOf: tickets } };
        return new Violation(
          { facts: [last.ref, ref], subject },
          otherTicket({ node, id, ticket, received: last.ticket }),
        );
      }
      state.told = true;
      return state;
    },
  },
  goal: 'a client reports an answer',
  exercised: (state) => state.told,
});

interface Waiting {
  readonly node: NodeId;
  readonly at: Micros;
  readonly ref: Ref;
  /** The server's answer has reached the client … */
  arrived: boolean;
  /** … and the client has reported an answer. `answer-matches` checks that it is the same one. */
  told: boolean;
  /** The first ask that has reached the server since it last sent the client an answer. */
  ignored: Ref | null;
}

export interface Unanswered {
  readonly server: NodeId;
  readonly open: ByQuestion<Waiting>;
}

/** Updates a question, and forgets it once its answer has both arrived and been reported. */
function marked(state: Unanswered, id = '', mark: 'arrived' | 'told'): Unanswered {
  const question = own(state.open, id);
  if (question === undefined) return state;
  question[mark] = true;
  if (question.arrived && question.told) delete state.open[id];
  return state;
}

/** Follows each question from its request to its report. The rule for the server in part D does that too. */
export const unanswered: Fold<Unanswered, WarmUpTypes> = {
  initial: (context) => ({ server: toldTo(context).server, open: {} }),
  on: {
    request(state, { at, ref, node, request }) {
      entry(state.open, request.id, { node, at, ref, arrived: false, told: false, ignored: null });
      return state;
    },
    deliver(state, fact) {
      const question = own(state.open, fact.message.id);
      if (question !== undefined && fact.node === state.server) question.ignored ??= fact.ref;
      return marked(state, answerFrom(state.server, fact)?.id, 'arrived');
    },
    send(state, { to, message }) {
      const question = own(state.open, message.id);
      if (message.type === 'answer' && question?.node === to) question.ignored = null;
      return state;
    },
    output: (state, { value }) => marked(state, value.id, 'told'),
  },
};

/** The question that a report of a run without all its answers is about. */
export function firstUnanswered({ open }: Unanswered) {
  const [first, ...others] = Object.entries(open);
  if (first === undefined) return undefined;
  const [id, { node, at, ref, ignored }] = first;
  const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
  const description = `${showName(id)}, which ${node} was asked at ${toMillis(at)} ms, was never answered${more}.`;
  return { id, node, ref, ignored, description };
}

export const everyQuestionAnswered = property<Unanswered>({
  kind: 'eventually',
  id: 'every-question-answered',
  class: 'liveness',
  rule: 'Once the network has healed, every question is eventually answered.',
  source: 'handout, rule 3',
  cause: [stuckQuestion],
  lecture: 'the-message-that-is-lost',
  ...unanswered,
  missing(state) {
    const question = firstUnanswered(state);
    if (question === undefined) return undefined;
    const { id, node, ref, description } = question;
    const absent = { kind: 'output', pattern: { type: 'answered', id } } as const;
    return new Overdue(
      { nodes: [node], must: `report the answer to ${showName(id)}`, absent, since: ref },
      description,
    );
  },
});

interface Counts {
  /** Questions that have been asked but not yet reported as answered, … */
  readonly open: ByQuestion<NodeId>;
  /** … and how many each client has. */
  readonly waiting: { [node: NodeId]: number };
  /** Each client's latest status. It is saved here because an unchanged status produces no new fact. */
  readonly shown: { [node: NodeId]: { readonly waiting: number; readonly ref: Ref } };
  counted: boolean;
}

/** Checks the status that the client showed after its latest handler. */
function checkStatus(state: Counts, node: NodeId, ref: Ref, when = ''): Counts | Violation {
  const shown = state.shown[node];
  const waiting = state.waiting[node] ?? 0;
  if (shown === undefined || shown.waiting === waiting) return state;
  const description = `The status of ${node} shows waiting: ${shown.waiting}${when}, but it should be ${waiting}.`;
  const subject: Subject = { kind: 'status', in: shown.ref, path: ['waiting'], expected: { is: waiting } };
  return new Violation({ facts: [shown.ref, ref], subject }, description);
}

export const statusCountsQuestions = property<Counts>({
  kind: 'always',
  id: 'status-counts-questions',
  class: 'convention',
  rule: 'A client’s status shows the number of its questions for which it has not yet reported an answer.',
  source: 'handout, the interface',
  cause: 'A question counts as waiting from its request until its answer is first output.',
  lecture: 'the-first-line',
  initial: () => ({ open: {}, waiting: {}, shown: {}, counted: false }),
  on: {
    request(state, { node, request, ref }) {
      const result = checkStatus(state, node, ref, ' just before the last request');
      entry(state.open, request.id, node);
      state.waiting[node] = (state.waiting[node] ?? 0) + 1;
      return result;
    },
    deliver: (state, { node, ref }) => checkStatus(state, node, ref, ' just before the last message arrives'),
    output(state, { value }) {
      const { id } = value;
      const client = own(state.open, id);
      if (client === undefined) return state;
      delete state.open[id];
      state.waiting[client] = (state.waiting[client] ?? 0) - 1;
      return state;
    },
    status(state, { node, after, ref }) {
      const { waiting } = after;
      if (waiting === undefined) return state;
      state.shown[node] = { waiting, ref };
      state.counted ||= waiting > 1;
      return checkStatus(state, node, ref);
    },
  },
  goal: 'several of a client’s questions are waiting at the same time',
  exercised: ({ counted }) => counted,
});

/** The remaining rules are checked by scenario scripts. */
export const answerIsTold: Rule = {
  id: 'answer-is-told',
  class: 'liveness',
  rule: 'When an answer arrives, the client tells the application.',
  source: 'handout, part A',
  cause: [stuckQuestion],
  lecture: 'the-first-line',
};

export const lateAnswersAreToldOnce: Rule = {
  id: 'late-answers-are-told-once',
  class: 'safety',
  isGuarantee: true,
  rule: 'However many late answers to a question arrive, the client reports only one.',
  source: 'handout, rule 2',
  cause: [secondReport],
  lecture: 'the-answer-that-comes-twice',
};
