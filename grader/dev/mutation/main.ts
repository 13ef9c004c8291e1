/**
 * The entry point of `npm run test:mutation`. It takes the names of areas, or of single batches, as in `points/score`;
 * the default is all of them. Stryker mutates a copy of the repository, never the working tree.
 */
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Stryker } from '@stryker-mutator/core';
import { kitRoot } from '../../grading/loader/root.ts';
import { areas, type Batch } from './areas.ts';
import { describeScore, KILLED_PERCENT_MIN, killedPercent, type Outcome } from './score.ts';

const OUT = '.lockstep/mutation';

/** The repository is copied for each batch. These are left out, except for the tests of that batch. */
const NOT_COPIED = ['.lockstep', '/findings', '/lectures', '/solutions/*/{evidence,tests}', '*.test.ts'];

async function mutate(name: string, { files, tests }: Batch): Promise<Outcome[]> {
  process.env.MUTATION_TESTS = tests.map((test) => `grader/${test}`).join();
  const configFile = relative(kitRoot, fileURLToPath(new URL('./vitest.config.ts', import.meta.url)));
  const mutants = await new Stryker({
    mutate: files.map((file) => `grader/${file}`),
    testRunner: 'vitest',
    plugins: ['@stryker-mutator/vitest-runner'],
    vitest: { configFile, related: false },
    concurrency: 1,
    timeoutMS: 60_000,
    timeoutFactor: 3,
    dryRunTimeoutMinutes: 20,
    incremental: true,
    incrementalFile: `${OUT}/${name}.json`,
    reporters: ['html', 'progress-append-only'],
    htmlReporter: { fileName: `${OUT}/${name}.html` },
    tempDirName: `${OUT}/copies`,
    cleanTempDir: 'always',
    ignorePatterns: [...NOT_COPIED, ...tests.map((test) => `!/grader/${test}`)],
    disableTypeChecks: false, // Vitest checks none, and this would edit the labs' files in the copy
    tsconfigFile: 'none', // Stryker would read it with an API that TypeScript 7 lacks
  }).runMutationTest();
  console.log(`${name}: ${describeScore(mutants)}\n`);
  return mutants;
}

/** The batches of an area, or the one batch of that name. Each comes with its full name. */
function batchesNamed(wanted: string): [string, Batch][] {
  const [area = '', only] = wanted.split('/');
  return Object.entries(areas[area] ?? {})
    .filter(([name]) => only === undefined || name === only)
    .map(([name, batch]) => [`${area}/${name}`, batch]);
}

/** Returns what went wrong, if anything. */
async function run(names: readonly string[]): Promise<string | undefined> {
  const unknown = names.find((name) => batchesNamed(name).length === 0);
  if (unknown !== undefined)
    return `There is no area or batch "${unknown}". The areas are: ${Object.keys(areas).join(', ')}.`;
  const results: { name: string; mutants: Outcome[] }[] = [];
  for (const name of names) {
    const mutants: Outcome[] = [];
    for (const [fullName, batch] of batchesNamed(name)) mutants.push(...(await mutate(fullName, batch)));
    results.push({ name, mutants });
  }
  for (const { name, mutants } of results) console.log(`${name}: ${describeScore(mutants)}`);
  const weak = results.filter(({ mutants }) => killedPercent(mutants) < KILLED_PERCENT_MIN).map(({ name }) => name);
  if (weak.length === 0) return undefined;
  return `Below ${KILLED_PERCENT_MIN} %: ${weak.join(', ')}. The pages in ${OUT}/ show the survivors.`;
}

process.chdir(kitRoot);
const names = process.argv.slice(2);
const problem = await run(names.length > 0 ? names : Object.keys(areas));
if (problem !== undefined) {
  console.error(`\n${problem}`);
  process.exitCode = 1;
}
