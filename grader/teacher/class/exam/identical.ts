/** Finds the students who have written the same sentences. It says so, and accuses nobody. */
import { groupBy } from '../../../engine/base/groups.ts';
import { renaming } from '../../../web/exam/renaming.ts';
import type { StudentExam } from '../records/records.ts';
import { nameAndId } from './hand-ins.ts';
import type { MarkedExam, MarkedFlaw } from './mark-answers.ts';

/** A "-" or "!" is punctuation unless it has an operand, as in "index - 1" or "!voted". */
const WORD_OR_OPERATOR = /[\p{L}\p{N}]+|[<>!=]=|&&|\|\||[<>=≤≥≠+]|-(?= *\d)|!(?=[\p{L}(])/gu;

/** The words of a student's sentences, and the operators among them. It ignores case and the node numbers. */
export function wordsOf(text: string, { flaw }: Pick<MarkedFlaw, 'flaw'>, { numbers }: StudentExam): string[] {
  const words = text.normalize('NFC').toLowerCase().match(WORD_OR_OPERATOR) ?? [];
  // Each of a student's numbers starts with the digit that it replaces.
  const originals = flaw.nodes.map((node) => node.toLowerCase().replace(/(?<=\D\d)\d+$/, ''));
  const rename = renaming(originals, numbers);
  return words.map((word) => (originals.includes(rename(word)) ? rename(word) : word));
}

/** In letters. Many students write "I do not know" without copying. */
const TELLING_LENGTH = 40;
const NAMES_MAX = 5;

/** Adds a remark for each student whose cause is the same as somebody else's. */
export function withIdenticalCauses(all: readonly MarkedExam[]): MarkedExam[] {
  const causes = all.flatMap(({ exam, flaws }) =>
    flaws.flatMap((flaw, nth) =>
      flaw.causes.map(({ cause }) => ({ exam, nth, text: wordsOf(cause, flaw, exam).join(' ') })),
    ),
  );
  const telling = causes.filter(({ text }) => text.length >= TELLING_LENGTH);
  const byText = groupBy(telling, ({ text }) => text);
  return all.map((marked) => {
    const own = telling.filter(({ exam }) => exam === marked.exam);
    const remarks = own.flatMap(({ nth, text }) => {
      const others = [...new Set(byText.get(text)?.map(({ exam }) => exam))].filter((it) => it !== marked.exam);
      const names = others.slice(0, NAMES_MAX).map(nameAndId).join(' and ');
      const more = others.length > NAMES_MAX ? ` and ${others.length - NAMES_MAX} more` : '';
      return others.length === 0 ? [] : `Cause ${nth + 1} has the same words as that of ${names}${more}.`;
    });
    return { ...marked, remarks: [...marked.remarks, ...new Set(remarks)] };
  });
}
