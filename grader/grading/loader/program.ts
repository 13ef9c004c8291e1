/**
 * Why a program, or a part of it, cannot run: a file that is missing or unreadable, invalid TypeScript, a restriction
 * that it violates.
 */
export interface Problem {
  readonly file: string;
  /** 1-based; 0 means the whole file. */
  readonly line: number;
  readonly column: number;
  /** What is wrong, one sentence. */
  readonly text: string;
  /** What to do instead, one sentence. */
  readonly fix: string;
  /** The source line, as written. */
  readonly source: string;
}

export const wholeFile = (file: string, text: string, fix: string): Problem => ({
  file,
  line: 0,
  column: 0,
  text,
  fix,
  source: '',
});

export const missingFile = (
  file: string,
  fix = `The lab came with a skeleton of this file: put \`${file}\` back, using the name listed in the lab's \`lab.json\`.`,
): Problem => wholeFile(file, `the file \`${file}\` is missing`, fix);

/** A program to grade: its files, and where they came from. The grader reads no other file of a submission. */
export interface Program {
  /**
   * As the report names it: "handed in", "solution", "variant ID", "alternative ID", or a folder as the user typed it.
   */
  readonly label: string;
  /** Path in the lab's folder → text. A file that is missing or cannot be read is absent … */
  readonly files: ReadonlyMap<string, string>;
  /** … and its problem is listed here. */
  readonly problems?: readonly Problem[];
  /** The names of the files that the lab itself provides. */
  readonly given?: readonly string[];
  /** The hand-in files that stand in for the solution's, which a student copy does not have (`withReference`). */
  readonly standIns?: readonly string[];
  /** The URL of their folder, for a debugger. Absent when the program is not in a folder. Never part of a report. */
  readonly folder?: string;
}

/** Path → text, without the files that the lab provides. Those may be the solution's, and a report may be passed on. */
export const ownFilesOf = ({ files, given = [] }: Pick<Program, 'files' | 'given'>): Record<string, string> =>
  Object.fromEntries([...files].filter(([name]) => !given.includes(name)));
