/** What `lockstep cluster --experiment` runs and prints. */
import { join, resolve } from 'node:path';
import { Cluster } from '../cluster/cluster.ts';
import { type LabCluster, startLabRedis, startLabStore } from '../cluster/experiment/lab-subjects.ts';
import { findRealRedis, startRealRedis } from '../cluster/experiment/real-redis.ts';
import {
  type ExperimentReport,
  renderExperiment,
  renderExperimentPage,
  type Trial,
} from '../cluster/experiment/report.ts';
import { NotWorking, runTrial, type Subject, WAIT } from '../cluster/experiment/trial.ts';
import { type ClusterPlan, planCluster } from '../cluster/plan.ts';
import type { RedisExperiment } from '../grading/course/redis-service.ts';
import type { ProgramSource } from '../grading/loader/read-program.ts';
import { shortLab } from '../views/reports/commands.ts';
import { describeFailure } from './cluster-console.ts';
import { saveResult } from './cluster-results.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';
import { paragraph } from './say.ts';
import { lookOf } from './terminal.ts';

/** The student's Redis. `folder`, which is relative to the working directory, is for the logs and the page. */
export interface Experimenting {
  readonly plan: ClusterPlan;
  readonly program: string;
  readonly source: ProgramSource;
  readonly folder: string;
}

/** A store, and either how to start it or why that is impossible. */
interface Contender {
  readonly name: string;
  readonly start: (() => Promise<Subject>) | string;
}

const faults = ['kill', 'partition'] as const;

export async function runExperiment(given: Experimenting, context: Context): Promise<ExitCode> {
  const { terminal, signal, cwd } = context;
  const { plan, program, source, folder } = given;
  const experiment = plan.deployment.redis?.experiment as RedisExperiment; // `planCluster` has chosen one that has it
  const whose = source.kind === 'handed-in' || source.kind === 'folder' ? 'Your' : 'Our';
  const own: Contender = {
    name: `${whose} Redis`,
    start: () => startLabRedis(labCluster(plan, program, resolve(cwd, folder)), experiment),
  };
  const contenders = [own, realRedis(plan, experiment), await rivalOf(given, experiment, context)];

  const intro =
    'The same client writes to each store while its master is killed, and then while it is cut off. This takes about ' +
    'a minute. Programs run with your permissions, outside the sandbox.';
  terminal.out(`${paragraph(terminal, intro)}\n`);
  const stores: ExperimentReport['stores'][number][] = [];
  for (const contender of contenders) {
    const result = await tryOut(contender, context);
    if (signal.aborted) return exit.interrupted;
    stores.push(result);
    if (contender === own && result.trials.length === 0) {
      terminal.out(paragraph(terminal, `${own.name} is not ready for the experiment. ${result.problem}`));
      terminal.out(`It needs parts A and ${plan.deployment.parts}: npx lockstep grade ${shortLab(plan.lab)}\n`);
      return exit.missing;
    }
  }

  const report = { lab: plan.lab, wait: WAIT, downAfter: experiment.downAfter, stores };
  terminal.out(renderExperiment(report, lookOf(terminal)));
  saveResult('Page:', join(folder, 'report.html'), await renderExperimentPage(report), context);
  const recovered = stores[0]?.trials.filter(({ hasSettled }) => hasSettled);
  return recovered?.length === faults.length ? exit.ok : exit.missing;
}

const labCluster = (plan: ClusterPlan, program: string, data: string): LabCluster => ({
  cluster: new Cluster(plan, { data, program, isScratch: true }),
  describe: (node, failure) => describeFailure(plan.lab, program, node, failure),
});

function realRedis({ nodes, servers }: ClusterPlan, experiment: RedisExperiment): Contender {
  const installed = findRealRedis();
  if (installed === undefined)
    return {
      name: 'Real Redis',
      start: 'Not installed. The package is redis-server on Debian and Ubuntu, and redis in Homebrew.',
    };
  const counts = { servers, sentinels: nodes.length - servers };
  return { name: installed.name, start: () => startRealRedis(installed, experiment, counts) };
}

/** With `--solution`, it is the solution too. Otherwise it is what the student has written in that lab. */
async function rivalOf(given: Experimenting, { rival }: RedisExperiment, context: Context): Promise<Contender> {
  const { lab: id, options } = rival;
  const source: ProgramSource = given.source.kind === 'solution' ? given.source : { kind: 'handed-in' };
  const name = `${source.kind === 'solution' ? 'Our' : 'Your'} ${rival.name}`;
  const course = await context.course();
  const lab = (await course.labs()).find((it) => it.id === id);
  if (lab === undefined) return { name, start: `This course does not have lab ${shortLab(id)}.` };
  const program = await course.program(lab, source);
  const plan = await planCluster({ lab: id, servers: given.plan.servers, options }, program);
  if (!('nodes' in plan)) return { name, start: `Your program for lab ${shortLab(id)} does not compile.` };
  return { name, start: () => startLabStore(labCluster(plan, program.label, resolve(context.cwd, given.folder))) };
}

/** Each fault strikes a fresh store. */
async function tryOut({ name, start }: Contender, { terminal, signal }: Context) {
  const trials: Trial[] = [];
  if (typeof start === 'string') return { name, trials, problem: start };
  try {
    for (const fault of faults) {
      if (signal.aborted) break;
      terminal.status(`${name}: ${fault}`);
      const subject = await start();
      trials.push(await runTrial(subject, fault, signal).finally(() => subject.stop()));
    }
    return { name, trials };
  } catch (error) {
    if (error instanceof NotWorking) return { name, trials, problem: error.message };
    throw error;
  }
}
