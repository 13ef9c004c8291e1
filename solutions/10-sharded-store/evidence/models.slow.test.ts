import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { publicTests } from '../../../labs/10-sharded-store/tests/public.suite.ts';
import { modelChecks } from '../tests/model-checks.ts';

const { programOf, reportOf } = gradingOf('10-sharded-store');
const ids = [...publicTests, ...modelChecks].flatMap(({ kind, id }) => (kind === 'model-check' ? id : []));

// Together with the solution, these use every policy in the lesson's two tables.
test.each(['timestamps', 'wound-wait', 'ordered-locking', 'optimistic', 'wait-die'])(
  'every model check concludes for the alternative %s',
  { timeout: 600_000 },
  async (id) => {
    const { tests } = await reportOf({ program: programOf({ kind: 'alternative', id }), tests: ids });
    expect(tests.map(({ verdict }) => verdict)).toEqual(ids.map(() => 'passed'));
  },
);
