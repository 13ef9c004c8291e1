/** The entry point of `npm run bench -- [NAME...] [--every N] [--against COMMIT]`. */
import { parseArgs } from 'node:util';
import { benchNames, runBench } from './index.ts';

const { positionals: names, values } = parseArgs({
  allowPositionals: true,
  options: { every: { type: 'string' }, against: { type: 'string' } },
});
const every = values.every === undefined ? undefined : Number(values.every);
const unknown = names.filter((name) => !benchNames.includes(name));
if (unknown.length > 0) {
  console.error(`There is no benchmark "${unknown.join('", "')}". The benchmarks are: ${benchNames.join(', ')}.`);
  process.exitCode = 2;
} else if (every !== undefined && !(Number.isInteger(every) && every > 0)) {
  console.error('--every needs a positive whole number, such as 10.');
  process.exitCode = 2;
} else await runBench(names, console.log, { every, against: values.against });
