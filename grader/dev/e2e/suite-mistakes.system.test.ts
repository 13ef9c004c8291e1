/** Through the real commands, with a guest: a slip in a suite is the course's mistake, and names its test. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linkKit, lockstepIn } from '#dev/course-folder';
import { courseOf } from '#dev/tiny-course';
import { kitRoot } from '../../grading/loader/root.ts';

const scenario = `testsOf('A', protocol).scenario({
  id: 'slip', title: '', properties: [], ownRule: everybodyLearns,
  world: { plan: { nodes: ring([1, 2]), network: { delay: 5 }, until: 100 } },
  script: [script.ask('p1', null), script.expect(script.sendsMatching({ where: () => true }), 50, 'Nothing was sent.')],
}),`;

/** A course whose lab 20 is the ring election, with that scenario and one edit. */
async function courseWith(old: string, slip: string): Promise<string> {
  const root = courseOf({});
  await lockstepIn(root, 'init .');
  linkKit(root);
  for (const top of ['labs', 'solutions']) {
    const example = join(kitRoot, 'grader/teacher/course/example', top, 'ring-election');
    cpSync(example, join(root, top, '20-ring-election'), { recursive: true });
  }
  const manifest = join(root, 'labs/20-ring-election/lab.json');
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('00-ring', '20-ring'));
  const path = join(root, 'labs/20-ring-election/tests/public.suite.ts');
  const text = readFileSync(path, 'utf8')
    .replace('const { property }', 'const { property, script }')
    .replace('publicTests = [', `publicTests = [${scenario}`);
  expect(text).toContain(old);
  writeFileSync(path, text.replace(old, slip));
  return root;
}

test.each([
  ['a request that does not fit', "'p1', null", "'p1', 'x'", /test "slip": script\[0\]\.request must be null/],
  ['a missing field', 'ownRule: everybodyLearns,', '', /test "slip": ownRule is missing/],
  [
    'a role without a file',
    "roleOf('Election', { output: Type.Integer() })",
    '{}',
    /"slip": protocol.roles.election.file is missing/,
  ],
  ['a predicate that throws', '() => true', '(it) => it.no.such', /test "slip" cannot be run:\s+Cannot read/],
  ['a file that throws', 'ring([1, 2])', 'ring()', /public\.suite\.ts cannot be loaded/],
])('%s', async (_, old, slip, words) => {
  const root = await courseWith(old, slip);
  const graded = await lockstepIn(root, 'grade 20 --solution --test slip');
  expect(graded).toMatch(/^exit 3\n.*This is a mistake in the course/s);
  expect(graded).toMatch(words);
  const checked = await lockstepIn(root, 'check 20 --update');
  expect(checked).toMatch(words);
  expect(checked).not.toMatch(/bug in Lockstep|process ended/);
});

test('a slip in lab.json is named even if the results are cached', async () => {
  const root = await courseWith('ring([1, 2])', 'ring([1, 2])');
  const command = 'grade 20 --solution --test slip';
  expect(await lockstepIn(root, command)).not.toContain('mistake in the course');
  const path = join(root, 'labs/20-ring-election/lab.json');
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), longScenarios: ['slipp'] }));
  expect(await lockstepIn(root, command)).toContain('longScenarios names "slipp"');
});

test('a slip in a suite that was valid before is named by every command, not only the first', async () => {
  const root = await courseWith('ring([1, 2])', 'ring([1, 2])');
  const command = 'grade 20 --solution --test slip';
  expect(await lockstepIn(root, command)).not.toContain('mistake in the course');
  const path = join(root, 'labs/20-ring-election/tests/public.suite.ts');
  writeFileSync(path, readFileSync(path, 'utf8').replace('ownRule: everybodyLearns,', ''));
  expect(await lockstepIn(root, command)).toContain('ownRule is missing');
  expect(await lockstepIn(root, command)).toContain('ownRule is missing');
});
