/**
 * What a worker gets to judge. This file loads no simulator and no tests, because the main thread, which needs neither, would
 * start later.
 */
import type { Manifest } from '../../course/manifest.ts';
import type { Problem } from '../../course/program.ts';
import type { BuildResult, BuiltProgram } from '../../sandbox/build/program.ts';
import type { Asked, KeptResult } from '../api.ts';

export const isQuick = ({ quick, official }: Asked): boolean => quick === true && official === undefined;

export interface LabJob extends Asked {
  readonly manifest: Manifest;
  readonly program: string;
  readonly sourceHash: string;
  readonly suiteHash: string;
  /** By test id: these need not run. */
  readonly kept?: ReadonlyMap<string, KeptResult> | undefined;
  /** Why files cannot run … */
  readonly problems: readonly Problem[];
  /** … and those files, each with the problem that stops it. */
  readonly unusable: ReadonlyMap<string, Problem>;
}

/** What is left of a program to judge, and what is wrong with the rest. */
export const usablePart = (built: BuildResult): Pick<LabJob, 'problems' | 'unusable'> & { program: BuiltProgram } =>
  built.kind === 'built'
    ? { program: built.program, problems: [], unusable: new Map() }
    : { program: built.rest, problems: built.problems, unusable: built.unusable };
