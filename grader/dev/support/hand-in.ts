/** What a student hands in after winning their whole exam. */

import type { ProvenFlaw } from '../../teacher/check/flaws.ts';
import { flawsAt } from '../../teacher/class/exam/deal.ts';
import type { ExamRecord, StudentExam } from '../../teacher/class/records/records.ts';
import type { HandIn } from '../../web/exam/page-data.ts';
import { renaming } from '../../web/exam/renaming.ts';

export function winningHandIn(exam: StudentExam, record: ExamRecord, flaws: readonly ProvenFlaw[]): HandIn {
  const answers = flawsAt(exam.seat, record).map(({ variant, nodes, cause }) => {
    const moves = flaws.find((it) => it.variant === variant)?.answer ?? [];
    return renaming(nodes, exam.numbers)({ moves, cause });
  });
  return { exam: record.name, student: exam.id, code: exam.code, answers };
}
