/** Adds to a counterexample which of its events the failure needs. */
import type { WorldTest } from '../../course/make-world.ts';
import type { Counterexample } from '../report.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { savedRunOf, withTranscriptFields } from './counterexample.ts';

/** A run with up to this many events is easier to follow as a whole. */
const WHOLE_MAX = 10;
/** `NeededRequest.budget`: about a third of a second's worth, and more for a test that was asked for by name. */
const budgets = { usual: 40_000, named: 120_000 };

export function withNeeded(found: Counterexample, test: WorldTest, isNamed: boolean, runner: Runner): Counterexample {
  const { events, property, wait } = found;
  // A model check's path is already a shortest one. And any program waits in vain if enough events are left out.
  if (test.kind === 'model-check' || wait !== undefined || events.length <= WHOLE_MAX) return found;
  const run = savedRunOf(found);
  const budget = isNamed ? budgets.named : budgets.usual;
  const answer = run && runner.needed(test, { run, property, isGuarantee: found.violatedStep !== undefined, budget });
  if (!answer) return found;
  // Whatever the guest says, the numbers are those of events, in order.
  const numbers = new Set(answer);
  const needed = events.map(({ n }) => n).filter((n) => numbers.has(n));
  return withTranscriptFields({ ...found, needed }, { needed });
}
