/** The properties of broadcasts and snapshots, checked against what the processes output. */
import { property, type Ref, Violation } from '#course';
import type { NodeId } from '#figure';
import { OPENING_BALANCE, type Report } from './bank.ts';
import type { Broadcast, Delivery } from './broadcasts.ts';

type Event = { readonly node: NodeId; readonly id: string; readonly ref: Ref };
/** `correct`: the members of the group that have not crashed. */
type History = { correct: NodeId[]; broadcasts: Event[]; deliveries: Event[] };

const SOURCE = 'the chapter on broadcast';

/** By the end of the run, every correct process has delivered the message of each event that `due` selects. */
const deliveredEverywhere = (id: string, rule: string, due: (history: History) => Event[]) =>
  property<History>({
    kind: 'eventually',
    id,
    rule,
    class: 'liveness',
    source: SOURCE,
    cause: 'No correct process passed the message on.',
    initial: ({ nodes }) => ({ correct: nodes.filter((node) => node !== 'consensus'), broadcasts: [], deliveries: [] }),
    on: {
      request(history, { node, request, ref }) {
        const { type, id } = request as Broadcast;
        if (type === 'broadcast') history.broadcasts.push({ node, id, ref });
        return history;
      },
      output(history, { node, value, ref }) {
        history.deliveries.push({ node, id: (value as Delivery).id, ref });
        return history;
      },
      crash: (history, { node }) => ({ ...history, correct: history.correct.filter((other) => other !== node) }),
    },
    missing(history) {
      for (const event of due(history)) {
        const reached = history.deliveries.filter(({ id }) => id === event.id).map(({ node }) => node);
        const missed = history.correct.find((node) => !reached.includes(node));
        if (missed) return new Violation({ facts: [event.ref] }, `${missed} never delivers ${event.id}.`);
      }
      return undefined;
    },
  });

export const validity = deliveredEverywhere(
  'validity',
  'If a correct process broadcasts a message, every correct process delivers it.',
  ({ broadcasts, correct }) => broadcasts.filter(({ node }) => correct.includes(node)),
);

export const agreement = deliveredEverywhere(
  'agreement',
  'If a correct process delivers a message, every correct process does.',
  ({ deliveries, correct }) => deliveries.filter(({ node }) => correct.includes(node)),
);

export const uniformAgreement = deliveredEverywhere(
  'uniform-agreement',
  'If any process delivers a message, every correct process does.',
  ({ deliveries }) => deliveries,
);

/** `longest`: the longest sequence that any process has delivered. `counts`: how far each process has come in it. */
export const totalOrder = property<{ longest: string[]; counts: Record<NodeId, number> }>({
  kind: 'always',
  id: 'total-order',
  rule: 'Of the sequences that any two processes have delivered, one is a prefix of the other.',
  class: 'safety',
  source: SOURCE,
  cause: 'A process delivered a message before its position was agreed.',
  goal: 'two messages are delivered',
  exercised: ({ longest }) => longest.length > 1,
  initial: () => ({ longest: [], counts: {} }),
  on: {
    output(state, { node, value, ref }) {
      const { id } = value as Delivery;
      const position = state.counts[node] ?? 0;
      const expected = state.longest[position] ?? id;
      if (id !== expected)
        return new Violation({ facts: [ref] }, `${node} delivers ${id} where another process delivered ${expected}.`);
      state.longest[position] = id;
      state.counts[node] = position + 1;
      return state;
    },
  },
});

/** Once every branch has reported, compares the money in the snapshot with the money in the bank. */
const audit = (id: string, rule: string, holds: (counted: number, actual: number) => boolean) =>
  property<{ actual: number; counted: number; reportsDue: number }>({
    kind: 'always',
    id,
    rule,
    class: 'safety',
    source: SOURCE,
    cause: 'A payment was not counted exactly once.',
    goal: 'a snapshot is completed',
    exercised: ({ reportsDue }) => reportsDue === 0,
    initial: ({ nodes }) => ({ actual: nodes.length * OPENING_BALANCE, counted: 0, reportsDue: nodes.length }),
    on: {
      output(state, { value, ref }) {
        const { balance, inFlight } = value as Report;
        state.counted += balance + inFlight;
        state.reportsDue -= 1;
        if (state.reportsDue > 0 || holds(state.counted, state.actual)) return state;
        return new Violation(
          { facts: [ref] },
          `The snapshot shows ${state.counted}, but the bank has ${state.actual}.`,
        );
      },
    },
  });

export const noMoneyLost = audit(
  'no-money-lost',
  'A snapshot shows no less money than the bank has.',
  (counted, actual) => counted >= actual,
);

export const noMoneyCreated = audit(
  'no-money-created',
  'A snapshot shows no more money than the bank has.',
  (counted, actual) => counted <= actual,
);
