/** The secret from which the seeds of official runs are derived. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../course/errors.ts';
import { describeFileError, save } from './save.ts';

/** In the course's root folder. Git ignores it. */
export const KEY_FILE = '.course-key';

type Env = Readonly<Record<string, string | undefined>>;

/**
 * From the variable LOCKSTEP_KEY, or else from the file; undefined if both are missing or blank. Throws a UsageError if
 * the file cannot be read, or if `checkedKey` refuses the key.
 */
export function readCourseKey(root: string, env: Env): string | undefined {
  if (env.LOCKSTEP_KEY?.trim()) return checkedKey(env.LOCKSTEP_KEY, 'LOCKSTEP_KEY');
  let text = '';
  try {
    text = readFileSync(join(root, KEY_FILE), 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
      throw new UsageError(`${KEY_FILE} cannot be read: ${describeFileError(error)}.`);
  }
  return text.trim() ? checkedKey(text, KEY_FILE) : undefined;
}

/** For a course that has no key yet. Throws a UsageError, and then leaves no file behind. */
export function makeCourseKey(root: string): string {
  const key = randomBytes(16).toString('hex');
  const saved = save(join(root, KEY_FILE), `${key}\n`, { mode: 0o600, isDurable: true });
  if (saved.kind === 'refused')
    throw new UsageError(
      `${KEY_FILE} cannot be written: ${saved.why}. Fix this and run the command again, or set the variable ` +
        `LOCKSTEP_KEY. ${howToMakeOne}`,
    );
  return key;
}

export const howToMakeOne = 'This command prints a good key: node -p "crypto.randomUUID()"';
export const LENGTH_MIN = 20;
const UNPREDICTABLE_MIN = 10;

/**
 * Returns the key without surrounding white space. Throws a UsageError if it is unusable or obviously weak. `source`
 * says where it came from.
 */
export function checkedKey(text: string, source: string): string {
  const what = `The course key in ${source}`;
  const characters = [...normalisedLine(text, what).toLowerCase()];
  const weakness = weaknessOf(characters);
  if (weakness !== undefined)
    throw new UsageError(
      `${what} ${weakness}. A student could guess it, and confirm the guess with one seed from their feedback. ` +
        howToMakeOne,
    );
  return text.trim();
}

function weaknessOf(characters: readonly string[]): string | undefined {
  if (characters.length < LENGTH_MIN) return `is shorter than ${LENGTH_MIN} characters`;
  if (unpredictableIn(characters) < UNPREDICTABLE_MIN) return 'consists mostly of repetitions or sequences';
  return undefined;
}

const sequences = 'abcdefghijklmnopqrstuvwxyz 01234567890 qwertyuiop asdfghjkl zxcvbnm';

/** Counts the characters that neither continue a sequence, in either direction, nor repeat an earlier passage. */
const unpredictableIn = (characters: readonly string[]): number =>
  characters.filter((character, at) => {
    const last = characters[at - 1];
    if (last === undefined) return true;
    const before = characters.slice(0, at).join('');
    const isRepeated = at > 2 && before.includes(characters[at - 2] + last + character);
    const continuesSequence = sequences.includes(last + character) || sequences.includes(character + last);
    return character !== last && !isRepeated && !continuesSequence;
  }).length;

/** The same text, however it was typed, copied or read from a file. Throws a UsageError that starts with `what`. */
export function normalisedLine(text: string, what: string): string {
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
