/** A new teacher's first term, from a packed tarball in an empty folder. It needs a package registry. */
import { exec } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import { testKey } from '#dev/commands';
import { followGuide } from '#dev/course-folder';
import { courseOf } from '#dev/tiny-course';
import { kitVersion } from '../../grading/loader/kit.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { KIT_PACKAGE, kitRoot } from '../../grading/loader/root.ts';

/** Rejects unless the command exits with 0. */
async function run(cwd: string, command: string): Promise<string> {
  const env = { ...process.env, LOCKSTEP_KEY: testKey, NO_COLOR: '1' };
  const { stdout } = await promisify(exec)(command, { cwd, env }).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  return stdout;
}

const quickly = '--prefer-offline --no-audit --no-fund';

test('lab 00 with other points and the ABD lab are handed out, solved and graded', { timeout: 600_000 }, async () => {
  const top = courseOf({ 'course/package.json': '{}' });
  const course = join(top, 'course');
  await run(course, `npm pack --silent "${resolve(kitRoot)}"`);
  await run(course, `npm install ${quickly} ./lockstep-${kitVersion()}.tgz`);
  const packed = readdirSync(join(course, KIT_PACKAGE, 'grader'), { recursive: true, encoding: 'utf8' });
  expect(packed.filter((path) => /^dev\b|\.(test|fixture)\.|golden|\.snap$/.test(path))).toEqual([]);
  await run(course, 'npx lockstep init .');
  await run(course, `npm install ${quickly}`);
  followGuide(course);

  // The copy is inside the course folder, which it must not take for its own course.
  await run(course, 'npx lockstep handout students');
  await run(course, 'npx tsc');
  const students = join(course, 'students');
  const teachers = ['solutions', 'course.yaml', 'grader/teacher', 'grader/cli/teacher', 'labs/00-warm-up/.gitignore'];
  expect(teachers.filter((path) => existsSync(join(students, path)))).toEqual([]);
  expect(readFileSync(join(students, 'package-lock.json'), 'utf8')).not.toMatch(/\.tgz|node_modules\/lockstep"/);
  await run(students, `npm ci ${quickly}`);

  // Ada solves both labs, and Bob hands in the skeletons.
  const handIn = (lab: string, from: string, to: string) => {
    for (const name of loadManifest(lab, course).handIn) cpSync(join(from, lab, name), join(to, name));
  };
  for (const lab of ['00-warm-up', '20-abd']) {
    handIn(lab, join(students, 'labs'), join(top, lab, 'bob'));
    handIn(lab, join(course, 'solutions'), join(students, 'labs', lab));
    handIn(lab, join(students, 'labs'), join(top, lab, 'ada'));
    await run(course, `npx lockstep class ${lab} ../${lab}`);
  }
  expect(await run(students, 'npx lockstep grade 00 --part A')).toContain('30 of 30');
  const grades = (lab: string) =>
    parse(readFileSync(join(top, 'results', lab, 'grades.csv')), { columns: true, bom: true });
  expect(grades('00')).toMatchObject([
    { id: 'ada', points: '100', 'part A': '30', 'part B': '40' },
    { id: 'bob', points: '0' },
  ]);
  expect(grades('20')).toMatchObject([
    { id: 'ada', points: '100' },
    { id: 'bob', points: '0' },
  ]);
});
