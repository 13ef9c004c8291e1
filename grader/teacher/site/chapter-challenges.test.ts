import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { challenges, courseWithOwnChallenge, givenChallenges, notes, withChallenge } from './course.fixture.ts';
import type { Edition } from './edition.ts';
import { Publisher } from './publisher.ts';

const instructors: Edition = { readers: 'instructors', day: '2027-01-01' };
const page = '11-heartbeats/index.html';
const script = '11-heartbeats/graphs/double-payment.js';
const plain = '---\nsummary: More.\n---\n\n# Another chapter\n';

test("the guide's challenge needs no lab, and reaches the student copy with its chapter", async () => {
  const { root } = courseWithOwnChallenge();
  rmSync(join(root, 'labs/04-single-decree-paxos'), { recursive: true });
  const publisher = new Publisher(root);
  const released = await publisher.build({ readers: 'students', day: '2027-03-01' });
  expect(released.problems).toEqual([]);
  expect(released.files.get(page)).toContain('href="../challenges/double-payment.html">Try it');
  expect(released.files.get(page)).not.toContain('lockstep play');
  expect(released.files.has(script)).toBe(true);
  const early = await publisher.build({ readers: 'students', day: '2027-02-28' });
  expect(early.problems).toEqual([]);
  expect([...early.files].join()).not.toContain('double-payment');
});

test('a saved file takes effect, and is searched only for its script', async () => {
  const { root, write } = courseWithOwnChallenge();
  const publisher = new Publisher(root);
  for (const path of [page, script]) expect(await publisher.open(instructors).file(path)).toContain('Pay twice');
  write(challenges, givenChallenges.replace('Pay twice', 'Pay again').replace("this.setTimer('retry', 50);", ''));
  publisher.forget();
  const build = publisher.open(instructors);
  expect(await build.file(page)).toContain('Pay again');
  expect(build.problems).toEqual([]);
  await build.file(script);
  expect(build.problems).toMatchObject([{ file: challenges, text: expect.stringContaining('cannot be won') }]);
});

test.each([
  ['cannot be searched in full', 'onTimer() {', "onTimer() { this.setTimer('retry', 50);"],
  ['must export a list', 'const challenges', 'const puzzles'],
  ['Two challenges have the id', /$/, 'challenges.push(...challenges);'],
])('a mistake is reported once, and other pages do not load the file: %s', async (words, find, put) => {
  const files = { [challenges]: givenChallenges.replace(find, put), 'lectures/12-other/notes.md': plain };
  const build = new Publisher(courseWithOwnChallenge(files).root).open(instructors);
  for (const path of ['index.html', '12-other/index.html']) await build.file(path);
  expect(build.problems).toEqual([]);
  for (const path of [page, script]) await build.file(path);
  expect(build.problems).toMatchObject([{ file: challenges, text: expect.stringContaining(words) }]);
});

test("a chapter with a lab's number has the challenges of both", async () => {
  const { root } = courseWithOwnChallenge({
    'lectures/04-both/notes.md': `${plain}\n::challenge 04 double-payment\n\n::challenge 04 duel\n`,
    'lectures/04-both/challenges.ts': givenChallenges,
  });
  const html = await new Publisher(root).open(instructors).file('04-both/index.html');
  expect(html).toMatch(/id="challenge-04-double-payment".*id="challenge-04-duel"/s);
});

test("a wrong id lists the chapter's challenges", async () => {
  const build = new Publisher(courseWithOwnChallenge(withChallenge('::challenge 11 pay')).root).open(instructors);
  await build.file(page);
  const text = 'Chapter 11 has no challenge "pay". Available: double-payment.';
  expect(build.problems).toMatchObject([{ file: notes, text }]);
});

const importingASolution = {
  [challenges]: `import './program.ts';\n${givenChallenges}`,
  'lectures/11-heartbeats/program.ts': "import '../../solutions/11-bank/bank.ts';",
  'solutions/11-bank/bank.ts': 'export class Bank {}',
};

test.each([
  ['must not import solutions/11-bank/bank.ts', importingASolution],
  ['cannot hide a challenge', withChallenge(':::instructor\n::challenge 11 double-payment\n:::')],
])('a challenge that would publish a secret is refused: %s', async (words, files) => {
  const { root } = courseWithOwnChallenge(files);
  const site = await new Publisher(root).build({ readers: 'students', day: '2027-03-01' });
  expect(site.problems).toMatchObject([{ text: expect.stringContaining(words) }]);
  expect(site.files.size).toBe(0);
});
