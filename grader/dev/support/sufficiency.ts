/**
 * The drawn events of a counterexample are sufficient if replaying only those, along with the first boots and the
 * played nodes, makes the wrong program break the rule, but not the correct one.
 */
import type { TraceEvent } from '../../engine/trace/events.ts';
import { type BuildCache, buildProgram } from '../../grading/compiler/build-program.ts';
import { backendOf, boundsOf, type WorldTest } from '../../grading/course/make-world.ts';
import { withOnly } from '../../grading/course/rules-of.ts';
import { allTests } from '../../grading/course/suite.ts';
import { entriesIn } from '../../grading/judge/lab/lab-files.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { savedRunOf } from '../../grading/judge/runs/counterexample.ts';
import { judgeRun } from '../../grading/judge/runs/judge-run.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import { recordFailure } from '../../grading/sandbox/guest/needed.ts';
import { whereIn } from '../../grading/sandbox/guest/where.ts';

export interface VariantFailure {
  readonly counterexample: Counterexample;
  readonly isSufficient: (drawn: ReadonlySet<number>) => Promise<boolean>;
}

/** The counterexample from the test that is meant to catch the variant. Undefined if it has no saved run. */
export async function failureOfVariant(
  lab: string,
  { id, of, caughtBy, breaks }: Variant,
): Promise<VariantFailure | undefined> {
  const test = allTests(await loadSuite(lab)).find((it) => it.id === caughtBy);
  if (test === undefined || test.kind === 'property-test' || test.kind === 'statistical-test') return undefined;
  const request = { lab, program: readProgram(lab, { kind: 'variant', id }), tests: [caughtBy], show: { id: breaks } };
  const findCounterexample = async (quick: boolean) => {
    const outcome = await gradeLocally({ ...request, quick });
    return outcome.kind === 'graded' ? outcome.report.failures.find((it) => it.counterexample)?.counterexample : null;
  };
  const counterexample = (await findCounterexample(true)) ?? (await findCounterexample(false));
  const run = counterexample && savedRunOf(counterexample);
  if (!counterexample || !run) return undefined;
  const { property, events, played = [] } = counterexample;
  const bounds = boundsOf(loadManifest(lab));
  const isFree = (event: TraceEvent) =>
    event.kind === 'handler' &&
    (played.includes(event.node) || (event.cause.kind === 'start' && event.cause.boot === 1));
  return {
    counterexample,
    async isSufficient(drawn) {
      const wrong = await backendsOf(lab, { kind: 'variant', id }, test);
      const correct = await backendsOf(lab, of ? { kind: 'alternative', id: of } : { kind: 'solution' }, test);
      const numbers = events.filter((event) => drawn.has(event.n) || isFree(event)).map(({ n }) => n);
      // Nothing is left out, so this is the run itself, with its script or its path.
      if (numbers.length === events.length) {
        const { kind } = judgeRun(withOnly(test, property), run, correct(), bounds).ending;
        return kind !== 'violated' && kind !== 'node-error';
      }
      const { replay } = recordFailure(test, { run, property }, wrong(), bounds);
      return replay(numbers, wrong()).failure !== undefined && replay(numbers, correct()).failure === undefined;
    },
  };
}

const cache: BuildCache = new Map();

/** Returns a function that makes a backend for one run of the program. */
export async function backendsOf(lab: string, source: ProgramSource, test: WorldTest) {
  const { label, files, given } = readProgram(lab, source);
  const built = await buildProgram({ files, given, entries: entriesIn(await loadSuite(lab)), cache });
  if (built.kind === 'rejected') throw new Error(`The ${label} of ${lab} does not compile.`);
  const { program } = built;
  const start = loadUnsandboxed(program.code, program.stateless);
  const live = { start, where: whereIn(program), literals: program.literals, classes: test.protocol.roles };
  return () => backendOf(test, live, boundsOf(loadManifest(lab)));
}
