/** A course with one student, its commands, and the faults that they must survive. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { filesIn, restore, snapshotOf } from '#dev/disk';
import { losingPowerAtEveryWrite } from '#dev/failing-writes';
import { isDraft } from '../../../grading/loader/save.ts';
import { hashOfFile } from '../../../student/hand-in/files.ts';
import { adjustments, courseWith, graded, termIn, uploads, worksheet, write } from '../gradebook/fake-class.fixture.ts';
import { quizzed } from '../quiz/fake-quiz.fixture.ts';
import { RECORDS, readRecords } from './store.ts';

export const lab = { submissions: 'lab' };
export const folders = ['results', 'results/00', 'results/quiz-00'];

/** Each changes a file at the place `at`, from 0 to 1. */
export const damages = {
  delete: (path: string) => rmSync(path),
  truncate(path: string, at = 0.5) {
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.subarray(0, Math.floor(at * bytes.length)));
  },
  flip(path: string, at = 0.5) {
    const bytes = readFileSync(path);
    writeFileSync(
      path,
      bytes.map((byte, nth) => (nth === Math.floor(at * bytes.length) ? byte ^ 1 : byte)),
    );
  },
};

export const adaHas = (points: number | string) => uploads('lab', { Ada_1_assignsubmission_file: points });

export const newCourse = (points = 80): string =>
  courseWith({
    'course.yaml': 'results: results\nlabs: [{ lab: 00, weight: 1, due: 2026-12-23 }]',
    'Grades.csv': worksheet([{ id: 1, name: 'Ada' }]),
    ...adaHas(points),
  });

export const commands = {
  class: (root: string) => graded(root, lab),
  gradebook: async (root: string) => termIn(root, 'results').save(),
  quiz: (root: string) => quizzed(root, lab),
};

export async function runAll(root: string): Promise<void> {
  for (const command of Object.values(commands)) await command(root);
}

export async function runAllAndEdit(root: string): Promise<void> {
  await runAll(root);
  write(root, {
    ...adaHas(90),
    'results/adjustments.csv': adjustments('0,Ada,override,95,Appeal', '0,Ada,extension,1 day,Ill'),
    'results/00/grades.csv': 'edited by the teacher',
    'results/quiz-00/marks.csv': 'id,mark\nsomebody,5\n',
  });
}

/** Path → hash, for everything but caches and temporary files. */
export function hashesIn(root: string): Record<string, string | undefined> {
  const kept = [...filesIn(snapshotOf(root))].filter(([path]) => !path.includes('.lockstep/') && !isDraft(path));
  return Object.fromEntries(kept.map(([path, bytes]) => [path, hashOfFile(bytes)]));
}

/** What must change in one step. */
export function gradesIn(folder: string) {
  const { ledgers, work, exports, grading } = readRecords(folder) ?? {};
  return { ledgers, work, exports, points: grading?.last };
}

/** Runs the command without a fault, undoes that, and returns what to check after a run with one. */
export async function checksFor(root: string, command: (root: string) => Promise<unknown>) {
  const stateNow = () => ({ files: hashesIn(root), grades: folders.map((it) => gradesIn(join(root, it))) });
  const start = snapshotOf(root);
  const before = stateNow();
  await command(root);
  const after = stateNow();
  restore(root, start);
  return {
    start,
    isOldOrNew(where: string, isFinished = false) {
      const { files, grades } = stateNow();
      if (isFinished) expect(files, where).toMatchObject(after.files);
      for (const [nth, it] of grades.entries())
        expect([before.grades[nth], after.grades[nth]], where).toContainEqual(it);
      const paths = Object.keys({ ...before.files, ...files }).filter((path) => !path.endsWith(RECORDS));
      const changed = paths.filter((path) => files[path] !== before.files[path]);
      expect(
        changed.filter((path) => files[path] !== after.files[path]),
        where,
      ).toEqual([]);
      // No file shows a grade that has not been recorded.
      if (changed.some((path) => /^results\/00\/[^.]/.test(path))) expect(grades[1], where).toEqual(after.grades[1]);
      if (changed.includes('results/gradebook.csv')) expect(grades, where).toEqual(after.grades);
    },
    async resumes(where: string) {
      await command(root);
      expect(hashesIn(root), where).toEqual(after.files);
    },
  };
}

/** `stride`: tries only every nth failure. */
export async function expectToSurvivePowerFailures(
  root: string,
  name: keyof typeof commands,
  stride = 1,
): Promise<void> {
  const checks = await checksFor(root, commands[name]);
  for await (const { where, isFinished } of losingPowerAtEveryWrite(root, commands[name], { stride })) {
    checks.isOldOrNew(where, isFinished);
    await checks.resumes(where);
  }
}
