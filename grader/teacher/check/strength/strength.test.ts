import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Test } from '../../../grading/course/suite.ts';
import type { GradeRequest } from '../../../grading/judge/api.ts';
import { sourceHash } from '../../../grading/loader/hash.ts';
import type { Variant } from '../../../grading/loader/variants.ts';
import { verdictsFile } from '../verdicts.ts';
import { gradeAll } from './grade-all.ts';
import { renderPage, strengthFile } from './page.ts';
import { loadPrograms, type Programs } from './programs.ts';
import { type Results, resultKey, resultOf, survives } from './results.ts';
import { markedPage, measurementOf, staleness } from './staleness.ts';
import { type Statistics, statisticsOf } from './statistics.ts';
import { entry, LAB, LINE, numbersJudge, strengthCourse, variantEntries } from './strength.fixture.ts';
import { summaryPage } from './summary.ts';
import { collateralProblems, failsReliably, judgedVariant, surenessProblems } from './variant-statistics.ts';

const measured = { day: '2027-01-31', commit: 'c0ffee00', verdictsHash: '0123456789ab' };
const pageOf = (statistics: Statistics) => renderPage(statistics, measured);

const never = new AbortController().signal;

/** The sound lab, loaded once: nothing changes it. */
let sound: Promise<Programs> | undefined;
const soundPrograms = () => {
  sound ??= loadPrograms(LAB, never, strengthCourse());
  return sound;
};

async function run(programs: Programs, changes: Partial<Parameters<typeof gradeAll>[0]> = {}) {
  const asked: GradeRequest[] = [];
  const graded = await gradeAll({
    programs,
    seeds: 1000,
    jobs: 1,
    openJudge: async () => numbersJudge((request) => asked.push(request)),
    onProgress: () => {},
    signal: never,
    ...changes,
  });
  const results: Results = graded ?? new Map();
  return { results, asked: asked.map(({ program, seeds }) => `${program.label} ${seeds ?? 'own'}`) };
}

test('the page of a small lab', async () => {
  const programs = await soundPrograms();
  const { results } = await run(programs);
  const statistics = statisticsOf(programs, results, 1000);
  expect(statistics.problems).toEqual([]);
  await expect(pageOf(statistics)).toMatchFileSnapshot('golden/sound.md');
});

test('the page of a lab with problems', async () => {
  const root = strengthCourse({
    'solutions/03-tiny/evidence/alternatives/other/one.ts': 'export const f = (a: number): boolean => a > 0;\n',
    'solutions/03-tiny/evidence/variants.diff':
      entry('one-and-a-half breaks safe in safe-law ()', 'a > 1', 'a > 1.5') +
      entry('nine-too breaks safe in safe-law ()', '< 9', '<= 9'),
    'solutions/03-tiny/evidence/equivalents.diff': entry('nine', '< 9', '<= 9', 'Nobody asks about 9.'),
  });
  const programs = await loadPrograms(LAB, never, root);
  const { results } = await run(programs);
  await expect(pageOf(statisticsOf(programs, results, 1000))).toMatchFileSnapshot('golden/problems.md');
});

test('variants are ported to alternatives that have the same lines', async () => {
  const root = strengthCourse({
    'solutions/03-tiny/evidence/alternatives/other/one.ts': `export const other = 1;\n${LINE}\n`,
    'solutions/03-tiny/evidence/variants.diff':
      `${variantEntries}${entry('one-too breaks safe in safe-law ()', 'a > 1', 'a >= 1')}` +
      `${entry('two-too breaks safe in safe-law ()', 'a > 1', 'a > 1.5')}`,
    'solutions/03-tiny/evidence/equivalents.diff': '=== one-too-in-other\nNobody asks about 1.\n',
  });
  const programs = await loadPrograms(LAB, never, root);
  const { results } = await run(programs);
  const gradings = (id: string) => [...results.values()].filter(({ label }) => label === `ported variant ${id}`).length;
  // The other tests run only if the variant's own test misses it.
  expect([gradings('nine-too-in-other'), gradings('two-too-in-other')]).toEqual([1, 2]);
  const { portedVariants, problems } = statisticsOf(programs, results, 1000);
  expect(portedVariants).toMatchObject({
    caught: 2,
    explained: [{ id: 'one-too-in-other' }],
    survivors: ['two-too-in-other'],
  });
  expect(problems).toContain(
    'The ported variant two-too-in-other survives every test. ' +
      'If it is correct in that design, say why in equivalents.diff.',
  );
});

test('a variant is caught reliably or by luck, and points lost in other rules need a reason', () => {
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
  expect(surenessProblems(judged(6, 500, 'it does nothing'))).toEqual([
    'The variant x is caught by luck: 6 failing runs are expected when it is graded, but 7 are needed.',
  ]);
  expect(surenessProblems(judged(7, 500))).toEqual([
    'The variant x loses 16 points on rules other than safe, and solutions/ gives no reason ("Also costs ' +
      'other points: …").',
  ]);
});

test('one storm settles a ported variant only if it fails often enough', () => {
  const runs = { storm: { tried: 6, failed: 4 } };
  const result = { kind: 'graded', verdicts: { storm: 'violated' }, lost: { safe: 5 }, runs } as const;
  const withSeeds = (seeds: number) =>
    failsReliably(result, [{ id: 'storm', kind: 'storm', seeds } as unknown as Test]);
  expect([withSeeds(10), withSeeds(11)]).toEqual([false, true]);
});

test('it is a problem if most variants lose more than 5 points in other rules', () => {
  const problems = (...points: number[]) => collateralProblems(points.map((collateral) => ({ collateral })));
  expect(problems(40, 0, 5)).toEqual([]);
  expect(problems(6, 0, 6)).toEqual([expect.stringContaining('median variant loses 6 points')]);
});

test.each([
  ['an open test that costs no points', { safe: 'not-established' }, {}, 'survives every test'],
  [
    'few failing runs, beside an open test',
    { storm: 'violated', safe: 'not-established' },
    { safe: 5 },
    'is caught by luck: 5 failing runs',
  ],
] as const)('a ported variant is not caught by %s', async (_, verdicts, lost, words) => {
  const root = strengthCourse({
    'solutions/03-tiny/evidence/alternatives/other/one.ts': `export const other = 1;\n${LINE}\n`,
  });
  const programs = await loadPrograms(LAB, never, root);
  const { results } = await run(programs);
  const result = { kind: 'graded', verdicts, lost, runs: { storm: { tried: 500, failed: 5 } } } as const;
  const { program, variant } = programs.portedVariants.find(({ id }) => id === 'nine-too-in-other')!;
  for (const only of [variant.caughtBy, undefined])
    results.set(resultKey(sourceHash(program), undefined, only), { label: program.label, result });
  const tests = [...programs.tests, { id: 'storm', kind: 'storm' } as unknown as Test];
  expect(statisticsOf({ ...programs, tests }, results, 1000).problems).toContainEqual(
    expect.stringContaining(`The ported variant nine-too-in-other ${words}`),
  );
});

test('a correct program is not reported for a model check that is too large, only for a violation', async () => {
  const programs = await soundPrograms();
  const { results } = await run(programs);
  const problemsWith = (lost: { readonly [rule: string]: number }) => {
    const changed = new Map(results);
    for (const [key, { label, result }] of results) {
      if (result.kind !== 'graded' || label.startsWith('mutant')) continue;
      const verdicts = { ...result.verdicts, large: 'not-established' } as const;
      changed.set(key, { label, result: { ...result, verdicts, lost } });
    }
    return statisticsOf(programs, changed, 1000).problems.filter((problem) => problem.includes('is correct'));
  };
  expect(problemsWith({})).toEqual([]);
  expect(problemsWith({ safe: 10 })).toHaveLength(2);
});

test('mutants get few seeds at first; no program is graded twice; the number of jobs changes nothing', async () => {
  const programs = await soundPrograms();
  const judged = programs.mutants.filter(({ typeError }) => typeError === null).map(({ program }) => program.label);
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
  const parallel = await run(programs, { jobs: 3 });
  expect(pageOf(statisticsOf(programs, parallel.results, 1000))).toBe(
    pageOf(statisticsOf(programs, first.results, 1000)),
  );
});

test('a surviving mutant is graded again without the quick limits, even if it gets no more seeds', async () => {
  const programs = await soundPrograms();
  const storm = { id: 'storm', kind: 'storm', protocol: { roles: {} } } as unknown as Test;
  const { asked } = await run({ ...programs, tests: [...programs.tests, storm] }, { seeds: 3 });
  const survivor = programs.mutants.find(({ explanation }) => explanation !== null);
  expect(asked.filter((line) => line === `${survivor?.program.label} 3`)).toHaveLength(2);
});

test('an interrupted run has no results', async () => {
  const stop = new AbortController();
  const cut = await run(await soundPrograms(), {
    signal: stop.signal,
    onProgress: ({ done }) => done === 5 && stop.abort(),
  });
  expect([cut.results.size, cut.asked.length]).toEqual([0, 5]);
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
    { id: 'broken', verdict: 'violated', why: null, points: 0, of: 5 },
    { id: 'kept', verdict: 'passed', why: null, points: 5, of: 5 },
    { id: 'unknown', verdict: 'not-established', why: 'not-run', points: 0, of: 5 },
  ];
  const parts = [{ properties, charges: [], cap: null }];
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

test.each([
  { cause: 'exception', rule: null },
  { cause: 'gives-up', rule: 'kept' },
])('a program that loses points only to a cap does not survive: $cause', (cap) => {
  const properties = [{ id: 'kept', verdict: 'passed', why: null, points: 5, of: 5 }];
  const outcome = { kind: 'graded', report: { problems: [], parts: [{ properties, charges: [], cap }], tests: [] } };
  expect(survives(resultOf(outcome as unknown as Parameters<typeof resultOf>[0]))).toBe(false);
});

test('an explanation that matches no mutant, gives no reason, or matches no source text', async () => {
  const load = (text: string) =>
    loadPrograms(LAB, never, strengthCourse({ 'solutions/03-tiny/evidence/equivalents.diff': text }));
  await expect(load(entry('x', '< 9', '< 10', 'So.'))).rejects.toThrow(
    'solutions/03-tiny/evidence/equivalents.diff: "x" explains a change to one.ts that no mutant makes.',
  );
  await expect(load(entry('x', '< 9', '< 9'))).rejects.toThrow(
    'solutions/03-tiny/evidence/equivalents.diff:\n  "x" has an edit that changes nothing in one.ts.\n' +
      '  "x" must give a reason',
  );
  await expect(load('=== x\nSo.\n@@ one.ts\n-8\n')).rejects.toThrow('does not occur in solutions/03-tiny/one.ts.');
});

const tableOf = (root: string) => summaryPage(root).get('solutions/README.md');

test('a page and its row are stale if and only if a verdict has changed', async () => {
  const verdicts = '# About this file\nsolution   10 runs\nvariant a   1 of 10 runs\n';
  const root = strengthCourse({ [verdictsFile(LAB)]: verdicts });
  const write = (path: string, text = '') => writeFileSync(join(root, path), text);
  const marked = () => markedPage(LAB, root).get(strengthFile(LAB));
  const programs = await soundPrograms();
  const { verdictsHash } = measurementOf(LAB, root);
  const page = renderPage(statisticsOf(programs, (await run(programs)).results, 1000), { ...measured, verdictsHash });
  write(strengthFile(LAB), page);
  write('labs/03-tiny/messages.ts', '// An edit that changes no verdict.');
  expect(staleness(LAB, verdicts.replace('About', 'More about'), root)).toBeUndefined();
  expect(marked()).toBe(page);
  expect(tableOf(root)).toContain(
    '| 100 % of 9 | 2 of 2 | 0 in 40 runs of 2 programs | 2027-01-31 at commit c0ffee00 |',
  );

  const changed = verdicts.replace('1 of 10', '2 of 10');
  expect(staleness(LAB, changed, root)).toContain('is stale');
  write(verdictsFile(LAB), changed);
  expect(tableOf(root)).toContain('| 2027-01-31 at commit c0ffee00 (stale) |');
  const stale = marked();
  expect(stale).toMatch(/^# .*\n\n> \*\*Stale\.\*\*/);
  write(strengthFile(LAB), stale);
  expect(marked()).toBe(stale);

  write(verdictsFile(LAB), verdicts);
  expect(marked()).toBe(page);
});

test('a lab that was never measured has no row, and the table needs both of its markers', () => {
  const root = strengthCourse();
  expect(staleness(LAB, '', root)).toBe(
    `${strengthFile(LAB)} is missing. Run \`npx lockstep strength 03\` to write it.`,
  );
  expect(tableOf(root)).toMatch(/\| --- \|\n<!-- end of strength/);
  expect(tableOf(strengthCourse({ 'solutions/README.md': 'No table.' }))).toBeUndefined();
  const unended = strengthCourse({ 'solutions/README.md': '<!-- strength: npx lockstep strength -->' });
  expect(() => tableOf(unended)).toThrow('is missing the line that ends the table');
});

test('the page lists the variants that only scenarios catch, and the cells that each program reaches', async () => {
  const programs = await soundPrograms();
  const tests = programs.tests.map((it) => (it.id === 'safe-law' ? { ...it, kind: 'scenario' } : it)) as Test[];
  const statistics = statisticsOf({ ...programs, tests }, (await run(programs)).results, 1000);
  const cells = ['often', 'rarely', 'never'].map((name) => ({ name, because: undefined }));
  const reached = new Map([
    ['often', { runs: 7, first: '' }],
    ['rarely', { runs: 6, first: '' }],
  ]);
  const page = renderPage(statistics, measured, {
    cells,
    programs: [{ label: 'solution', reached }],
    problems: ['Fix.'],
  });
  expect(page).toContain('## Variants that only scenarios catch: 1\n\nno-lower-bound.');
  expect(page).toContain('| solution | 1 | 1 | 1 |\n\nTo fix:\n\n- Fix.');
});
