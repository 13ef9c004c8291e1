/** Problems that `check` must find without running anything, planted in lab 00. */
import { expect, test, vi } from 'vitest';
import { parseLesson } from '../../grading/course/lesson.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { allTests, type Scenario } from '../../grading/course/suite.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { lintLab } from './lint-lab.ts';

vi.mock(import('../../grading/course/lesson.ts'), { spy: true });
vi.mock(import('../../grading/loader/load-manifest.ts'), { spy: true });
vi.mock(import('../../grading/loader/load-suite.ts'), { spy: true });
vi.mock(import('../../grading/loader/load-variants.ts'), { spy: true });

const lab = '00-warm-up';
const manifest = loadManifest(lab);
const suite = await loadSuite(lab);
const known = loadVariants(lab);
const scenario = allTests(suite).find((it) => it.kind === 'scenario')!;

interface Planted {
  readonly manifest?: Partial<Manifest>;
  /** Each of these is added to the lab, as a changed copy of one that it has. */
  readonly scenario?: Partial<Scenario>;
  readonly variant?: Partial<Variant>;
}

async function problemsWith(planted: Planted): Promise<string> {
  const hidden = [...suite.hidden, { ...scenario, id: 'planted', ...planted.scenario }];
  const variants = [...known.variants, { ...known.variants[0]!, ...planted.variant }];
  vi.mocked(loadManifest).mockReturnValueOnce({ ...manifest, ...planted.manifest });
  vi.mocked(loadSuite).mockResolvedValue({ ...suite, hidden });
  vi.mocked(loadVariants).mockReturnValue({ ...known, variants });
  return (await lintLab(lab)).join('\n');
}

test('the lab itself has none', async () => {
  expect(await problemsWith({})).toBe('');
});

test('a name under Uses must be declared', async () => {
  const lesson = parseLesson('## Part A · Ask\n\n### A1 · Ask\n\n**Uses:** `ask`, `this.storage.put`\n', 'page');
  await vi.mocked(parseLesson).withImplementation(
    () => lesson,
    async () => expect((await problemsWith({})).match(/A1 uses `.*?`/g)).toEqual(['A1 uses `this.storage.put`']),
  );
});

const handIn = [...manifest.handIn, 'more.ts'];

test.each<[string, Planted]>([
  ['labs/00-warm-up/more.ts is missing', { manifest: { handIn } }],
  ['solutions/00-warm-up/more.ts is missing', { manifest: { handIn } }],
  ['never mentions the hand-in file more.ts', { manifest: { handIn } }],
  ['lectures/99-none/notes.md is missing', { manifest: { lecture: '99-none' } }],
  ['no heading there has that anchor', { scenario: { ownRule: { ...scenario.ownRule, id: 'a', lecture: 'none' } } }],
  ['there is no such test', { variant: { caughtBy: 'none' } }],
  ['does not judge that rule', { variant: { breaks: 'none' } }],
  ['which is not a guarantee', { variant: { leadsTo: { rule: 'none', test: 'hello', seed: 1 } } }],
])('%s', async (problem, planted) => {
  expect(await problemsWith(planted)).toContain(problem);
});

test.each([
  ['wait', true],
  ['never', true],
  ['assume', true],
  ['never assume', true],
  ['assume never', false],
  ['never expect', false],
  ['expect', false],
])('an idle program would pass a scenario with the instructions "%s": %s', async (kinds, passes) => {
  const script = kinds.split(' ').map((kind) => ({ kind })) as unknown as Scenario['script'];
  const problems = await problemsWith({ scenario: { script, properties: [] } });
  expect(problems.includes('planted passes if nothing ever happens')).toBe(passes);
});
