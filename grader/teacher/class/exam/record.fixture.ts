/** An exam for three students, as plain data. */
import type { ExamRecord, RecordedFlaw, StudentExam } from '../records/records.ts';

/** In seat 2, the node s1 is called s12. */
const examAt = (seat: number, id: string, name: string): StudentExam => ({
  id,
  name,
  aliases: [],
  seat,
  numbers: [0, 1, 2].map((digit) => `${digit}${seat}`),
  code: `code-${seat}`,
  file: id,
});
const flawOf = (variant: string): RecordedFlaw => ({
  variant,
  flaw: 's1 forgets.',
  guarantee: '',
  cause: '',
  nodes: ['s1', 's2'],
  fewestMoves: 1,
});

export const ada = examAt(1, 'ada', 'ada');
export const bob = examAt(2, 'bob', 'Sam');
export const cy = examAt(3, 'cy', 'Sam');

export const record: ExamRecord = {
  name: 'exam 05',
  material: 'hash',
  versions: [['a', 'b'].map(flawOf), ['c', 'd'].map(flawOf)],
  exams: [ada, bob, cy],
  batches: [],
  marked: [],
};
