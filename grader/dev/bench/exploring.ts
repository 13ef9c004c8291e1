/**
 * The model checker on single-decree Paxos: states per second, compared with the reference search on the same world.
 * Times are user CPU time, because the machine may be busy.
 */

import { property } from '../../engine/checkers/property.ts';
import type { ModelCheck } from '../../engine/model-checker/explore.ts';
import type { WorldModel } from '../../engine/model-checker/model.ts';
import { Violation } from '../../engine/trace/violation.ts';
import { exploreModel, exploreReference } from '../support/model-checking/explored.ts';
import { paxos } from '../support/models/paxos.ts';
import { type Benchmark, fixed, median } from './timing.ts';

const REFERENCE_STATES = 20_000;

const oneValue = property({
  id: 'one-value',
  rule: 'No two proposers learn different values.',
  class: 'safety',
  source: 'Lamport 2001',
  cause: '',
  lecture: '',
  kind: 'always',
  goal: 'a value is chosen',
  initial: () => ({ chosen: null as string | null }),
  on: {
    output: ({ chosen }, { value }) =>
      chosen !== null && chosen !== value
        ? new Violation({ facts: [0] }, `${String(value)} after ${chosen}`)
        : { chosen: String(value) },
  },
  exercised: ({ chosen }) => chosen !== null,
});

const acceptors = ['a1', 'a2', 'a3'];

/**
 * Proposers with a timer each, and three acceptors that may crash once in total. Messages may be lost,
 * duplicated and reordered.
 */
function synod(proposers: number, states: number): WorldModel {
  const proposer = (i: number) => ({ id: `p${i}`, role: 'proposer', options: { acceptors, n: i } });
  return {
    nodes: [
      ...acceptors.map((id) => ({ id, role: 'acceptor' })),
      ...Array.from({ length: proposers }, (_, i) => proposer(i + 1)),
    ],
    network: 'set',
    crashes: { most: 1, among: acceptors },
    properties: [oneValue],
    bounds: { states },
  };
}

const program = { make: paxos, roles: { acceptor: 'Acceptor', proposer: 'Proposer' } };

/** The result of one call, and its user CPU time in seconds. */
function timed<T>(work: () => T): { readonly seconds: number; readonly result: T } {
  const from = process.cpuUsage();
  const result = work();
  return { seconds: process.cpuUsage(from).user / 1e6, result };
}

export const exploring: Benchmark = {
  what:
    'states per second of CPU time: the model checker against the reference search on the same Paxos (aim: ≥ 80×; ' +
    '≥ 500,000)',
  async run(say) {
    const small = synod(2, 2_000_000);
    const rates: [ours: number, reference: number][] = [];
    let states = 0;
    for (let round = 0; round < 4; round++) {
      const ours = timed(() => exploreModel(small, program));
      const reference = timed(() => exploreReference(small, program, REFERENCE_STATES).states);
      states = ours.result.states;
      if (round > 0) rates.push([states / ours.seconds, reference.result / reference.seconds]);
    }
    const ours = median(rates.map(([rate]) => rate));
    const reference = median(rates.map(([, rate]) => rate));
    say(
      `two proposers: ${fixed(ours, 0)} per second over all ${states} states, reference search ` +
        `${fixed(reference, 0)} over the first ${REFERENCE_STATES}: ` +
        `${fixed(median(rates.map(([a, b]) => a / b)), 0)}×`,
    );
    const { seconds, result } = timed(() => exploreModel(synod(3, 4_000_000), program));
    say(
      `three proposers: ${result.states} states in ${fixed(seconds)} s: ` +
        `${fixed(result.states / seconds, 0)} per second (${ending(result)})`,
    );
  },
};

const ending = ({ end }: ModelCheck): string => (end.kind === 'not-established' ? end.because : end.kind);
