import { parse } from 'csv-parse/sync';
import { describe, expect, test } from 'vitest';
import { cannotRun, halfWay, nodeErrors, unusable } from '#dev/sample-endings';
import { reportWithHarm, withCap } from '#dev/sample-harm';
import { sampleReport, withDeductions } from '#dev/sample-reports';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { GradeReport } from '../../../grading/judge/report.ts';
import {
  classroom50Result,
  githubSummary,
  gradescopeResults,
  prairieLearnResults,
} from '../../../student/hand-in/platforms.ts';
import { renderJunit } from '../../../views/reports/junit.ts';
import { plainPage, styleOf } from '../../../views/reports/style.ts';
import { gradeOf } from '../gradebook/grade.ts';
import { canvasKeys, canvasSheet } from '../roster/canvas.ts';
import { moodleKeys, moodleSheet } from '../roster/moodle.ts';
import { feedbackOf } from './feedback.ts';
import { resultOf, type Tested, testedOf } from './result.ts';
import { diffLines, gradesCsv, overviewLines, pointsOf, reviewLines, tableLines } from './tables.ts';

const perfect = sampleReport({});
const half = sampleReport(halfWay);
const open = sampleReport({
  'late-request': { verdict: 'not-established', why: 'endless', because: 'A run did not end.' },
});
const lab = { id: perfect.lab.id, parts: perfect.parts } as unknown as Manifest; // tables read only the ids and `bonus`
const style = styleOf(plainPage);

const of = (name: string, id: string, found: Tested, isLate = false, choices: string[] = []) =>
  resultOf(
    {
      name,
      id,
      folder: id,
      team: id,
      isLate,
      aliases: [],
      isEnrolled: true,
      lookalikes: [],
      returned: undefined,
      found: { kind: 'found', remarks: [], isSkeleton: false, handIn: { files: [], problems: [] }, choices },
    },
    found,
    (work) => gradeOf(work, { name: '01' }, []),
  );

const results = [
  of('=HYPERLINK("x")', '1', perfect),
  of('Lovelace, Ada', '2', half, true),
  of('王小明', '3', open, false, ['b/x.ts was graded, not a/x.ts, which differs.']),
  of('Sam', '4', { kind: 'refused', why: 'The upload is empty.' }),
  of('Sam', '5', sampleReport(cannotRun, { problems: Object.values(unusable) })),
  of('Troubles', '6', sampleReport(nodeErrors)),
  of('Unlucky', '7', { kind: 'failed', why: 'The tests have a bug: /home/teacher/x' }),
];

test('what the teacher reads and imports', async () => {
  const changed = [
    of('Lovelace, Ada', '2', perfect),
    of('王小明', '3', half),
    of('Sam', '4', half),
    ...results.slice(4),
    of('New', '8', half),
  ];
  const texts = [
    [...tableLines(lab, results, style), ...overviewLines(results, style)].join('\n'),
    reviewLines(results, style).join('\n'),
    diffLines(lab, pointsOf(results), pointsOf(changed), style).join('\n'),
    gradesCsv(lab, results).slice(1),
    renderJunit(lab.id, [
      { name: 'ada', parts: half.parts },
      { name: '<sam & "co">\u001b\uffff', parts: 'The upload is empty.' },
    ]),
  ];
  await expect(texts.join('\n────\n').replaceAll('\r\n', '\n')).toMatchFileSnapshot('golden/class.txt');
});

test('a part that is not started needs no review, unless it lacks points without any mistake', () => {
  const concernsOf = (report: GradeReport, unstarted: string[]) =>
    of('Ada', '1', testedOf({ ...report, unstarted }, undefined)).concerns.map(({ kind }) => kind);
  expect(concernsOf(half, ['D'])).toEqual(['hidden']);
  expect(concernsOf(half, ['B', 'D'])).toEqual([]);
  expect(concernsOf(open, ['B', 'D'])).toEqual(['open']);
});

test.each(['=1+1', '+1', '-1', '@SUM(A1)', '＝1', '=a,"b"', 'a\\"b'])(
  'the name %s is one cell, not a formula',
  (name) => {
    const one = [of(name, name, perfect)];
    const mark = { grade: 1, bonus: 0, comment: name };
    const canvas = canvasSheet({ name: '01', lab, weight: 1 }).csvOf([{ ...mark, keys: canvasKeys(name, '1') }]);
    for (const csv of [gradesCsv(lab, one), canvas, moodleSheet().csvOf([{ ...mark, keys: moodleKeys(name, '1') }])]) {
      const cells = parse(csv, { bom: true }).flat(); // throws if the rows differ in length
      expect(cells.filter((cell) => /^[=+\-@＝]/.test(cell))).toEqual([]);
      expect(cells.some((cell) => cell.endsWith(name.slice(-2)))).toBe(true);
    }
  },
);

test("feedback hides the grader's own error from the student, and escapes names in HTML", async () => {
  const failed = [...(await feedbackOf(lab, results[6] as (typeof results)[0], undefined)).values()].join();
  expect([failed.includes('/home'), failed.includes('not your fault')]).toEqual([false, true]);
  for (const found of [half, { kind: 'refused', why: '<script>!' } as const]) {
    const files = await feedbackOf(
      lab,
      of('<script>!', '1', found, false, ['<script>!']),
      'why' in found ? undefined : found,
    );
    expect(files.get('feedback.html')).not.toContain('<script>!');
  }
});

test("feedback has the student's source, but no file that the lab gave to the program", async () => {
  const files = new Map([
    ['own.ts', 'what the student wrote'],
    ['reference.ts', 'a part of the solution'],
  ]);
  const feedback = await feedbackOf(lab, of('Ada', '1', half), half, { files, given: ['reference.ts'] });
  const page = String(feedback.get('feedback.html'));
  expect([...files.values()].map((text) => page.includes(text))).toEqual([true, false]);
  expect([...feedback.keys()].filter((name) => name.endsWith('.html'))).toEqual(['feedback.html']);
  expect(page).toMatch(/<noscript>[^/]*is also in feedback.txt/);
  expect(page.length).toBeLessThan(250_000);
});

describe('platforms', () => {
  const ids = perfect.parts.flatMap(({ properties }) => properties.map(({ id }) => id));
  const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);
  const env = {
    CLASSROOM: 'ds',
    ASSIGNMENT: 'one',
    OWNER: 'ada',
    SUBMISSION_TAG: 'submit/2027-03-01T14-32-05Z-a1b2c3d',
    COMMIT_URL: 'c',
    RELEASE_URL: 'r',
  };

  test("Gradescope: points, the bonus as extra credit, the rules in the manifest's order, and plain text", () => {
    const { score, tests, output, ...formats } = gradescopeResults(perfect);
    expect([score, sum(tests.map((it) => it.score)), sum(tests.map((it) => it.max_score))]).toEqual([80, 80, 65]);
    expect(tests.map(({ name }) => name.split(': ')[1])).toEqual(ids);
    expect(Object.values(formats)).toEqual(['text', 'text', 'text']);
    const failing = gradescopeResults(half).tests.find(({ name }) => name.endsWith('one-holder'));
    expect(failing).toMatchObject({
      score: 0,
      max_score: 20,
      status: 'failed',
      output: expect.stringContaining('├─►●  request(time=1) ← p1'),
    });
    expect(gradescopeResults(open).output).toMatch(/Not established: \d+ of the missing points/);
  });

  test('a cap is taken off the last rules of its part, which say why', () => {
    const { score, tests, output } = gradescopeResults(withDeductions(perfect));
    const sentence = 'The safety violation in part B (total-order) caps part';
    expect([score, sum(tests.map((it) => it.score))]).toEqual([51, 51]);
    expect(output).toContain(`${sentence}s B and D at half of their points.`);
    expect(tests.find(({ name }) => name.endsWith('message-cost'))).toMatchObject({
      score: 0,
      output: expect.stringContaining(`${sentence} B`),
    });
    expect(tests.find(({ name }) => name.endsWith('small-steps'))).toMatchObject({ status: 'passed', max_score: 0 });
  });

  test('a new cap is a change of grade, even if every rule keeps its points', () => {
    const [before, now] = [perfect, withDeductions(perfect)].map((report) => pointsOf([of('Ada', 'ada', report)]));
    expect(diffLines(lab, before!, now!, styleOf(plainPage)).join('\n')).toMatch(/Lost: 1.*B deductions -/s);
  });

  test('PrairieLearn: a fraction of the points without the bonus; no attempt is used up if nothing can run', () => {
    expect([perfect, half].map((it) => prairieLearnResults(it).score)).toEqual([1, 25 / 65]);
    const nothing = { ...perfect, tests: perfect.tests.map((it) => ({ ...it, verdict: 'rejected' as const })) };
    expect(prairieLearnResults(nothing)).toMatchObject({ gradable: false });
  });

  const withoutBonus = (report: GradeReport): GradeReport => ({
    ...report,
    bonus: 0,
    parts: report.parts.map((part) =>
      part.bonus
        ? { ...part, points: 0, properties: part.properties.map((it) => ({ ...it, points: 0, verdict: 'violated' })) }
        : part,
    ),
  });
  const reports = [perfect, withoutBonus(perfect), half, open, withDeductions(perfect)];

  test('PrairieLearn: the rules add up to the score and its maximum, with or without the bonus', () => {
    for (const report of reports) {
      const { tests = [] } = prairieLearnResults(report);
      expect([sum(tests.map((it) => it.points)), sum(tests.map((it) => it.max_points))]).toEqual([report.points, 65]);
    }
    expect(prairieLearnResults(perfect).tests?.at(-1)?.message).toMatch(/^(\d+) of \1 bonus points; passed/);
  });

  test('Classroom 50: all tests pass, which makes the commit green, exactly if the points are full', () => {
    // An exception caps a part although all of its rules have passed.
    const parts = perfect.parts.map((it, index) => (index === 0 ? { ...it, points: it.points - 1 } : it));
    for (const report of [...reports, { ...perfect, parts, points: perfect.points - 1 }])
      expect(classroom50Result(report, env).tests.every((it) => it.passed)).toBe(report.points === report.of);
  });

  test('Classroom 50: whole numbers that add up and stay within their maximum', () => {
    for (const report of [perfect, half, withDeductions(perfect)]) {
      const { tests, ...head } = classroom50Result(report, env);
      expect([head.score, head['max-score']]).toEqual([
        sum(tests.map((it) => it.score)),
        sum(tests.map((it) => it['max-score'])),
      ]);
      expect(tests.filter((it) => it.score > it['max-score'])).toEqual([]);
      expect(head).toMatchObject({ score: report.points, datetime: '2027-03-01T14:32:05Z', review: 'c', owner: 'ada' });
      expect(Object.values(head)).not.toContain(undefined);
    }
  });

  test("a program with a lot of output stays within the platforms' limits", () => {
    const because = '"王\\ '.repeat(30_000);
    const [failing] = half.failures;
    const [part] = half.parts;
    const rule = part?.properties[0];
    if (!failing?.counterexample || !part || !rule) throw new Error('the sample has changed');
    const report: GradeReport = {
      ...half,
      parts: [
        { ...part, properties: Array(12).fill({ ...rule, verdict: 'violated', because, tests: [failing.test] }) },
      ],
      failures: [
        { ...failing, id: rule.id, counterexample: { ...failing.counterexample, property: rule.id, because } },
      ],
    };
    const json = JSON.stringify(prairieLearnResults(report), null, 2);
    expect([Buffer.byteLength(json) < 2 ** 20, json.includes('\ufffd')]).toEqual([true, false]);
    expect(githubSummary(report).length).toBeLessThan(125_000);
  });
});

test('feedback has no runs of a bonus part that has not been started', async () => {
  const report = reportWithHarm();
  const failures = report.failures.map((it) => ({ ...it, part: 'D' }));
  const hasRuns = async (unstarted: string[]) =>
    (await feedbackOf(lab, of('Ada', '1', half), { ...report, failures, unstarted })).has('runs/harm.lockstep');
  expect([await hasRuns([]), await hasRuns(['D'])]).toEqual([true, false]);
});

test('feedback on a split lab says which parts count', async () => {
  const textFor = async (parts?: string[]) =>
    (await feedbackOf(lab, of('Ada', '1', testedOf(half, parts)), half)).get('feedback.txt');
  expect(await textFor(['B'])).toContain(`only for part B, where you have ${half.parts[1]?.points} of`);
  expect(await textFor()).not.toContain('This grade is only for');
});

describe('harm', () => {
  test('a cap without it is up for review, if it costs points', () => {
    const concernsWith = (cap: object) =>
      of('Ada', '1', testedOf({ ...withCap(reportWithHarm(), cap), harmSearchRuns: 900 }, undefined)).concerns.filter(
        ({ kind }) => kind === 'unproven',
      );
    expect(concernsWith({ harm: null, atStake: 7 }).map(({ text }) => text)).toEqual([
      expect.stringMatching(/^part B, grant-order: the cap costs 7 points in part B\. p1 grants .* made 900 runs\.$/),
    ]);
    expect([{ harm: null }, { harm: 'one-holder' }, {}].flatMap(concernsWith)).toEqual([]);
  });

  test('feedback has the run that shows it', async () => {
    const files = await feedbackOf(lab, of('Ada', '1', half), reportWithHarm());
    expect(files.get('feedback.txt')).toContain('npx lockstep replay runs/harm.lockstep');
    expect(files.get('runs/harm.lockstep')).toEqual(Buffer.from('BBBB', 'base64'));
  });

  test('an autograder draws it once, under the first step', () => {
    const report = reportWithHarm();
    const second = { ...report.failures[0]!, id: 'total-order' };
    const { tests } = gradescopeResults({ ...report, failures: [...report.failures, second] });
    const outputOf = (rule: string) => tests.find(({ name }) => name.endsWith(rule))?.output;
    expect(outputOf('grant-order')).toMatch(/Consequence.*violates grant-order\n/s);
    expect(outputOf('grant-order')).not.toContain('lockstep replay');
    expect(outputOf('total-order')).toMatch(/the run that is shown for grant-order\.\n$/);
    expect(outputOf('one-holder')).toMatch(/shown as the consequence of grant-order\.$/);
  });
});
