/** How the time of the checker for transactions grows with the history. */
import { checkStrictlySerializable } from '../../engine/checkers/serializability/check.ts';
import type { Transaction } from '../../engine/checkers/serializability/history.ts';
import { generatedHistory } from '../support/transactions.ts';
import { type Benchmark, fixed, medianTimesMs } from './timing.ts';

/** The worst case for an explanation: the cycle runs through the whole history, and only its last answer shows it. */
const staleRead: Transaction[] = [
  { name: 'first', ops: [{ type: 'append', key: 'x', value: 'v' }], asked: -999, answer: { at: -998, results: [[]] } },
  { name: 'last', ops: [{ type: 'get', key: 'x' }], asked: 1e9, answer: { at: 1e9, results: [[]] } },
];

function assertVerdict(history: readonly Transaction[], kind: 'ok' | 'anomaly'): void {
  const result = checkStrictlySerializable(history);
  if (result.kind !== kind) throw new Error(`the checker says "${result.kind}" instead of "${kind}"`);
}

export const serializability: Benchmark = {
  what: 'histories of up to 100,000 transactions, without deletes (aim: about the same time per transaction)',
  async run(say) {
    for (const transactions of [1000, 10_000, 100_000]) {
      const valid = generatedHistory(1, { transactions, keys: 8, overlap: 10 });
      const [validMs = 0] = await medianTimesMs(5, () => assertVerdict(valid, 'ok'));
      const [wrongMs = 0] = await medianTimesMs(1, () => assertVerdict([...valid, ...staleRead], 'anomaly'));
      const each = (ms: number) => `${fixed(ms, 0)} ms (${fixed((1000 * ms) / transactions, 1)} µs each)`;
      say(`${transactions} transactions: valid ${each(validMs)}, with a stale read at the end ${each(wrongMs)}`);
    }
  },
};
