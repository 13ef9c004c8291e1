/**
 * Correct programs must not pass by luck either. A rule whose goal no run of a storm reaches earns no points, and
 * official runs use different seeds from ours.
 */
import { expect, test } from 'vitest';
import { isLong, sampled } from '#dev/form';
import { partOf, withoutRemarks } from '../../../course/rules-of.ts';
import { allTests } from '../../../course/suite.ts';
import { runsOf } from '../../../judge/lab/judge-tests.ts';
import { correctPrograms } from '../../../judge/runs/correct-programs.ts';
import { labFolders, loadManifest, loadSuite } from '../../../loader/index.ts';

/** With seven runs expected to reach a goal, at most one storm in a thousand has none. */
const REACHING_MIN = 7;
/** The mean is taken over this many repetitions of the storm. */
const REPETITIONS = 3;
/** A goal that each of the first runs reaches is not rare. */
const IN_A_ROW = 4;

test.each(sampled(labFolders(), 4))(
  `%s: ${isLong ? 'all' : 'a sample of the'} correct programs reach the goals of each storm often`,
  { timeout: 300_000 },
  async (lab) => {
    const manifest = loadManifest(lab);
    const programs = await correctPrograms(lab);
    const rare: string[] = [];
    let goals = 0;
    for (const storm of allTests(await loadSuite(lab)).filter((it) => it.kind === 'storm')) {
      const own = withoutRemarks(storm, manifest).properties.filter(
        ({ id }) => partOf(id, storm, manifest) === storm.part,
      );
      for (const { label, simulate } of sampled(programs(storm), 10)) {
        let open = own.map((rule) => ({ rule, runs: 0 }));
        goals += open.length;
        for (let seed = 1; seed <= REPETITIONS * runsOf(storm) && open.length > 0; seed++) {
          const { folds } = simulate({ seed, choices: [] });
          for (const it of open) if (folds.reached(it.rule)) it.runs++;
          open = open.filter(({ runs }) => runs < (runs === seed ? IN_A_ROW : REPETITIONS * REACHING_MIN));
        }
        rare.push(
          ...open.map(
            ({ rule, runs }) => `${label}, ${storm.id}, ${rule.id}: ${runs} runs in ${REPETITIONS} repetitions`,
          ),
        );
      }
    }
    expect(rare).toEqual([]);
    expect(goals, 'goals checked').toBeGreaterThan(0);
  },
);
