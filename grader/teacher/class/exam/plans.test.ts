import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveLab } from '../../../grading/loader/labs.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { kitRoot } from '../../../grading/loader/root.ts';
import { readFlaws } from '../../check/flaws.ts';
import { labAndPart } from '../../course/assignment-name.ts';
import { loadCourseFile } from '../../course/course-file.ts';
import { courseWith } from '../gradebook/fake-class.fixture.ts';
import { FLAWS_PER_VERSION } from './deal.ts';
import { openExam } from './open-exam.ts';

const plans = join(kitRoot, 'grader/docs/plans');

test.each(readdirSync(plans))('each exam of %s has two versions, and reaches the gradebook', async (plan) => {
  const root = courseWith({ 'course.yaml': readFileSync(join(plans, plan), 'utf8').replaceAll('../', '') });
  const exams = loadCourseFile(root)?.marks.filter(({ name }) => name.startsWith('exam ')) ?? [];
  expect(exams).not.toEqual([]);
  for (const { name, file } of exams) {
    const { lab, ...options } = labAndPart(name.replace('exam ', ''));
    const opened = openExam(loadManifest(resolveLab(lab)), options, { root, cwd: root });
    const flaws = (await readFlaws(opened.lab)).filter(({ part }) => opened.parts.includes(part));
    expect(flaws.length, name).toBeGreaterThanOrEqual(2 * FLAWS_PER_VERSION);
    expect(join(opened.folder, 'marks.csv')).toBe(file);
  }
});

test('a flaw must name a part of its lab that is not a bonus', async () => {
  const lab = loadManifest('05-raft-election');
  await expect(readFlaws({ ...lab, parts: lab.parts.slice(1) })).rejects.toThrow('must be one of B, C.');
  const parts = lab.parts.map((it) => (it.id === 'C' ? { ...it, bonus: true } : it));
  await expect(readFlaws({ ...lab, parts })).rejects.toThrow('"longer-log-wins" must be one of A, B.');
});
