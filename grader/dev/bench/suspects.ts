/** How often `hint --where` names a function that a variant has edited. */
import { diffIndices } from 'node-diff3';
import type { Judge } from '../../grading/judge/api.ts';
import { type Suspect, suspectsIn } from '../../grading/judge/lab/suspects.ts';
import { median } from '../../grading/judge/runs/tally.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import type { Program } from '../../grading/loader/program.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { type Benchmark, fixed, type Say } from './timing.ts';

interface Result {
  /** For each function of the ranking, whether it was edited. Empty if there is no ranking, which counts as a miss. */
  readonly edited: readonly boolean[];
  readonly seconds: number;
}

/** `every`: 1 for all variants, which takes about an hour. */
export const suspects = (every = 1): Benchmark => ({
  what: `how often an edited function is among the suspects, for ${every === 1 ? 'every' : `every ${every}th`} variant`,
  async run(say) {
    const judge = openJudge({ warm: true });
    const all: Result[] = [];
    try {
      for (const lab of labFolders()) {
        const results: Result[] = [];
        for (const variant of loadVariants(lab).variants.filter((_, place) => place % every === 0))
          results.push(await resultOf(lab, variant, judge));
        summarise(`lab ${lab.slice(0, 2)}`, results, say);
        all.push(...results);
      }
    } finally {
      await judge.close();
    }
    summarise('in total', all, say);
  },
});

/** The counterexample comes from the variant's own test, which saves grading the whole lab. */
async function resultOf(lab: string, { id, of, caughtBy }: Variant, judge: Judge): Promise<Result> {
  const program = readProgram(lab, { kind: 'variant', id });
  const original = readProgram(lab, of === undefined ? { kind: 'solution' } : { kind: 'alternative', id: of });
  const outcome = await judge.grade({ lab, program, tests: [caughtBy], quick: true });
  if (outcome.kind !== 'graded') throw new Error(`The variant ${id} was not graded: ${JSON.stringify(outcome)}`);
  const [failure] = outcome.report.failures;
  const start = performance.now();
  const spectrum = failure && (await judge.spectrum(lab, program, failure));
  const seconds = (performance.now() - start) / 1000;
  return { edited: spectrum ? suspectsIn(spectrum).map((it) => isEdited(it, program, original)) : [], seconds };
}

function isEdited({ file, function: { from, to } }: Suspect, program: Program, original: Program): boolean {
  const linesOf = ({ files }: Program) => files.get(file)?.split('\n') ?? [];
  // A change has `length` lines, and follows line `start`. A deletion has none, and must lie inside the function.
  return diffIndices(linesOf(original), linesOf(program)).some(
    ({ buffer2: [start, length] }) => start < to && start + length >= from,
  );
}

/** The probability that `count` of the executed functions, drawn at random, include an edited one. */
function chanceOf({ edited }: Result, count: number): number {
  const others = edited.filter((it) => !it).length;
  let miss = 1;
  for (let drawn = 0; drawn < Math.min(count, edited.length); drawn++)
    miss *= (others - drawn) / (edited.length - drawn);
  return 1 - miss;
}

function summarise(label: string, results: readonly Result[], say: Say): void {
  const percent = (share: (result: Result) => number) =>
    `${Math.round((100 * results.reduce((sum, it) => sum + share(it), 0)) / results.length)} %`;
  const top = (count: number) =>
    `top ${count}: ${percent(({ edited }) => Number(edited.slice(0, count).includes(true)))} ` +
    `(by chance ${percent((it) => chanceOf(it, count))})`;
  const unranked = results.filter(({ edited }) => edited.length === 0).length;
  const seconds = fixed(median(results.map((it) => it.seconds)));
  say(`${label}, ${results.length} variants (${unranked} unranked); ${top(1)}; ${top(3)}; median ${seconds} s`);
}
