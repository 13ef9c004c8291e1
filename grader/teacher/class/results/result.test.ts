import { expect, test } from 'vitest';
import { transcriptOf } from '#dev/transcript';
import { GAVE_UP } from '../../../grading/compiler/source-file.ts';
import type { GradeReport } from '../../../grading/judge/report.ts';
import type { Adjustment } from '../gradebook/adjustments.ts';
import { gradeCell, gradeOf } from '../gradebook/grade.ts';
import { afterDue, excuse, override, terms } from '../gradebook/work.fixture.ts';
import type { Submission } from '../submissions/submission.ts';
import { concerns, type Result, resultOf, type Tested, testedOf, withGroupsChecked } from './result.ts';

const reportOf = (changes: object = {}) =>
  ({
    points: 80,
    of: 100,
    bonus: 0,
    bonusOf: 20,
    parts: [],
    problems: [],
    unstarted: [],
    tests: [],
    asked: { part: null, test: null },
    ...changes,
  }) as unknown as GradeReport;
const found = { kind: 'found', choices: [], remarks: [] };

function resultFor(changes: object, tested: Tested = reportOf(), own: Adjustment[] = [], ofVersions?: Tested[]) {
  const submission = { id: 'ada', name: 'Ada', team: 'one', isEnrolled: true, lookalikes: [], found, ...changes };
  return resultOf(submission as unknown as Submission, tested, (work) => gradeOf(work, terms, own), ofVersions);
}

test('only the parts that count add to the points and to the bonus', () => {
  const parts = [
    { id: 'A', bonus: false, points: 30, of: 40 },
    { id: 'B', bonus: false, points: 50, of: 60 },
    { id: 'C', bonus: true, points: 1, of: 5 },
    { id: 'D', bonus: true, points: 7, of: 15 },
  ];
  const report = reportOf({ parts: parts.map((part) => ({ ...part, properties: [] })), bonus: 8 });
  expect(report).toMatchObject(testedOf(report, undefined));
  expect(resultFor({}, testedOf(report, ['B', 'D']))).toMatchObject({
    score: { points: 50, of: 60, bonus: 7, bonusOf: 15, parts: [{ id: 'B' }, { id: 'D' }] },
    grade: { points: 83.33, bonus: 7 },
  });
});

test('several versions get a grade only if all have the same points and bonus', () => {
  const versions = [{ path: 'new' }, { path: 'old' }];
  const pointsWith = (...other: Tested[]) =>
    resultFor({ versions }, reportOf(), [], [reportOf(), ...other]).work.versions?.map(({ points }) => points);
  expect(pointsWith(reportOf())).toBeUndefined();
  expect(pointsWith(reportOf({ bonus: 5 }))).toEqual(['80', '80 + 5']);
  expect(pointsWith({ kind: 'slow', why: '' })).toEqual(['80', '?']);
  expect(pointsWith()).toEqual(['80', '?']);
});

test('the teacher is told what to review, most urgent first', async () => {
  const ruleOf = (verdict: string, of = 2) => ({
    id: 'rule',
    verdict,
    of,
    points: verdict === 'passed' ? of : 0,
    because: 'Why.',
  });
  const withRules = (properties: object[], changes: object = {}, cap: object | null = null) =>
    resultFor({}, reportOf({ parts: [{ id: 'A', properties, cap }], ...changes }));
  const open = ruleOf('not-established', 1);
  const wrong = ruleOf('violated');
  const missing = { kind: 'missing', why: 'No upload.' } as const;
  const refused = { kind: 'refused', why: 'It is \x1b[2Jempty.' } as const;
  const problems = [
    { file: 'a.ts', line: 3, text: 'first' },
    { file: 'a.ts', text: 'second' },
    { file: 'b.ts', text: GAVE_UP },
  ];
  const cases: [expected: string, Result][] = [
    ['80', resultFor({ group: 'G', entry: { grade: '80' } })],
    ['missing missing', resultFor({ found: missing }, missing)],
    ['pending absent', resultFor({ found: missing, submitted: afterDue(0) }, missing)],
    ['pending refused', resultFor({ found: refused }, refused)],
    ['excused', resultFor({ found: refused }, refused, [excuse])],
    ['excused replaced', resultFor({ entry: { grade: '7' } }, reportOf(), [excuse])],
    ['pending unconfirmed', resultFor({ isEnrolled: false, unconfirmed: 'It may belong to Bob.' })],
    [
      '80 stranger lookalike group',
      resultFor({ isEnrolled: false, lookalikes: ['a', 'b'], isDefaultGroup: true, group: 'G' }),
    ],
    ['80 choice ignored', resultFor({ found: { ...found, choices: ['A choice.'], remarks: ['A remark.'] } })],
    ['0 stopped rejected', resultFor({}, reportOf({ problems, points: 0 }))],
    ['80 open', withRules([ruleOf('passed'), open])],
    ['80 hidden', withRules([open], {}, { cause: 'exception' })],
    ['80 stopped', withRules([wrong, open, ruleOf('stopped')], { unstarted: ['A'] })],
    ['0 zero hidden', withRules([ruleOf('rejected'), open, wrong], { points: 0 })],
    ['5', withRules([wrong], { points: 5, bonus: 5 })],
  ];
  for (const [expected, result] of cases)
    expect([gradeCell(result.grade), ...result.concerns.map(({ kind }) => kind)].join(' ')).toBe(expected);
  expect(resultFor({}, missing).ungraded).toBe(missing.why);
  const sentences = cases.map(([title, result]) => [title, result.concerns.map(({ text }) => text)] as const);
  await expect(transcriptOf(sentences)).toMatchFileSnapshot('golden/concerns.txt');
});

test('every concern has a label, and a heading of its own', () => {
  const all = Object.values(concerns);
  expect(all.filter(([label, heading]) => !label || !heading)).toEqual([]);
  expect(new Set(all.map(([, heading]) => heading)).size).toBe(all.length);
});

test("a late student is pointed out if the group's work is on time for another member", () => {
  const late = { group: 'G', submitted: afterDue(1) };
  const bob = resultFor({ group: 'G', name: 'Bob' });
  const added = (...results: Result[]) => withGroupsChecked(results).flatMap((it) => it.concerns);
  expect(added(resultFor(late), bob)).toEqual([{ kind: 'group', text: expect.stringContaining('on time for Bob') }]);
  expect(added(resultFor(late), { ...bob, team: 'two' }, resultFor({}, reportOf(), [excuse]))).toEqual([]);
  expect(added(resultFor(late, reportOf(), [override(90)]), resultFor({ ...late, group: undefined }), bob)).toEqual([]);
});

const textsOf = (result: Result) => result.concerns.map(({ kind, text }) => `${kind}: ${text}`);

test('a bonus part is up for review only if the student has attempted it, and never explains a zero', () => {
  const properties = [
    { id: 'fast', verdict: 'stopped', points: 0, of: 5, because: 'Too long.' },
    { id: 'safe', verdict: 'violated', points: 0, of: 5, because: 'Two leaders.' },
  ];
  const withBonus = (unstarted: string[]) => {
    const report = reportOf({ points: 0, parts: [{ id: 'C', bonus: true, properties }], unstarted });
    return resultFor({}, testedOf(report, undefined));
  };
  expect(withBonus(['C'])).toMatchObject({ score: { unattempted: ['C'] }, concerns: [] });
  expect(withBonus([]).score?.unattempted).toBeUndefined();
  expect(textsOf(withBonus([]))).toEqual(['stopped: part C, fast, 5 bonus points: Too long.']);
});

test('a cap that shows no harm is reported once for each violation, with what it costs in each part', () => {
  const ruleOf = (id: string) => ({ id, verdict: 'violated', points: 0, of: 5, because: `It breaks ${id}.` });
  const partOf = (id: string, cap: object, changes: object = {}) => ({
    id,
    properties: [],
    charges: [],
    cap: { cause: 'safety', ...cap },
    ...changes,
  });
  const parts = [
    partOf('A', { part: 'A', rule: 'order', harm: 'order' }, { properties: [ruleOf('order')] }),
    partOf('B', { part: 'B', rule: 'vote', atStake: 12 }, { properties: [ruleOf('term'), ruleOf('vote')] }),
    partOf('C', { part: 'B', rule: 'vote', atStake: 1 }),
    partOf('D', { part: 'D', rule: 'log', atStake: 3, hasOurPeers: true }, { charges: [ruleOf('log')] }),
  ];
  const after = (changes: object, counted?: string[]) =>
    textsOf(resultFor({}, testedOf(reportOf({ parts, ...changes }), counted)));
  expect(after({ harmSearchRuns: 40 })).toEqual([
    'unproven: part B, vote: the cap costs 12 points in part B and 1 point in part C. It breaks vote. ' +
      'The search for harm made 40 runs.',
    'unproven: part D, log: the cap costs 3 points in part D. It breaks log. ' +
      'We saw this guarantee fail only next to nodes that the test provides. The search for harm made 40 runs.',
  ]);
  expect(after({}, ['C']), 'the cause is in a part that does not count').toEqual([
    expect.stringMatching(/^unproven: part B, vote: the cap costs 1 point in part C\..* no search for harm beyond/),
  ]);
});

test('for an upload that is not on the roster, the teacher is told whose names are closest', () => {
  const closestStudents = [
    { name: 'Ada King', id: 'ak1' },
    { name: 'adam', id: 'adam' },
  ];
  expect(textsOf(resultFor({ isEnrolled: false, closestStudents }))).toEqual([
    expect.stringMatching(/^stranger: On the roster, the name is closest to Ada King \(ak1\) and adam\. Download/),
  ]);
});
