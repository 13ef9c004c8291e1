import { join } from 'node:path';
import { writeFile } from '../../../student/hand-in/files.ts';
import type { Assignment } from '../../course/assignments.ts';
import { encode } from '../records/format.ts';
import { RECORDS, readRecords } from '../records/store.ts';
import { gradeOf, type Work } from './grade.ts';
import { savedOf } from './saved.ts';

/** Saves this work as `class` does, in a folder that has the assignment's name. It records no grades. */
export function saveClass(
  results: string,
  { name, lab, parts }: Assignment,
  works: readonly Work[],
  hasTermIds = true,
) {
  const out = join(results, name);
  const grades = works.map((work) => ({ work, grade: gradeOf(work, { name }, []) }));
  const work = savedOf({ lab: lab.id, parts, hasTermIds }, grades);
  writeFile(
    join(out, RECORDS),
    encode({ ...readRecords(out), grading: { lab: lab.id, key: '', sameSeeds: true }, work }),
  );
}
