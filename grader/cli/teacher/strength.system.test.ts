/** `lockstep strength` from the command line to the page, with a fake judge. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import type { Files } from '#dev/tiny-course';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { checkLabs } from '../../teacher/check/check-lab.ts';
import { entry, LAB, numbersJudge, strengthCourse } from '../../teacher/check/strength/strength.fixture.ts';
import type { Context } from '../context.ts';
import { fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../teacher/check/check-lab.ts'), () => ({ checkLabs: vi.fn() }));
vi.mock(import('../../teacher/check/generated.ts'), async (original) => ({
  ...(await original()),
  outdatedIn: () => [],
}));

async function strength(root: string, flags = '', changes: Partial<Context> = {}) {
  let graded = 0;
  const context = fakeContext({
    cwd: root,
    course: async () => ({ ...sampleCourse, root, lab: async () => loadManifest(LAB, root) }),
    openJudge: async () => numbersJudge(() => graded++),
    ...changes,
  });
  const code = await main(['strength', '03', '--jobs', '2', ...flags.split(' ').filter(Boolean)], context);
  return { code, printed: context.terminal.printed, graded };
}

const read = (root: string, path: string) => readFileSync(join(root, path), 'utf8');

test('a sound lab: the page, the line in the README, exit 0; the second run prints the same and grades nothing', async () => {
  const root = strengthCourse();
  const first = await strength(root);
  expect(first.code).toBe(0);
  expect(first.printed).toBe(`Lab 03-tiny
  2 correct programs (the solution, the alternatives) on 1,000 seeds per storm
  2 known-wrong variants, caught: 2 always
  points lost on rules that they do not violate: median 5, maximum 5
  11 mutants: 9 killed, 0 survive, 1 explained, 1 do not compile, 0 in note()
  mutation score 100 %

  The smallest set of tests that catches all of them: 2 of 3 (safe-law,
  live-law)
  The other tests catch nothing more, but may still help students learn:
  quick-law.

Written: solutions/03-tiny/evidence/STRENGTH.md, and the table in solutions/README.md
`);
  expect(read(root, 'solutions/README.md')).toContain('| 100 % of 9 |');
  const page = read(root, 'solutions/03-tiny/evidence/STRENGTH.md');
  const second = await strength(root);
  expect(second).toEqual({ ...first, graded: 0 });
  expect(read(root, 'solutions/03-tiny/evidence/STRENGTH.md')).toBe(page);
  expect((await strength(root, '--fresh')).graded).toBe(first.graded);
});

const stale: Files = {
  'solutions/03-tiny/evidence/equivalents.diff': entry('nine', '< 9', '<= 9', 'Nobody asks about 9.'),
};

test('a lab with problems: exit 3, and the mutants that survive; --out writes nothing into the course', async () => {
  const root = strengthCourse(stale);
  const { code, printed } = await strength(root, '--out page.md');
  expect(code).toBe(3);
  expect(printed).toContain('  ? survives: one.ts:1:42 a > 1 → a >= 1\n');
  expect(printed).toContain('  ✘ The explanation "nine" is stale');
  expect(existsSync(join(root, 'page.md'))).toBe(true);
  expect(existsSync(join(root, 'solutions/03-tiny/evidence/STRENGTH.md'))).toBe(false);
  expect(read(root, 'solutions/README.md')).not.toContain('[03]');
});

test('Ctrl-C: exit 130, no page, and only the results since --fresh are saved', async () => {
  const root = strengthCourse();
  const whole = (await strength(root, '--out page.md')).graded;
  const stop = new AbortController();
  let graded = 0;
  const openJudge = async () => numbersJudge(() => ++graded === 4 && stop.abort());
  const { code, printed } = await strength(root, '--fresh', { signal: stop.signal, openJudge });
  expect([code, printed]).toEqual([
    130,
    '! Interrupted. The results so far are saved. To resume, run the command again without --fresh.\n',
  ]);
  expect(existsSync(join(root, 'solutions/03-tiny/evidence/STRENGTH.md'))).toBe(false);
  expect((await strength(root)).graded).toBe(whole - 3);
});

test('`check` says when the statistics are missing or stale, but does not fail', async () => {
  const root = strengthCourse();
  const check = async (verdicts = '# none') => {
    vi.mocked(checkLabs).mockImplementation(async function* () {
      yield { lab: LAB, lines: [], generated: new Map(), verdicts };
    });
    const context = fakeContext({
      course: async () => ({ ...sampleCourse, root, lab: async () => loadManifest(LAB, root) }),
    });
    return [await main(['check', '03'], context), context.terminal.printed];
  };
  const page = (notice: string) => `Lab 03-tiny\n${notice}\nNo problems found in the course.\n`;
  const file = 'solutions/03-tiny/evidence/STRENGTH.md';
  expect(await check()).toEqual([
    0,
    page(`  ! ${file} is missing. Run \`npx lockstep\n    strength 03\` to write it.\n`),
  ]);
  await strength(root);
  expect(await check()).toEqual([0, page('')]);
  expect(await check('solution   changed')).toEqual([0, expect.stringContaining(`! ${file} is stale.`)]);
});

test.each([
  ['--seeed 4', "Unknown option '--seeed'"],
  ['--jobs 0', 'It must be a whole number from 1 to 9999999.'],
])('%s: exit 2', async (flags, words) => {
  const { code, printed } = await strength('/nowhere', flags);
  expect(code).toBe(2);
  expect(printed).toContain(words);
});

test('--cells needs a lab that declares them, and grades nothing', async () => {
  const { code, printed, graded } = await strength(strengthCourse(), '--cells');
  expect(printed.replace(/\s+/g, ' ')).toContain(
    'declares no cells, because it has no solutions/03-tiny/tests/cells.ts',
  );
  expect([code, graded]).toEqual([2, 0]);
});
