/** How much the points of a program with a rare bug depend on the course key. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { allTests } from '../../grading/course/suite.ts';
import type { Asked, CachedResults, Judge } from '../../grading/judge/api.ts';
import { runsOf } from '../../grading/judge/lab/judge-tests.ts';
import { officialKeyOf } from '../../grading/judge/lab/official.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { verdictsFile } from '../../teacher/check/verdicts.ts';
import type { Benchmark } from './timing.ts';

const VARIANTS = 30;
const KEYS = [1, 2, 3, 4, 5].map((nth) => `benchmark-course-key-${nth}`);
/** In points, including the bonus. */
const SPREAD_MAX = 5;

interface RareVariant {
  readonly lab: string;
  readonly id: string;
  /** How many runs of the storm that it names are expected to fail in a full run, going by verdicts.txt. */
  readonly failing: number;
}

async function rarestVariants(): Promise<RareVariant[]> {
  const found: RareVariant[] = [];
  for (const lab of labFolders()) {
    const storms = allTests(await loadSuite(lab)).filter(({ kind }) => kind === 'storm');
    const verdicts = readFileSync(join(courseRoot, verdictsFile(lab)), 'utf8');
    for (const [, id = '', test, failed, tried] of verdicts.matchAll(/^variant (\S+) .* (\S+): (\d+) of (\d+) run/gm)) {
      const storm = storms.find((it) => it.id === test);
      if (storm !== undefined) found.push({ lab, id, failing: (Number(failed) / Number(tried)) * runsOf(storm) });
    }
  }
  return found.sort((a, b) => a.failing - b.failing).slice(0, VARIANTS);
}

/** The points that the variant loses under each key. */
async function lossesOf(judge: Judge, { lab, id }: RareVariant, cached: CachedResults, asked: Asked) {
  const program = readProgram(lab, { kind: 'variant', id });
  const losses: number[] = [];
  for (const key of KEYS) {
    const outcome = await judge.grade({ lab, program, cached, official: officialKeyOf(key), show: 'none', ...asked });
    if (outcome.kind !== 'graded') throw new Error(`${id} was not graded: ${JSON.stringify(outcome)}`);
    const { points, of, bonus, bonusOf } = outcome.report;
    losses.push(of + bonusOf - points - bonus);
  }
  return losses;
}

function describeSpread(all: readonly (readonly number[])[]): string {
  const steady = all.filter((losses) => Math.max(...losses) - Math.min(...losses) <= SPREAD_MAX).length;
  const escaped = all.filter((losses) => losses.includes(0)).length;
  return `${steady} of ${all.length} stay within ${SPREAD_MAX} points, and ${escaped} can get full points`;
}

export const lottery: Benchmark = {
  what: `points lost by the ${VARIANTS} variants that the fewest runs catch, under ${KEYS.length} course keys`,
  async run(say) {
    const chosen = await rarestVariants();
    const judge = openJudge({ warm: true });
    const cached: CachedResults = new Map();
    const rows: { readonly graded: number[]; readonly without: number[] }[] = [];
    try {
      for (const variant of labFolders().flatMap((lab) => chosen.filter((it) => it.lab === lab))) {
        const graded = await lossesOf(judge, variant, cached, {});
        // A request that lists its tests gets no extra runs.
        const tests = (await judge.tests(variant.lab)).map(({ id }) => id);
        const without = await lossesOf(judge, variant, cached, { tests });
        rows.push({ graded, without });
        say(`${variant.lab} ${variant.id}: ${graded.join(', ')} (without extra runs: ${without.join(', ')})`);
      }
    } finally {
      await judge.close();
    }
    say(describeSpread(rows.map(({ graded }) => graded)));
    say(`without extra runs, ${describeSpread(rows.map(({ without }) => without))}`);
  },
};
