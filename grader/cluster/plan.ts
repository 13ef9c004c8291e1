/** Decides what to start: loads a lab's deployment, applies the user's options, and builds the program. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Json } from '#contract';
import { didYouMean } from '../engine/base/nearest.ts';
import type { NodePlan } from '../engine/simulator/plan.ts';
import { buildProgram } from '../grading/compiler/build-program.ts';
import type { BuiltProgram } from '../grading/compiler/program.ts';
import type { Deployment } from '../grading/course/deployment.ts';
import { CourseError, UsageError } from '../grading/course/errors.ts';
import type { Problem, Program } from '../grading/loader/program.ts';
import { courseRoot } from '../grading/loader/root.ts';
import { bundleEntry } from '../grading/sandbox/process/bundle.ts';
import { type DeploymentFile, deploymentsIn } from './deployment-file.ts';
import { readInput } from './input.ts';

/** More would take too long to start on a laptop. */
export const SERVERS_MAX = 15;

export type Options = { readonly [name: string]: Json };

export interface ClusterRequest {
  /** A folder in labs/. */
  readonly lab: string;
  readonly part?: string | undefined;
  readonly servers: number;
  /** They replace the options of every node that has them. */
  readonly options?: Options | undefined;
  readonly underNemesis?: boolean;
  /** Without a `part`, this selects the first deployment that has an experiment. */
  readonly isExperiment?: boolean;
  /** The texts for a batch job. Default: the lab's. */
  readonly input?: readonly string[] | undefined;
}

export interface ClusterPlan {
  readonly lab: string;
  readonly servers: number;
  readonly deployment: Deployment;
  readonly file: DeploymentFile;
  readonly nodes: readonly NodePlan[];
  readonly program: BuiltProgram;
  /** The input of a batch job. */
  readonly texts: readonly string[] | undefined;
}

/** Resolves to the program's problems if it cannot run. Throws a UsageError or a CourseError. */
export async function planCluster(wanted: ClusterRequest, program: Program): Promise<ClusterPlan | readonly Problem[]> {
  const { lab, servers, underNemesis } = wanted;
  const bundle = await bundleOf(lab);
  const deployment = deploymentOf(deploymentsIn(bundle), wanted);
  const { store, sharded, parts, batch: job, servers: range } = deployment;
  if (underNemesis && store === undefined && sharded === undefined)
    throw new UsageError(`The nemesis checks a key-value store, and lab ${lab} has none. Leave out --nemesis.`);
  if (wanted.input !== undefined && job === undefined)
    throw new UsageError(`Only a batch job reads files, as in part A of lab 09. Leave out --input.`);
  if (range !== undefined && (servers < range.from || servers > range.to))
    throw new UsageError(`For this part, --servers must be from ${range.from} to ${range.to}.`);
  const texts = job && (wanted.input ?? readInput(join(courseRoot, 'labs', lab), job.input));
  const nodes = withOptions(deployment, servers, { ...(underNemesis && store?.stress), ...wanted.options });
  const built = await buildForNodes({ deployment, nodes }, program);
  return 'code' in built ? { lab, servers, deployment, file: { bundle, parts }, nodes, texts, program: built } : built;
}

/** Resolves to the program's problems if these nodes cannot run it. */
export async function buildForNodes(
  { deployment, nodes }: Pick<ClusterPlan, 'deployment' | 'nodes'>,
  program: Program,
): Promise<BuiltProgram | readonly Problem[]> {
  const entries = Object.entries(deployment.protocol.roles).flatMap(([name, role]) =>
    nodes.some((node) => node.role === name) || name === deployment.sharded?.client.role ? role : [],
  );
  const built = await buildProgram({ ...program, entries });
  if (built.kind === 'built') return built.program;
  // A mistake in the file of another part does not matter.
  return entries.some(({ file }) => built.unusable.has(file)) ? built.problems : built.rest;
}

async function bundleOf(lab: string): Promise<string> {
  const path = `labs/${lab}/tests/cluster.ts`;
  if (!existsSync(join(courseRoot, path)))
    throw new UsageError(`Lab ${lab} cannot run as a real cluster, because it has no ${path}.`);
  // A cached bundle loads a second faster than the lab's sources.
  const { file } = await bundleEntry({
    entry: `export { deployments } from './${path}';`,
    resolveDir: courseRoot,
    outFile: 'deployments.cjs',
  }).catch((error: Error) => {
    throw new CourseError(`${path} cannot be loaded: ${error.message}`);
  });
  return file;
}

export const loadDeployments = async (lab: string): Promise<readonly Deployment[]> =>
  deploymentsIn(await bundleOf(lab));

function deploymentOf(all: readonly Deployment[], { lab, part, isExperiment }: ClusterRequest): Deployment {
  const deployments = isExperiment ? all.filter(({ redis }) => redis?.experiment) : all;
  const found = deployments.find(({ parts }) => parts.includes(part ?? ''));
  if (found !== undefined) return found;
  if (deployments.length === 0) throw new UsageError(`Lab ${lab} has no experiment. Leave out --experiment.`);
  const letters = deployments.flatMap(({ parts }) => [...parts]).sort();
  const what = isExperiment ? 'an experiment' : 'a cluster';
  throw new UsageError(`Part ${part} of lab ${lab} does not run as ${what}. These parts do: ${letters.join(', ')}.`);
}

/** Throws a UsageError unless every node ends up with options in the deployment's ranges. */
function withOptions({ nodes: nodesFor, options: ranges = {} }: Deployment, servers: number, changes: Options) {
  const optionsOf = (node: NodePlan) => (node.options ?? {}) as Options; // in every lab, options are a record
  const usual = nodesFor(servers);
  const isUsed = (name: string) => usual.some((node) => Object.hasOwn(optionsOf(node), name));
  const names = Object.keys(ranges).filter(isUsed);
  const unknown = Object.keys(changes).find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const why = isUsed(unknown)
      ? `The option ${unknown} cannot be changed.`
      : `There is no option "${unknown}".${didYouMean(unknown, names)}`;
    throw new UsageError(`${why} You can change: ${names.join(', ') || 'none'}.`);
  }
  return usual.map((node): NodePlan => {
    const own = Object.entries(changes).filter(([name]) => name in optionsOf(node));
    const options: Options = { ...optionsOf(node), ...Object.fromEntries(own) };
    for (const [name, { allowed, accepts }] of Object.entries(ranges)) {
      const value = options[name];
      if (value === undefined || accepts(value, options)) continue;
      const remedy = name in changes ? '' : ' Change it too.';
      throw new UsageError(`The option ${name} must be ${allowed}, but is ${JSON.stringify(value)}.${remedy}`);
    }
    return { ...node, options };
  });
}
