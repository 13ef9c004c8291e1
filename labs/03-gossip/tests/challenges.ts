/** The challenges of `lockstep play 03`. */

import { type Challenge, type NodeId, numbered, typed, Violation, violationKind } from '#course';
import * as lab from './index.ts';

const { property, prune } = typed<lab.RumourTypes>();

export const firstUpdate = lab.update(1, 's1', 'x', 'v1');

const threeSites = numbered('s', 3);
const CYCLES_MAX = 5;

interface Limits {
  /** The cycles that each site may still start. */
  left: { [site: NodeId]: number };
  isExceeded: boolean;
}

/** In push-pull every cycle sends a message that asks for rumours, so the cycles can be counted. */
const fewCycles = prune<Limits>({
  initial: () => ({ left: {}, isExceeded: false }),
  on: {
    request: (state) => Object.assign(state, { left: { s1: CYCLES_MAX, s2: CYCLES_MAX } }),
    send(state, { node, message }) {
      if (message.type !== 'rumours' || !message.pull) return state;
      const left = state.left[node] ?? 0;
      state.left[node] = left - 1;
      state.isExceeded ||= left === 0;
      return state;
    },
    deliver: (state, { node }) => Object.assign(state, { isExceeded: node === 's3' }),
  },
  when: ({ isExceeded }) => isExceeded,
});

/** By site: whether it has the update, and whether that is hot. */
type Epidemic = { [site: NodeId]: 'hot' | 'cold' };

const diedOut = violationKind(
  ({ key, missed }: { key: string; missed: NodeId }) =>
    `Nobody is spreading ${key} any more, and ${missed} has never heard of it.`,
);

export const killARumour: Challenge = {
  id: 'kill-a-rumour',
  title: 'Kill a rumour',
  twist: 'The sites are correct, but a rumour need not reach them all.',
  difficulty: 4,
  objective: 'Make s1 and s2 both stop spreading the update before s3 has heard of it.',
  task:
    'These sites are correct. An update at s1 becomes a hot rumour. Whenever a site’s timer fires, it starts a ' +
    'cycle, in which it swaps hot rumours with a random partner. It loses interest in a rumour after a cycle in ' +
    'which it told only sites that already knew.',
  hints: [
    'Let s1 and s2 tell each other. If a site picks s3 as its partner, just fire its timer again.',
    'A site learns from its partner’s feedback whether the rumour was news. News stays news until the receiver’s ' +
      'next cycle.',
    'Get the rumour to s2, and fire its timer. Then let s1 and s2 each hear that the other already knew, and fire ' +
      'both timers again.',
  ],
  limits: `the update, and then ${CYCLES_MAX} cycles each at s1 and s2, with no deliveries to s3`,
  headline: 'The rumour has died too soon',
  moral: 'Each site guessed from its own contacts that everybody knew, and the guess was wrong.',
  fix:
    'Back rumours up with anti-entropy: now and then, each site compares its whole ' +
    'database with a random partner’s.',
  whyNoRepair: 'The sites are correct. Rumours are cheap because they die out, and some die too early.',
  step: 'C5',
  protocol: lab.partC.protocol,
  nodes: lab.sites(threeSites, lab.table1(1, { cycles: 'timer', exchange: 'push-pull' })),
  network: 'set',
  stage: { timer: () => 'Start a cycle' },
  requests: [firstUpdate],
  prunes: [fewCycles],
  goal: property<Epidemic>({
    id: 'rumour-survives',
    class: 'safety',
    rule: 'A rumour stays hot somewhere until every site has heard it.',
    source: 'Demers et al. 1987, §1.4',
    cause: 'Rumour mongering does not promise this.',
    lecture: 'rumour-mongering',
    kind: 'always',
    goal: 'a site has the update',
    exercised: (state) => Object.keys(state).length > 0,
    initial: () => ({}),
    on: {
      status(state, { node, after, ref }) {
        if (after.items === 0) return state;
        state[node] = after.hot.length > 0 ? 'hot' : 'cold';
        const missed = threeSites.find((site) => state[site] === undefined);
        if (missed === undefined || Object.values(state).includes('hot')) return state;
        return new Violation(
          { facts: [ref], subject: { kind: 'status', path: ['hot'] } },
          diedOut({ key: 'x', missed }),
        );
      },
    },
  }),
};
