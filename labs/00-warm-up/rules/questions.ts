/** The rules that your client is graded by. Each one only watches what happens between the nodes; none looks inside them. */
import { entry, type NodeId, own, type Ref, type Rule, typed, Violation } from '#course';
import { answerFrom, type ByQuestion, toldTo, type WarmUpTypes } from './protocols.ts';

const { property } = typed<WarmUpTypes>();

export const answeredOnce = property<{ readonly server: NodeId; readonly told: ByQuestion<Ref>; again: boolean }>({
  kind: 'always',
  id: 'answered-once',
  rule: 'A client reports the answer to a question at most once.',
  source: 'handout, rule 2',
  cause:
    'The network may deliver a message twice, and two asks bring two answers. A client has to know which questions are still open.',
  lecture: 'the-answer-that-comes-twice',
  initial: (context) => ({ server: toldTo(context).server, told: {}, again: false }),
  on: {
    deliver: (state, fact) => {
      if (own(state.told, answerFrom(state.server, fact)?.id ?? '') !== undefined) state.again = true;
      return state;
    },
    output: (state, { ref, node, value }) => {
      const { id } = value;
      const first = own(state.told, id);
      if (first !== undefined) return new Violation(`${node} reported the answer to ${id} twice.`, first, ref);
      entry(state.told, id, ref);
      return state;
    },
  },
  goal: 'a second answer arrived for a question whose answer was already reported',
  exercised: (state) => state.again,
});

interface Open {
  readonly node: NodeId;
  /** The request. */
  readonly ref: Ref;
  /** The tickets that reached the client so far, each with the first answer that brought it. */
  readonly arrived: { readonly ticket: number; readonly ref: Ref }[];
  /** The same tickets as keys. Searching the list would take quadratic time if a client never stops asking. */
  readonly tickets: { [ticket: number]: true };
}

export const answerMatches = property<{ readonly server: NodeId; readonly open: ByQuestion<Open>; told: boolean }>({
  kind: 'always',
  id: 'answer-matches',
  rule: 'A client reports a ticket for a question only after the server’s answer to it, with that ticket, has reached the client.',
  source: 'handout, rule 1',
  cause: 'Answers do not arrive in the order of the questions: find the question by the id in the message.',
  lecture: 'which-question-was-that',
  initial: (context) => ({ server: toldTo(context).server, open: {}, told: false }),
  on: {
    request: (state, { ref, node, request }) => {
      entry(state.open, request.id, { node, ref, arrived: [], tickets: {} });
      return state;
    },
    deliver: (state, fact) => {
      const answer = answerFrom(state.server, fact);
      const question = answer && own(state.open, answer.id);
      if (answer === undefined || question?.node !== fact.node) return state;
      if (!question.tickets[answer.ticket]) question.arrived.push({ ticket: answer.ticket, ref: fact.ref });
      question.tickets[answer.ticket] = true;
      return state;
    },
    output: (state, { ref, node, value }) => {
      const { id, ticket } = value;
      const question = own(state.open, id);
      if (question?.node !== node)
        return new Violation(`${node} reported an answer to ${id}, which it was never asked.`, ref, ref);
      const last = question.arrived.at(-1);
      const reported = `${node} reported ticket ${ticket} for ${id}`;
      if (last === undefined)
        return new Violation(`${reported} before any answer of the server to ${id} reached it.`, question.ref, ref);
      if (!question.tickets[ticket])
        return new Violation(`${reported}; the answer that reached it says ${last.ticket}.`, last.ref, ref);
      state.told = true;
      return state;
    },
  },
  goal: 'a client reported an answer',
  exercised: (state) => state.told,
});

interface Waiting {
  readonly node: NodeId;
  readonly at: number;
  /** The server's answer has reached the client … */
  arrived: boolean;
  /** … and the client has reported one. Whether it was this one is for `answer-matches` to say. */
  told: boolean;
}

export const everyQuestionAnswered = property<{ readonly server: NodeId; readonly open: ByQuestion<Waiting> }>({
  kind: 'eventually',
  id: 'every-question-answered',
  rule: 'Once the network has healed, every question gets its answer.',
  source: 'handout, rule 3',
  cause:
    'An ask or its answer was lost and the client stopped asking. Keep asking until the answer is there, for each question separately.',
  lecture: 'the-message-that-is-lost',
  initial: (context) => ({ server: toldTo(context).server, open: {} }),
  on: {
    request: (state, { at, node, request }) => {
      entry(state.open, request.id, { node, at, arrived: false, told: false });
      return state;
    },
    deliver: (state, fact) => without(state, answerFrom(state.server, fact)?.id, 'arrived'),
    output: (state, { value }) => without(state, value.id, 'told'),
  },
  missing: ({ open }) => {
    const [first, ...others] = Object.entries(open);
    if (first === undefined) return undefined;
    const [id, { node, at }] = first;
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
    return `${id}, asked of ${node} at ${at / 1000} ms, was never answered${more}.`;
  },
});

/** Marks a question, and forgets it when nothing is missing any more. */
function without<S extends { readonly open: ByQuestion<Waiting> }>(state: S, id = '', mark: 'arrived' | 'told'): S {
  const question = own(state.open, id);
  if (question === undefined) return state;
  question[mark] = true;
  if (question.arrived && question.told) delete state.open[id];
  return state;
}

interface Counts {
  /** Questions that are asked and not reported as answered, … */
  readonly open: ByQuestion<NodeId>;
  /** … and how many each client has. */
  readonly waiting: { [node: NodeId]: number };
  /** By client: its latest status; one that never changes is shown only once. */
  readonly shown: { [node: NodeId]: { readonly waiting: number; readonly ref: Ref } };
  counted: boolean;
}

/** What the status said after the client's latest handler. */
function rightStatus(state: Counts, node: NodeId, ref: Ref): Counts | Violation {
  const shown = state.shown[node];
  const waiting = state.waiting[node] ?? 0;
  if (shown === undefined || shown.waiting === waiting) return state;
  const because = `The status of ${node} shows waiting: ${shown.waiting}; it is ${waiting}.`;
  return new Violation(because, shown.ref, ref);
}

export const statusCountsQuestions = property<Counts>({
  kind: 'always',
  id: 'status-counts-questions',
  rule: 'A client’s status says how many of its questions it has reported no answer to.',
  source: 'handout, the interface',
  cause: 'A question waits from the request to the output, not to the next one.',
  lecture: 'the-first-line',
  initial: () => ({ open: {}, waiting: {}, shown: {}, counted: false }),
  on: {
    request(state, { node, request, ref }) {
      const result = rightStatus(state, node, ref);
      entry(state.open, request.id, node);
      state.waiting[node] = (state.waiting[node] ?? 0) + 1;
      return result;
    },
    deliver: (state, { node, ref }) => rightStatus(state, node, ref),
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
      return rightStatus(state, node, ref);
    },
  },
  goal: 'several questions of one client wait',
  exercised: ({ counted }) => counted,
});

/** The rules that the scripts of scenarios check. */
export const answerIsTold: Rule = {
  id: 'answer-is-told',
  rule: 'When an answer arrives, the client tells the application.',
  source: 'handout, part A',
  cause: 'onMessage got the answer and did not call this.output(…).',
  lecture: 'the-first-line',
};

export const lateAnswersAreToldOnce: Rule = {
  id: 'late-answers-are-told-once',
  rule: 'However many late answers a question gets, the application hears of only one.',
  source: 'handout, rule 2',
  cause:
    'The client asked again, so the server answered again: both answers arrive in the end, with different tickets.',
  lecture: 'the-answer-that-comes-twice',
};
