/** The entry point of `npm run bench -- [NAME...] [--against COMMIT]`. */
import { parseArgs } from 'node:util';
import { benchNames, runBench } from './index.ts';

const { positionals: names, values } = parseArgs({
  allowPositionals: true,
  options: { against: { type: 'string' } },
});
const unknown = names.filter((name) => !benchNames.includes(name));
if (unknown.length > 0) {
  console.error(`There is no benchmark "${unknown.join('", "')}". The benchmarks are: ${benchNames.join(', ')}.`);
  process.exitCode = 2;
} else await runBench(names, console.log, { against: values.against });
