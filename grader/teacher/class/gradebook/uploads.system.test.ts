import fc from 'fast-check';
import { expect, test } from 'vitest';
import { courseWith, graded } from './fake-class.fixture.ts';
import { courseFor, type GeneratedClass, generatedClass, plainNames } from './generated-class.fixture.ts';
import { PERHAPS_LATE } from './lateness.ts';

/** Discards a class for which `class` asks for a roster, as it must if a Canvas name has two readings. */
async function run(given: GeneratedClass) {
  const { files, ...expected } = await courseFor(given);
  const done = await graded(courseWith(files), { submissions: 'lab.zip' }).catch((error: Error) => {
    fc.pre(given.hasRoster || !error.message.includes("could belong to Canvas's user"));
    throw error;
  });
  return { ...done, ...expected };
}

test('every entry of an export is accounted for exactly once, and every program is tested', async () => {
  const property = fc.asyncProperty(generatedClass, async (given) => {
    const { accounts, results, rows, tops, points } = await run(given);
    expect(accounts.map(({ label }) => label).sort()).toEqual(tops.sort());
    expect(rows('uploads.csv')).toHaveLength(tops.length);
    for (const { outcome, students, why } of accounts)
      expect(outcome === 'graded' ? students : why).not.toHaveLength(0);
    expect(new Set(results.flatMap(({ score }) => score?.points ?? []))).toEqual(new Set(points));
  });
  await fc.assert(property, { numRuns: 60 });
});

test("renaming changes nobody's points or lateness, unless `class` asks about the owner or the time", async () => {
  const property = fc.asyncProperty(generatedClass, async (given) => {
    const { results: renamed } = await run(given);
    const { results: plain } = await run({ ...given, names: plainNames });
    const asked = renamed.filter(({ work }) => work.unclaimed !== undefined);
    const untimed = renamed.filter(({ grade }) => grade.late === PERHAPS_LATE);
    for (const { upload, grade } of untimed) expect(`${upload} ${grade.status}`).toMatch(/late.* pending$/i);
    const hasIds = given.hasRoster || given.platform !== 'folders';
    const gradesOf = (results: typeof plain) =>
      results
        .filter(({ id, isEnrolled }) => isEnrolled && !asked.some((it) => it.id === id))
        .filter(({ score }) => !untimed.some((it) => it.score?.points === score?.points))
        .map(({ id, grade }) => `${hasIds ? id : ''} ${grade.status} ${grade.points} ${grade.late}`)
        .sort();
    expect(gradesOf(renamed)).toEqual(gradesOf(plain));
    expect(asked.filter(({ grade }) => grade.status !== 'pending' || given.platform !== 'folders')).toEqual([]);
  });
  await fc.assert(property, { numRuns: 60 });
});
