/**
 * How the student copy of the course differs from the instructors' copy. `teacher/handout/` creates it.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Manifest } from '../course/manifest.ts';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';

export interface Deadline {
  /** The lab's id. */
  readonly lab: string;
  /** The ids of the parts that are due. */
  readonly parts: readonly string[];
  /** On the course's clock: "2027-03-01 23:59". */
  readonly due: string;
}

/** What students are told about the course as a whole. No test or grade depends on it. */
export interface Overview {
  /** Plain text, on one line. */
  readonly title?: string | undefined;
  readonly timeZone?: string | undefined;
  readonly deadlines: readonly Deadline[];
}

/** What a teacher hands out. */
export interface Selection {
  /** An autograder has none, and nor does a copy from version 1.0. */
  readonly overview?: Overview;
  /** Lab id → the parts that the course file assigns, for the labs that it does not assign in full. */
  readonly parts?: { readonly [lab: string]: readonly string[] | undefined };
  /** The ids of the labs, and of those among them whose solution is handed out too. */
  readonly labs: readonly string[];
  readonly solutions: readonly string[];
}

export interface StudentCopyRecord extends Selection {
  /** The hash of a suite as it is built here → the hash of its sources. */
  readonly suites: { readonly [hash: string]: string };
  /** Path → the hash of the file as it was handed out. */
  readonly files: { readonly [path: string]: string };
}

export const recordPath = 'grader/handout.json';

/** Exists while an update is unfinished. `cli/bin.mjs` has its own copy of this path. */
export const pendingUpdatePath = '.lockstep/pending-update.mjs';

export const isStudentCopy = (root: string): boolean => existsSync(join(root, recordPath));

/** Returns undefined if the text is not such a record. */
export function recordIn(text: string): StudentCopyRecord | undefined {
  try {
    const record: StudentCopyRecord = JSON.parse(text);
    return record.files && record.suites && record.labs && record.solutions ? record : undefined;
  } catch {
    return undefined;
  }
}

export function readRecord(root: string): StudentCopyRecord | undefined {
  const file = readText(join(root, recordPath));
  return file.kind === 'text' ? recordIn(file.text) : undefined;
}

/**
 * Whether the course has this optional file. A student copy goes by its record, so that no file that a student adds or
 * deletes can change which tests run.
 */
export function isInCourse(path: string, root: string): boolean {
  const record = readRecord(root);
  return record === undefined ? existsSync(join(root, path)) : path in record.files;
}

/** The lab with only these parts. Default: those that the student copy assigns, or else all of them. */
export const withParts = (lab: Manifest, parts = readRecord(courseRoot)?.parts?.[lab.id]): Manifest =>
  parts === undefined ? lab : { ...lab, parts: lab.parts.filter(({ id }) => parts.includes(id)) };

/** The hidden tests, bundled and minified. */
export const builtTests = (lab: string): string => `labs/${lab}/tests/hidden.js`;

/** The state graph of a challenge, which stands in for its program. */
export const builtGraph = (lab: string, challenge: string): string =>
  `labs/${lab}/tests/challenges/${challenge}.json.gz`;
