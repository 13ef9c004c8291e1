/**
 * Benchmarks of the grader. Most print the ratio between two ways to do the same work, next to the absolute numbers,
 * because ratios vary less between machines. They run on demand (`npm run bench -- NAME`), never as tests. To add one,
 * export a `Benchmark` and list it here.
 */
import type { Benchmark, Say } from './timing.ts';

const benchmarks: { readonly [name: string]: (every?: number) => Promise<Benchmark> } = {
  step: async () => (await import('./step.ts')).step,
  pipeline: async () => (await import('./pipeline.ts')).pipeline,
  watch: async () => (await import('./watching.ts')).watching,
  breaking: async () => (await import('./watching.ts')).breaking,
  floods: async () => (await import('./flooding.ts')).flooding,
  sufficiency: async (every) => (await import('./sufficiency.ts')).sufficiency(every),
  lottery: async (every) => (await import('./lottery.ts')).lottery(every),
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
};

export const benchNames: readonly string[] = Object.keys(benchmarks);

/** The quick benchmarks. The others run only by name. */
const defaultNames = ['step', 'linearizability', 'serializability', 'porcupine', 'explore'];

/**
 * Runs the benchmarks with these names, or those of `defaultNames` if there are none. `every`: a benchmark that samples
 * the variants takes one in this many.
 */
export async function runBench(names: readonly string[], say: Say, every?: number): Promise<void> {
  const chosen = names.length === 0 ? defaultNames : names;
  for (const [name, load] of Object.entries(benchmarks)) {
    if (!chosen.includes(name)) continue;
    const { what, run } = await load(every);
    say(`${name}: ${what}`);
    await run((line) => say(`  ${line}`));
  }
}
