/**
 * Benchmarks of the grader. Each repeats a figure that a guide, a lab or a chapter publishes, except `cost`, which
 * measures a change. Most print the ratio between two ways to do the same work, next to the absolute numbers, because
 * ratios vary less between machines. They run on demand (`npm run bench -- NAME`), never as tests. To add one, export a
 * `Benchmark` and list it here.
 */
import type { Benchmark, Say } from './timing.ts';

export interface BenchOptions {
  /** The commit with which `cost` compares the current one. */
  readonly against?: string | undefined;
}

const benchmarks: { readonly [name: string]: (options: BenchOptions) => Promise<Benchmark> } = {
  step: async () => (await import('./step.ts')).step,
  pipeline: async () => (await import('./pipeline.ts')).pipeline,
  explore: async () => (await import('./exploring.ts')).exploring,
  lines: async () => (await import('./lines.ts')).lines,
  harm: async () => (await import('./harm.ts')).harm,
  lottery: async () => (await import('./lottery.ts')).lottery,
  rumours: async () => (await import('./rumours.ts')).rumours,
  'outage-10': async () => (await import('./outage.ts')).outage,
  nemesis: async () => (await import('./nemesis.ts')).correctPrograms,
  'nemesis-wrong': async () => (await import('./nemesis.ts')).wrongPrograms,
  class: async () => (await import('./classes.ts')).wholeClass,
  quiz: async () => (await import('./classes.ts')).quiz,
  desk: async () => (await import('./desk.ts')).desk,
  cost: async ({ against }) => (await import('./cost.ts')).cost('whole', against),
  'cost-failing': async ({ against }) => (await import('./cost.ts')).cost('failing', against),
  'cost-short': async ({ against }) => (await import('./cost.ts')).cost('short', against),
};

export const benchNames: readonly string[] = Object.keys(benchmarks);

/** The quick benchmarks. The others run only by name. */
const defaultNames = ['step', 'explore'];

/** Runs the benchmarks with these names, or those of `defaultNames` if there are none. */
export async function runBench(names: readonly string[], say: Say, options: BenchOptions = {}): Promise<void> {
  const chosen = names.length === 0 ? defaultNames : names;
  for (const [name, load] of Object.entries(benchmarks)) {
    if (!chosen.includes(name)) continue;
    const { what, run } = await load(options);
    say(`${name}: ${what}`);
    await run((line) => say(`  ${line}`));
  }
}
