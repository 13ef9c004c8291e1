/** How often the diagram of a safety failure has all the events that it needs (`support/sufficiency.ts`). */

import { median } from '../../grading/judge/runs/tally.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { drawnEvents } from '../../views/diagram/key-events.ts';
import { failureOfVariant } from '../support/sufficiency.ts';
import type { Benchmark } from './timing.ts';

/** As many events as are easy to read. */
const SHORT = 25;

interface Measured {
  readonly id: string;
  readonly drawn: number;
  readonly isSufficient: boolean;
}

export const sufficiency = (every = 1): Benchmark => ({
  what: `the drawn events of the safety failures of ${every === 1 ? 'all variants' : `one in ${every} variants`}`,
  async run(say) {
    const all: Measured[] = [];
    for (const lab of labFolders()) {
      const measured = await measure(lab, every);
      if (measured.length === 0) continue;
      all.push(...measured);
      say(`lab ${lab.slice(0, 2)}: ${summary(measured)}`);
      const misses = measured.filter(({ isSufficient }) => !isSufficient).map(({ id }) => id);
      if (misses.length > 0) say(`  not sufficient: ${misses.join(', ')}`);
    }
    say(`in total: ${summary(all)} (aims: 90 % and 75 %)`);
  },
});

async function measure(lab: string, every: number): Promise<Measured[]> {
  const cache = new Map();
  const measured: Measured[] = [];
  for (const variant of loadVariants(lab).variants.filter((_, place) => place % every === 0)) {
    const failure = await failureOfVariant(lab, variant, cache);
    if (!failure?.isSafety) continue;
    const numbers = drawnEvents(failure.counterexample);
    measured.push({ id: variant.id, drawn: numbers.size, isSufficient: await failure.isSufficient(numbers) });
  }
  return measured;
}

function summary(measured: readonly Measured[]): string {
  const sufficient = measured.filter(({ isSufficient }) => isSufficient);
  const short = sufficient.filter(({ drawn }) => drawn <= SHORT);
  const share = ({ length }: readonly Measured[]) => `${Math.floor((100 * length) / measured.length)} %`;
  return (
    `${measured.length} failures, median ${median(measured.map(({ drawn }) => drawn))} events; ` +
    `${share(sufficient)} sufficient, ${share(short)} with at most ${SHORT} events`
  );
}
