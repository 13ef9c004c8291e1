/** Loads a chapter's `cluster.ts`, and builds the script that runs it on the home page. */
import { CourseError } from '../../grading/course/errors.ts';
import { specifierOf } from '../../grading/sandbox/process/bundle.ts';
import { cachedBundle } from '../../grading/sandbox/process/bundle-cache.mjs';
import { ClusterRun, type LiveCluster } from './figures/live-cluster.ts';
import { loadPublished } from './published-code.ts';

export const CLUSTER_SCRIPT = 'assets/cluster.js';

export const clusterEntry = (chapter: string): string => `lectures/${chapter}/cluster.ts`;

/** Throws a CourseError, or whatever the file throws. */
export async function loadCluster(root: string, chapter: string): Promise<LiveCluster> {
  const exported = await loadPublished(root, clusterEntry(chapter));
  if (exported.cluster === undefined) throw new CourseError('This file must export a `LiveCluster` called `cluster`.');
  const cluster = exported.cluster as LiveCluster; // it is tried out next
  // A program that fails at once should fail the build, and not in front of a visitor.
  void new ClusterRun(cluster).description;
  return cluster;
}

/** For `load.browser.ts`. Its data is a function that shows the cluster in an element. */
export async function clusterScript(root: string, chapter: string): Promise<string> {
  const entry = `import { ClusterView } from ${specifierOf(new URL('./home-cluster.browser.ts', import.meta.url))};
import { cluster } from ${JSON.stringify(`./${clusterEntry(chapter)}`)};
document.currentScript.data = (element) => new ClusterView(element, cluster);`;
  const { code } = await cachedBundle({ entry, resolveDir: root, outFile: 'cluster.js', forBrowser: true });
  return code;
}
