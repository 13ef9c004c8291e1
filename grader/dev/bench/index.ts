/**
 * Benchmarks of the grader. Most print the ratio between two ways to do the same work, next to the absolute numbers,
 * because ratios vary less between machines. They run on demand (`npm run bench -- NAME`), never as tests. To add one,
 * export a `Benchmark` and list it here.
 */
import type { Benchmark, Say } from './timing.ts';

export interface BenchOptions {
  /** A benchmark that samples the variants takes one in this many. */
  readonly every?: number | undefined;
  /** The commit with which `cost` compares the current one. */
  readonly against?: string | undefined;
}

const benchmarks: { readonly [name: string]: (options: BenchOptions) => Promise<Benchmark> } = {
  step: async () => (await import('./step.ts')).step,
  pipeline: async () => (await import('./pipeline.ts')).pipeline,
  watch: async () => (await import('./watching.ts')).watching,
  breaking: async () => (await import('./watching.ts')).breaking,
  floods: async () => (await import('./flooding.ts')).flooding,
  sufficiency: async ({ every }) => (await import('./sufficiency.ts')).sufficiency(every),
  lottery: async ({ every }) => (await import('./lottery.ts')).lottery(every),
  linearizability: async () => (await import('./linearizability.ts')).linearizability,
  serializability: async () => (await import('./serializability.ts')).serializability,
  porcupine: async () => (await import('./porcupine.ts')).porcupine,
  explore: async () => (await import('./exploring.ts')).exploring,
  rumours: async () => (await import('./rumours.ts')).rumours,
  cluster: async () => (await import('./cluster-speed.ts')).besideEtcd,
  'cluster-size': async () => (await import('./cluster-speed.ts')).millionWrites,
  'outage-06': async () => (await import('./outage.ts')).outageOf('06'),
  'outage-08': async () => (await import('./outage.ts')).outageOf('08'),
  'outage-10': async () => (await import('./outage.ts')).outageOf('10'),
  nemesis: async () => (await import('./nemesis.ts')).correctPrograms,
  'nemesis-wrong': async () => (await import('./nemesis.ts')).wrongPrograms,
  check: async () => (await import('./incremental.ts')).check,
  suspects: async () => (await import('./suspects.ts')).suspects(1),
  'suspects-sample': async () => (await import('./suspects.ts')).suspects(17),
  printing: async () => (await import('./printing.ts')).printing,
  play: async () => (await import('./playground.ts')).playground,
  page: async () => (await import('./lab-page.ts')).labPage,
  class: async () => (await import('./classes.ts')).wholeClass,
  quiz: async () => (await import('./classes.ts')).quiz,
  exam: async () => (await import('./classes.ts')).exam,
  cost: async ({ against }) => (await import('./cost.ts')).cost('whole', against),
  'cost-short': async ({ against }) => (await import('./cost.ts')).cost('short', against),
};

export const benchNames: readonly string[] = Object.keys(benchmarks);

/** The quick benchmarks. The others run only by name. */
const defaultNames = ['step', 'linearizability', 'serializability', 'porcupine', 'explore'];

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
