/** Lab 03 C, hidden: what can happen to one rumour while it is hot. Times are in ms. */

import {
  conditions,
  type Disturbance,
  endsOf,
  filters,
  inTurn,
  type MessageFilter,
  type SweepStep,
  sequencesOf,
} from '#course';
import * as gossip from '#lab/03-gossip';
import { two } from '../scenarios/reconciled.ts';
import { restarts, steadily, updates, withParts } from './steps.ts';

const { period } = gossip;
const properties = [...gossip.databaseRules, ...gossip.databaseConventions, ...gossip.rumourRules];

interface Form extends Pick<gossip.RumourOptions['lose'], 'feedback' | 'k'> {
  readonly exchange: gossip.Exchange;
}

/** n2 updates x before the first cycle. After the given cycles, both sites have time to lose interest. */
function inRounds({ exchange, feedback, k }: Form, cycles: number, ...parts: readonly ReturnType<Disturbance>[]) {
  const most = cycles + k + 4;
  const nodes = gossip.sites(two, gossip.table1(k, { exchange, lose: { feedback, by: 'counter', k } }));
  const plan = { nodes, network: { delay: 5 }, until: (most + 1) * period };
  return withParts({ plan, workload: gossip.rounds(two, { most }) }, updates('n2', 'x').at(period / 2), ...parts);
}

const inNextCycle = (name: string, filter: MessageFilter): SweepStep => ({
  name,
  at: (at) => ({ filters: [{ ...filter, window: [at, at + period] }] }),
});

const ofAnswers = [
  inNextCycle('answers are lost', filters.drop({ type: 'feedback' })),
  inNextCycle('answers are duplicated', filters.duplicate({ type: 'feedback' }, 2)),
];

const steps: readonly SweepStep[] = [
  { name: 'nothing happens', at: () => ({}) },
  ...two.map((site) => updates(site, 'x')),
  restarts('n2'),
  inNextCycle('rumours are lost', filters.drop({ type: 'rumours' })),
  ...ofAnswers,
];

export const rumourSequences = gossip.partC.sweep({
  id: 'rumour-sequences',
  title: 'while a rumour is hot, its key is updated again, messages are lost or duplicated, or its site restarts',
  properties,
  dimensions: {
    exchange: gossip.exchangeForms,
    feedback: [true, false],
    'one step per cycle': sequencesOf(steps, 2, 2),
  },
  skips: (it) => !it.feedback && it['one step per cycle'].some((step) => ofAnswers.includes(step)),
  // With k = 1, no count would be carried from one cycle to the next.
  world: ({ 'one step per cycle': sequence, ...form }) =>
    inRounds({ ...form, k: 2 }, sequence.length, ...inTurn(sequence, { from: 1.5 * period, gap: period }).parts),
});

export const lastingRumours = gossip.partC.sweep({
  id: 'lasting-rumours',
  title: 'a rumour is hot while its site is idle, cut off or busy, briefly or for long',
  properties,
  dimensions: {
    exchange: gossip.exchangeForms,
    feedback: [true, false],
    k: endsOf(gossip.promises.k),
    condition: [
      conditions.idle,
      conditions.cut({ from: 'n2' }),
      conditions.cut({ to: 'n2' }),
      steadily('n2 updates a new key', period, (nth) => gossip.update(0, 'n2', `k${nth}`, `v${nth}`)),
    ],
    'for how many cycles': [2, 40],
  },
  world({ condition, 'for how many cycles': cycles, ...form }) {
    const start = 0.75 * period;
    const end = start + cycles * period;
    return inRounds(form, cycles, condition.during(start, end), updates('n10', 'y').at(end));
  },
});
