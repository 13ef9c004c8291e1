/**
 * Model checks rely on properties that judge what happened, not when or where in a run it happened. They also give the
 * length of the shortest counterexample, and the one that a storm shows must not be much longer.
 */
import { expect, test } from 'vitest';
import { groupBy } from '../../engine/base/groups.ts';
import { Folds } from '../../engine/checkers/folds.ts';
import { contextOf } from '../../engine/checkers/property.ts';
import { explore } from '../../engine/model-checker/explore.ts';
import { LiveBackend } from '../../engine/simulator/live-backend.ts';
import type { Facts } from '../../engine/trace/facts.ts';
import { buildProgram } from '../../grading/compiler/build-program.ts';
import { compileProtocol } from '../../grading/course/compile-protocol.ts';
import { boundsOf, choicesOf, makeWorld } from '../../grading/course/make-world.ts';
import { allTests, type ModelCheck, type Protocol, type Storm } from '../../grading/course/suite.ts';
import { answersOn } from '../../grading/judge/kinds/judge-model-check.ts';
import { entriesIn } from '../../grading/judge/lab/lab-files.ts';
import { replayRecorded } from '../../grading/judge/runs/counterexample.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { LocalRunner } from '../../grading/judge/workers/guest-runner.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';

/** Seeds per storm: enough to catch every variant. */
const SEEDS = 60;
/** States per model check: enough to catch most variants in some world. */
const STATES = 40_000;
/** A storm's counterexample may be this many times as long as the shortest. */
const FACTOR_MAX = 3;
/**
 * Lab → variant → its factor, for the counterexamples that are known to be too long (see docs/known-limits.md).
 *
 * `ties-after-a-restart` needs a stamp that is ahead of the clock. In a storm, that takes an update for each
 * millisecond that passes, while in a model check only timers move the clock. Shrinking also keeps more of these
 * updates than it needs.
 */
const TOO_LONG: Record<string, Record<string, number>> = { '03-gossip': { 'ties-after-a-restart': 6 } };
/**
 * Labs in which no model check finds the bug of any variant that names a storm, so no shortest run is known. Lab 09's
 * figure in the known limits was measured by hand, on variants whose `caughtBy` is not a storm.
 */
const NOTHING_TO_COMPARE = ['09-mapreduce-gfs-bigtable', '10-sharded-store'];

const suites = await Promise.all(labFolders().map((lab) => loadSuite(lab)));
export const labsWithModelChecks = suites
  .filter((suite) => allTests(suite).some(({ kind }) => kind === 'model-check'))
  .map(({ lab }) => lab);

/** Declares these tests for the solution and the variants with these ids. Default: all variants. */
export async function modelCheckTests(lab: string, only?: readonly string[]): Promise<void> {
  const suite = await loadSuite(lab);
  const variants = loadVariants(lab).variants.filter(({ id }) => only?.includes(id) ?? true);
  const bounds = boundsOf(loadManifest(lab));
  const tests = allTests(suite);
  const modelChecks = tests.flatMap((it) => (it.kind === 'model-check' ? [it] : []));
  const storms = tests.flatMap((it) => (it.kind === 'storm' ? [it] : []));
  /** If no storm has exactly these agents, one in which reference nodes run alongside the student's will do. */
  const stormsOf = (asked: Protocol) => {
    const alike = storms.filter(({ protocol }) => Object.keys(asked.roles).every((role) => role in protocol.roles));
    const same = alike.filter(({ protocol }) => protocol === asked);
    const withPlayedPeers = alike.filter(({ protocol }) => protocol.id === asked.id);
    return [same, withPlayedPeers].find(({ length }) => length > 0) ?? alike;
  };
  const cache = new Map();
  const built = async (source: ProgramSource) => {
    const { files } = readProgram(lab, source);
    const result = await buildProgram({ files, entries: entriesIn(suite), cache });
    if (result.kind === 'rejected') throw new Error('does not build');
    return result.program;
  };

  const byProtocol = [...groupBy(modelChecks, ({ protocol }) => protocol)].map(([protocol, asking]) => ({
    protocol,
    asking,
    ids: asking.map(({ id }) => id).join(', '),
  }));
  test.each(byProtocol)(
    '$ids: their properties do not depend on the time or place in the run',
    { timeout: 600_000 },
    async ({ protocol, asking }) => {
      let facts = 0;
      const violated = new Set<ModelCheck>();
      for (const source of [
        { kind: 'solution' } as const,
        ...variants.map(({ id }) => ({ kind: 'variant', id }) as const),
      ]) {
        const { code, stateless } = await built(source);
        for (const storm of stormsOf(protocol)) {
          const backend = new LiveBackend({
            start: loadUnsandboxed(code, stateless),
            classes: { ...storm.protocol.roles, ...protocol.roles },
            where: () => undefined,
          });
          const seen = bothWays(storm, asking, backend, bounds);
          facts += seen.facts;
          for (const modelCheck of seen.violated) violated.add(modelCheck);
        }
      }
      expect(facts).toBeGreaterThan(only === undefined ? 1000 : 100);
      if (only === undefined)
        expect([...violated].map(({ id }) => id).sort()).toEqual(asking.map(({ id }) => id).sort());
    },
  );

  // Only variants that a storm catches: a model check always shows a shortest run.
  const caught = variants.filter(({ caughtBy }) => storms.some(({ id }) => id === caughtBy));
  const compared = caught.flatMap(({ id, breaks, caughtBy }) =>
    modelChecks
      .filter(({ properties }) => properties.some((property) => property.id === breaks))
      .map((modelCheck) => ({ id, breaks, caughtBy, modelCheck, world: modelCheck.id })),
  );
  /** The length of a storm's counterexample for a variant, if it violates that rule. */
  const shown = new Map<string, number | undefined>();
  const shownOf = async (id: string, test: string, breaks: string): Promise<number | undefined> => {
    if (!shown.has(id)) {
      const { files } = readProgram(lab, { kind: 'variant', id });
      const outcome = await gradeLocally({
        lab,
        program: { label: '', files },
        test,
        seeds: SEEDS,
        show: { id: breaks },
      });
      const counterexample =
        outcome.kind === 'graded' ? outcome.report.failures.find(({ id }) => id === breaks)?.counterexample : undefined;
      shown.set(id, counterexample?.property === breaks ? counterexample.events.length : undefined);
    }
    return shown.get(id);
  };
  /** Undefined if the storm shows another rule or an exception, or if the world is too small for this bug. */
  const lengthsOf = async ({ id, caughtBy, breaks, modelCheck }: (typeof compared)[number]) => {
    const events = await shownOf(id, caughtBy, breaks);
    if (events === undefined) return undefined;
    const shortest = shortestOf(modelCheck, breaks, await built({ kind: 'variant', id }));
    return shortest === undefined ? undefined : { events, shortest };
  };
  const tooLong = TOO_LONG[lab] ?? {};
  if (compared.length === 0 && (only !== undefined || Object.keys(tooLong).length === 0)) return;
  // A test for the whole lab, because not every pair can be compared.
  const isComparable = !NOTHING_TO_COMPARE.includes(lab);
  const name = isComparable
    ? 'the counterexample of a storm is at most three times the shortest, unless it is known to be too long'
    : 'there is still no counterexample of a storm to compare with the shortest';
  test(name, { timeout: 1_800_000 }, async () => {
    let count = 0;
    const foundTooLong = new Set<string>();
    for (const it of compared) {
      const lengths = await lengthsOf(it);
      if (lengths === undefined) continue;
      count++;
      const factor = lengths.events / lengths.shortest;
      expect.soft(factor, `variant ${it.id} in ${it.world}`).toBeLessThanOrEqual(tooLong[it.id] ?? FACTOR_MAX);
      if (factor > FACTOR_MAX) foundTooLong.add(it.id);
    }
    expect(count > 0, `${count} variants compared`).toBe(isComparable);
    const stale = Object.keys(tooLong).filter((id) => (only?.includes(id) ?? true) && !foundTooLong.has(id));
    expect(stale, 'Remove these from TOO_LONG').toEqual([]);
  });

  /**
   * The length of the shortest run that violates the rule in that world; undefined where there is none up to its bound.
   */
  function shortestOf(whole: ModelCheck, breaks: string, program: Awaited<ReturnType<typeof built>>) {
    const one: ModelCheck = {
      ...whole,
      properties: whole.properties.filter(({ id }) => id === breaks || whole.stages?.some(({ goal }) => goal === id)),
      bounds: { states: STATES },
    };
    const { code, stateless } = program;
    const runner = new LocalRunner(
      program,
      loadUnsandboxed(code, stateless),
      bounds,
      stateless ? loadUnsandboxed(code) : undefined,
    );
    const answering = runner.explore(one);
    const [first] = explore(one, compileProtocol(one.protocol), answering).violated;
    if (first === undefined) return undefined;
    const steps = [...first.steps, ...first.idle];
    const run = { seed: 0, choices: choicesOf(steps) };
    const { judged, events } = replayRecorded(one, run, answersOn(one, steps, answering, bounds), bounds);
    expect(judged.ending).toMatchObject({ kind: 'violated', violation: { property: { id: breaks } } });
    return events.length;
  }
}

/** Judges the facts of one run twice for each model check: as they are, and without their times and references. */
function bothWays(
  storm: Storm,
  modelChecks: readonly ModelCheck[],
  backend: LiveBackend,
  bounds: ReturnType<typeof boundsOf>,
) {
  let facts = 0;
  let judging: readonly { readonly modelCheck: ModelCheck; readonly original: Folds; readonly without: Folds }[] = [];
  makeWorld(
    storm,
    { seed: 1, choices: [] },
    backend,
    ({ nodes, until }) => {
      const context = contextOf(nodes, { until });
      judging = modelChecks.map((modelCheck) => ({
        modelCheck,
        original: new Folds(modelCheck.properties, context),
        without: new Folds(modelCheck.properties, context),
      }));
      return {
        wants: new Folds(
          modelChecks.flatMap(({ properties }) => properties),
          context,
        ).wants,
        fact(kind, fact) {
          facts++;
          const bare = { ...fact, ref: 0, at: 0, ...('sent' in fact ? { sent: 0 } : {}) } as Facts[typeof kind];
          for (const { modelCheck, original, without } of judging) {
            if (original.violated.length > 0) continue;
            // `expect` for each of some million facts would take longer than the runs
            if (without.fact(kind, bare) !== original.fact(kind, fact))
              throw new Error(`${modelCheck.id}: a ${kind} is judged differently`);
          }
          return judging.every(({ original }) => original.violated.length > 0);
        },
      };
    },
    bounds,
  ).run();
  for (const { modelCheck, original, without } of judging) {
    expect(without.violated[0]?.property.id).toBe(original.violated[0]?.property.id);
    for (const property of modelCheck.properties) expect(without.reached(property)).toBe(original.reached(property));
  }
  return { facts, violated: judging.filter(({ original }) => original.violated.length > 0).map((it) => it.modelCheck) };
}
