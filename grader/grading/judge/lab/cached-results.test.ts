import fc from 'fast-check';
import { expect, test } from 'vitest';
import { loadManifest } from '../../loader/load-manifest.ts';
import { readProgram } from '../../loader/read-program.ts';
import type { CachedResults } from '../api.ts';
import { cacheResults, keysOf } from './cached-results.ts';
import type { LabJob } from './lab-job.ts';

const lab = '01-lamport-clock';
const solution = readProgram(lab, { kind: 'solution' });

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
