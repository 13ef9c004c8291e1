import fc from 'fast-check';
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

test('a key depends on exactly the files that its test can reach, in any graph of imports', () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const job = { manifest: loadManifest(lab), unusable: new Map() } as unknown as LabJob;
  const tests = [{ id: 'test', part: 'A', kind: 'storm', files: ['a'] }] as const;
  const graphs = fc.record(Object.fromEntries(names.map((name) => [name, fc.subarray(names, { maxLength: 2 })])));
  fc.assert(
    fc.property(graphs, fc.constantFrom(...names), (imports, changed) => {
      const keyWith = (text: string) => {
        const files = new Map(names.map((name) => [name, name === changed ? text : '']));
        const built = { code: '', positions: [], own: [], prints: {}, files: names, imports, stateless: true };
        return keysOf(job, tests, { label: '', files }, built, () => '').get('test')?.code;
      };
      const reaches = (from: string, steps: number): boolean =>
        from === changed || (steps > 0 && imports[from]!.some((next) => reaches(next, steps - 1)));
      expect(keyWith('old') !== keyWith('new')).toBe(reaches('a', names.length));
    }),
  );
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

test('a result is not cached if it depends on more than its key, and goes with the text if it names a line', () => {
  const keysFor = (changes: object) => {
    const cached: CachedResults = new Map();
    const judged = { result: { id: 'relay' }, ruleVerdicts: new Map(), failures: [], ...changes };
    cacheResults(cached, new Map([['relay', { text: 'text', code: 'code' }]]), [judged as never]);
    return [...cached.keys()];
  };
  expect([{}, { failures: [{ verdict: 'threw' }] }].flatMap(keysFor)).toEqual(['code', 'text']);
  expect([{ isUncacheable: true }, { result: { id: 'relay', why: 'skipped' } }].flatMap(keysFor)).toEqual([]);
  expect(keysFor({ batch: 1 }), "a batch must not take the place of the test's own runs").toEqual([]);
});

test('every option and limit that can change a result is part of its key, and so is the batch', () => {
  const manifest = loadManifest(lab);
  const built = { code: '', positions: [], own: [], prints: {}, files: [], imports: {}, stateless: true };
  const keysWith = (changes: object, stateless = true) => {
    const job = { manifest, unusable: new Map(), ...changes } as unknown as LabJob;
    return keysOf(
      job,
      [{ id: 'test', part: 'A', kind: 'storm', files: [] }],
      solution,
      { ...built, stateless },
      () => '',
    );
  };
  const withPoints = (rule: number) => ({ manifest: { ...manifest, parts: [{ id: 'A', points: { rule } }] } });
  const changes = [
    { runs: 1 },
    { choices: [{ identity: 'a' }] },
    { failedBefore: [{ test: 'test', seed: 1 }] },
    { manifest: { ...manifest, bounds: { steps: 1 } } },
    withPoints(0),
    withPoints(1),
  ];
  const keys = [
    ...keysWith({}).values(),
    keysWith({}, false).get('test'),
    ...changes.map((it) => keysWith(it).get('test')),
  ];
  expect(new Set(keys.map((it) => it?.code)).size).toBe(keys.length);
});
