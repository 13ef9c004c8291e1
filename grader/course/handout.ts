/** How the students' copy of the course differs from the instructors'. `classroom/handout/` makes it. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from './read-text.ts';

/** What a teacher hands out. */
export interface Selection {
  /** The ids of the labs, and of those among them whose solution is handed out too. */
  readonly labs: readonly string[];
  readonly solutions: readonly string[];
  /** Whether it has the built form of the files that a manifest names under `reference`. */
  readonly reference: boolean;
}

export interface HandoutRecord extends Selection {
  /** The hash of a suite as it is built here → the hash of its sources. */
  readonly suites: { readonly [hash: string]: string };
  /** Path → the hash of the file as it was handed out. */
  readonly files: { readonly [path: string]: string };
}

export const recordPath = 'grader/handout.json';

export const isHandout = (root: string): boolean => existsSync(join(root, recordPath));

/** Undefined if the text is no such record. */
export function recordIn(text: string): HandoutRecord | undefined {
  try {
    const record: HandoutRecord = JSON.parse(text);
    return record.files && record.suites && record.labs && record.solutions ? record : undefined;
  } catch {
    return undefined;
  }
}

export function readRecord(root: string): HandoutRecord | undefined {
  const file = readText(join(root, recordPath));
  return file.kind === 'text' ? recordIn(file.text) : undefined;
}

/** Minified, and packed with gzip: no search and no editor shows it to a student who does not want to see it. */
export const builtReference = (lab: string, file: string): string =>
  `grader/suites/${lab}/reference/${file.replace(/\.ts$/, '.js.gz')}`;
