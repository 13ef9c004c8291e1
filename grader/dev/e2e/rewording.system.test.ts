/** A likely cause and a picture depend on a violation's data, and never on its words. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Violation } from '../../engine/trace/violation.ts';
import { sentenceOf } from '../../engine/trace/violation-data.ts';
import { allTests } from '../../grading/course/suite.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { causesFile, recordedCauses } from '../../teacher/check/causes.ts';
import { courseText } from '../../teacher/check/generated.ts';

/** For each lab. `check` compares the causes of all variants, so a few are enough to show that no sentence is read. */
const VARIANTS = 4;

/** No word or number survives. */
const scrambled = (sentence: string): string =>
  sentence.replace(/[a-z\d]/gi, (it) => (/\d/.test(it) ? `${(Number(it) + 1) % 10}` : 'x'));

async function shownRun(lab: string, { id, caughtBy, breaks }: Variant) {
  const program = readProgram(lab, { kind: 'variant', id });
  const outcome = await gradeLocally({ lab, program, tests: [caughtBy], show: { id: breaks } });
  if (outcome.kind !== 'graded') throw new Error(`${id} was not graded.`);
  return outcome.report.failures.find(({ counterexample }) => counterexample !== null)?.counterexample;
}

afterEach(() => vi.restoreAllMocks());

describe.each(labFolders())('%s', async (lab) => {
  const causes = courseText(causesFile(lab)) ?? '';
  const scenarios = allTests(await loadSuite(lab)).flatMap(({ kind, id }) => (kind === 'scenario' ? id : []));
  const explained = loadVariants(lab).variants.filter(
    ({ id, caughtBy }) =>
      scenarios.includes(caughtBy) && recordedCauses(causes, `variant ${id}`).some((it) => it.includes('| cause: ')),
  );
  const sample = explained.filter((_, index) => index % Math.ceil(explained.length / VARIANTS) === 0);

  test.for(sample)('$id has the same cause, data and picture if its violation is scrambled', async (variant) => {
    const plain = await shownRun(lab, variant);
    vi.spyOn(Violation.prototype, 'because', 'get').mockImplementation(function (this: Violation) {
      return scrambled(sentenceOf(this.description));
    });
    const reworded = await shownRun(lab, variant);
    expect(reworded?.because).toBe(scrambled(plain?.because ?? ''));
    expect(reworded?.cause).toEqual(expect.any(String));
    for (const field of ['cause', 'violation', 'pictures'] as const) expect(reworded?.[field]).toEqual(plain?.[field]);
  });
});
