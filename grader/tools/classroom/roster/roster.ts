/** Who is in the class, and what their learning platform knows about each student's work on one lab. */
import type { Time } from '../../course-file/index.ts';
import { columnOf, spaced, type Table } from '../csv.ts';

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
  readonly isDraft?: boolean | undefined;
  /** Whether the platform said that nothing had been handed in, when the roster was downloaded. */
  readonly isUnsubmitted?: boolean | undefined;
  /** Set if the upload is from a later batch and has no time of its own. `replacing`: it supersedes another. */
  readonly added?: 'new' | 'replacing' | undefined;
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

/** The student's ids, in lower case. */
export const idsOf = ({ id, aliases }: Pick<Member, 'id' | 'aliases'>): string[] =>
  [id, ...aliases].map((it) => it.toLowerCase());

/** The students whom a person could mean by this id, or else by this name. */
export function studentsNamed<T extends Pick<Member, 'name' | 'id' | 'aliases'>>(word: string, all: readonly T[]): T[] {
  const typed = spaced(word);
  const ways = [
    (it: T) => spaced(it.id) === typed,
    (it: T) => idsOf(it).includes(typed.toLowerCase()),
    (it: T) => spaced(it.name).toLowerCase() === typed.toLowerCase(),
  ];
  for (const matches of ways) if (all.some(matches)) return all.filter(matches);
  return [];
}

/**
 * One roster can serve a whole term: a column "group 09A" applies to that assignment, "group 09" to the rest of that
 * lab, and "group" to the other labs.
 */
export function labColumnOf(table: Table, name: string, assignment: string): number {
  const suffixes = [assignment.toLowerCase(), assignment.slice(0, 2)].flatMap((it) => [it, it.replace(/^0/, '')]);
  return columnOf(table, ...suffixes.map((it) => `${name} ${it}`), name);
}
