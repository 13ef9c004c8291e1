/** What is optional is never treated as required: neither a bonus part, nor a part that is not assigned. */
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { halfWay, noBonus, skeleton, unusable } from '#dev/sample-endings';
import { type Ending, sampleReport } from '#dev/sample-reports';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { GradeReport } from '../../../grading/judge/report.ts';
import { missingFile } from '../../../grading/loader/program.ts';
import { renderJunit } from '../../../views/reports/junit.ts';
import { plainPage, styleOf } from '../../../views/reports/style.ts';
import { gradeOf } from '../gradebook/grade.ts';
import type { Submission } from '../submissions/submission.ts';
import { classPage } from './class-page.ts';
import { resultOf, testedOf } from './result.ts';
import { diffLines, gradesCsv, overviewLines, pointsOf, reviewLines, tableLines } from './tables.ts';

// Reading the course's words for each page would take most of the time.
vi.mock(import('./anonymous.ts'), async (original) => ({ ...(await original()), vocabularyOf: vi.fn() }));

type Endings = Readonly<Record<string, Ending>>;

const style = styleOf(plainPage);
const { tests, parts } = sampleReport({});
const testsOf = (part: string) => tests.filter((it) => it.part === part).map(({ id }) => id);

/** Everything that the teacher is told about a class. */
async function toldAbout(reports: readonly GradeReport[], assigned?: readonly string[]) {
  const counted = parts.filter(({ id }) => assigned?.includes(id) ?? true);
  const lab = { id: '01-lamport-clock', title: 'Clocks', parts: counted } as unknown as Manifest;
  const results = reports.map((report, nth) => {
    const found = { kind: 'found', choices: [], remarks: [] };
    const submission = { id: `s${nth}`, name: `s${nth}`, team: `s${nth}`, isEnrolled: true, lookalikes: [], found };
    const tested = testedOf(report, assigned);
    return resultOf(submission as unknown as Submission, tested, (work) => gradeOf(work, { name: '01' }, []));
  });
  const suites = results.map(({ id, score }) => ({ name: id, parts: [], ...score }));
  const page = await classPage(lab, results, () => undefined);
  return {
    terminal: [...tableLines(lab, results, style), ...overviewLines(results, style)],
    review: reviewLines(results, style),
    grades: gradesCsv(lab, results),
    diff: diffLines(lab, [], pointsOf(results), style),
    junit: renderJunit(lab.id, suites),
    page: page.slice(page.indexOf('<main')).replace(/(<[^>]*>|&nbsp;|\s)+/g, ' '),
  };
}

const idleVerdicts = ['todo', 'violated', 'not-established'] as const;
const endingsOf = (ids: readonly string[], verdicts: readonly Ending['verdict'][]): fc.Arbitrary<Endings> =>
  fc.record(Object.fromEntries(ids.map((id) => [id, fc.record({ verdict: fc.constantFrom(...verdicts) })])));
const anyEndings = (part: string) =>
  endingsOf(testsOf(part), ['passed', 'passed', 'threw', 'rejected', ...idleVerdicts]);
const anyClass = <T>(student: fc.Arbitrary<T>) => fc.array(student, { minLength: 1, maxLength: 4 });

const withoutBonusFile = (endings: Endings) =>
  sampleReport({ ...endings, ...noBonus }, { problems: [missingFile(unusable.physical.file)] });

test('it makes no difference how an unattempted bonus part fails, or whether its file is there', async () => {
  const student = fc.tuple(anyEndings('A'), anyEndings('B'), endingsOf(testsOf('D'), idleVerdicts));
  await fc.assert(
    fc.asyncProperty(anyClass(student), async (students) => {
      const told = await toldAbout(students.map(([a, b, d]) => sampleReport({ ...a, ...b, ...d })));
      expect(await toldAbout(students.map(([a, b]) => withoutBonusFile({ ...a, ...b })))).toEqual(told);
      expect(told.page).toContain(`Not attempted by ${students.length}.`);
    }),
    { numRuns: 40 },
  );
});

test('the results of the parts that are not assigned make no difference', async () => {
  const student = fc.tuple(anyEndings('A'), anyEndings('B'), anyEndings('D'));
  await fc.assert(
    fc.asyncProperty(anyClass(student), async (students) => {
      const toldWith = (reports: GradeReport[]) => toldAbout(reports, ['B']);
      expect(await toldWith(students.map(([a, b, d]) => sampleReport({ ...a, ...b, ...d })))).toEqual(
        await toldWith(students.map(([, b]) => sampleReport(b))),
      );
    }),
    { numRuns: 40 },
  );
});

test('an attempt at the bonus changes nothing that is said about the required parts', async () => {
  const aboutRequired = async (reports: GradeReport[]) => {
    const { terminal, grades, page } = await toldAbout(reports);
    return {
      overview: terminal.slice(1 + reports.length),
      notEstablished: grades.split('\n').map((row) => row.split(',')[7]),
      page: page
        .replace(/\d+ students? also earned bonus points\. /, '')
        .replace(/Part D .*?(?=Mistake 1|const link)/, ''),
    };
  };
  const student = fc.tuple(anyEndings('B'), anyEndings('D'));
  await fc.assert(
    fc.asyncProperty(anyClass(student), async (students) => {
      expect(await aboutRequired(students.map(([b, d]) => sampleReport({ ...b, ...d }, { unstarted: [] })))).toEqual(
        await aboutRequired(students.map(([b]) => withoutBonusFile(b))),
      );
    }),
    { numRuns: 40 },
  );
});

test("a bonus part that seven of eight have left alone is not the class's worst failure", async () => {
  const untouched = sampleReport({ 'ring-of-clocks': { verdict: 'violated' } });
  const { page, junit, review } = await toldAbout([sampleReport({}), ...Array(7).fill(untouched)]);
  expect(page).toMatch(/Not attempted by 7\. The rates below are among those who tried\. synchrony-bound .* 0 % 0 0/);
  expect(junit.match(/<skipped message="not attempted">/g)).toHaveLength(7);
  expect(junit).not.toContain('<failure');
  expect(review).toEqual([]);
});

test('the failure rate of a bonus part is among those who tried, and that of a required part among all', async () => {
  const failed = { ...sampleReport({ 'ring-of-clocks': { verdict: 'violated' } }), unstarted: [] };
  const { page } = await toldAbout([sampleReport({}), failed, sampleReport(halfWay), sampleReport(skeleton)]);
  expect(page).toMatch(/one-holder [^%]* 50 % 1 1 .*Not attempted by 2\. .* synchrony-bound [^%]* 50 % 1 0/);
});
