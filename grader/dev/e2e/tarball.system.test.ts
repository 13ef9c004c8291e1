/** A new teacher follows "Your first week" in an empty folder, and adds a lab. It needs a package registry. */
import { exec } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import { testKey } from '#dev/commands';
import { followGuide } from '#dev/course-folder';
import { examplesIn } from '#dev/examples';
import { courseOf } from '#dev/tiny-course';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { KIT_PACKAGE, kitRoot } from '../../grading/loader/root.ts';
import { writeZip } from '../../teacher/handout/zip.ts';

const quickNpm = { npm_config_prefer_offline: 'true', npm_config_audit: 'false', npm_config_fund: 'false' };

/** Rejects unless the command exits with 0. */
async function run(cwd: string, command: string): Promise<string> {
  const env = { ...process.env, LOCKSTEP_KEY: testKey, NO_COLOR: '1', ...quickNpm };
  const { stdout } = await promisify(exec)(command, { cwd, env }).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  return stdout;
}

/** Runs a block of the guide in one shell, and stops at the first command that fails. */
const follow = (cwd: string, block = '') => run(cwd, block.trim().replaceAll('\n', ' && '));

test('lab 00 with other points and the ABD lab are handed out, solved and graded', { timeout: 600_000 }, async () => {
  const [clone, create, handOut, practise, grade, ...untested] = examplesIn('grader/docs/teaching.md', 'sh');
  expect(untested).toEqual([]);
  const top = courseOf({});
  // A real clone would lack the changes that are not committed yet.
  expect(clone).toBe('git clone ADDRESS lockstep\n');
  symlinkSync(resolve(kitRoot), join(top, 'lockstep'), 'junction');
  await follow(top, create);
  const course = join(top, 'course');
  const packed = readdirSync(join(course, KIT_PACKAGE, 'grader'), { recursive: true, encoding: 'utf8' });
  expect(packed.filter((path) => /^dev\b|\.(test|fixture)\.|golden|\.snap$/.test(path))).toEqual([]);
  expect(existsSync(join(course, 'node_modules/lockstep/.github/workflows/lectures.yml'))).toBe(true);
  followGuide(course);

  await follow(course, handOut);
  // Inside the course folder, the copy must not take that for its own course.
  const students = join(course, 'students');
  renameSync(join(top, 'students'), students);
  await run(course, 'npx tsc');
  const teachers = ['solutions', 'course.yaml', 'grader/teacher', 'grader/cli/teacher', 'labs/00-warm-up/.gitignore'];
  expect(teachers.filter((path) => existsSync(join(students, path)))).toEqual([]);
  expect(readFileSync(join(students, 'package-lock.json'), 'utf8')).not.toMatch(/\.tgz|node_modules\/lockstep"/);
  await run(students, 'npm ci');

  await follow(course, practise);

  // The real class does the teacher's own lab. Ada solves it, and Bob hands in the skeleton.
  const handIn = (student: string) =>
    [`${student}/replica.ts`, readFileSync(join(students, 'labs/20-abd/replica.ts'), 'utf8')] as const;
  const bob = handIn('bob');
  for (const lab of ['00-warm-up', '20-abd'])
    for (const name of loadManifest(lab, course).handIn)
      cpSync(join(course, 'solutions', lab, name), join(students, 'labs', lab, name));
  await writeZip(join(top, 'submissions.zip'), [handIn('ada'), bob]);
  await follow(course, grade?.replace('class 00', 'class 20'));
  expect(await run(students, 'npx lockstep grade 00 --part A')).toContain('30 of 30');
  const grades = (folder: string) => parse(readFileSync(join(top, folder, 'grades.csv')), { columns: true, bom: true });
  expect(grades('trial-results')).toMatchObject([
    { id: 'ada', points: '100', 'part A': '30', 'part B': '40' },
    { id: 'bob', points: '0' },
  ]);
  expect(grades('results/20')).toMatchObject([
    { id: 'ada', points: '100' },
    { id: 'bob', points: '0' },
  ]);
});
