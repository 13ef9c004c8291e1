/**
 * The job that a worker judges. This file imports neither the simulator nor any tests, because the main thread does not
 * need them and would start more slowly.
 */
import type { StepTodo } from '../../course/lesson-steps.ts';
import type { Manifest } from '../../course/manifest.ts';
import type { Problem } from '../../loader/program.ts';
import type { BuildResult, BuiltProgram } from '../../sandbox/build/program.ts';
import type { Asked, CachedResult } from '../api.ts';

export const isQuick = ({ quick, official }: Asked): boolean => quick === true && official === undefined;

export const wantsPart = ({ part, parts, test }: Asked, id: string): boolean =>
  part === undefined ? test !== undefined || (parts?.includes(id) ?? true) : id === part;

export interface LabJob extends Asked {
  readonly manifest: Manifest;
  readonly program: string;
  readonly sourceHash: string;
  readonly suiteHash: string;
  /** The hand-in files that differ from their skeletons. */
  readonly edited: readonly string[];
  /** The todos that are left in the program. */
  readonly todos: readonly StepTodo[];
  /** See `Program`. */
  readonly standIns?: readonly string[] | undefined;
  /** Cached results by test id. These tests need not run. */
  readonly cached?: ReadonlyMap<string, CachedResult> | undefined;
  /** Why files cannot run … */
  readonly problems: readonly Problem[];
  /** … and those files, each with the problem that stops it. */
  readonly unusable: ReadonlyMap<string, Problem>;
}

/** The part of a program that can still be judged, and the problems with the rest. */
export const usablePart = (built: BuildResult): Pick<LabJob, 'problems' | 'unusable'> & { program: BuiltProgram } =>
  built.kind === 'built'
    ? { program: built.program, problems: [], unusable: new Map() }
    : { program: built.rest, problems: built.problems, unusable: built.unusable };
