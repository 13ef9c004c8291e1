/** Who is in the class, and what their learning platform knows about each student's work on one lab. */

import { addTo } from '../../../engine/base/groups.ts';
import type { Time } from '../../course/time.ts';
import { normalText, type Table } from '../csv.ts';

export interface Student {
  readonly name: string;
  /**
   * With a roster, the same for the whole term. Without one: Moodle's participant number, Canvas's user id, the email
   * address on Gradescope, or the name of the folder.
   */
  readonly id: string;
}

/** When and how the work was handed in. */
export interface Timing {
  readonly submitted?: Time | undefined;
  /** Whether the platform calls it late. Undefined if it does not say. */
  readonly isLate?: boolean | undefined;
  /** Whether the upload's name has the word "late", which may or may not be part of the student's name. */
  readonly mayBeLate?: boolean | undefined;
  readonly isDraft?: boolean | undefined;
  /** Whether the platform said that nothing had been handed in, when the roster was downloaded. */
  readonly isUnsubmitted?: boolean | undefined;
  /** Whether the upload is from a later batch, and so is probably late. */
  readonly isAdded?: boolean | undefined;
  /** Whether the student has a later upload that does not count. `submitted` may then be the time of that one. */
  readonly hasLater?: boolean | undefined;
  /** A deadline of the student's own, set on the platform. */
  readonly extension?: Time | undefined;
}

/** A student's row in the platform's gradebook. */
export interface Entry {
  /** The cells by which the platform recognises the row. */
  readonly keys: readonly string[];
  /** What the row contained when it was downloaded, on the platform's scale. */
  readonly grade?: string | undefined;
  readonly comment?: string | undefined;
}

export interface Member extends Student, Timing {
  /** Other ids that last the whole term, such as an email address or a student number. */
  readonly aliases: readonly string[];
  /** The id in the file names of the platform's export. */
  readonly platformId?: string | undefined;
  readonly group?: string | undefined;
  readonly entry?: Entry | undefined;
}

export interface Mark {
  /** On the platform's scale. Undefined: the student is excused. */
  readonly grade?: number;
  readonly bonus: number;
  readonly comment: string;
}

/** The file through which a platform imports grades. */
export interface Sheet {
  readonly platform: 'moodle' | 'canvas';
  /** The platform's grade for 100 points. */
  readonly maximum: number;
  /** Whether it was made from a roster, rather than from the platform's defaults. */
  readonly isDownloaded: boolean;
  readonly csvOf: (rows: readonly (Pick<Entry, 'keys'> & Mark)[]) => string;
}

export interface Roster {
  /** The file's path as the user knows it. */
  readonly shown: string;
  readonly members: readonly Member[];
  /** False if the only ids are Moodle's participant numbers, which differ in every assignment. */
  readonly hasTermIds: boolean;
  /** Undefined for a plain CSV. */
  readonly sheet?: Sheet | undefined;
}

/** What is left of a name after a platform has made a file name of it. */
export const lettersOf = (name: string): string => name.toLowerCase().replace(/[^\p{L}\p{M}\p{N}]/gu, '');

/** An order that does not depend on the locale. */
export function byNameAndId(a: Student, b: Student): number {
  const sortKey = ({ name, id }: Student) => `${name.toLowerCase()}\0${id}`;
  return sortKey(a) < sortKey(b) ? -1 : 1;
}

/** The student's ids, in lower case. */
export const idsOf = ({ id, aliases }: Pick<Member, 'id' | 'aliases'>): string[] =>
  [id, ...aliases].map((it) => it.toLowerCase());

/** Returns a function that finds the students whom a person could mean by an id, or else by a name. */
export function studentFinder<T extends Pick<Member, 'name' | 'id' | 'aliases'>>(
  all: readonly T[],
): (word: string) => T[] {
  const spellings = [normalText, (it: string) => normalText(it).toLowerCase()];
  const byId = lookupBy(all, ({ id, aliases }) => [id, ...aliases], spellings);
  const byName = lookupBy(all, ({ name }) => [name], spellings.slice(1));
  return (word) => (byId(word).length > 0 ? byId(word) : byName(word));
}

/** Returns a function that finds the members who have a word among these names, in the first form that fits. */
export function lookupBy<T>(
  members: readonly T[],
  namesOf: (member: T) => string[],
  forms: readonly ((name: string) => string)[],
) {
  const indexes = forms.map((form) => {
    const index = new Map<string, T[]>();
    for (const member of members) for (const key of new Set(namesOf(member).map(form))) addTo(index, key, member);
    index.delete('');
    return (word: string) => index.get(form(word));
  });
  return (word: string): T[] => indexes.map((find) => find(word)).find(Boolean) ?? [];
}

/**
 * One roster can serve a whole term: a column "group 09A" applies to that assignment, "group 09" to the rest of that
 * lab, and "group" to the other labs.
 */
export function labColumnOf(table: Table, name: string, assignment: string): number {
  const lab = `^${name} (lab )?0*${Number(assignment.slice(0, 2))}`;
  const patterns = [`${lab}${partPattern(assignment)}$`, `${lab}$`, `^${name}$`].map((it) => new RegExp(it, 'i'));
  return patterns.map((it) => table.head.findIndex((title) => it.test(title))).find((it) => it >= 0) ?? -1;
}

/** A regular expression for what follows the lab's number in a title: "CD", "C" or " part C" for 09CD. */
export const partPattern = (assignment: string): string =>
  assignment.length === 2 ? '' : `\\W*(parts?\\W*)?[${assignment.slice(2)}]+`;
