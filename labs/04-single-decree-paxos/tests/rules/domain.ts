/**
 * What the handout promises about this lab's worlds. Its table is generated from this, and storms and statistical tests
 * draw from it.
 */
import { typed, type WorldPlan } from '#course';
import type { PaxosMessage, PaxosOptions } from '../../messages.ts';
import type { PaxosTypes } from './protocol.ts';

const { domain } = typed<PaxosTypes>();

/** All agents of a world have the same options. */
const optionsOf = ({ nodes }: WorldPlan<PaxosTypes>) => nodes[0]?.options as PaxosOptions; // no world is empty

/** The accepts that scripted proposers send. */
const scriptedAccepts = ({ requests = [] }: WorldPlan<PaxosTypes>): Extract<PaxosMessage, { type: 'accept' }>[] =>
  requests.flatMap(({ request }) =>
    request.type === 'send' && request.message.type === 'accept' ? [request.message] : [],
  );

export const promises = domain({
  delta: {
    what: 'Δ, the maximum message delay (`this.options.delay`)',
    from: 2,
    to: 100,
    unit: 'ms',
    seen: (plan) => [optionsOf(plan).delay],
  },
  acceptors: { what: 'acceptors', from: 1, to: 5, seen: (plan) => [optionsOf(plan).acceptors.length] },
  proposers: { what: 'proposers', from: 1, to: 5, seen: (plan) => [optionsOf(plan).proposers.length] },
  learners: {
    what: 'learners, if there are any',
    from: 1,
    to: 3,
    seen: (plan) => [optionsOf(plan).learners.length].filter((count) => count > 0),
  },
  numbers: {
    what: 'proposal numbers used by other proposers',
    from: 1,
    to: 1_000_000_000,
    seen: (plan) => scriptedAccepts(plan).map(({ n }) => n),
  },
  /** The rules recognise an agent's role by the first letter of its id. */
  ids: {
    what: 'ids',
    forms: { 'without a number': '-east', 'with two digits': '10', 'with a slash': '/7' },
    seen: ({ nodes }) => nodes.map(({ id }) => id.slice(1)),
  },
  values: {
    what: 'values',
    forms: {
      'a number': '10',
      'with a space': 'red wine',
      'with a comma': 'a,b',
      '`null`': 'null',
      '`constructor`': 'constructor',
      '`__proto__`': '__proto__',
      'one letter': 'v',
      'a hundred letters': 'long'.repeat(25),
    },
    seen: (plan) => [
      ...scriptedAccepts(plan).map(({ value }) => value),
      ...(plan.requests ?? []).flatMap(({ request }) => {
        const asked = request;
        return asked.type === 'propose' ? [asked.value] : [];
      }),
    ],
  },
});
