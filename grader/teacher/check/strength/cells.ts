/** Counts the runs of a lab's storms and sweeps that reach each of its cells (`grading/course/cells.ts`). */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Json, NodeId } from '#contract';
import { type Observer, wanting } from '../../../engine/simulator/observer.ts';
import type { Facts } from '../../../engine/trace/facts.ts';
import type { CellPattern, CellTable, Receiver } from '../../../grading/course/cells.ts';
import { CourseError, errorMessage } from '../../../grading/course/errors.ts';
import { boundsOf, makeWorld } from '../../../grading/course/make-world.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Storm, Sweep, Test } from '../../../grading/course/suite.ts';
import { runsOf } from '../../../grading/judge/lab/judge-tests.ts';
import { studentNodes } from '../../../grading/judge/runs/blame.ts';
import type { CorrectPrograms, Simulation } from '../../../grading/judge/runs/correct-programs.ts';
import { importFromCourse } from '../../../grading/loader/course-modules.ts';

/** With seven runs expected, one student in a thousand gets none (e⁻⁷). */
export const RUNS_MIN = 7;

export const cellsFile = (lab: string): string => `solutions/${lab}/tests/cells.ts`;

export interface Cell {
  /** "vote to server: role follower, term lower" */
  readonly name: string;
  /** Why the lab lists it as impossible, if it does. */
  readonly because: string | undefined;
}

/** The runs that reach one cell. */
export interface Reach {
  readonly runs: number;
  /** "vote-storm with seed 3" */
  readonly first: string;
}

export interface ProgramCoverage {
  readonly label: string;
  /** By the cell's name. One that no run reaches is absent. */
  readonly reached: ReadonlyMap<string, Reach>;
}

export interface CellCoverage {
  readonly cells: readonly Cell[];
  /** The solution comes first. */
  readonly programs: readonly ProgramCoverage[];
  /** What to fix in the course, one sentence per problem. */
  readonly problems: readonly string[];
}

/** Undefined if the lab declares none. Throws a CourseError. */
export async function loadCellTables(lab: string, root: string): Promise<readonly CellTable[] | undefined> {
  const path = cellsFile(lab);
  if (!existsSync(join(root, path))) return undefined;
  const [{ cells } = {}] = await importFromCourse([path], root);
  if (!Array.isArray(cells)) throw new CourseError(`${path} must export a list called \`cells\`.`);
  return cells;
}

type Values = readonly (readonly [relation: string, value: string])[];

const nameOf = ({ type, to }: CellTable, values: Values): string =>
  `${type} to ${to}${values.length === 0 ? '' : ': '}${values.map((it) => it.join(' ')).join(', ')}`;

const matches = (pattern: CellPattern, values: Values): boolean =>
  Object.entries(pattern).every(([relation, meant]) =>
    values.some(([name, value]) => name === relation && [meant].flat().includes(value)),
  );

/** Throws a CourseError if something that the table calls impossible is not one of its cells. */
export function cellsIn(table: CellTable): Cell[] {
  const all = Object.entries(table.relations).reduce<Values[]>(
    (starts, [name, { values }]) => starts.flatMap((start) => values.map((it) => [...start, [name, it] as const])),
    [[]],
  );
  const unused = table.impossible.find(({ when }) => !all.some((values) => matches(when, values)));
  if (unused !== undefined)
    throw new CourseError(
      `No cell of ${nameOf(table, [])} matches ${JSON.stringify(unused.when)}. Is a relation or a value misspelt?`,
    );
  return all.map((values) => ({
    name: nameOf(table, values),
    because: table.impossible.find(({ when }) => matches(when, values))?.because,
  }));
}

/** Undefined if the delivery belongs to no cell of the table. */
function cellOf(table: CellTable, message: Json, receiver: Receiver): string | undefined {
  const found: [string, string][] = [];
  for (const [name, { values, of }] of Object.entries(table.relations)) {
    const value = of(message, receiver);
    if (value === undefined) return undefined;
    if (!values.includes(value))
      throw new Error(`The relation "${name}" of ${nameOf(table, [])} has no value "${value}".`);
    found.push([name, value]);
  }
  return nameOf(table, found);
}

/** What a node has received and sent since its last boot. */
interface History {
  readonly received: Receiver['received'][number][];
  readonly sent: Receiver['sent'][number][];
}

export interface CellRequest {
  readonly manifest: Manifest;
  readonly tables: readonly CellTable[];
  readonly tests: readonly Test[];
  readonly correct: CorrectPrograms;
  readonly onProgress: (label: string, test: string) => void;
  readonly signal: AbortSignal;
}

/**
 * The names of the cells that one run reaches in the nodes that run the student's code. A message without any table
 * counts as the cell of a table without relations.
 */
function reachedIn(test: Storm | Sweep, seed: number, program: Simulation, { manifest, tables }: CellRequest) {
  const reached = new Set<string>();
  const histories = new Map<NodeId, History>();

  function onDelivery({ node, from, message }: Facts['deliver']): void {
    const history = histories.get(node);
    const state = world.states.find(({ id }) => id === node);
    if (history === undefined || state === undefined) return;
    const { role: to, options, status, store: storage } = state;
    const type = String((message as { readonly type?: Json }).type);
    const fitting = tables.filter((it) => it.type === type && it.to === to);
    for (const table of fitting.length > 0 ? fitting : [{ type, to, relations: {}, impossible: [] }]) {
      const cell = cellOf(table, message, { node, from, options, status, storage, ...history });
      if (cell !== undefined) reached.add(cell);
    }
    history.received.push({ from, message });
  }

  const observerOf = (own: readonly NodeId[]): Observer => ({
    wants: wanting('boot', 'send', 'deliver'),
    fact(kind, fact) {
      // TypeScript does not narrow `fact` by `kind`.
      if (kind === 'boot' && own.includes(fact.node)) histories.set(fact.node, { received: [], sent: [] });
      if (kind === 'send') histories.get(fact.node)?.sent.push(fact as Facts['send']);
      if (kind === 'deliver') onDelivery(fact as Facts['deliver']);
      return false;
    },
  });
  const world = makeWorld(
    test,
    { seed, choices: [] },
    program.newBackend(),
    (plan) => observerOf(studentNodes(plan.nodes, test.protocol, manifest)),
    boundsOf(manifest),
  );
  try {
    world.run();
  } catch (error) {
    const run = `${test.id} with seed ${seed} and the ${program.label}`;
    throw new CourseError(`${cellsFile(manifest.id)} fails in ${run}:\n  ${errorMessage(error)}`);
  }
  return reached;
}

function add(reached: Map<string, Reach>, cell: string, { runs, first }: Reach): void {
  const before = reached.get(cell);
  reached.set(cell, { runs: (before?.runs ?? 0) + runs, first: before?.first ?? first });
}

function reachOf(test: Storm | Sweep, program: Simulation, request: CellRequest): Map<string, Reach> {
  const reached = new Map<string, Reach>();
  for (let seed = 1; seed <= runsOf(test); seed++)
    for (const cell of reachedIn(test, seed, program, request))
      add(reached, cell, { runs: 1, first: `${test.id} with seed ${seed}` });
  return reached;
}

/**
 * Scenarios do not count: one fixed schedule may miss its cell in another design. Undefined if it is interrupted.
 * Throws a CourseError.
 */
export async function coverCells(request: CellRequest): Promise<CellCoverage | undefined> {
  const { tables, correct, onProgress, signal } = request;
  const cells = tables.flatMap(cellsIn);
  const tests = request.tests.filter((test) => test.kind === 'storm' || test.kind === 'sweep');
  const labels = new Set(tests.flatMap((test) => correct(test).map(({ label }) => label)));
  const programs = [...labels].map((label) => ({ label, reached: new Map<string, Reach>() }));
  for (const test of tests) {
    const byLabel = new Map<string, Map<string, Reach>>();
    for (const program of correct(test)) {
      onProgress(program.label, test.id);
      await setImmediate(); // so that Ctrl-C is noticed
      if (signal.aborted) return undefined;
      byLabel.set(program.label, reachOf(test, program, request));
    }
    // An alternative that has no files of its own in this test is the solution.
    const [ofSolution = []] = byLabel.values();
    for (const { label, reached } of programs)
      for (const [cell, reach] of byLabel.get(label) ?? ofSolution) add(reached, cell, reach);
  }
  return { cells, programs, problems: cellProblems(cells, programs) };
}

/** A cell that the solution's design never reaches is judged by the alternative that reaches it most often. */
function runsReaching({ name }: Cell, programs: readonly ProgramCoverage[]): number {
  const [ofSolution = 0, ...others] = programs.map(({ reached }) => reached.get(name)?.runs ?? 0);
  return ofSolution > 0 ? ofSolution : Math.max(0, ...others);
}

export function cellProblems(cells: readonly Cell[], programs: readonly ProgramCoverage[]): string[] {
  const declared = new Set(cells.map(({ name }) => name));
  // An alternative may have messages of its own.
  const undeclared = [...(programs[0]?.reached.keys() ?? [])].filter((name) => !declared.has(name));
  const problemOf = (cell: Cell): string | [] => {
    if (cell.because === undefined) {
      const runs = runsReaching(cell, programs);
      return runs >= RUNS_MIN ? [] : `"${cell.name}" is reached in ${runs} of the ${RUNS_MIN} runs that are needed.`;
    }
    const { label, reached } = programs.find((it) => it.reached.has(cell.name)) ?? {};
    const run = reached?.get(cell.name)?.first;
    return run === undefined ? [] : `"${cell.name}" is listed as impossible, but the ${label} reaches it in ${run}.`;
  };
  return [...undeclared.map((name) => `No table has the cells of ${name}.`), ...cells.flatMap(problemOf)];
}

/** "212 in all, 150 reached in at least 7 runs, 60 impossible, 2 to fix" */
export function coverageText({ cells, programs }: CellCoverage): string {
  const possible = cells.filter(({ because }) => because === undefined);
  const reached = possible.filter((cell) => runsReaching(cell, programs) >= RUNS_MIN).length;
  const holes = possible.length - reached;
  const counts = [`${reached} reached in at least ${RUNS_MIN} runs`, `${cells.length - possible.length} impossible`];
  return [`${cells.length} in all`, ...counts, ...(holes === 0 ? [] : [`${holes} to fix`])].join(', ');
}

/** For each program: its label, and how many of the possible cells it reaches often, rarely and never. */
export function coverageRows({ cells, programs }: CellCoverage): [string, number, number, number][] {
  const possible = cells.filter(({ because }) => because === undefined);
  return programs.map(({ label, reached }) => {
    const counts = possible.map(({ name }) => reached.get(name)?.runs ?? 0);
    const often = counts.filter((runs) => runs >= RUNS_MIN).length;
    const never = counts.filter((runs) => runs === 0).length;
    return [label, often, counts.length - often - never, never];
  });
}
