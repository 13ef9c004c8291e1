/**
 * No verdict by luck, for right programs too: a rule whose goal no run of a storm reaches earns no points, and official gradings
 * draw other seeds than ours.
 */
import { expect, test } from 'vitest';
import { labFolders, loadManifest, loadSuite } from '../../course/catalogue.ts';
import { partOf } from '../../course/rules-of.ts';
import { allTests } from '../../course/suite.ts';
import { sampled } from '../../tidy/form.ts';
import { runsOf } from '../lab/judge-tests.ts';
import { rightPrograms } from './right-programs.ts';

/** With seven runs expected to reach a goal, at most one grading in a thousand has none. */
const REACHING_MIN = 7;
/** The mean of so many gradings counts. */
const GRADINGS = 3;
/** A goal that each of the first runs reaches is not rare. */
const IN_A_ROW = 4;

test.each(sampled(labFolders(), 4))(
  '%s: right programs reach the goals of each storm often',
  { timeout: 300_000 },
  async (lab) => {
    const [manifest, programs] = [loadManifest(lab), await rightPrograms(lab)];
    const rare: string[] = [];
    for (const storm of allTests(await loadSuite(lab)).filter((it) => it.kind === 'storm')) {
      const own = storm.properties.filter(({ id }) => partOf(id, storm, manifest) === storm.part);
      for (const { label, play } of sampled(programs(storm), 10)) {
        let open = own.map((rule) => ({ rule, runs: 0 }));
        for (let seed = 1; seed <= GRADINGS * runsOf(storm) && open.length > 0; seed++) {
          const { folds } = play({ seed, choices: [] });
          for (const it of open) if (folds.reached(it.rule)) it.runs++;
          open = open.filter(({ runs }) => runs < (runs === seed ? IN_A_ROW : GRADINGS * REACHING_MIN));
        }
        rare.push(
          ...open.map(({ rule, runs }) => `${label}, ${storm.id}, ${rule.id}: ${runs} runs in ${GRADINGS} gradings`),
        );
      }
    }
    expect(rare).toEqual([]);
  },
);
