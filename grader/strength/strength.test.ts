import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import type { Test } from '../course/suite.ts';
import type { Variant } from '../course/variants.ts';
import type { GradeRequest } from '../judge/api.ts';
import { openJudge } from '../judge/workers/open-judge.ts';
import { entry, LAB, LINE, numbersJudge, strengthCourse, variantEntries } from './fixture.ts';
import {
  decodeResults,
  encodeResults,
  figuresOf,
  gradeAll,
  loadPrograms,
  type Programs,
  type Results,
  renderPage,
  staleness,
  strengthFile,
  summaryFile,
  withTable,
} from './index.ts';
import { resultOf } from './results.ts';
import { withStaleMark } from './staleness.ts';
import { trialFile } from './trial.ts';
import { collateralFaults, judgedVariant, surenessFaults } from './variant-figures.ts';

const TRIAL =
  'First blind trial: 9 of 10 wrong programs caught, 2 of 3 correct programs accepted\n\n- One asked about 7.5.\n';
const never = new AbortController().signal;

/** The sound lab, loaded once: nothing changes it. */
let sound: Promise<Programs> | undefined;
const soundPrograms = () => {
  sound ??= loadPrograms(LAB, never, strengthCourse());
  return sound;
};

async function run(programs: Programs, changes: Partial<Parameters<typeof gradeAll>[0]> = {}) {
  const asked: GradeRequest[] = [];
  const results: Results = changes.results ?? new Map();
  const ending = await gradeAll({
    programs,
    seeds: 1000,
    jobs: 1,
    openJudge: async () => numbersJudge((request) => asked.push(request)),
    onResult: () => {},
    onProgress: () => {},
    signal: never,
    ...changes,
    results,
  });
  return { ending, results, asked: asked.map(({ program, seeds }) => `${program.label} ${seeds ?? 'own'}`) };
}

test('the page of a small lab', async () => {
  const programs = await soundPrograms();
  const { results } = await run(programs);
  const figures = figuresOf(programs, results, 1000);
  expect(figures.faults).toEqual([]);
  await expect(renderPage(figures)).toMatchFileSnapshot('golden/sound.md');
});

test('the page of a lab with faults', async () => {
  const root = strengthCourse({
    'solutions/03-tiny/alternatives/other/one.ts': 'export const f = (a: number): boolean => a > 0;\n',
    'solutions/03-tiny/variants.diff':
      entry('one-and-a-half breaks safe in safe-law ()', 'a > 1', 'a > 1.5') +
      entry('nine-too breaks safe in safe-law ()', '< 9', '<= 9'),
    'solutions/03-tiny/equivalents.diff': entry('nine', '< 9', '<= 9', 'Nobody asks about 9.'),
    'grader/suites/03-tiny/trial.md': TRIAL,
  });
  const programs = await loadPrograms(LAB, never, root);
  const { results } = await run(programs);
  await expect(renderPage(figuresOf(programs, results, 1000))).toMatchFileSnapshot('golden/faults.md');
});

test('the slips of variants are made in alternatives that have the same lines', async () => {
  const root = strengthCourse({
    'solutions/03-tiny/alternatives/other/one.ts': `export const other = 1;\n${LINE}\n`,
    'solutions/03-tiny/variants.diff': `${variantEntries}${entry('one-too breaks safe in safe-law ()', 'a > 1', 'a >= 1')}${entry('two-too breaks safe in safe-law ()', 'a > 1', 'a > 1.5')}`,
    'solutions/03-tiny/equivalents.diff': '=== one-too-in-other\nNobody asks about 1.\n',
  });
  const programs = await loadPrograms(LAB, never, root);
  const { slips, faults } = figuresOf(programs, (await run(programs)).results, 1000);
  expect(slips).toMatchObject({ caught: 2, explained: [{ id: 'one-too-in-other' }], survivors: ['two-too-in-other'] });
  expect(faults).toContain(
    'The slip two-too-in-other survives every test. Is it right in that design? Then say why in equivalents.diff.',
  );
});

test('a variant is caught surely, or by luck, and what else it costs needs a reason', () => {
  const storm = { id: 'storm', kind: 'storm', seeds: 500 } as unknown as Test;
  const judged = (failed: number, tried: number, alsoCosts?: string) =>
    judgedVariant(
      {
        label: 'variant x',
        verdicts: { storm: 'violated' },
        variant: { breaks: 'safe', alsoCosts } as Variant,
        runs: { storm: { tried, failed } },
        lost: { safe: 10, live: 12, quick: 4 },
      },
      [storm],
    );
  expect(judged(25, 100)).toMatchObject({ failing: 125, collateral: 16 });
  expect(surenessFaults(judged(6, 500, 'it does nothing'))).toEqual([
    'The variant x is caught by luck: 6 failing runs are expected in one grading, and 7 are needed.',
  ]);
  expect(surenessFaults(judged(7, 500))).toEqual([
    'The variant x costs 16 points in rules other than safe, and solutions/ gives no reason ("Also costs other points: …").',
  ]);
});

test('a lab is at fault if most of its variants cost more than 5 points in other rules', () => {
  const faults = (...points: number[]) => collateralFaults(points.map((collateral) => ({ collateral })));
  expect(faults(40, 0, 5)).toEqual([]);
  expect(faults(6, 0, 6)).toEqual([expect.stringContaining('a variant costs 6 points')]);
});

test.each([
  ['an open test that costs no points', { safe: 'not-established' }, {}, 'survives every test'],
  [
    'few failing runs, beside an open test',
    { storm: 'violated', safe: 'not-established' },
    { safe: 5 },
    'is caught by luck: 5 failing runs',
  ],
] as const)('a slip is not caught by %s', async (_, verdicts, lost, words) => {
  const root = strengthCourse({ 'solutions/03-tiny/alternatives/other/one.ts': `export const other = 1;\n${LINE}\n` });
  const programs = await loadPrograms(LAB, never, root);
  const { results } = await run(programs);
  const result = { kind: 'graded', verdicts, lost, runs: { storm: { tried: 500, failed: 5 } } } as const;
  for (const [key, { label }] of results) if (label === 'slip nine-too-in-other') results.set(key, { label, result });
  const tests = [...programs.tests, { id: 'storm', kind: 'storm' } as unknown as Test];
  expect(figuresOf({ ...programs, tests }, results, 1000).faults).toContainEqual(
    expect.stringContaining(`The slip nine-too-in-other ${words}`),
  );
});

test('an exploration that is too large for a right program costs nothing; a rule that it breaks does', async () => {
  const programs = await soundPrograms();
  const { results } = await run(programs);
  const faultsWith = (lost: { readonly [rule: string]: number }) => {
    const changed = new Map(results);
    for (const [key, { label, result }] of results) {
      if (result.kind !== 'graded' || label.startsWith('mutant')) continue;
      const verdicts = { ...result.verdicts, large: 'not-established' } as const;
      changed.set(key, { label, result: { ...result, verdicts, lost } });
    }
    return figuresOf(programs, changed, 1000).faults.filter((fault) => fault.includes('is right'));
  };
  expect(faultsWith({})).toEqual([]);
  expect(faultsWith({ safe: 10 })).toHaveLength(2);
});

test('mutants get few seeds at first; no program is graded twice; the number of jobs changes nothing', async () => {
  const programs = await soundPrograms();
  const judged = programs.mutants.filter(({ typeFault }) => typeFault === null).map(({ program }) => program.label);
  const first = await run(programs);
  const survivors = first.asked.filter((line) => line.startsWith('mutant') && line.endsWith(' own'));
  expect(first.asked).toEqual([
    'solution 1000',
    'alternative other 1000',
    'variant no-lower-bound own',
    'variant nine-too own',
    ...judged.map((label) => `${label} 6`),
    ...survivors,
  ]);
  expect(survivors.length).toBeGreaterThan(0);
  expect((await run(programs, { results: first.results })).asked).toEqual([]);
  const parallel = await run(programs, { jobs: 3 });
  expect(renderPage(figuresOf(programs, parallel.results, 1000))).toBe(
    renderPage(figuresOf(programs, first.results, 1000)),
  );
});

test('an interrupted run goes on where it stopped', async () => {
  const programs = await soundPrograms();
  const whole = await run(programs);
  const stop = new AbortController();
  const results: Results = new Map();
  const cut = await run(programs, { results, signal: stop.signal, onResult: () => results.size === 5 && stop.abort() });
  expect([cut.ending, cut.asked.length]).toEqual(['interrupted', 5]);
  const rest = await run(programs, { results });
  expect([...cut.asked, ...rest.asked]).toEqual(whole.asked);
  expect(results).toEqual(whole.results);
});

test('kept results count only for the same tests and the same grader', async () => {
  const header = { lab: LAB, suiteHash: 'a', graderHash: 'b' };
  const { results } = await run(await soundPrograms());
  const text = encodeResults(header, results);
  expect(decodeResults(text, header)).toEqual(results);
  expect(decodeResults(text, { ...header, suiteHash: 'c' }).size).toBe(0);
  expect(decodeResults(text, { ...header, graderHash: 'c' }).size).toBe(0);
  expect(decodeResults(text.slice(0, -40), header).size).toBe(results.size - 1); // a line that is no result
  expect(decodeResults('', header).size).toBe(0);
});

test.each([
  [
    [{ kind: 'graded', report: { problems: [{ file: 'a.ts', line: 3, text: 'No.' }] } }],
    { kind: 'rejected', because: 'a.ts:3 No.' },
  ],
  [[{ kind: 'course-bug', text: 'It threw.' }], { kind: 'course-bug', because: 'It threw.' }],
] as const)('%j', ([outcome], result) => {
  expect(resultOf(outcome as unknown as Parameters<typeof resultOf>[0])).toEqual(result);
});

test('a test that was not run, or was cut short, has no verdict', () => {
  const runs = { tried: 1, failed: 1 };
  const tests = [
    { id: 'a', verdict: 'violated', why: null, runs },
    { id: 'b', verdict: 'stopped', why: 'process-ended', runs },
    { id: 'c', verdict: 'stopped', why: 'not-run', runs },
    { id: 'd', verdict: 'not-established', why: 'cut-short', runs },
  ];
  const properties = [
    { id: 'broken', verdict: 'violated', why: null, of: 5 },
    { id: 'kept', verdict: 'passed', why: null, of: 5 },
    { id: 'unknown', verdict: 'not-established', why: 'not-run', of: 5 },
  ];
  const parts = [{ properties }];
  const outcome = { kind: 'graded', report: { problems: [], parts, tests }, engineNotes: [] } as unknown as Parameters<
    typeof resultOf
  >[0];
  expect(resultOf(outcome)).toEqual({
    kind: 'graded',
    verdicts: { a: 'violated', b: 'stopped' },
    runs: { a: runs, b: runs },
    lost: { broken: 5 },
  });
});

test('an explanation that fits no mutant, or gives no reason, or finds no text', async () => {
  const load = (text: string) =>
    loadPrograms(LAB, never, strengthCourse({ 'solutions/03-tiny/equivalents.diff': text }));
  await expect(load(entry('x', '< 9', '< 10', 'So.'))).rejects.toThrow(
    'solutions/03-tiny/equivalents.diff: "x" explains a change of one.ts that no mutant makes.',
  );
  await expect(load(entry('x', '< 9', '< 9'))).rejects.toThrow(
    'solutions/03-tiny/equivalents.diff:\n  "x" puts back what it finds in one.ts.\n  "x" does not say why',
  );
  await expect(load('=== x\nSo.\n@@ one.ts\n-8\n')).rejects.toThrow('stands nowhere in solutions/03-tiny/one.ts.');
});

/** A course with an up-to-date page. */
async function measuredCourse() {
  const root = strengthCourse();
  const programs = await soundPrograms();
  const page = renderPage(figuresOf(programs, (await run(programs)).results, 1000));
  mkdirSync(dirname(join(root, strengthFile(LAB))), { recursive: true });
  writeFileSync(join(root, strengthFile(LAB)), page);
  return { root, page };
}
const tableOf = (root: string) => withTable(readFileSync(join(root, summaryFile), 'utf8'), root);

test.each([
  ['labs/03-tiny/messages.ts', '//', 'suite'],
  ['solutions/03-tiny/two.ts', '//', 'solution'],
  ['solutions/03-tiny/alternatives/other/two.ts', '//', 'known programs'],
  ['solutions/03-tiny/variants.diff', entry('new breaks safe in safe-law ()', '< 9', '< 8'), 'known programs'],
])('a change of %s marks the page and its row as stale', async (file, more, input) => {
  const { root, page } = await measuredCourse();
  expect(await staleness(LAB, root)).toBeUndefined();
  expect(withStaleMark(page, LAB, root)).toBe(page);
  expect(tableOf(root)).toContain('| no blind trial |  | 100 % of 9 | 2 of 2 | 0 in 40 runs of 2 programs |');

  const before = readFileSync(join(root, file), 'utf8');
  writeFileSync(join(root, file), before + more);
  expect(await staleness(LAB, root)).toContain(`is stale (it does not match the current ${input})`);
  expect(tableOf(root)).toContain('| 100 % of 9 (stale) | 2 of 2 (stale) | 0 in 40 runs of 2 programs (stale) |');
  const marked = withStaleMark(page, LAB, root);
  expect(marked).toMatch(/^# .*\n\n> \*\*Stale\.\*\*/);
  expect(withStaleMark(marked, LAB, root)).toBe(marked);

  writeFileSync(join(root, file), before);
  expect(withStaleMark(marked, LAB, root)).toBe(page);
});

test('the table starts with the first blind trial, and says what was never measured', async () => {
  const root = strengthCourse({ [trialFile(LAB)]: TRIAL });
  expect(await staleness(LAB, root)).toBe(`${strengthFile(LAB)} is missing: \`npx lockstep strength 03\` writes it.`);
  expect(tableOf(root)).toMatch(/^\| 03 \| \[9 of 10\]\(.*trial.md\) \| 2 of 3 \| not measured \|/m);
  expect(tableOf(root)).toContain('| all | **9 of 10** | **2 of 3** |');
  expect(() => withTable('nothing', root)).toThrow('has no place for the table');
  expect(() => tableOf(strengthCourse({ [trialFile(LAB)]: 'Latest trial: all caught' }))).toThrow(
    'must have the form "First blind trial: N of N wrong',
  );
});

test('the real judge grades mutants', async () => {
  const all = await loadPrograms('00-warm-up', never);
  const mutants = all.mutants.filter(({ file, typeFault }) => file === 'histories.ts' && typeFault === null);
  const programs: Programs = { ...all, alternatives: [], variants: [], mutants };
  const { results } = await run(programs, { seeds: 2, jobs: 2, openJudge: async () => openJudge({ warm: true }) });
  const figures = figuresOf({ ...programs, equivalents: [] }, results, 2);
  expect(figures.passing.map(({ failed }) => failed)).toEqual([0]);
  expect(figures.mutants.killed).toBeGreaterThan(0);
});
