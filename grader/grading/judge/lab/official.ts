/** Secret seeds, derived from a course key for one student, lab and test. */
import { createHmac } from 'node:crypto';
import { UsageError } from '../../course/errors.ts';

export interface OfficialKey {
  readonly key: string;
  readonly student: string;
}

/**
 * The same key and student always yield the same seeds, however they were typed, copied or read from a file. The key is
 * case-sensitive because it is a secret; the student id is not.
 */
export const officialKeyOf = (key: string, student: string): OfficialKey => ({
  key: normalised(key, 'The course key'),
  student: normalised(student.toLowerCase(), 'The student id'),
});

function normalised(text: string, what: string): string {
  const words = text.normalize('NFC').trim();
  if (words === '') throw new UsageError(`${what} is empty. Check the file or variable that it comes from.`);
  // A terminal or file in an older encoding gives U+FFFD for every character that cannot be decoded.
  const odd = /[\p{C}\p{Zl}\p{Zp}\ufffd]/u.exec(words)?.[0];
  if (odd === undefined) return words.replace(/\s+/g, ' ');
  const code = odd.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
  throw new UsageError(
    `${what} contains an invisible or invalid character (U+${code}). It must be one line of UTF-8 text: ` +
      'retype it, or check the file that it comes from.',
  );
}

/** The nth seed, from 0. */
export const officialSeed = ({ key, student }: OfficialKey, lab: string, test: string, nth: number): number =>
  createHmac('sha256', key)
    .update(JSON.stringify([lab, test, student, nth]))
    .digest()
    .readUInt32LE(0);
