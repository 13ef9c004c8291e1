/** How often a cap for safety comes with a run that shows the harm. */
import { rulesOf } from '../../grading/course/rules-of.ts';
import { allTests } from '../../grading/course/suite.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { harmIn } from '../../teacher/check/check-harm.ts';
import type { Benchmark } from './timing.ts';

/**
 * The search alone is much quicker than a full grading. Only where it finds nothing are the tests of the part run as
 * well, without extra runs, so the figure is a lower bound.
 */
async function showsHarm(lab: string, id: string, part: string): Promise<boolean> {
  const source = { kind: 'variant', id } as const;
  if ((await harmIn(lab, source, part)).found !== undefined) return true;
  const outcome = await gradeLocally({ lab, program: readProgram(lab, source), part, firstSeed: 1, show: 'none' });
  return outcome.kind === 'graded' && outcome.report.parts.some(({ cap }) => cap?.harm);
}

export const harm: Benchmark = {
  what: 'variants that violate a safety rule, and for which a run among their own nodes violates a guarantee',
  async run(say) {
    const labs = labFolders().filter((lab) => loadManifest(lab).parts.some(({ harmSearch }) => harmSearch));
    const total = { shown: 0, all: 0 };
    for (const lab of labs) {
      const tests = allTests(await loadSuite(lab));
      const shown: string[] = [];
      const missed: string[] = [];
      for (const { id, caughtBy, breaks, isSafe } of loadVariants(lab).variants) {
        const test = tests.find((it) => it.id === caughtBy);
        if (isSafe || !test || !rulesOf(test).some((it) => it.id === breaks && it.class === 'safety')) continue;
        ((await showsHarm(lab, id, test.part)) ? shown : missed).push(id);
      }
      say(`${lab}: ${shown.length} of ${shown.length + missed.length}; not ${missed.join(', ')}`);
      total.shown += shown.length;
      total.all += shown.length + missed.length;
    }
    say(`in all: ${total.shown} of ${total.all}`);
  },
};
