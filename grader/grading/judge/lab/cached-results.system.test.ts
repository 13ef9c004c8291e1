import { afterAll, expect, test } from 'vitest';
import { buildProgram } from '../../compiler/build-program.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import type { Program } from '../../loader/program.ts';
import { readProgram } from '../../loader/read-program.ts';
import type { CachedResults, GradeRequest } from '../api.ts';
import type { GradeReport } from '../report.ts';
import { stopped } from '../verdict.ts';
import { openJudge } from '../workers/open-judge.ts';
import { cacheResults, keysOf } from './cached-results.ts';
import type { LabJob } from './lab-job.ts';

const lab = '01-lamport-clock';
const judge = openJudge({ warm: true });
afterAll(() => judge.close());

const solution = readProgram(lab, { kind: 'solution' });
const extended = (text: string) => `export const unused = 1;\n${text}`;
const edited = ({ files, given = [] }: Program, file: string, edit = extended): Program => ({
  given,
  label: 'edited',
  files: new Map([...files, [file, edit(files.get(file) ?? '')]]),
});

async function grade(program: Program, more: Partial<GradeRequest> = {}): Promise<GradeReport> {
  const outcome = await judge.grade({ lab, program, quick: true, seeds: 2, states: 300, ...more });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  return outcome.report;
}

/** Cached results, with a marker that shows up in every report built from them. */
async function marked(program: Program, more: Partial<GradeRequest> = {}): Promise<CachedResults> {
  const cached: CachedResults = new Map();
  await grade(program, { ...more, cached });
  return new Map([...cached].map(([key, it]) => [key, { ...it, result: { ...it.result, title: 'cached' } }]));
}
const partsRun = ({ tests }: GradeReport): string =>
  [...new Set(tests.filter(({ title }) => title !== 'cached').map(({ part }) => part))].sort().join('');

test('only the tests that use a changed file run again', async () => {
  const cached = await marked(solution);
  expect(partsRun(await grade(solution, { cached }))).toBe('');
  expect(partsRun(await grade(edited(solution, 'physical-clock.ts'), { cached }))).toBe('D');
});

test('comments, layout and types make no test run again', async () => {
  const cached = await marked(solution);
  // esbuild keeps the comments in a class, and the line breaks in an object.
  const edit = (text: string) => `type Unused = 1;\n${text.replaceAll('{\n', '{\n// why\n').replaceAll('({ ', '({\n')}`;
  expect(partsRun(await grade(edited(solution, 'vector-clock.ts', edit), { cached }))).toBe('');
});

test('a file that is imported counts, however the import is written', async () => {
  const helping = edited(solution, 'vector-clock.ts', (text) => `${text}\nexport const one = 1;\n`);
  const program = edited(helping, 'physical-clock.ts', (text) => `export { one } from './vector-clock';\n${text}`);
  expect(partsRun(await grade(edited(program, 'vector-clock.ts'), { cached: await marked(program) }))).toBe('CD');
});

test('a key changes when an unrelated file changes the key order of what the nodes get', async () => {
  const job = { manifest: loadManifest(lab), unusable: new Map() } as unknown as LabJob;
  const tests = [{ id: 'test', part: 'A', kind: 'storm', files: ['a.ts'] }] as const;
  const keyWith = async (other: string) => {
    const own = 'export class A { onStart() { this.note({ y: this.count++, x: 1 }); } }';
    const files = new Map(Object.entries({ 'a.ts': own, 'b.ts': `export class B { ${other} }` }));
    const entries = [...'AB'].map((name) => ({ file: `${name.toLowerCase()}.ts`, export: name }));
    const built = await buildProgram({ files, entries });
    if (built.kind === 'rejected') throw new Error(JSON.stringify(built.problems));
    return keysOf(job, tests, { label: '', files }, built.program, () => '').get('test')?.code;
  };
  expect(await keyWith('point = { x: 1, y: 2 };')).toBe(await keyWith(''));
  expect(await keyWith('note(it) { this.last = it; }')).not.toBe(await keyWith(''));
});

test.each<Partial<GradeRequest>>([{ seeds: 3 }, { firstSeed: 9 }, { seed: 1 }, { states: 301 }, { quick: false }])(
  'with %j no cached result matches',
  async (other) => {
    const cached = await marked(solution, { part: 'A' });
    expect(partsRun(await grade(solution, { part: 'A', cached, ...other }))).toBe('A');
  },
);

test('official runs share only the results that do not depend on a seed', async () => {
  const as = (student: string, key = 'k') => ({ part: 'A', official: { key, student } });
  const cached = await marked(solution, as('ada'));
  const kindsRun = async (more: Partial<GradeRequest>) => {
    const { tests } = await grade(solution, { ...more, cached: new Map(cached) });
    return [...new Set(tests.filter(({ title }) => title !== 'cached').map(({ kind }) => kind))].sort();
  };
  expect(await kindsRun(as('ada'))).toEqual([]);
  for (const other of [as('bob'), as('ada', 'other'), { part: 'A', quick: false }])
    expect(await kindsRun(other)).toEqual(['property-test', 'storm']);
});

test('where each test has a hash, only the one whose hash has changed runs again', async () => {
  const hashes = (relay: string) => ({ part: 'A', testKeys: { relay } });
  const { tests } = await grade(solution, { ...hashes('new'), cached: await marked(solution, hashes('old')) });
  expect(tests.filter(({ title }) => title !== 'cached').map(({ id }) => id)).toEqual(['relay']);
});

test('a report from cached failures is the same as a fresh one, even after serialisation', async () => {
  const wrong = readProgram(lab, { kind: 'variant', id: 'majority-is-enough' });
  const cached: CachedResults = new Map();
  await grade(wrong, { cached });
  const later = edited(wrong, 'physical-clock.ts');
  const fresh = await grade(later);
  expect(fresh.failures.some(({ counterexample }) => counterexample?.transcript)).toBe(true);
  expect(JSON.stringify(await grade(later, { cached: new Map(JSON.parse(JSON.stringify([...cached]))) }))).toBe(
    JSON.stringify(fresh),
  );
});

test('a stopped verdict is not cached', async () => {
  const [result] = (await grade(solution, { test: 'relay' })).tests;
  const cached: CachedResults = new Map();
  cacheResults(cached, new Map([['relay', { text: 'text', code: 'code' }]]), [
    { result: { ...result!, ...stopped('stalled') }, ruleVerdicts: new Map(), failures: [] },
  ]);
  expect(cached.size).toBe(0);
});
