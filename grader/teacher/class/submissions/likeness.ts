/** Suggests whose an unmatched upload may be. This orders the questions for the teacher, and decides nothing. */
import type { Member } from '../roster/roster.ts';
import { allNamesOf, caseless } from './names.ts';

/** `name`: the uploader's, or that of a stray file. */
export interface Unmatched {
  readonly path: string;
  readonly name: string;
}

/** Two names that are less alike than this have little in common. One typo in a full name leaves more. */
const LIKENESS_MIN = 0.5;

/** Without accents, and with ä, ö and ü the same as ae, oe and ue. */
const wordsOf = (name: string): string[] =>
  caseless(name.normalize('NFKD').replace(/[\u0300-\u036f]/g, ''))
    .replace(/([aou])e/g, '$1')
    .match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];

/** The pairs of adjacent letters in each word, and its first and last letter. The order of the words is lost. */
function pairsIn(name: string): Set<string> {
  const pairs = new Set<string>();
  for (const word of wordsOf(name)) {
    const letters = [' ', ...word, ' '];
    for (let place = 1; place < letters.length; place++) pairs.add(`${letters[place - 1]}${letters[place]}`);
  }
  return pairs;
}

/** Dice's coefficient, from 0 to 1. Unlike an edit distance, it is cheap, and tolerates swapped and added words. */
function likenessOf(one: ReadonlySet<string>, other: ReadonlySet<string>): number {
  let common = 0;
  for (const pair of one) if (other.has(pair)) common++;
  return common === 0 ? 0 : (2 * common) / (one.size + other.size);
}

export interface Suggestions {
  /** The paths of all the uploads, starting with the one whose name is most like this student's. */
  readonly pathsFor: (member: Member) => string[];
  /** The students whose names are most like that of this upload. Empty if none is much like it. */
  readonly closestTo: (path: string) => readonly Member[];
}

/** `members`: the whole roster, so that nobody is called the closest just because a closer student has an upload. */
export function suggestionsFor(uploads: readonly Unmatched[], members: readonly Member[]): Suggestions {
  if (uploads.length === 0) return { pathsFor: () => [], closestTo: () => [] };
  const namesByMember = members.map((member) => [...new Set(allNamesOf(member))].map(pairsIn));
  /** By path, and then in the order of `members`. An upload with several authors has a name for each. */
  const likenesses = new Map<string, number[]>();
  for (const { path, name } of uploads) {
    const pairs = pairsIn(name);
    const known = likenesses.get(path) ?? [];
    likenesses.set(
      path,
      namesByMember.map((names, place) => Math.max(known[place] ?? 0, ...names.map((it) => likenessOf(pairs, it)))),
    );
  }
  const closest = new Map<string, Member[]>();
  for (const [path, all] of likenesses) {
    const best = Math.max(LIKENESS_MIN, ...all);
    closest.set(
      path,
      members.filter((_, place) => all[place] === best),
    );
  }
  return {
    pathsFor(member) {
      const place = members.indexOf(member);
      const ranked = [...likenesses].map(([path, all]) => ({ path, likeness: all[place] ?? 0 }));
      return ranked.sort((a, b) => b.likeness - a.likeness).map(({ path }) => path);
    },
    closestTo: (path) => closest.get(path) ?? [],
  };
}
