/** The entry point of `npm run bench -- [NAME...]`. */
import { benchNames, runBench } from './index.ts';

const names = process.argv.slice(2);
const unknown = names.filter((name) => !benchNames.includes(name));
if (unknown.length > 0) {
  console.error(`There is no benchmark "${unknown.join('", "')}". The benchmarks are: ${benchNames.join(', ')}.`);
  process.exitCode = 2;
} else await runBench(names, console.log);
