/** `lockstep cluster` and `lockstep node`: run a program as real processes. They award no points. */
import { basename, join, relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Cluster, type Placement } from '../../cluster/cluster.ts';
import { readClusterFile } from '../../cluster/cluster-file.ts';
import { type Gateway, openGateway } from '../../cluster/gateway/gateway-process.ts';
import { Sessions } from '../../cluster/gateway/sessions.ts';
import { readInput } from '../../cluster/input.ts';
import { keyValueWorkload } from '../../cluster/nemesis/key-value.ts';
import { ListAppendWorkload } from '../../cluster/nemesis/list-append.ts';
import { runNemesis } from '../../cluster/nemesis/nemesis.ts';
import { renderNemesis, renderNemesisPage } from '../../cluster/nemesis/report.ts';
import { buildForNodes, type ClusterPlan, type ClusterRequest, planCluster, SERVERS_MAX } from '../../cluster/plan.ts';
import { jsonOrString } from '../../cluster/requests.ts';
import { Clients } from '../../cluster/sharded/clients.ts';
import type { BuiltProgram } from '../../grading/compiler/program.ts';
import { UsageError } from '../../grading/course/errors.ts';
import type { Problem } from '../../grading/loader/program.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { programName, sourceFolder } from '../../views/reports/commands.ts';
import { renderProblems } from '../../views/reports/problems.ts';
import { count } from '../../views/reports/style.ts';
import { runBatchJob } from '../cluster-batch.ts';
import { runConsole } from '../cluster-console.ts';
import { runExperiment } from '../cluster-experiment.ts';
import { saveResult } from '../cluster-results.ts';
import type { RunningCluster } from '../cluster-screen.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { paragraph } from '../say.ts';
import { lookOf } from '../terminal.ts';

interface SharedArguments {
  readonly source: ProgramSource;
  readonly port?: number;
  readonly data?: string;
  readonly plain?: boolean;
}

export interface ClusterArguments extends SharedArguments {
  readonly lab: string;
  readonly servers: number;
  readonly part?: string;
  /** Each is NAME=VALUE. */
  readonly option?: readonly string[];
  /** In seconds. */
  readonly nemesis?: number;
  readonly experiment?: boolean;
  /** Paths. */
  readonly input?: readonly string[];
}

export interface NodeArguments extends SharedArguments {
  readonly file: string;
  readonly id: string;
  readonly listen?: string;
  readonly replace?: boolean;
}

const PORT = 7379;
/** The history is kept in memory. */
const NEMESIS_MAX = 3600;
const FOLDER = '.lockstep/cluster';

export async function runCluster(args: ClusterArguments, context: Context): Promise<ExitCode> {
  const { servers, part, nemesis, source } = args;
  if (servers > SERVERS_MAX) throw new UsageError(`A cluster may have at most ${SERVERS_MAX} servers.`);
  if ((nemesis ?? 0) > NEMESIS_MAX) throw new UsageError(`The nemesis runs for at most ${NEMESIS_MAX} seconds.`);
  const { id: lab } = await (await context.course()).lab(args.lab);
  const options = Object.fromEntries(
    (args.option ?? []).map((text) => [text.replace(/=.*/s, ''), jsonOrString(text.replace(/.*?=/s, ''))]),
  );
  const input = args.input && readInput(context.cwd, args.input);
  const isExperiment = args.experiment === true;
  const wanted = { lab, part, servers, options, input, isExperiment, underNemesis: nemesis !== undefined };
  const planned = await prepare(wanted, source, context);
  if (planned === undefined) return exit.missing;

  // Each program and each shape of cluster has its own data.
  const { protocol, batch } = planned.plan.deployment;
  const nameParts = [protocol.id, ...programFolderWords(source, context), servers];
  if (isExperiment) nameParts.push('experiment');
  else if (nemesis !== undefined) nameParts.push('nemesis');
  const folder = join(FOLDER, nameParts.join('-'));
  if (isExperiment) return runExperiment({ ...planned, source, folder }, context);
  const isScratch = nemesis !== undefined || batch !== undefined;
  if (isScratch && args.data !== undefined)
    throw new UsageError('A batch job always starts without data, and leaves none. Leave out --data.');
  // A scratch folder keeps only results, which belong in the working directory, like those of other commands.
  const data = isScratch ? resolve(context.cwd, folder) : await dataFolder(args, folder, context);
  if (nemesis !== undefined)
    return withCluster(planned, { data, isScratch }, { port: 0, ...args }, context, (running) =>
      underNemesis(running, nemesis, context),
    );
  return withCluster(planned, { data, isScratch }, args, context, (running) =>
    batch ? runBatchJob(running, batch, context) : runConsole(running, args, context),
  );
}

export async function runNode(args: NodeArguments, context: Context): Promise<ExitCode> {
  const { id: self, listen } = args;
  const file = readClusterFile(resolve(context.cwd, args.file), args.file, listen);
  const { id: lab } = await (await context.course()).lab(file.lab);
  const planned = await prepare({ ...file, lab }, args.source, context);
  if (planned === undefined) return exit.missing;
  const { batch, redis, sharded, replacement } = planned.plan.deployment;
  if (sharded !== undefined)
    throw new UsageError(
      `This lab runs on one machine, because one console must know of all moves: npx lockstep cluster ${file.lab}`,
    );
  if (batch !== undefined || redis !== undefined) {
    const why = batch === undefined ? 'its nodes serve clients on loopback only' : 'it is a batch job';
    throw new UsageError(`This part runs on one machine, because ${why}: npx lockstep cluster ${file.lab}`);
  }
  if (args.replace && replacement === undefined)
    throw new UsageError(`A node of lab ${file.lab} cannot be replaced, because there is no leader to copy from.`);
  const data = await dataFolder(args, join(FOLDER, `${file.name}-${self}`), context);
  const placement = { data, member: { file, self, listen } };
  return withCluster(planned, placement, args, context, (running) => runConsole(running, args, context));
}

/** By default it is in the course, so that a server finds its data from any working directory. */
const dataFolder = async ({ data }: SharedArguments, usual: string, context: Context): Promise<string> =>
  data === undefined ? join((await context.course()).root, usual) : resolve(context.cwd, data);

/** The words for a program in the name of a data folder. */
function programFolderWords(source: ProgramSource, { cwd }: Context): string[] {
  if (source.kind === 'folder') return [basename(resolve(cwd, source.path))];
  return source.kind === 'handed-in' ? [] : ['id' in source ? source.id : source.kind];
}

interface Planned {
  readonly plan: ClusterPlan;
  /** The program's label. */
  readonly program: string;
  /** Names the program in a way that does not depend on the working directory, or on edits. */
  readonly identity: string;
  /** Builds the program as it is now. */
  readonly rebuild: () => Promise<BuiltProgram | readonly Problem[]>;
}

/** Prints the program's problems, and resolves to undefined, if it cannot run. */
async function prepare(wanted: ClusterRequest, source: ProgramSource, context: Context): Promise<Planned | undefined> {
  const { terminal, cwd } = context;
  const course = await context.course();
  const read = async () => course.program(await course.lab(wanted.lab), source);
  const program = await read();
  const plan = await planCluster(wanted, program);
  if (!('nodes' in plan)) {
    terminal.err(renderProblems(plan, sourceFolder(wanted.lab, program.label), lookOf(terminal)));
    return undefined;
  }
  const identity = source.kind === 'folder' ? `--path ${resolve(cwd, source.path)}` : programName(program.label);
  // Compiling the same files again would only prolong the outage that a restart is meant to end.
  let last: { files: typeof program; built: BuiltProgram | readonly Problem[] } = {
    files: program,
    built: plan.program,
  };
  const rebuild = async () => {
    const files = await read();
    if (!('code' in last.built && isDeepStrictEqual(files, last.files)))
      last = { files, built: await buildForNodes(plan, files) };
    return last.built;
  };
  return { plan, program: program.label, identity, rebuild };
}

/** `use` starts the cluster. Whatever happens, no process is left running. */
async function withCluster(
  { plan, program, identity, rebuild }: Planned,
  placement: Pick<Placement, 'data' | 'isScratch' | 'member'>,
  { port = PORT }: SharedArguments,
  { cwd }: Context,
  use: (running: RunningCluster) => Promise<ExitCode>,
): Promise<ExitCode> {
  const cluster = new Cluster(plan, { ...placement, program: identity, redisPort: port });
  const { store, sharded, protocol } = plan.deployment;
  const clients = sharded && new Clients(sharded, protocol, plan.program, cluster);
  cluster.on('loaded', (built) => clients?.load(built));
  const sessions = clients ?? (store && new Sessions(cluster.links, store));
  const gateway = sessions && (await openGateway(cluster, port, placement.isScratch));
  try {
    const inside = relative(cwd, placement.data);
    const data = inside.startsWith('..') ? placement.data : inside || '.';
    return await use({ cluster, sessions, gateway, program, data, rebuild });
  } finally {
    await gateway?.close();
    clients?.close();
    await cluster.stop();
  }
}

async function underNemesis(running: RunningCluster, seconds: number, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const { cluster, program, data } = running;
  const sessions = running.sessions as Sessions | Clients; // `planCluster` has checked that the lab has a store
  const gateway = running.gateway as Gateway; // as above
  await cluster.start();
  const port = await gateway.listening;
  const goal = `Clients work for ${seconds} s while servers are killed, paused and partitioned.`;
  const isSharded = sessions instanceof Clients;
  const more = isSharded
    ? `Shards move meanwhile. Redis clients can use port ${port}, but are not checked.`
    : `Redis clients on port ${port} are checked too.`;
  if (cluster.firstFailure === undefined) terminal.out(paragraph(terminal, `Ready. ${goal} ${more}`));
  const workload = isSharded ? new ListAppendWorkload(cluster, sessions) : keyValueWorkload(cluster, sessions, gateway);
  const start = context.now();
  const progress = setInterval(() => {
    const elapsed = Math.min(seconds, Math.floor((context.now() - start) / 1000));
    terminal.status(`${elapsed} of ${seconds} s, ${count(sessions.answered + gateway.answered())} operations`);
  }, 250);
  const run = await runNemesis(cluster, workload, seconds, signal).finally(() => clearInterval(progress));
  if (signal.aborted) return exit.interrupted;
  const servers = cluster.plan.servers * cluster.links.groups.size;
  const report = { ...run, lab: cluster.plan.lab, servers, program };
  terminal.out(`\n${renderNemesis(report, lookOf(terminal))}\n`);
  saveResult('Plots:  ', join(data, 'report.html'), await renderNemesisPage(report), context);
  const history = JSON.stringify({ faults: run.faults, history: run.history });
  saveResult('History:', join(data, 'history.json'), history, context);
  if (run.verdict === 'passed') return exit.ok;
  return run.verdict === 'not-established' ? exit.notEstablished : exit.missing;
}
