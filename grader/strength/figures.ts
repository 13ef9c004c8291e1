/** Turns the results of all programs into figures about the tests. Pure: the same results give the same figures. */
import { sourceHash } from '../course/catalogue.ts';
import type { Program } from '../course/program.ts';
import type { Test } from '../course/suite.ts';
import type { Equivalent } from '../course/variants.ts';
import { type Seeds, seedsOf } from './grade-all.ts';
import type { Mutant } from './mutants.ts';
import type { Programs } from './programs.ts';
import { failsOften, type Judged, keyOf, killersOf, type Result, type Results, survives } from './results.ts';
import { smallestSet, type TestSet } from './smallest-set.ts';
import {
  collateralFaults,
  failingOf,
  type JudgedVariant,
  judgedVariant,
  luckFaults,
  surenessFaults,
} from './variant-figures.ts';

/** The lowest score that is good enough, in per cent. It counts the mutants that are neither explained nor ignored. */
export const scoreMin = 95;

export interface Figures {
  readonly lab: string;
  readonly suiteHash: string;
  readonly solutionHash: string;
  readonly knownProgramsHash: string;
  readonly seeds: Seeds;
  readonly tests: readonly TestFigures[];
  /** The smallest set of tests that catches every variant and mutant that the whole suite catches. */
  readonly smallestSet: TestSet;
  readonly variants: readonly JudgedVariant[];
  readonly slips: {
    readonly caught: number;
    readonly explained: readonly Equivalent[];
    readonly survivors: readonly string[];
  };
  readonly mutants: {
    readonly made: number;
    readonly ignored: number;
    /** The type checker or the build refuses them. */
    readonly refused: number;
    readonly killed: number;
    readonly explained: readonly { readonly mutant: Mutant; readonly explanation: Equivalent }[];
    readonly survivors: readonly Mutant[];
    /** Per cent, to a tenth, rounded down. */
    readonly score: number;
  };
  /** The solution and the alternatives: every failing run is a false alarm. */
  readonly passing: readonly (Judged & { readonly tried: number; readonly failed: number })[];
  readonly trial: Programs['trial'];
  /** What to fix in the course, a sentence each. */
  readonly faults: readonly string[];
}

export interface TestFigures {
  readonly test: Test;
  readonly variants: number;
  readonly mutants: number;
  /** Variants and mutants that only this test kills. */
  readonly alone: number;
}

/** The result of a program with this many seeds per storm. */
type Find = (program: Program, seeds: number | undefined) => Result;

export function figuresOf(programs: Programs, results: Results, seedsAsked: number): Figures {
  const seeds = seedsOf(programs.tests, seedsAsked);
  const find: Find = (program, count) => {
    const kept = results.get(keyOf(sourceHash(program), count));
    if (kept === undefined) throw new Error(`The ${program.label} was not graded.`);
    return kept.result;
  };
  const right = [programs.solution, ...programs.alternatives.map(({ program }) => program)];
  const passing = right.map((program) => judged(program.label, find(program, seeds.passing)));
  const variants = programs.variants.map(({ variant, program }) => {
    const { trouble, ...known } = judged(program.label, find(program, seeds.full));
    return { trouble, ...judgedVariant({ variant, ...known }, programs.tests) };
  });
  const { slipFaults, ...slips } = slipFigures(programs, find, seeds);
  const { killed, faults, ...mutants } = mutantFigures(programs, find, seeds);
  const explained = [...slips.explained, ...mutants.explained.map(({ explanation }) => explanation)];
  const stale = programs.equivalents
    .filter((equivalent) => !explained.includes(equivalent))
    .map(({ id }) => `The explanation "${id}" is stale: the program that it explains does not survive.`);
  return {
    lab: programs.lab,
    suiteHash: programs.suiteHash,
    solutionHash: sourceHash(programs.solution),
    knownProgramsHash: programs.knownProgramsHash,
    seeds,
    tests: programs.tests.map((test) => testFigures(test, variants, killed)),
    smallestSet: smallestSet(
      programs.tests.map(({ id }) => id),
      [...variants, ...killed].map(killersOf),
    ),
    variants,
    slips,
    mutants: { ...mutants, killed: killed.length },
    passing,
    trial: programs.trial,
    faults: [
      ...passing.flatMap(passingFaults),
      ...variants.flatMap(variantFaults),
      ...collateralFaults(variants),
      ...slips.survivors.map(
        (id) => `The slip ${id} survives every test. Is it right in that design? Then say why in equivalents.diff.`,
      ),
      ...slipFaults,
      ...faults,
      ...stale,
    ],
  };
}

function judged(label: string, result: Result) {
  if (result.kind !== 'graded')
    return { label, verdicts: {}, runs: {}, lost: {}, tried: 0, failed: 0, trouble: result.because };
  const { verdicts, runs, lost } = result;
  const sum = (key: 'tried' | 'failed') => Object.values(runs).reduce((total, it) => total + it[key], 0);
  return { label, verdicts, runs, lost, tried: sum('tried'), failed: sum('failed'), trouble: null };
}

const troubleOf = ({ label, trouble }: Pick<ReturnType<typeof judged>, 'label' | 'trouble'>): string[] =>
  trouble === null ? [] : [`The ${label} could not be graded: ${trouble}`];

/** An exploration may be too large for a right design: if other tests decide its rules, that costs nothing. */
function passingFaults(program: ReturnType<typeof judged>): string[] {
  const killers = killersOf(program);
  const fault = `The ${program.label} is right, but does not pass ${killers.join(', ')}.`;
  return [...troubleOf(program), ...(killers.length === 0 ? [] : [fault])];
}

function variantFaults(program: JudgedVariant & { readonly trouble: string | null }): string[] {
  const { variant, label, trouble } = program;
  if (trouble !== null) return troubleOf(program);
  const killers = killersOf(program);
  if (killers.length === 0) return [`The ${label} survives every test.`];
  const missed = killers.includes(variant.caughtBy) ? [] : [`The ${label} is not caught by ${variant.caughtBy}.`];
  return [...missed, ...surenessFaults(program)];
}

/** A slip that the build refuses is no program, and does not count. */
function slipFigures({ slips, equivalents, tests }: Programs, find: Find, seeds: Seeds) {
  const graded = slips.flatMap(({ id, program }) => {
    const quick = find(program, seeds.quick);
    const result = failsOften(quick) ? quick : find(program, seeds.full);
    return result.kind === 'rejected' ? [] : [{ id, isAlive: survives(result), ...judged(program.label, result) }];
  });
  const alive = graded.filter(({ isAlive }) => isAlive);
  const caught = graded.filter(({ isAlive }) => !isAlive);
  const faults = caught.flatMap((slip) =>
    slip.trouble === null ? luckFaults(slip.label, failingOf(slip, tests)) : troubleOf(slip),
  );
  const explained = equivalents.filter(({ id }) => alive.some((slip) => slip.id === id));
  const survivors = alive.map(({ id }) => id).filter((id) => !explained.some((it) => it.id === id));
  return { caught: caught.length, explained, survivors, slipFaults: faults };
}

function mutantFigures({ mutants }: Programs, find: Find, seeds: Seeds) {
  const killed: Judged[] = [];
  const explained: { mutant: Mutant; explanation: Equivalent }[] = [];
  const survivors: Mutant[] = [];
  const faults: string[] = [];
  let refused = 0;
  const visible = mutants.filter(({ ignored }) => ignored === null);
  for (const mutant of visible) {
    const quick = mutant.typeFault === null ? find(mutant.program, seeds.quick) : undefined;
    if (quick === undefined || quick.kind === 'rejected') {
      refused++;
      continue;
    }
    const result = survives(quick) ? find(mutant.program, seeds.full) : quick;
    if (result.kind === 'graded' && !survives(result)) killed.push(judged(mutant.program.label, result));
    else if (mutant.explanation !== null) explained.push({ mutant, explanation: mutant.explanation });
    else survivors.push(mutant);
    if (result.kind === 'course-bug') faults.push(`A suite threw at the mutant ${mutant.id}: ${result.because}`);
  }
  const score = scoreOf(killed.length, survivors.length);
  if (score < scoreMin)
    faults.push(`Mutants survive without an explanation (${survivors.length}): ${score} % are killed.`);
  const made = mutants.length;
  return { made, ignored: made - visible.length, refused, killed, explained, survivors, score, faults };
}

/** In per cent. 100 when there are no mutants. */
const scoreOf = (killed: number, survivors: number): number =>
  killed + survivors === 0 ? 100 : Math.floor((1000 * killed) / (killed + survivors)) / 10;

function testFigures(test: Test, variants: readonly Judged[], mutants: readonly Judged[]): TestFigures {
  const killed = (programs: readonly Judged[]) => programs.filter((program) => killersOf(program).includes(test.id));
  const alone = killed([...variants, ...mutants]).filter((program) => killersOf(program).length === 1);
  return { test, variants: killed(variants).length, mutants: killed(mutants).length, alone: alone.length };
}
