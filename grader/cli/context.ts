/**
 * Everything a command needs from outside. Tests pass a fake terminal and a fake judge (`cli/fakes.fixture.ts`).
 */

import type { Manifest } from '../grading/course/manifest.ts';
import type { Judge } from '../grading/judge/api.ts';
import type { JudgeOptions } from '../grading/judge/workers/open-judge.ts';
import type { Program } from '../grading/loader/program.ts';
import type { ProgramSource } from '../grading/loader/read-program.ts';
import type { ExitCode } from './exit.ts';
import type { Terminal } from './terminal.ts';

/**
 * The labs of this course. Methods throw a `UsageError` for the user's mistakes and a `CourseError` for mistakes in the
 * course.
 */
export interface Course {
  /** The folder that contains labs/, solutions/ and lectures/. */
  readonly root: string;
  labs(): Promise<readonly Manifest[]>;
  /** The lab that the user typed as "01", "1", "lamport" or "01-lamport-clock". */
  lab(typed: string): Promise<Manifest>;
  program(lab: Manifest, source: ProgramSource): Promise<Program>;
}

export interface Context {
  readonly terminal: Terminal;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The working directory. Relative paths and .lockstep/ are resolved against it. */
  readonly cwd: string;
  /** Whether this is the student copy of the course, which lacks the teacher's commands. */
  readonly isStudentCopy: boolean;
  /** Whether the course has the kit as a dependency. */
  readonly isCourseFolder: boolean;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** In milliseconds. For progress only. */
  readonly now: () => number;
  /** `page`: an absolute path, or an http URL. */
  readonly openInBrowser: (page: string) => Promise<void>;
  /** See `debugger.ts`. */
  readonly attachDebugger: (port: number, announce: () => void) => Promise<void>;
  /** Runs this command in a new process, with the same terminal, and resolves to its exit code. */
  readonly restart: (words: readonly string[]) => Promise<ExitCode>;
  /** Whether this is such a process. */
  readonly isRestarted: boolean;
  readonly course: () => Promise<Course>;
  /** Default: as many workers as suit this machine. */
  readonly openJudge: (options?: JudgeOptions) => Promise<Judge>;
}
