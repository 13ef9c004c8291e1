/**
 * Turns the results of all programs into statistics about the tests. Pure: the same results give the same statistics.
 */

import type { Test } from '../../../grading/course/suite.ts';
import { sourceHash } from '../../../grading/loader/hash.ts';
import type { Program } from '../../../grading/loader/program.ts';
import type { Equivalent } from '../../../grading/loader/variants.ts';
import type { Mutant } from '../mutants.ts';
import { type Seeds, seedsOf } from './grade-all.ts';
import type { Programs } from './programs.ts';
import { type Judged, killersOf, type Pass, type Result, type Results, resultKey, survives } from './results.ts';
import { smallestSet, type TestSet } from './smallest-set.ts';
import {
  collateralProblems,
  failingOf,
  failsReliably,
  type JudgedVariant,
  judgedVariant,
  luckProblems,
  surenessProblems,
} from './variant-statistics.ts';

/** The lowest acceptable mutation score, in per cent. Explained and ignored mutants do not count. */
export const scoreMin = 95;

export interface Statistics {
  readonly lab: string;
  readonly seeds: Seeds;
  readonly tests: readonly TestStatistics[];
  /** The smallest set of tests that catches every variant and mutant that the whole suite catches. */
  readonly smallestSet: TestSet;
  readonly variants: readonly JudgedVariant[];
  readonly portedVariants: {
    readonly caught: number;
    readonly explained: readonly Equivalent[];
    readonly survivors: readonly string[];
  };
  readonly mutants: {
    readonly made: number;
    readonly ignored: number;
    /** The type checker or the build rejects them. */
    readonly refused: number;
    readonly killed: number;
    readonly explained: readonly { readonly mutant: Mutant; readonly explanation: Equivalent }[];
    readonly survivors: readonly Mutant[];
    /** In per cent, rounded down to one decimal place. */
    readonly score: number;
  };
  /** The solution and the alternatives: every failing run is a false alarm. */
  readonly passing: readonly (Judged & { readonly tried: number; readonly failed: number })[];
  /** What to fix in the course, one sentence per problem. */
  readonly problems: readonly string[];
}

export interface TestStatistics {
  readonly test: Test;
  readonly variants: number;
  readonly mutants: number;
  /** Variants and mutants that only this test kills. */
  readonly alone: number;
}

/** The result of a program in one pass. See `resultKey`. */
type Find = (program: Program, pass: Pass, only?: string) => Result;

export function statisticsOf(programs: Programs, results: Results, seedsAsked: number): Statistics {
  const seeds = seedsOf(programs.tests, seedsAsked);
  const find: Find = (program, pass, only) => {
    const cached = results.get(resultKey(sourceHash(program), pass, only));
    if (cached === undefined) throw new Error(`The ${program.label} was not graded.`);
    return cached.result;
  };
  const correct = [programs.solution, ...programs.alternatives.map(({ program }) => program)];
  const passing = correct.map((program) => judged(program.label, find(program, seeds.passing)));
  const variants = programs.variants.map(({ variant, program }) => {
    const { gradingError, ...known } = judged(program.label, find(program, seeds.full));
    return { gradingError, ...judgedVariant({ variant, ...known }, programs.tests) };
  });
  const { portedProblems, ...portedVariants } = portedStatistics(programs, find, seeds);
  const { killed, problems, ...mutants } = mutantStatistics(programs, find, seeds);
  const explained = [...portedVariants.explained, ...mutants.explained.map(({ explanation }) => explanation)];
  const stale = programs.equivalents
    .filter((equivalent) => !explained.includes(equivalent))
    .map(({ id }) => `The explanation "${id}" is stale: the program it refers to does not survive.`);
  return {
    lab: programs.lab,
    seeds,
    tests: programs.tests.map((test) => testStatistics(test, variants, killed)),
    smallestSet: smallestSet(
      programs.tests.map(({ id }) => id),
      [...variants, ...killed].map(killersOf),
    ),
    variants,
    portedVariants,
    mutants: { ...mutants, killed: killed.length },
    passing,
    problems: [
      ...passing.flatMap(correctProgramProblems),
      ...variants.flatMap(variantProblems),
      ...collateralProblems(variants),
      ...portedVariants.survivors.map(
        (id) =>
          `The ported variant ${id} survives every test. If it is correct in that design, say why in equivalents.diff.`,
      ),
      ...portedProblems,
      ...problems,
      ...stale,
    ],
  };
}

function judged(label: string, result: Result) {
  if (result.kind !== 'graded')
    return { label, verdicts: {}, runs: {}, lost: {}, tried: 0, failed: 0, gradingError: result.because };
  const { verdicts, runs, lost } = result;
  const sum = (key: 'tried' | 'failed') => Object.values(runs).reduce((total, it) => total + it[key], 0);
  return { label, verdicts, runs, lost, tried: sum('tried'), failed: sum('failed'), gradingError: null };
}

const gradingProblems = ({
  label,
  gradingError,
}: Pick<ReturnType<typeof judged>, 'label' | 'gradingError'>): string[] =>
  gradingError === null ? [] : [`The ${label} could not be graded: ${gradingError}`];

/** A model check may be too large for a correct design. That loses no points if other tests decide its rules. */
function correctProgramProblems(program: ReturnType<typeof judged>): string[] {
  const killers = killersOf(program);
  const problem = `The ${program.label} is correct, but does not pass ${killers.join(', ')}.`;
  return [...gradingProblems(program), ...(killers.length === 0 ? [] : [problem])];
}

function variantProblems(program: JudgedVariant & { readonly gradingError: string | null }): string[] {
  const { variant, label, gradingError } = program;
  if (gradingError !== null) return gradingProblems(program);
  const killers = killersOf(program);
  if (killers.length === 0) return [`The ${label} survives every test.`];
  const missed = killers.includes(variant.caughtBy) ? [] : [`The ${label} is not caught by ${variant.caughtBy}.`];
  return [...missed, ...surenessProblems(program)];
}

/** A ported variant that the build rejects does not count. */
function portedStatistics({ portedVariants, equivalents, tests }: Programs, find: Find, seeds: Seeds) {
  const graded = portedVariants.flatMap(({ id, variant, program }) => {
    const first = find(program, seeds.full, variant.caughtBy);
    const result = failsReliably(first, tests) ? first : find(program, seeds.full);
    return result.kind === 'rejected' ? [] : [{ id, isAlive: survives(result), ...judged(program.label, result) }];
  });
  const alive = graded.filter(({ isAlive }) => isAlive);
  const caught = graded.filter(({ isAlive }) => !isAlive);
  const problems = caught.flatMap((ported) =>
    ported.gradingError === null ? luckProblems(ported.label, failingOf(ported, tests)) : gradingProblems(ported),
  );
  const explained = equivalents.filter(({ id }) => alive.some((ported) => ported.id === id));
  const survivors = alive.map(({ id }) => id).filter((id) => !explained.some((it) => it.id === id));
  return { caught: caught.length, explained, survivors, portedProblems: problems };
}

function mutantStatistics({ mutants }: Programs, find: Find, seeds: Seeds) {
  const killed: Judged[] = [];
  const explained: { mutant: Mutant; explanation: Equivalent }[] = [];
  const survivors: Mutant[] = [];
  const problems: string[] = [];
  let refused = 0;
  const visible = mutants.filter(({ ignored }) => ignored === null);
  for (const mutant of visible) {
    const quick = mutant.typeError === null ? find(mutant.program, 'quick') : undefined;
    if (quick === undefined || quick.kind === 'rejected') {
      refused++;
      continue;
    }
    const result = survives(quick) ? find(mutant.program, seeds.full) : quick;
    if (result.kind === 'graded' && !survives(result)) killed.push(judged(mutant.program.label, result));
    else if (mutant.explanation !== null) explained.push({ mutant, explanation: mutant.explanation });
    else survivors.push(mutant);
    if (result.kind === 'course-bug') problems.push(`A suite threw on mutant ${mutant.id}: ${result.because}`);
  }
  const score = scoreOf(killed.length, survivors.length);
  if (score < scoreMin)
    problems.push(`Mutants survive without an explanation (${survivors.length}): ${score} % are killed.`);
  const made = mutants.length;
  return { made, ignored: made - visible.length, refused, killed, explained, survivors, score, problems };
}

/** In per cent. 100 when there are no mutants. */
const scoreOf = (killed: number, survivors: number): number =>
  killed + survivors === 0 ? 100 : Math.floor((1000 * killed) / (killed + survivors)) / 10;

function testStatistics(test: Test, variants: readonly Judged[], mutants: readonly Judged[]): TestStatistics {
  const killed = (programs: readonly Judged[]) => programs.filter((program) => killersOf(program).includes(test.id));
  const alone = killed([...variants, ...mutants]).filter((program) => killersOf(program).length === 1);
  return { test, variants: killed(variants).length, mutants: killed(mutants).length, alone: alone.length };
}
