/** Everything a command needs from outside. Tests pass a fake terminal and a fake judge (`fakes.ts`). */
import type { Manifest } from '../course/manifest.ts';
import type { ProgramSource } from '../course/read-program.ts';
import type { Judge } from '../judge/api.ts';
import type { JudgeOptions } from '../judge/workers/open-judge.ts';
import type { Program } from '../sandbox/build/program.ts';
import type { Terminal } from './terminal.ts';

/** The labs of this course. Throws a `UsageError` for what the user got wrong, a `CourseError` for a broken course. */
export interface Course {
  /** The folder that holds labs/, solutions/, lectures/ and grader/. */
  readonly root: string;
  labs(): Promise<readonly Manifest[]>;
  /** The lab that the user typed as "01", "1", "lamport" or "01-lamport-clock". */
  lab(typed: string): Promise<Manifest>;
  program(lab: Manifest, source: ProgramSource): Promise<Program>;
}

export interface Context {
  readonly terminal: Terminal;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The folder in which the command was given. Relative paths and .lockstep/ start here. */
  readonly cwd: string;
  /** This is the students' copy of the course, which lacks the teacher's commands. */
  readonly isHandout: boolean;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** In milliseconds. For progress only. */
  readonly now: () => number;
  /** `file`: an absolute path. */
  readonly openInBrowser: (file: string) => Promise<void>;
  readonly course: () => Promise<Course>;
  /** Default: as many workers as suit this machine. */
  readonly openJudge: (options?: Pick<JudgeOptions, 'warm' | 'workers'>) => Promise<Judge>;
  readonly checker: () => Promise<Pick<typeof import('../judge/check/check-lab.ts'), 'checkLab'>>;
  readonly replayer: () => Promise<Pick<typeof import('../judge/runs/replay.ts'), 'replayTranscript'>>;
  readonly lectures: () => Promise<typeof import('../../lectures/site/index.ts')>;
  readonly finder: () => Promise<Pick<typeof import('../figures/until.ts'), 'runUntil'>>;
  readonly strength: () => Promise<typeof import('../strength/index.ts')>;
  readonly classroom: () => Promise<typeof import('../classroom/index.ts')>;
  readonly etcd: () => Promise<typeof import('../etcd/index.ts')>;
}
