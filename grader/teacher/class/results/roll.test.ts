import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { halfWay, skeleton } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { plainPage, styleOf } from '../../../views/reports/style.ts';
import { gradeOf } from '../gradebook/grade.ts';
import type { Submission } from '../submissions/submission.ts';
import { vocabularyOf } from './anonymous.ts';
import { classPage } from './class-page.ts';
import { type Result, resultOf, type Tested } from './result.ts';
import { countUnmatched } from './roll.ts';
import { diffLines, overviewLines, pointsOf } from './tables.ts';

// Reading the course's words for each page would take most of the time.
vi.mock(import('./anonymous.ts'), async (original) => ({ ...(await original()), vocabularyOf: vi.fn() }));

const perfect = sampleReport({});
const half = sampleReport(halfWay);
const lab = { ...perfect.lab, parts: perfect.parts } as unknown as Manifest;
const style = { ...styleOf(plainPage), width: 1000 };

const resultsOf = (all: readonly Tested[], isEnrolled: boolean): Result[] =>
  all.map((tested, nth) => {
    const id = `${isEnrolled ? 'student' : 'stranger'} ${nth}`;
    const found = { kind: 'found', choices: [], remarks: [] };
    const submission = { id, name: id, team: id, upload: id, isEnrolled, lookalikes: [], found };
    return resultOf(submission as unknown as Submission, tested, (work) => gradeOf(work, { name: '01' }, []));
  });

test('unmatched uploads change no statistic, and are mentioned separately', async () => {
  const anyResult = fc.constantFrom<Tested>(perfect, half, sampleReport(skeleton), { kind: 'refused', why: 'Empty.' });
  const some = fc.array(anyResult, { minLength: 1, maxLength: 4 });
  const statisticsOf = async (results: readonly Result[]) => [
    overviewLines(results, style).join(),
    (await classPage(lab, results, () => undefined)).split('<main')[1] ?? '',
  ];
  await fc.assert(
    fc.asyncProperty(some, some, async (own, others) => {
      const students = resultsOf(own, true);
      const all = [...resultsOf(others, false), ...students];
      const mention = new RegExp(` Not counted: ${others.length} uploads? not matched to anyone on the roster\\.`);
      const statistics = await statisticsOf(all);
      for (const text of statistics) expect(text).toMatch(mention);
      expect(statistics.map((it) => it.replace(mention, ''))).toEqual(await statisticsOf(students));

      const diffOf = (before: Result[], now: Result[]) => diffLines(lab, pointsOf(before), pointsOf(now), style);
      expect([diffOf(students, all), diffOf(all, students)]).toEqual(Array(2).fill(diffOf(students, students)));
    }),
    { numRuns: 40 },
  );
});

test("the class's page still hides the name of an unmatched upload", async () => {
  await classPage(lab, [...resultsOf([half], true), ...resultsOf([perfect], false)], () => undefined);
  expect(vi.mocked(vocabularyOf).mock.lastCall?.[1]).toContain('stranger 0');
});

test('an upload is counted once, and not at all if one of its authors is on the roster', () => {
  const strangers = ['a', 'a', 'b'].map((upload) => ({ upload, isEnrolled: false }));
  expect(countUnmatched(strangers)).toBe(2);
  expect(countUnmatched([...strangers, { upload: 'b', isEnrolled: true }, { isEnrolled: true }])).toBe(1);
});
