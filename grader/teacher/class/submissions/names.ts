/** Compares the names of uploads with those of students, and reads what else a name says: an attempt, or "late". */
import { lettersOf, type Member, type Timing } from '../roster/roster.ts';
import type { Platform } from './layouts.ts';

/** The same for names that a file system may not tell apart. Upper case first, because σ and ς share a capital. */
export const caseless = (name: string): string => name.toUpperCase().toLowerCase().normalize('NFC');

/** The same for names that differ only in case, accents, spaces and punctuation. They may still be two people. */
export const folded = (name: string): string =>
  lettersOf(caseless(name.normalize('NFKD').replace(/[\u0300-\u036f]/g, ''))) || name;

/** In lower case, with a space before and after each word, so that `includes` finds only whole words. */
export const paddedWords = (text: string): string => ` ${caseless(text)} `.replace(/[^\p{L}\p{M}\p{N}]+/gu, ' ');

export const mentions = (text: string, name: string): boolean =>
  paddedWords(name) !== ' ' && paddedWords(text).includes(paddedWords(name));

/** Platforms order the parts of a name by language, and Canvas runs them together. */
export function hasSameLetters(one: string, other: string): boolean {
  const sorted = (name: string) => [...lettersOf(name.normalize('NFC'))].sort().join('');
  return sorted(one) === sorted(other);
}

/** Moodle may also leave out a middle name. */
export function resembles(one: string, other: string): boolean {
  const words = paddedWords(one).split(' ');
  return hasSameLetters(one, other) || [one, ...words].some((it) => it.length > 1 && mentions(other, it));
}

/** What precedes the @ in an email address. Any other id is returned as it is. */
export const loginOf = (id: string): string => id.replace(/@[^@]*$/, '');

/** The student's ids and logins. */
export const handlesOf = ({ id, aliases }: Member): string[] => [id, ...aliases].flatMap((it) => [it, loginOf(it)]);

/** Canvas has "Lovelace, Ada" for someone who writes "Ada Lovelace". */
export function ownNamesOf({ name }: Member): string[] {
  const [, last, first] = /^([^,]+), ([^,]+)$/.exec(name) ?? [];
  return last === undefined ? [name] : [name, `${first} ${last}`];
}

/** The student's name, and their group's. */
export const fullNamesOf = (member: Member): string[] => ownNamesOf(member).concat(member.group ?? []);

/** Everything that a student's folder may be named after. */
export const allNamesOf = (member: Member): string[] => [...handlesOf(member), ...fullNamesOf(member)];

/** Whether the text names two students separately, as "Ann Lee and Bob" does, rather than by a name that they share. */
export function namesBoth(text: string, one: Member, other: Member): boolean {
  const longestOf = (member: Member) =>
    allNamesOf(member)
      .filter((it) => mentions(text, it))
      .sort((a, b) => b.length - a.length)[0];
  const first = longestOf(one);
  const second = longestOf(other);
  return first !== undefined && second !== undefined && !mentions(first, second) && !mentions(second, first);
}

/** A folder's name, split into a stem and an ending such as "-try2", " (2)" or "_late". */
export interface Reading {
  readonly stem: string;
  /** Later attempts have higher numbers. */
  readonly number: number;
  readonly isLate: boolean;
}

/** From the longest stem to the shortest. Only a roster can say which is right: someone may be called Tom Late. */
export function readingsOf(name: string): Reading[] {
  // A longer number is a student number.
  const ending = /^(.+?)(?:([-_ ]late)| ?\((\d\d?)\)|[-_ ](?:try|attempt|v)[-_ ]?(\d\d?))$/is;
  const readings = [{ stem: name, number: 0, isLate: false }];
  // The loop also visits what it adds.
  for (const { stem, number, isLate } of readings) {
    const [, shorter, late, copy, attempt] = ending.exec(stem) ?? [];
    if (shorter === undefined) break;
    const step = late === undefined ? Number(copy ?? attempt) : 100;
    readings.push({ stem: shorter, number: number + step, isLate: isLate || late !== undefined });
  }
  return readings;
}

const countLate = (name: string): number => name.match(/(?<!\p{L})late(?!\p{L})/giu)?.length ?? 0;

/**
 * What the word "late" in an uploader's name says about the time. `students`: the owners as the roster has them, or
 * none if their real names are not known. Canvas's own LATE is not part of the name, but "late" in lower case is.
 */
export function lateMarkIn(
  name: string,
  platform: Platform,
  students: readonly Member[],
): Pick<Timing, 'isLate' | 'mayBeLate'> {
  const hasMark = platform === 'canvas' ? /_late$/i.test(name) : platform === 'folders' && countLate(name) > 0;
  if (!hasMark) return {};
  const names = students.flatMap(allNamesOf);
  const stems = readingsOf(name).flatMap(({ stem, isLate }) => (isLate ? folded(stem) : []));
  if (names.some((it) => mentions(name, it) && countLate(it) === countLate(name)))
    // If Tom Late has the id tom, then tom_late can be read in both ways.
    return names.some((it) => stems.includes(folded(it))) ? { mayBeLate: true } : {};
  // On Canvas, it may be the name of a group that the roster does not have.
  return platform === 'folders' && students.length > 0 && stems.length > 0 ? { isLate: true } : { mayBeLate: true };
}
