/** Lab 09's word count on real processes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { started } from '#dev/commands';
import { UsageError } from '../grading/course/errors.ts';
import { courseRoot } from '../grading/loader/root.ts';
import { makeTempFolder } from '../grading/sandbox/process/temp-folder.ts';
import { differenceOf } from './batch.ts';
import { readInput } from './input.ts';

const cwd = makeTempFolder();
const lines = Array.from({ length: 300 }, (_, i) => `the __proto__\tword${i % 7}`);
writeFileSync(join(cwd, 'a.txt'), lines.join('\n'));
writeFileSync(join(cwd, 'windows.txt'), '\uFEFFthe end\r\nthe end\r\n');

async function run(words: string): Promise<string> {
  const running = started(courseRoot, words.split(' '), [], cwd);
  return `${await running.ended} ${running.printed().replace(/\s+/g, ' ')}`;
}

test.concurrent('the solution counts the words of files while its workers are killed', async ({ expect }) => {
  expect(await run('cluster 09 --solution --input a.txt windows.txt')).toMatch(
    /^0 .*Killing w\d during map.*Killing w\d during reduce.*equals a sequential count, for all 10 different words/,
  );
  const result = readFileSync(join(cwd, '.lockstep/cluster/mapreduce-solution-3/result.txt'), 'utf8');
  expect(result).toMatch(/^the\t302\n__proto__\t300\nword0\t43\n.*word6\t42\nend\t2\n$/s);
});

test.concurrent('a wrong count is reported', async ({ expect }) => {
  expect(await run('cluster 09 --variant equal-values-merged --input a.txt')).toMatch(
    /^1 .*differs from a sequential count: "\w+" has 1 instead of \d+\. To find out why: npx lockstep grade 09/,
  );
});

test('the skeleton says what is still to do', async () => {
  expect(await run('cluster 09')).toMatch(/^1 .*worker\.ts:\d+: still to do: A1.*The job did not finish\./);
});

test('options that would change the job are refused', async () => {
  expect(await run('cluster 09 --option reduces=8')).toMatch(/^2 .*reduces cannot be changed/);
});

test('unusable input is refused', () => {
  writeFileSync(join(cwd, 'large.txt'), 'a'.repeat(1.5 * 2 ** 20));
  writeFileSync(join(cwd, 'utf-16.txt'), Buffer.from('\uFEFFtext', 'utf16le'));
  expect(() => readInput(cwd, ['missing.txt'])).toThrow(UsageError);
  expect(() => readInput(cwd, ['.'])).toThrow('is not a file');
  expect(() => readInput(cwd, ['large.txt', 'large.txt'])).toThrow('above 2 MiB');
  expect(() => readInput(cwd, ['utf-16.txt'])).toThrow('not a UTF-8 text file');
});

test('results are compared by contents, in any order', () => {
  const a = ['a', '1'] as const;
  const b = ['b', '2'] as const;
  expect(differenceOf([b, a], [a, b])).toBeUndefined();
  expect(differenceOf([a, a], [a, b])).toBe('"a" appears twice.');
  expect(differenceOf([a], [a, b])).toBe('"b" is missing.');
  expect(differenceOf([a, b], [a])).toBe('"b" appears but should not.');
});
