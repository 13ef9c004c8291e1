/** Secret seeds, derived from a course key for one lab and test. */
import { createHmac } from 'node:crypto';
import { normalisedLine } from '../../loader/course-key.ts';

export interface OfficialKey {
  readonly key: string;
  /** Selects a set of seeds: a student's id, or an id that many share. One set reveals nothing about another. */
  readonly student: string;
}

/** The id of the seeds that a class shares. Recorded grades depend on it. */
export const EVERYBODY = 'everybody';

/**
 * The same key and student always yield the same seeds, however they were typed, copied or read from a file. The key is
 * case-sensitive because it is a secret; the student id is not.
 */
export const officialKeyOf = (key: string, student = EVERYBODY): OfficialKey => ({
  key: normalisedLine(key, 'The course key'),
  student: normalisedLine(student.toLowerCase(), 'The student id'),
});

/** The nth seed, from 0. */
export const officialSeed = ({ key, student }: OfficialKey, lab: string, test: string, nth: number): number =>
  createHmac('sha256', key)
    .update(JSON.stringify([lab, test, student, nth]))
    .digest()
    .readUInt32LE(0);
