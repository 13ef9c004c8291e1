/**
 * The linearizability checker on histories of 50 clients and 10,000 operations, and against a search without
 * memoisation on histories that are small enough for it.
 */

import { checkLinearizable } from '../../engine/checkers/consistency/check.ts';
import type { CheckResult, Operation } from '../../engine/checkers/consistency/history.ts';
import { keyValue } from '../../engine/checkers/consistency/models.ts';
import { type HistoryPlan, type KeyedInput, legalHistory, withOneValueMoved } from '../support/random-histories.ts';
import { referenceSearch } from '../support/reference-wing-gong.ts';
import { type Benchmark, fixed, medianTimesMs, type Say } from './timing.ts';

const large = { clients: 50, operations: 10_000, ticksMax: 10 };
const plans: readonly (readonly [name: string, plan: HistoryPlan])[] = [
  ['10 keys with append', { ...large, keys: 10, append: true, thinkMax: 20 }],
  ['1 register', { ...large, keys: 1, append: false, thinkMax: 100 }],
  ['1 register, all clients always busy', { ...large, keys: 1, append: false, thinkMax: 0 }],
  ['1 string with append, all clients always busy', { ...large, keys: 1, append: true, thinkMax: 0 }],
  ['10 registers, 1 answer in 100 lost', { ...large, keys: 10, append: false, thinkMax: 20, lostPerMille: 10 }],
];
/** The longest history that the reference search can handle. */
const small: HistoryPlan = { clients: 8, operations: 24, keys: 1, append: false, ticksMax: 10, thinkMax: 2 };

export const linearizability: Benchmark = {
  what: 'histories of 50 clients and 10,000 operations, legal and with one value moved (aim: a few seconds each)',
  async run(say) {
    for (const [name, plan] of plans) {
      const legal = legalHistory(1, plan);
      const [legalMs = 0] = await medianTimesMs(3, () => assertVerdict(legal, 'ok'));
      for (const share of [0.1, 0.9]) {
        const wrong = moved(legal, share);
        const [illegalMs = 0] = await medianTimesMs(1, () => assertVerdict(wrong, 'illegal'));
        say(`${name}: legal ${fixed(legalMs, 0)} ms, moved after ${share * 100} % ${fixed(illegalMs, 0)} ms`);
      }
    }
    await againstReference(say);
  },
};

/** On an illegal history, where both searches must try every order. */
async function againstReference(say: Say): Promise<void> {
  const wrong = moved(legalHistory(3, small), 0.5);
  let steps = 0;
  const [ours = 0, reference = 0] = await medianTimesMs(
    3,
    () => assertVerdict(wrong, 'illegal'),
    () => {
      steps = referenceSearch(wrong, keyValue()).steps;
    },
  );
  say(
    `${small.operations} operations, one value moved: reference search ${fixed(reference, 1)} ms and ${steps} ` +
      `steps, ours with its explanation ${fixed(ours)} ms: ${fixed(reference / ours, 0)}×`,
  );
}

function moved(history: readonly Operation<KeyedInput>[], share: number): readonly Operation<KeyedInput>[] {
  const wrong = withOneValueMoved(history, share);
  if (wrong === undefined) throw new Error('the benchmark has no value to move');
  return wrong.history;
}

function assertVerdict(history: readonly Operation<KeyedInput>[], kind: CheckResult['kind']): void {
  const verdict = checkLinearizable(history, keyValue());
  if (verdict.kind !== kind) throw new Error(`the benchmark's history is ${verdict.kind}, not ${kind}`);
}
