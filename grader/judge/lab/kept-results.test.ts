import { afterAll, expect, test } from 'vitest';
import { readProgram } from '../../course/catalogue.ts';
import type { Program } from '../../course/program.ts';
import type { GradeRequest, KeptResults } from '../api.ts';
import type { GradeReport } from '../report.ts';
import { stopped } from '../verdict.ts';
import { openJudge } from '../workers/open-judge.ts';
import { keep } from './kept-results.ts';

const lab = '01-lamport-clock';
const judge = openJudge({ warm: true });
afterAll(() => judge.close());

const solution = readProgram(lab, { kind: 'solution' });
const commented = (text: string) => `// changed\n${text}`;
const edited = ({ files }: Program, file: string, edit = commented): Program => ({
  label: 'edited',
  files: new Map([...files, [file, edit(files.get(file) ?? '')]]),
});

async function grade(program: Program, more: Partial<GradeRequest> = {}): Promise<GradeReport> {
  const outcome = await judge.grade({ lab, program, quick: true, seeds: 2, states: 300, ...more });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  return outcome.report;
}

/** The results of a grading, with a mark that shows in every report that is made from them. */
async function marked(program: Program, more: Partial<GradeRequest> = {}): Promise<KeptResults> {
  const kept: KeptResults = new Map();
  await grade(program, { ...more, kept });
  return new Map([...kept].map(([key, it]) => [key, { ...it, result: { ...it.result, title: 'kept' } }]));
}
const partsRun = ({ tests }: GradeReport): string =>
  [...new Set(tests.filter(({ title }) => title !== 'kept').map(({ part }) => part))].sort().join('');

test('only the tests that use a changed file run again', async () => {
  const kept = await marked(solution);
  expect(partsRun(await grade(solution, { kept }))).toBe('');
  expect(partsRun(await grade(edited(solution, 'physical-clock.ts'), { kept }))).toBe('D');
});

test('a file that is imported counts, however the import is written', async () => {
  const helping = edited(solution, 'vector-clock.ts', (text) => `${text}\nexport const one = 1;\n`);
  const program = edited(helping, 'physical-clock.ts', (text) => `export { one } from './vector-clock';\n${text}`);
  expect(partsRun(await grade(edited(program, 'vector-clock.ts'), { kept: await marked(program) }))).toBe('CD');
});

test.each<Partial<GradeRequest>>([
  { seeds: 3 },
  { firstSeed: 9 },
  { seed: 1 },
  { states: 301 },
  { quick: false },
  { verdictsOnly: true },
])('with %j nothing that was kept fits', async (other) => {
  const kept = await marked(solution, { part: 'A' });
  expect(partsRun(await grade(solution, { part: 'A', kept, ...other }))).toBe('A');
});

test('official gradings share only the results that no seed decides', async () => {
  const as = (student: string, key = 'k') => ({ part: 'A', official: { key, student } });
  const kept = await marked(solution, as('ada'));
  const kindsRun = async (more: Partial<GradeRequest>) => {
    const { tests } = await grade(solution, { ...more, kept: new Map(kept) });
    return [...new Set(tests.filter(({ title }) => title !== 'kept').map(({ kind }) => kind))].sort();
  };
  expect(await kindsRun(as('ada'))).toEqual([]);
  for (const other of [as('bob'), as('ada', 'other'), { part: 'A', quick: false }])
    expect(await kindsRun(other)).toEqual(['law', 'storm']);
});

test('where each test has a hash, only the one whose hash has changed runs again', async () => {
  const hashes = (relay: string) => ({ part: 'A', testHashes: { relay } });
  const { tests } = await grade(solution, { ...hashes('new'), kept: await marked(solution, hashes('old')) });
  expect(tests.filter(({ title }) => title !== 'kept').map(({ id }) => id)).toEqual(['relay']);
});

test('a report from kept failures is the same as a fresh one, also after they were text', async () => {
  const wrong = readProgram(lab, { kind: 'variant', id: 'majority-is-enough' });
  const kept: KeptResults = new Map();
  await grade(wrong, { kept });
  const later = edited(wrong, 'physical-clock.ts');
  const fresh = await grade(later);
  expect(fresh.tests.some(({ failure }) => failure?.transcript)).toBe(true);
  expect(JSON.stringify(await grade(later, { kept: new Map(JSON.parse(JSON.stringify([...kept]))) }))).toBe(
    JSON.stringify(fresh),
  );
});

test('that a program had to be stopped is not kept', async () => {
  const [result] = (await grade(solution, { test: 'relay' })).tests;
  const kept: KeptResults = new Map();
  keep(
    kept,
    new Map([['relay', 'key']]),
    [{ result: { ...result!, ...stopped('stalled') }, ruleVerdicts: new Map() }],
    [],
  );
  expect(kept.size).toBe(0);
});
