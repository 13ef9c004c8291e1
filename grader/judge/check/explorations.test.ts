/**
 * Explorations rely on properties that judge what happened, not when or at which place of a run. They also give the length of
 * the shortest failing run: the run that a storm shows must not be much longer.
 */
import { describe, expect, test } from 'vitest';
import { groupBy } from '../../base/groups.ts';
import { Folds } from '../../checkers/folds.ts';
import { contextOf } from '../../checkers/property.ts';
import {
  listLabs,
  loadManifest,
  loadSuite,
  loadVariants,
  type ProgramSource,
  readProgram,
} from '../../course/catalogue.ts';
import { compileProtocol } from '../../course/compile-protocol.ts';
import { boundsOf, choicesOf, makeWorld } from '../../course/make-world.ts';
import { allTests, type Exploration, type Protocol, type Storm } from '../../course/suite.ts';
import { explore } from '../../explorer/explore.ts';
import { loadPlain } from '../../sandbox/guest/load.ts';
import { buildProgram } from '../../sandbox/index.ts';
import { LiveHost } from '../../simulator/live-host.ts';
import { isLong, sampled } from '../../tidy/form.ts';
import type { Facts } from '../../trace/facts.ts';
import { entriesIn } from '../lab/lab-files.ts';
import { playRecorded } from '../runs/failure.ts';
import { answersOn } from '../tests/judge-exploration.ts';
import { LocalAnswerer } from '../workers/answerer.ts';
import { gradeLocally } from '../workers/grade-locally.ts';

/** Seeds per storm: enough to catch every variant. */
const SEEDS = 60;
/** States per exploration: enough to catch most variants in some world. */
const STATES = 40_000;

describe.each(listLabs().map((lab) => lab.id))('%s', async (lab) => {
  const suite = await loadSuite(lab);
  const { variants } = loadVariants(lab);
  const bounds = boundsOf(loadManifest(lab));
  const tests = allTests(suite);
  const explorations = tests.flatMap((it) => (it.kind === 'exploration' ? [it] : []));
  const storms = tests.flatMap((it) => (it.kind === 'storm' ? [it] : []));
  /** If no storm plays these agents, one in which the solution plays others beside the student's will do. */
  const stormsOf = (asked: Protocol) => {
    const alike = storms.filter(({ protocol }) => Object.keys(asked.roles).every((role) => role in protocol.roles));
    const same = alike.filter(({ protocol }) => protocol === asked);
    return same.length > 0 ? same : alike;
  };
  const cache = new Map();
  const built = async (source: ProgramSource) => {
    const { files } = readProgram(lab, source);
    const result = await buildProgram({ files, entries: entriesIn(suite), cache });
    if (result.kind === 'rejected') throw new Error('does not build');
    return result.program;
  };

  const byProtocol = [...groupBy(explorations, ({ protocol }) => protocol)].map(([protocol, asking]) => ({
    protocol,
    asking,
    ids: asking.map(({ id }) => id).join(', '),
  }));
  test.each(byProtocol)(
    '$ids: their properties do not depend on the time or place in the run',
    { timeout: 600_000 },
    async ({ protocol, asking }) => {
      let facts = 0;
      const broken = new Set<Exploration>();
      for (const source of [
        { kind: 'solution' } as const,
        ...sampled(variants, 60).map(({ id }) => ({ kind: 'variant', id }) as const),
      ]) {
        const { code, stateless } = await built(source);
        for (const storm of stormsOf(protocol)) {
          const host = new LiveHost({
            start: loadPlain(code, stateless),
            classes: protocol.roles,
            where: () => undefined,
          });
          const seen = bothWays(storm, asking, host, bounds);
          facts += seen.facts;
          for (const exploration of seen.broken) broken.add(exploration);
        }
      }
      expect(facts).toBeGreaterThan(isLong ? 1000 : 100);
      if (isLong) expect([...broken].map(({ id }) => id).sort()).toEqual(asking.map(({ id }) => id).sort());
    },
  );

  // Only variants that a storm catches: an exploration always shows a shortest run.
  const caught = variants.filter(({ caughtBy }) => storms.some(({ id }) => id === caughtBy));
  const compared = caught.flatMap(({ id, breaks, caughtBy }) =>
    explorations
      .filter(({ properties }) => properties.some((property) => property.id === breaks))
      .map((exploration) => ({ id, breaks, caughtBy, exploration, world: exploration.id })),
  );
  /** Events of the run that a storm shows of a variant, if it breaks that rule. */
  const shown = new Map<string, number | undefined>();
  const shownOf = async (id: string, test: string, breaks: string): Promise<number | undefined> => {
    if (!shown.has(id)) {
      const { files } = readProgram(lab, { kind: 'variant', id });
      const outcome = await gradeLocally({ lab, program: { label: '', files }, test, seeds: SEEDS });
      const failure = outcome.kind === 'graded' ? outcome.report.tests[0]?.failure : undefined;
      shown.set(id, failure?.property === breaks ? failure.events.length : undefined);
    }
    return shown.get(id);
  };
  /** Undefined if the storm shows another rule or an exception, or if the world is too small for this bug. */
  const lengthsOf = async ({ id, caughtBy, breaks, exploration }: (typeof compared)[number]) => {
    const events = await shownOf(id, caughtBy, breaks);
    if (events === undefined) return undefined;
    const shortest = shortestOf(exploration, breaks, await built({ kind: 'variant', id }));
    return shortest === undefined ? undefined : { events, shortest };
  };
  // A test for the whole lab, because not every pair can be compared and at least one must be.
  test.runIf(compared.length > 0)(
    `the counterexample of a storm is at most three times the shortest (${isLong ? 'all' : 'a sample of the'} variants)`,
    { timeout: 1_800_000 },
    async () => {
      let count = 0;
      const sample = sampled(compared, 16);
      for (const it of new Set([...sample, ...compared])) {
        if (count > 0 && !sample.includes(it)) break;
        const lengths = await lengthsOf(it);
        if (lengths === undefined) continue;
        count++;
        expect.soft(lengths.events, `variant ${it.id} in ${it.world}`).toBeLessThanOrEqual(3 * lengths.shortest);
      }
      expect(count, 'variants compared').toBeGreaterThan(0);
    },
  );

  /** Events of the shortest run that breaks the rule in that world; undefined where there is none up to its bound. */
  function shortestOf(whole: Exploration, breaks: string, program: Awaited<ReturnType<typeof built>>) {
    const one: Exploration = {
      ...whole,
      properties: whole.properties.filter(({ id }) => id === breaks || whole.stages?.some(({ goal }) => goal === id)),
      bounds: { states: STATES },
    };
    const { code, stateless } = program;
    const answerer = new LocalAnswerer(
      program,
      loadPlain(code, stateless),
      bounds,
      stateless ? loadPlain(code) : undefined,
    );
    const answering = answerer.explore(one);
    const [first] = explore(one, compileProtocol(one.protocol), answering).broken;
    if (first === undefined) return undefined;
    const steps = [...first.steps, ...first.idle];
    const run = { seed: 0, choices: choicesOf(steps) };
    const { judged, events } = playRecorded(one, run, answersOn(one, steps, answering, bounds), bounds);
    expect(judged.ending).toMatchObject({ kind: 'broken', breach: { property: { id: breaks } } });
    return events.length;
  }
});

/** Judges the facts of one run twice for each exploration: as they are, and without their times and references. */
function bothWays(
  storm: Storm,
  explorations: readonly Exploration[],
  host: LiveHost,
  bounds: ReturnType<typeof boundsOf>,
) {
  let facts = 0;
  let judging: readonly { readonly exploration: Exploration; readonly plain: Folds; readonly without: Folds }[] = [];
  makeWorld(
    storm,
    { seed: 1, choices: [] },
    host,
    ({ nodes, until }) => {
      const context = contextOf(nodes, { until });
      judging = explorations.map((exploration) => ({
        exploration,
        plain: new Folds(exploration.properties, context),
        without: new Folds(exploration.properties, context),
      }));
      return {
        wants: new Folds(
          explorations.flatMap(({ properties }) => properties),
          context,
        ).wants,
        fact(kind, fact) {
          facts++;
          const bare = { ...fact, ref: 0, at: 0, ...('sent' in fact ? { sent: 0 } : {}) } as Facts[typeof kind];
          for (const { exploration, plain, without } of judging) {
            if (plain.broken.length > 0) continue;
            // `expect` for each of some million facts would take longer than the runs
            if (without.fact(kind, bare) !== plain.fact(kind, fact))
              throw new Error(`${exploration.id}: a ${kind} is judged differently`);
          }
          return judging.every(({ plain }) => plain.broken.length > 0);
        },
      };
    },
    bounds,
  ).run();
  for (const { exploration, plain, without } of judging) {
    expect(without.broken[0]?.property.id).toBe(plain.broken[0]?.property.id);
    for (const property of exploration.properties) expect(without.reached(property)).toBe(plain.reached(property));
  }
  return { facts, broken: judging.filter(({ plain }) => plain.broken.length > 0).map((it) => it.exploration) };
}
