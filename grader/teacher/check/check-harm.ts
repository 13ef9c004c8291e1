/**
 * Checks the search for harm: it must find none in a safe program, and an unsafe variant must not lose its cap because
 * its rule caps only with harm.
 */
import { boundsOf } from '../../grading/course/make-world.ts';
import { allTests } from '../../grading/course/suite.ts';
import { harmSearchOf } from '../../grading/judge/lab/harm.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { type HarmFound, type HarmSearch, searchHarm } from '../../grading/judge/runs/search-harm.ts';
import { prepareLocally } from '../../grading/judge/workers/grade-locally.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import type { Alternative } from '../../grading/loader/variants.ts';
import { type Caught, type LabCheck, sourceOf } from './lab-check.ts';

/** A search that finds nothing takes seconds, so only `check --full` gives correct programs the whole budget. */
const SAMPLE_EVENTS = 60_000;

/** Searches a part of one of the course's own programs. No runs are made if the part has no suitable world. */
export async function harmIn(
  lab: string,
  source: ProgramSource,
  part: string,
  how: Pick<HarmSearch, 'eventsMax' | 'forksAnywhere'> = {},
): Promise<ReturnType<typeof searchHarm>> {
  const { job, suite, session } = await prepareLocally({ lab, program: readProgram(lab, source) });
  const search = harmSearchOf(part, job.manifest, allTests(suite)) ?? { tests: [], faults: [] };
  return searchHarm({ ...search, ...how, bounds: boundsOf(job.manifest), onRun: () => {} }, session.runner());
}

const describe = ({ test, failure }: HarmFound): string => `${failure.id} in ${test.id}. ${failure.because}`;

const isCapped = ({ parts }: GradeReport): boolean => parts.some(({ cap }) => cap?.cause === 'safety');

export async function checkHarm(check: LabCheck, alternatives: readonly Alternative[], caught: readonly Caught[]) {
  const { manifest, isFull, say } = check;
  const others = isFull ? alternatives.map(({ id }): ProgramSource => ({ kind: 'alternative', id })) : [];
  for (const source of [{ kind: 'solution' } as const, ...others])
    for (const { id } of manifest.parts.filter(({ harmSearch }) => harmSearch !== undefined)) {
      const how = { eventsMax: isFull ? undefined : SAMPLE_EVENTS, forksAnywhere: true };
      const { found, runs } = await harmIn(manifest.id, source, id, how);
      const name = `${'id' in source ? `alternative ${source.id}` : 'solution'}, part ${id}`;
      if (runs === 0)
        say(false, `${name}: no test has a guarantee and a world of 3 to 10 own nodes, as "harmSearch" needs`);
      else if (found === undefined) say(true, `${name}: no harm in ${runs} random walks`);
      else say(false, `${name}: a walk violates ${describe(found)} Does the part allow what its "harmSearch" does?`);
    }
  for (const it of caught) await checkUncapped(check, it);
}

/** A variant that is marked "Safe." must not be capped. Any other that violates a step must be. */
async function checkUncapped({ manifest, grade, say }: LabCheck, { variant, report: caught }: Caught): Promise<void> {
  const { id, isSafe = false } = variant;
  if (!isSafe && (isCapped(caught) || !caught.parts.some(({ uncappedSteps }) => uncappedSteps?.length))) return;
  // A cap from a quick run is final, but only a full run shows that there is none.
  const report = await grade(sourceOf(variant), { quick: !isSafe });
  if (typeof report === 'string') return say(false, `variant ${id}: ${report}`);
  if (isCapped(report)) return say(!isSafe, `variant ${id}: it is capped${isSafe ? ', but marked "Safe."' : ''}`);
  const part = report.parts.find(({ uncappedSteps }) => uncappedSteps?.length);
  const found = part && (await harmIn(manifest.id, sourceOf(variant), part.id)).found;
  if (found !== undefined)
    return say(!isSafe, `variant ${id}: ${isSafe ? 'it is marked "Safe.", but ' : ''}it violates ${describe(found)}`);
  say(isSafe, `variant ${id}: no run shows harm, so it is not capped${isSafe ? '' : '. If it is safe, say "Safe."'}`);
}
