/** What `lockstep cluster` prints while it runs a batch job. */
import { join } from 'node:path';
import { differenceOf, runBatch } from '../cluster/batch.ts';
import type { BatchJob } from '../grading/course/deployment.ts';
import { programFlags, shortLab } from '../views/reports/commands.ts';
import { count, plural } from '../views/reports/style.ts';
import { narrate } from './cluster-console.ts';
import { saveResult } from './cluster-results.ts';
import type { RunningCluster } from './cluster-screen.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';
import { paragraph } from './say.ts';

export async function runBatchJob(running: RunningCluster, job: BatchJob, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const { cluster, program, data } = running;
  const { lab, servers, deployment, texts = [] } = cluster.plan;
  const say = (text: string) => terminal.out(paragraph(terminal, text));

  const fail = (text: string) => {
    say(text);
    say(`To find out why: npx lockstep grade ${shortLab(lab)}${programFlags(program)} --part ${deployment.parts[0]}`);
    return exit.missing;
  };

  say(
    `Counting the ${job.what} of ${plural(texts.length, 'file')} with ${plural(servers, 'worker')}. The program ` +
      'runs with your permissions, outside the sandbox.',
  );
  narrate(running, say);
  const { result, started } = await runBatch(cluster, job, say, signal);
  if (signal.aborted) return exit.interrupted;
  const executions = [...started].map(([phase, many]) => plural(many, `${phase} execution`)).join(' and ');
  if (result === undefined) return fail(`The job did not finish${executions && `, after ${executions}`}.`);

  const sorted = [...result].sort(([a, m], [b, n]) => Number(n) - Number(m) || (a < b ? -1 : 1));

  say(`The job finished after ${executions || 'no executions'}.`);
  const mostFrequent = sorted.slice(0, 5).map(([key, value]) => `${key} (${value})`);
  if (mostFrequent.length > 0) say(`Most frequent: ${mostFrequent.join(', ')}.`);
  saveResult('Result:', join(data, 'result.txt'), sorted.map((row) => `${row.join('\t')}\n`).join(''), context);
  const difference = differenceOf(result, job.sequential(texts));
  if (difference !== undefined) return fail(`The result differs from a sequential count: ${difference}`);
  say(`It equals a sequential count, for all ${count(result.length)} different ${job.what}.`);
  return exit.ok;
}
