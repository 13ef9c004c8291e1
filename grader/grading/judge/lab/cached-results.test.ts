import fc from 'fast-check';
import { expect, test } from 'vitest';
import { loadManifest } from '../../loader/load-manifest.ts';
import { readProgram } from '../../loader/read-program.ts';
import type { CachedResults } from '../api.ts';
import { cacheResults, keysOf, type TestFiles } from './cached-results.ts';
import { harmBatch, type LabJob } from './lab-job.ts';

const lab = '01-lamport-clock';
const manifest = loadManifest(lab);
const solution = readProgram(lab, { kind: 'solution' });

test('a key depends on exactly the files that its test can reach, in any graph of imports', () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const job = { manifest, unusable: new Map() } as unknown as LabJob;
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

test('a result is not cached if it depends on more than its key, and goes with the text if it names a line', () => {
  const keysFor = (changes: object) => {
    const cached: CachedResults = new Map();
    const judged = { result: { id: 'relay' }, ruleVerdicts: new Map(), failures: [], ...changes };
    cacheResults(cached, new Map([['relay', { text: 'text', code: 'code' }]]), [judged as never]);
    return [...cached.keys()];
  };
  const failing = (changes: object) => keysFor({ failures: [{ verdict: 'violated', ...changes }] });
  expect([keysFor({}), failing({})]).toEqual([['code'], ['code']]);
  for (const it of [{ verdict: 'threw' }, { excused: true }, { shown: {} }, { text: 'See clock.ts:7.' }])
    expect(failing(it), JSON.stringify(it)).toEqual(['text']);
  const unfinished = [{ why: 'skipped' }, { verdict: 'stopped' }].map((it) => ({ result: { id: 'relay', ...it } }));
  expect([{ isUncacheable: true }, ...unfinished].flatMap(keysFor)).toEqual([]);
  expect(keysFor({ batch: 1 }), "a batch must not take the place of the test's own runs").toEqual([]);
});

/** The keys of all the results of a suite that has one test, called "test". */
function keysWith(changes: object, { kind = 'storm' as TestFiles['kind'], stateless = true, code = '' } = {}) {
  const built = { code: '', positions: [], own: [], prints: {}, files: [], imports: {}, stateless };
  const job = { manifest, unusable: new Map(), ...changes } as unknown as LabJob;
  return keysOf(job, [{ id: 'test', part: 'A', kind, files: [] }], solution, built, () => code);
}

const withManifest = (changes: object) => ({ manifest: { ...manifest, ...changes } });
const withPart = (changes: object) => withManifest({ parts: [{ id: 'A', points: {}, ...changes }] });

test('every option and limit that can change a result is part of its key', () => {
  const changes = [
    { runs: 1 },
    { states: 1 },
    { seed: 0 },
    { seeds: 1 },
    { firstSeed: 0 },
    { test: 'test' },
    { quick: true },
    { quick: true, failFast: true },
    { quick: true, ...withManifest({ quick: { test: 1 } }) },
    { choices: [{ identity: 'a' }] },
    { failedBefore: [{ test: 'test', seed: 1 }] },
    withManifest({ id: 'another' }),
    withManifest({ lecture: 'another' }),
    withManifest({ bounds: { steps: 1 } }),
    withManifest({ messageBudget: { default: 1 } }),
    withPart({ points: { rule: 0 } }),
    withPart({ points: { rule: 1 } }),
  ];
  const all = [keysWith({}), keysWith({}, { stateless: false }), keysWith({}, { code: 'new' })];
  const keys = [...all, ...changes.map((it) => keysWith(it))].map((it) => it.get('test')?.code);
  expect(new Set(keys).size).toBe(keys.length);
});

test('the key of a search for harm depends on which worlds it may use, and on their code', () => {
  const all = [
    ...[{}, { part: 'A' }, { parts: ['A'] }].map((it) => keysWith(it)),
    ...[{}, { bonus: true }, { harmSearch: {} }].map((it) => keysWith(withPart(it))),
    ...(['storm', 'sweep', 'scenario'] as const).map((kind) => keysWith({}, { kind, code: kind })),
    keysWith({}, { kind: 'model-check' }),
  ];
  expect(new Set(all.map((it) => it.get(harmBatch('A'))?.code)).size).toBe(all.length);
});

test.each([
  ['storm', true],
  ['statistical-test', true],
  ['property-test', true],
  ['sweep', false],
  ['scenario', false],
  ['model-check', false],
] as const)('two results of a %s share a key exactly if they come from the same runs', (kind, hasSecretSeeds) => {
  const officials = [
    undefined,
    { key: 'one', student: 'ada' },
    { key: 'one', student: 'bob' },
    { key: 'two', student: 'ada' },
  ];
  const results = officials.flatMap((official) =>
    [...keysWith({ official }, { kind })].map(([id, keys]) => {
      // Extra runs and searches for harm have the same seeds for everybody.
      const isPublic = !hasSecretSeeds || /\d$/.test(id) || id.startsWith(harmBatch(''));
      return { runs: JSON.stringify([id, isPublic ? undefined : official]), ...keys };
    }),
  );
  const firstWithSame = (field: 'runs' | 'code' | 'text') =>
    results.map((result) => results.findIndex((it) => it[field] === result[field]));
  expect(firstWithSame('code')).toEqual(firstWithSame('runs'));
  expect(firstWithSame('text')).toEqual(firstWithSame('runs'));
});
