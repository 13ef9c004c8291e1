import fc from 'fast-check';
import { expect } from 'vitest';
import { forgoing, libertiesOf, ourPeers } from '../../grading/course/liberties.ts';
import { worldOf } from '../../grading/course/make-world.ts';
import { allTests, type Scenario, type Storm, type Sweep } from '../../grading/course/suite.ts';
import { accused, correctPrograms } from '../../grading/judge/runs/correct-programs.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';

/** Whichever liberties our peers forgo, they stay legal: no correct program fails among them. */
export async function expectLegalPeers(lab: string, numRuns: number): Promise<void> {
  const tests = allTests(await loadSuite(lab))
    .filter((test) => test.kind === 'scenario' || test.kind === 'storm' || test.kind === 'sweep')
    .filter((test) => libertiesOf(test).length > 0 && ourPeers(worldOf(test, 1).plan.nodes, test.protocol).length > 0);
  const programs = await correctPrograms(lab);
  const runs = fc.constantFrom(...tests.keys()).chain((place) => {
    const test = tests[place] as Scenario | Storm | Sweep; // one of its keys
    return fc.record({
      place: fc.constant(place),
      seed: fc.integer({ min: 1, max: test.kind === 'scenario' ? 1 : 10_000 }),
      choices: fc.subarray(libertiesOf(test).map(forgoing), { minLength: 1 }),
    });
  });
  const isLegal = fc.property(runs, ({ place, ...run }) => {
    const test = tests[place] as Scenario | Storm | Sweep; // as above
    expect(accused(programs, test, run), test.id).toEqual([]);
  });
  fc.assert(isLegal, { seed: 1, numRuns, endOnFailure: true });
}
