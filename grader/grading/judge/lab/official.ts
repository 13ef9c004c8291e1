/** Secret seeds, derived from a course key for one student, lab and test. */
import { createHmac } from 'node:crypto';
import { normalisedLine } from '../../loader/course-key.ts';

export interface OfficialKey {
  readonly key: string;
  readonly student: string;
}

/**
 * The same key and student always yield the same seeds, however they were typed, copied or read from a file. The key is
 * case-sensitive because it is a secret; the student id is not.
 */
export const officialKeyOf = (key: string, student: string): OfficialKey => ({
  key: normalisedLine(key, 'The course key'),
  student: normalisedLine(student.toLowerCase(), 'The student id'),
});

/** The nth seed, from 0. */
export const officialSeed = ({ key, student }: OfficialKey, lab: string, test: string, nth: number): number =>
  createHmac('sha256', key)
    .update(JSON.stringify([lab, test, student, nth]))
    .digest()
    .readUInt32LE(0);
