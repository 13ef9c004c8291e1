/**
 * The metrics of lab 03's epidemics: the reference solution's means, computed by the folds of the statistical tests,
 * next to those of an array-based simulation like the paper's. The tests take their reference means from here, and the
 * spread shows how many runs a tolerance needs.
 */

import { LiveBackend } from '../../engine/simulator/live-backend.ts';
import { buildProgram } from '../../grading/compiler/build-program.ts';
import { boundsOf } from '../../grading/course/make-world.ts';
import { allTests, type StatisticalTest } from '../../grading/course/suite.ts';
import { entriesIn } from '../../grading/judge/lab/lab-files.ts';
import { judgeRun } from '../../grading/judge/runs/judge-run.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import { whereIn } from '../../grading/sandbox/guest/where.ts';
import { type RumourOptions, simulateRumour } from './rumour-model.ts';
import { type Benchmark, mean } from './timing.ts';

const LAB = '03-gossip';
/** Runs of the reference solution. The array-based simulation does five times as many. */
const RUNS = 4000;

export const rumours: Benchmark = {
  what:
    `the metrics of lab 03's epidemics: the reference solution over ${RUNS} runs, in one process, and an ` +
    'array-based simulation',
  async run(say) {
    const suite = await loadSuite(LAB);
    const { files } = readProgram(LAB, { kind: 'solution' });
    const built = await buildProgram({ files, entries: entriesIn(suite) });
    if (built.kind === 'rejected') throw new Error('the solution does not build');
    const start = loadUnsandboxed(built.program.code, built.program.stateless);
    const statisticalTests = allTests(suite).filter((test) => test.kind === 'statistical-test');
    for (const test of statisticalTests) {
      const backend = () => new LiveBackend({ start, classes: test.protocol.roles, where: whereIn(built.program) });
      const values = test.metrics.map((): number[] => []);
      const from = process.hrtime.bigint();
      for (let seed = 1; seed <= RUNS; seed++) {
        const { folds } = judgeRun(test, { seed: 1_000_000 + seed, choices: [] }, backend(), boundsOf({}));
        test.metrics.forEach((metric, place) => {
          values[place]?.push(metric.of(folds.stateOf()) ?? Number.NaN);
        });
      }
      const ms = Number(process.hrtime.bigint() - from) / 1e6 / RUNS;
      say(`${test.id} (${ms.toFixed(1)} ms per run): ${values.map(meanAndSpread).join(' · ')}`);
      const simulated = simulate(modelOf(test));
      say(`  array-based: ${simulated.map(meanAndSpread).join(' · ')}`);
    }
    for (const options of limited)
      say(`array-based, ${words(options)}: ${simulate(options).map(meanAndSpread).join(' · ')}`);
  },
};

type SiteOptions = Pick<RumourOptions, 'exchange'> & { readonly lose: Pick<RumourOptions, 'feedback' | 'by' | 'k'> };

function modelOf(test: StatisticalTest): RumourOptions {
  const { nodes } = test.world(undefined as never).plan; // these worlds draw nothing
  const [first] = nodes;
  if (first === undefined) throw new Error(`${test.id} has no sites`);
  const { exchange, lose } = first.options as unknown as SiteOptions; // the options of part C
  return { n: nodes.length, exchange, ...lose };
}

/** Variations of the paper that the lab does not include. */
const limited: readonly RumourOptions[] = [
  { n: 1000, exchange: 'push', feedback: true, by: 'counter', k: 1, connectionLimit: 1 },
  { n: 1000, exchange: 'pull', feedback: true, by: 'counter', k: 1, connectionLimit: 1 },
  { n: 1000, exchange: 'pull', feedback: true, by: 'counter', k: 1, connectionLimit: 1, hunt: 4 },
];

function simulate(options: RumourOptions): number[][] {
  const runs = Array.from({ length: RUNS * 5 }, (_, seed) => simulateRumour(options, seed + 1));
  return [runs.map(({ s }) => s), runs.map(({ m }) => m), runs.map(({ tLast }) => tLast), runs.map(({ tAvg }) => tAvg)];
}

const words = ({ exchange, k, connectionLimit, hunt = 0 }: RumourOptions): string =>
  `${exchange}, k = ${k}, connection limit ${connectionLimit}, hunting ${hunt}`;

function meanAndSpread(values: readonly number[]): string {
  const average = mean(values);
  const variance = mean(values.map((value) => (value - average) ** 2));
  return `${average.toPrecision(5)} ± ${Math.sqrt(variance).toPrecision(3)}`;
}
