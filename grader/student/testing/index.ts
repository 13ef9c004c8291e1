/**
 * `#testing`: lets a student's own Vitest tests drive one node or a small cluster. The guide is labs/testing.md.
 *
 * The program is built as for grading, so it has the same restrictions and step limits, but it runs in the test's
 * process. The worlds are those of the lab's playground. A class that a test passes in only supplies a name and types.
 */
import { expect } from 'vitest';
import type { BuildCache } from '../../grading/compiler/build-program.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import type { TestCluster } from './cluster.ts';
import type { AnyNode, NodeClass, SingleNode } from './node.ts';
import { type ClusterSetup, type NodeSetup, type SavedRun, TestedLab } from './tested-lab.ts';

/**
 * Starts one node, and runs its `onStart`. Its peers stay silent, so the test plays their part with `receive`. The
 * lab's rules are not checked. Rejects if the program cannot run.
 */
export async function startNode<N extends AnyNode>(
  type: NodeClass<N>,
  setup: NodeSetup<N> = {},
): Promise<SingleNode<N>> {
  return currentLab().startNode(type, setup);
}

/** Starts the nodes that the playground has for a part, on a network that loses nothing. */
export async function startCluster(setup: ClusterSetup = {}): Promise<TestCluster> {
  return currentLab().startCluster(setup);
}

/**
 * Opens the world of a scenario that was saved from the playground, with that world's own requests and faults. The
 * program may have changed since, so an action without a message or timer only prints a warning. A failure is not
 * thrown either: it ends the run, and the scenario asserts on `failure`.
 */
export async function openScenario(run: SavedRun): Promise<TestCluster> {
  return currentLab(run.lab).openScenario(run);
}

const cache: BuildCache = new Map();

function currentLab(id = labOfTest()): TestedLab {
  const program = readProgram(id, { kind: 'handed-in' });
  return new TestedLab(loadManifest(id), program, (line) => console.log(line), cache);
}

function labOfTest(): string {
  const labs = labFolders();
  const folders = expect.getState().testPath?.split(/[/\\]/) ?? [];
  const lab = folders.findLast((folder) => labs.includes(folder));
  if (lab === undefined) throw new Error(`Move this test into the lab that it tests, such as labs/${labs[0]}/tests/.`);
  return lab;
}
