/**
 * What the handout promises about this lab's worlds. Its table is generated from this, and storms and statistical tests
 * draw from it.
 */
import { type Features, typed, type WorldPlan } from '#course';
import type { PaxosMessage, PaxosOptions } from '../../messages.ts';
import type { PaxosTypes } from '../protocol.ts';

const { domain } = typed<PaxosTypes>();

/** All agents of a world have the same options. */
const optionsOf = ({ nodes }: WorldPlan<PaxosTypes>) => nodes[0]?.options as PaxosOptions; // no world is empty

/** The messages that scripted agents are told to send. */
const scriptedMessages = ({ requests = [] }: WorldPlan<PaxosTypes>): PaxosMessage[] =>
  requests.flatMap(({ request }) => (request.type === 'send' ? [request.message] : []));

/** The most agents of each kind in a world that is not a large one. */
export const usualMax = { acceptors: 5, proposers: 5, learners: 3 } as const;

export const promises = domain({
  delta: {
    what: 'Δ, the maximum message delay (`this.options.delay`)',
    from: 2,
    to: 100,
    unit: 'ms',
    seen: (plan) => [optionsOf(plan).delay],
  },
  acceptors: { what: 'acceptors', from: 1, to: 35, seen: (plan) => [optionsOf(plan).acceptors.length] },
  proposers: { what: 'proposers', from: 1, to: 12, seen: (plan) => [optionsOf(plan).proposers.length] },
  learners: {
    what: 'learners, if there are any',
    from: 1,
    to: 12,
    seen: (plan) => [optionsOf(plan).learners.length].filter((count) => count > 0),
  },
  numbers: {
    what: 'proposal numbers used by other proposers',
    from: 1,
    to: 1_000_000_000_000,
    seen: (plan) => scriptedMessages(plan).flatMap((message) => ('n' in message ? [message.n] : [])),
  },
  /** The rules recognise an agent's role by the first letter of its id. */
  ids: {
    what: 'ids',
    forms: { 'without a number': '-east', 'with two digits': '10', 'with a slash': '/7' },
    seen: ({ nodes }) => nodes.map(({ id }) => id.slice(1)),
  },
  values: {
    what: 'values (never empty)',
    forms: {
      'a number': '10',
      'with a leading zero': '010',
      'with spaces': ' red  wine ',
      'with punctuation': 'a,b:c|d;"e"\\/f-g',
      'not ASCII': 'Zürich',
      '`null`': 'null',
      '`constructor`': 'constructor',
      '`__proto__`': '__proto__',
      'one letter': 'v',
      '2,000 letters': 'long'.repeat(500),
    },
    seen: (plan) => [
      ...scriptedMessages(plan).flatMap((message) => ('value' in message ? [message.value] : [])),
      ...(plan.requests ?? []).flatMap(({ request }) => (request.type === 'propose' ? [request.value] : [])),
    ],
  },
});

/** An outage of this many Δ makes dozens of attempts in a row fail. */
export const LONG_OUTAGE = 300;

export const features: Features<PaxosTypes> = {
  lead: { seen: ({ requests = [] }) => requests.some(({ request }) => request.type === 'lead') },
  learners: { seen: (plan) => optionsOf(plan).learners.length > 0 },
  'distinguished learner': { seen: (plan) => optionsOf(plan).distinguishedLearner !== undefined },
  'long outage': {
    seen: (plan) =>
      (plan.network.filters ?? []).some(
        ({ then, window: [from, to] = [0, 0] }) =>
          then.kind === 'drop' && Math.round((to - from) / optionsOf(plan).delay) >= LONG_OUTAGE,
      ),
  },
  'many agents': {
    seen: (plan) =>
      (['acceptors', 'proposers', 'learners'] as const).some((kind) => optionsOf(plan)[kind].length > usualMax[kind]),
  },
};
