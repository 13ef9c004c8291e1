/** Decides what to start: loads a lab's deployment, applies the user's options, and builds the program. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Json } from '#contract';
import { didYouMean, type NodePlan } from '#engine';
import {
  type BuiltProgram,
  buildProgram,
  bundleEntry,
  CourseError,
  courseRoot,
  type Deployment,
  type Problem,
  type Program,
  UsageError,
} from '#grading';
import type { BatchInput } from './control.ts';
import { readInput } from './input.ts';

/** More would take too long to start on a laptop. */
export const SERVERS_MAX = 15;

export type Options = { readonly [name: string]: Json };

export interface Wanted {
  /** A folder in labs/. */
  readonly lab: string;
  readonly part?: string | undefined;
  readonly servers: number;
  /** They replace the options of every node that has them. */
  readonly options?: Options | undefined;
  readonly underNemesis?: boolean;
  /** The texts for a batch job. Default: the lab's. */
  readonly input?: readonly string[] | undefined;
}

export interface ClusterPlan {
  readonly lab: string;
  readonly servers: number;
  readonly deployment: Deployment;
  readonly nodes: readonly NodePlan[];
  readonly program: BuiltProgram;
  readonly batch: BatchInput | undefined;
}

/** Resolves to the program's problems if it cannot run. Throws a UsageError or a CourseError. */
export async function planCluster(wanted: Wanted, program: Program): Promise<ClusterPlan | readonly Problem[]> {
  const { lab, servers, underNemesis } = wanted;
  const deployment = await deploymentOf(wanted);
  const { store, protocol, parts, batch: job } = deployment;
  if (underNemesis && store === undefined)
    throw new UsageError(`The nemesis checks a key-value store, and lab ${lab} has none. Leave out --nemesis.`);
  if (wanted.input !== undefined && job === undefined)
    throw new UsageError(`Only a batch job reads files, as in part A of lab 09. Leave out --input.`);
  const fixed = job?.fixed.find((name) => name in (wanted.options ?? {}));
  if (fixed !== undefined) throw new UsageError(`This job needs its own value of ${fixed}. Leave out that --option.`);
  const batch = job && {
    bundle: await bundleOf(lab),
    parts,
    texts: wanted.input ?? readInput(join(courseRoot, 'labs', lab), job.input),
  };
  const nodes = withOptions(deployment.nodes(servers), { ...(underNemesis && store?.stress), ...wanted.options });
  const entries = Object.entries(protocol.roles).flatMap(([name, role]) =>
    nodes.some((node) => node.role === name) ? role : [],
  );
  const built = await buildProgram({ ...program, entries });
  // A mistake in the file of another part does not matter.
  if (built.kind === 'rejected' && entries.some(({ file }) => built.unusable.has(file))) return built.problems;
  return { lab, servers, deployment, nodes, batch, program: built.kind === 'built' ? built.program : built.rest };
}

async function bundleOf(lab: string): Promise<string> {
  const shown = `labs/${lab}/tests/cluster.ts`;
  if (!existsSync(join(courseRoot, shown)))
    throw new UsageError(`Lab ${lab} cannot run as a real cluster, because it has no ${shown}.`);
  // A cached bundle loads a second faster than the lab's sources.
  const { file } = await bundleEntry({
    entry: `export { deployments } from './${shown}';`,
    resolveDir: courseRoot,
    outFile: 'deployments.cjs',
  }).catch((error: Error) => {
    throw new CourseError(`${shown} cannot be loaded: ${error.message}`);
  });
  return file;
}

export const loadDeployments = async (lab: string): Promise<readonly Deployment[]> =>
  createRequire(import.meta.url)(await bundleOf(lab)).deployments;

async function deploymentOf({ lab, part }: Wanted): Promise<Deployment> {
  const deployments = await loadDeployments(lab);
  const found = deployments.find(({ parts }) => parts.includes(part ?? ''));
  if (found !== undefined) return found;
  const letters = deployments.flatMap(({ parts }) => [...parts]).sort();
  throw new UsageError(`Part ${part} of lab ${lab} does not run as a cluster. These parts do: ${letters.join(', ')}.`);
}

function withOptions(nodes: readonly NodePlan[], changes: Options): NodePlan[] {
  const optionsOf = (node: NodePlan) => (node.options ?? {}) as Options; // in every lab, options are a record
  const usual: Options = Object.assign({}, ...nodes.map(optionsOf));
  for (const [name, value] of Object.entries(changes)) {
    const names = Object.keys(usual);
    if (!names.includes(name))
      throw new UsageError(
        `There is no option "${name}".${didYouMean(name, names)} These nodes have: ${names.join(', ') || 'none'}.`,
      );
    if (value !== null && usual[name] !== null && typeof value !== typeof usual[name])
      throw new UsageError(
        `The option ${name} takes a value such as ${JSON.stringify(usual[name])}, not ${JSON.stringify(value)}.`,
      );
  }
  return nodes.map((node) => {
    const own = Object.entries(changes).filter(([name]) => name in optionsOf(node));
    return { ...node, options: { ...optionsOf(node), ...Object.fromEntries(own) } };
  });
}
