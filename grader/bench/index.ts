/**
 * Bench: benchmarks of the grader. Most print a ratio between two ways to do the same work, with the absolute figures
 * beside it: machines differ, ratios less so. They run on demand (`lockstep bench`), never as tests. The main type is
 * `Benchmark`. To add one, write a file that exports it and name it here. `commands.ts`, `course-copy.ts`, `histories.ts`,
 * `plain-wing-gong.ts`, `rumour-model.ts` and `sample-class.ts` also serve tests.
 */
import type { Benchmark, Say } from './timing.ts';

const benchmarks: { readonly [name: string]: () => Promise<Benchmark> } = {
  step: async () => (await import('./step.ts')).step,
  pipeline: async () => (await import('./pipeline.ts')).pipeline,
  counter: async () => (await import('./counter.ts')).counter,
  watch: async () => (await import('./watching.ts')).watching,
  loop: async () => (await import('./loop.ts')).loop,
  scale: async () => (await import('./scale.ts')).scale,
  linearizability: async () => (await import('./linearizability.ts')).linearizability,
  porcupine: async () => (await import('./porcupine.ts')).porcupine,
  explore: async () => (await import('./exploring.ts')).exploring,
  symmetry: async () => (await import('./exploring.ts')).symmetry,
  'explore-large': async () => (await import('./exploring.ts')).exploringLarge,
  lectures: async () => (await import('./lectures.ts')).lectures,
  rumours: async () => (await import('./rumours.ts')).rumours,
  class: async () => (await import('./classes.ts')).wholeClass,
  'class-interrupted': async () => (await import('./classes.ts')).interruptedClass,
  queue: async () => (await import('./classes.ts')).queuedClass,
};

export const benchNames: readonly string[] = Object.keys(benchmarks);

/** These take minutes, gigabytes of memory, or a browser. */
const onlyByName: readonly string[] = [
  'explore-large',
  'rumours',
  'loop',
  'lectures',
  'class',
  'class-interrupted',
  'queue',
];

/** Runs the benchmarks with these names. Without names it runs all, except those of `onlyByName`. */
export async function runBench(names: readonly string[], say: Say): Promise<void> {
  for (const [name, load] of Object.entries(benchmarks)) {
    if (names.length === 0 ? onlyByName.includes(name) : !names.includes(name)) continue;
    const { what, run } = await load();
    say(`${name}: ${what}`);
    await run((line) => say(`  ${line}`));
  }
}
