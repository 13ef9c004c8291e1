/**
 * The smallest set of tests that catches every program (minimum set cover). The problem is NP-hard, but labs are small:
 * an exact search finishes within a few hundred steps. The search is bounded in steps, never in seconds, so that every
 * machine gives the same answer.
 */

export interface TestSet {
  /** In suite order. */
  readonly tests: readonly string[];
  /** False if the search ran out of steps and the set was chosen greedily. */
  readonly smallest: boolean;
}

/** The tests that catch one program. */
type Catchers = readonly string[];

/** One step visits every uncaught program once. The labs need a few hundred steps; this many take seconds. */
const STEPS_MAX = 50_000;

/**
 * `tests`: the suite, in its order; `catchers`: the tests that catch each program. A program that no test catches does
 * not count. If there are several smallest sets, the result is the one whose tests come first in the suite.
 */
export function smallestSet(tests: readonly string[], catchers: readonly Catchers[], stepsMax = STEPS_MAX): TestSet {
  const programs = hardest(catchers.filter(({ length }) => length > 0));
  let steps = 0;

  /** Whether this many tests can catch these programs. Also false once the steps have run out. */
  const canCatch = (programs: readonly Catchers[], count: number): boolean => {
    if (programs.length === 0) return true;
    if (++steps > stepsMax || testsNeeded(programs) > count) return false;
    const choices = programs.reduce((a, b) => (b.length < a.length ? b : a)); // the set must contain one of them
    return choices.some((test, i) => canCatch(without(uncaught(programs, test), choices.slice(0, i)), count - 1));
  };

  let size = testsNeeded(programs);
  while (steps <= stepsMax && !canCatch(programs, size)) size++;
  const chosen: string[] = [];
  let left = programs;
  for (const test of tests) {
    const rest = uncaught(left, test);
    if (rest.length < left.length && canCatch(rest, size - chosen.length - 1)) {
      chosen.push(test);
      left = rest;
    } else left = without(left, [test]);
  }
  if (steps <= stepsMax) return { tests: chosen, smallest: true };
  const greedy = greedySet(tests, programs);
  return { tests: tests.filter((test) => greedy.includes(test)), smallest: false };
}

const uncaught = (programs: readonly Catchers[], test: string): readonly Catchers[] =>
  programs.filter((catchers) => !catchers.includes(test));

const without = (programs: readonly Catchers[], excluded: readonly string[]): readonly Catchers[] =>
  excluded.length === 0 ? programs : programs.map((catchers) => catchers.filter((test) => !excluded.includes(test)));

/** Leaves out each program that is caught by every set that catches some other program. */
const hardest = (programs: readonly Catchers[]): readonly Catchers[] =>
  programs.filter(
    (catchers, i) =>
      !programs.some(
        (others, j) => others.every((test) => catchers.includes(test)) && (others.length < catchers.length || j < i),
      ),
  );

/** A lower bound: programs that share no test need one each. */
function testsNeeded(programs: readonly Catchers[]): number {
  const seen = new Set<string>();
  let needed = 0;
  for (const catchers of programs) {
    if (catchers.some((test) => seen.has(test))) continue;
    needed++;
    for (const test of catchers) seen.add(test);
  }
  return needed;
}

/** Repeatedly takes the test that catches the most remaining programs. The first test wins a tie. */
function greedySet(tests: readonly string[], programs: readonly Catchers[]): readonly string[] {
  const chosen: string[] = [];
  for (let left = programs; left.length > 0;) {
    const rests = tests.map((test) => ({ test, rest: uncaught(left, test) }));
    const best = rests.reduce((a, b) => (b.rest.length < a.rest.length ? b : a));
    chosen.push(best.test);
    left = best.rest;
  }
  return chosen;
}
