import { expect, test } from 'vitest';
import { readProgram } from '../../loader/read-program.ts';
import { gradeLocally } from '../workers/grade-locally.ts';
import { officialKeyOf, officialSeed } from './official.ts';

const seed = (key: string, student?: string) => officialSeed(officialKeyOf(key, student), '01', 'storm', 0);

test.each([
  ['a line end after the key', 'secret\r\n', 'zoë'],
  ['a byte order mark before it', '\ufeffsecret', 'zoë'],
  ['spaces around the student', 'secret', '  zoë\u00a0'],
  ['capitals', 'secret', 'ZOË'],
  ['a combining accent', 'secret', 'zoe\u0308'],
])('the same seeds despite %s', (_, key, student) => {
  expect(seed(key, student)).toBe(seed('secret', 'zoë'));
});

test('the seeds are those of earlier versions, so that a recorded grade can be reproduced', () => {
  expect([seed('secret', 'ada'), seed('secret')]).toEqual([2521805671, 374252029]);
});

test('a different key or student gives different seeds', () => {
  const seeds = [seed('secret', 'zoë'), seed('Secret', 'zoë'), seed('secret', 'zoe'), seed('secret', 'zo ë')];
  expect(new Set(seeds).size).toBe(seeds.length);
});

test.each([
  ['', 'ada', 'The course key is empty'],
  ['secret', ' \n', 'The student id is empty'],
  ['first\nsecond', 'ada', 'The course key contains an invisible or invalid character (U+000A)'],
  ['secret', 'a\u200bda', 'The student id contains an invisible or invalid character (U+200B)'],
  ['secret', 'zo\ufffd', '(U+FFFD)'],
])('%j for %j is refused', (key, student, words) => {
  expect(() => officialKeyOf(key, student)).toThrow(words);
});

// With a seed for each student, this scenario let the variant pass under more than half of the names.
test('a scenario gives the same verdict under every name', async () => {
  const lab = '02-two-phase-commit';
  const program = readProgram(lab, { kind: 'variant', id: 'forgets-outcomes' });
  for (const student of ['ada', 'bob', 'cy', 'dee', 'eve', 'fay']) {
    const official = officialKeyOf('secret', student);
    const outcome = await gradeLocally({ lab, program, test: 'late-copy', official });
    expect(outcome).toMatchObject({ report: { tests: [{ verdict: 'violated' }] } });
  }
});
