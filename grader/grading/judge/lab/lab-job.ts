/**
 * The job that a worker judges. This file imports neither the simulator nor any tests, because the main thread does not
 * need them and would start more slowly.
 */

import type { BuildResult, BuiltProgram } from '../../compiler/program.ts';
import type { StepTodo } from '../../course/lesson-steps.ts';
import type { Manifest } from '../../course/manifest.ts';
import type { Problem } from '../../loader/program.ts';
import type { Asked, CachedResult } from '../api.ts';

export const isQuick = ({ quick, official }: Asked): boolean => quick === true && official === undefined;

/** The most runs that a storm gets beyond its own (`extra-runs.ts`), as a multiple of their number. */
export const EXTRA_BATCHES = 8;

/**
 * The batches of extra runs that a storm may get. Batch 0 has the seeds of a local run, and the others continue from
 * there. There are none in a quick run, or if the request chooses its own tests or seeds.
 */
export function extraBatchesOf(asked: Asked): number[] {
  const { test, tests, longTests, seed, seeds, firstSeed, official } = asked;
  if (isQuick(asked) || [test, tests, longTests, seed, seeds, firstSeed].some((it) => it !== undefined)) return [];
  const all = Array.from({ length: 1 + EXTRA_BATCHES }, (_, batch) => batch);
  return official === undefined ? all.slice(1) : all;
}

/** The result of the search for harm in one part. It is that of the test in which harm was found, if any was. */
export type HarmBatch = `harm in ${string}`;
export const harmBatch = (part: string, isBrief = false): HarmBatch => `harm in ${part}${isBrief ? ', briefly' : ''}`;
export const isHarmBatch = (batch: Batch | undefined): batch is HarmBatch => String(batch).startsWith(harmBatch(''));

/** A further result of a test: a batch of its extra runs, its own runs again with this `Budget.onFlood`, or harm. */
export type Batch = number | 'sample' | 'finish' | HarmBatch;

/** Names the result of a test, or one of its further results. */
export function resultId(test: string, batch?: Batch): string {
  if (batch === undefined) return test;
  return isHarmBatch(batch) ? batch : `${test} ${batch}`;
}

/** A part or a test that is asked for by name is judged even if it is not assigned. */
export function wantsPart({ part, parts, test }: Asked, id: string): boolean {
  if (part !== undefined) return id === part;
  return test !== undefined || (parts?.includes(id) ?? true);
}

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
  /** Cached results by `resultId`. These tests need not run. Undefined if the request uses no cache. */
  readonly cached?: ReadonlyMap<string, CachedResult> | undefined;
  /** Why files cannot run … */
  readonly problems: readonly Problem[];
  /** … and those files, each with the problem that stops it. */
  readonly unusable: ReadonlyMap<string, Problem>;
  /** The files that print something. */
  readonly printing: readonly string[];
  readonly imports: BuiltProgram['imports'];
}

/** These files, and those that they import, directly or not. */
export function withImported(files: readonly string[], imports: BuiltProgram['imports']): string[] {
  const used = new Set(files);
  // The loop also visits the names that it adds.
  for (const file of used) for (const name of imports[file] ?? []) used.add(name);
  return [...used];
}

/** The part of a program that can still be judged, and the problems with the rest. */
export function usablePart(
  built: BuildResult,
): Pick<LabJob, 'problems' | 'unusable' | 'printing' | 'imports'> & { program: BuiltProgram } {
  const program = built.kind === 'built' ? built.program : built.rest;
  const { problems = [], unusable = new Map() } = built.kind === 'built' ? {} : built;
  return { program, problems, unusable, printing: Object.keys(program.prints), imports: program.imports };
}
