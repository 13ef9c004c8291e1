/**
 * A failure that goes away without a liberty is excused. So a test that merely breaks down without one would excuse any
 * unsafe program whose own nodes never take it.
 */
import { forgoing, libertiesOf, ourPeers } from '../../grading/course/liberties.ts';
import type { Liberty } from '../../grading/course/liberty.ts';
import { worldOf } from '../../grading/course/make-world.ts';
import { rulesOf } from '../../grading/course/rules-of.ts';
import type { Test } from '../../grading/course/suite.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { type LabCheck, sourceOf } from './lab-check.ts';

/** Storms are left out: they take long, and follow no script that could break down. */
function libertiesToForgo(test: Test, breaks: string): readonly Liberty[] {
  if (test.kind !== 'scenario' && test.kind !== 'model-check') return [];
  if (!rulesOf(test).some((rule) => rule.id === breaks && rule.class === 'safety')) return [];
  const nodes = test.kind === 'model-check' ? test.nodes : worldOf(test, 1).plan.nodes;
  return ourPeers(nodes, test.protocol).length === 0 ? [] : libertiesOf(test);
}

/** An unsafe variant must fail its test when our peers take no liberty, except for one that it says it needs. */
export async function libertyProblem(
  { tests, grade }: Pick<LabCheck, 'tests' | 'grade'>,
  variant: Variant,
): Promise<string | undefined> {
  const { caughtBy, breaks, needsLiberty } = variant;
  const liberties = tests.filter(({ id }) => id === caughtBy).flatMap((test) => libertiesToForgo(test, breaks));
  const isCaughtWithout = async (forgone: readonly Liberty[]) => {
    const report = await grade(sourceOf(variant), { tests: [caughtBy], choices: forgone.map(forgoing), quick: true });
    return typeof report !== 'string' && report.failures.some(({ id }) => id === breaks);
  };

  const others = liberties.filter(({ id }) => id !== needsLiberty);
  if (others.length > 0 && !(await isCaughtWithout(others)))
    return (
      `NOT caught by ${caughtBy} when our peers forgo their liberties. Let the test reach its situation without ` +
      'them. If the bug itself needs one, add "Needs liberty ID." to the description'
    );
  if (needsLiberty !== undefined && (others.length === liberties.length || (await isCaughtWithout(liberties))))
    return `${caughtBy} does not need the liberty ${needsLiberty} to catch it. Remove that sentence`;
  return undefined;
}
