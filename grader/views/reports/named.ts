/** Lets a diagram in SVG keep what a violation names, as the one in text does. */
import type { Counterexample } from '../../grading/judge/report.ts';
import { idsIn, withIds } from '../diagram/ids.ts';
import type { ShownRun } from '../viewer/space-time.ts';

export function namedIn(
  run: Pick<Counterexample, 'because' | 'events' | 'nodes' | 'violatedStep'>,
): Pick<ShownRun, 'because' | 'withIds' | 'stepEvent'> {
  const ids = idsIn(run.because, run.events, run.nodes);
  return {
    because: run.because,
    withIds: (text, value) => withIds(text, value, ids),
    stepEvent: run.violatedStep?.event,
  };
}
