/**
 * Decides what the student copy contains. It starts from the files that a student opens or runs and follows their
 * imports, so a file that nothing needs stays out, whatever its name. Lecture notes and the record are added in
 * `make.ts`.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { build } from 'esbuild';
import { addTo } from '../../engine/base/groups.ts';
import { CourseError } from '../../grading/course/errors.ts';
import { givenPath, type Manifest, solutionPath } from '../../grading/course/manifest.ts';
import { listFolder } from '../../grading/loader/clutter.ts';
import { dependenciesOf } from '../../grading/loader/imports.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { hiddenEntry, publicEntry } from '../../grading/loader/load-suite.ts';
import { rootFor } from '../../grading/loader/root.ts';
import { shippedSkeleton, skeletonPath, staleSkeletons } from '../../grading/loader/skeletons.ts';
import { builtTests, type Selection } from '../../grading/loader/student-copy.ts';
import type { Content } from '../../student/hand-in/files.ts';
import { bundledLibraries } from './bundled-libraries.ts';
import { forwarders } from './forwarders.ts';
import { packageFiles } from './packages.ts';
import { topFiles } from './top-files.ts';

/** The command, and what a lab or a student's own tests may import. */
const entryPoints = [
  'grader/cli/command/index.mjs',
  'grader/cli/command/package.json',
  'grader/contract/index.ts',
  'grader/grading/course/index.ts',
  'grader/grading/course/schemas.ts',
  'grader/student/testing/public-tests.ts',
  'grader/student/testing/index.ts',
];

/** The command line imports these only where they exist. */
const TEACHER_COMMANDS = 'grader/cli/teacher/';

/** Throws a CourseError. */
export async function courseFiles(selection: Selection, root: string): Promise<Map<string, Content>> {
  const labs = selection.labs.map((id) => loadManifest(id, root));
  const top = topFiles(labs, root, selection.overview?.title);
  const files = new Map<string, Content>([...top, ...(await bundledLibraries())]);
  const read = (path: string) => readFileSync(join(rootFor(path, root), path));
  /** Adds these files and all that they import. */
  const follow = (paths: readonly string[], mayEnter: (path: string) => boolean) => {
    const add = (path: string) => {
      if (!files.has(path) && mayEnter(path) && isFile(join(rootFor(path, root), path))) files.set(path, read(path));
      return files.get(path)?.toString();
    };
    dependenciesOf(paths, add, { withTypes: true });
  };
  follow(entryPoints, (path) => path.startsWith('grader/') && !path.startsWith(TEACHER_COMMANDS));
  for (const lab of labs) for (const [path, content] of await labFiles(lab, selection, root)) files.set(path, content);
  // Another lab may have been solved in place, so a hand-in file comes from its skeleton or not at all.
  const isHandIn = (path: string) =>
    !path.includes('/tests/') && existsSync(join(root, path.replace(/^labs/, 'solutions')));
  const sources = [...files.keys()].filter((path) => /^labs\/.*\.[jt]s$/.test(path));
  follow(sources, (path) => path.startsWith('labs/') && !isHandIn(path));
  return new Map([...files, ...forwarders, ...packageFiles(files, root)]);
}

async function labFiles(lab: Manifest, selection: Selection, root: string): Promise<Map<string, Content>> {
  const { id, given = [] } = lab;
  const files = new Map<string, Content>();
  const read = (path: string) => {
    if (existsSync(join(root, path))) return readFileSync(join(root, path));
    throw new CourseError(
      `${path} is missing. \`npx lockstep check ${id.slice(0, 2)}\` lists everything the lab is missing.`,
    );
  };
  const copy = (path: string) => files.set(path, read(path));
  const [stale] = staleSkeletons(lab, root);
  if (stale !== undefined)
    throw new CourseError(`${stale}\nIf you worked on the lab in place, run: npx lockstep reset ${id.slice(0, 2)}`);
  const skeleton = skeletonFiles(lab, root);
  const pages = ['README.md', 'spec.md'];
  const handout = pages.map((name) => read(`labs/${id}/${name}`)).join('\n');
  for (const path of filesUnder(`labs/${id}`, root)) {
    const name = posix.relative(`labs/${id}`, path);
    if (
      /^tests\/((cluster|picture|playground|stage|steps\/index|worlds\/domain)\.ts$|etcd\/|flawed\/)/.test(name) ||
      handout.includes(`](${name})`)
    )
      copy(path);
  }
  for (const name of [...pages, 'lab.json']) copy(`labs/${id}/${name}`);
  for (const path of [publicEntry(id), ...given.map((name) => givenPath(id, name))]) copy(path);
  const editorTests = `labs/${id}/tests/lab.test.ts`;
  if (existsSync(join(root, editorTests))) copy(editorTests);
  else files.set(editorTests, `import { editorTests } from '#editor';\n\nawait editorTests('${id}');\n`);
  for (const [name, text] of skeleton) {
    for (const path of [`labs/${id}/${name}`, skeletonPath(id, name)]) files.set(path, text);
    if (selection.solutions.includes(id)) copy(solutionPath(lab, name));
  }
  return files.set(builtTests(id), await builtSuite(id, root));
}

/** Name → text. Throws a CourseError if they may contain the teacher's own work. */
export function skeletonFiles({ id, handIn }: Manifest, root: string): Map<string, string> {
  const files = new Map(handIn.map((name) => [name, shippedSkeleton(id, name, root)]));
  if (![...files.values()].some((text) => /\btodo\(/.test(text)))
    throw new CourseError(`The skeleton of lab ${id} never calls todo(). Was the lab solved in place, in labs/${id}?`);
  return files;
}

/** One file, which imports the rules and the grader as its sources do. */
export async function builtSuite(lab: string, root: string): Promise<string> {
  const entry = hiddenEntry(lab, root);
  if (entry === undefined) return 'export const hiddenTests=[];\n';
  const folder = join(root, builtTests(lab), '..');
  const slashed = (path: string) => path.replaceAll('\\', '/');
  const resolve = ({ path, resolveDir, kind }: { path: string; resolveDir: string; kind: string }) => {
    const target = slashed(join(resolveDir, path));
    const inCourse = path.startsWith('.') ? posix.relative(slashed(root), target) : '';
    if (kind === 'entry-point' || /^solutions\/[^/]+\/tests\//.test(inCourse)) return undefined;
    // Bundling it would hand it out, and the leak scan does not recognise minified code.
    if (inCourse.startsWith('solutions/'))
      return { errors: [{ text: `${inCourse} is secret. To run its nodes in a test, use \`withReference\`.` }] };
    return { external: true, path: path.startsWith('.') ? `./${posix.relative(slashed(folder), target)}` : path };
  };
  const { outputFiles } = await build({
    entryPoints: [join(root, entry)],
    plugins: [{ name: 'public', setup: ({ onResolve }) => onResolve({ filter: /./ }, resolve) }],
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2022',
    legalComments: 'none',
    write: false,
    logLevel: 'silent',
  }).catch((error: Error) => {
    throw new CourseError(`The hidden tests of lab ${lab} cannot be built: ${error.message}`);
  });
  return outputFiles.map(({ text }) => text).join('');
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

const filesUnder = (folder: string, root: string): string[] =>
  (existsSync(join(root, folder)) ? listFolder(join(root, folder), { recursive: true }) : [])
    .map((path) => `${folder}/${path}`)
    .filter((path) => isFile(join(root, path)));

/** The files of the course, excluding installed packages and caches. */
export const filesOfCourse = (root: string): string[] =>
  ['labs', 'solutions', 'grader', 'lectures', 'findings'].flatMap((it) => filesUnder(it, root)).sort();

/** The first matching pattern describes a file. */
const kinds: readonly (readonly [pattern: RegExp, words: string])[] = [
  [/^solutions\/[^/]+\/tests\//, 'sources of hidden tests'],
  [/^solutions\/|^grader\/teacher\/course\/example\//, 'solutions, other correct designs and known-wrong programs'],
  [/^grader\/dev\/support\/models\//, "the model checker's test programs for Paxos and two-phase commit"],
  [/^lectures\//, 'sources of the lecture notes, with their answers'],
  [/^(grader|findings)\//, 'tests of the kit, benchmarks, and tools for teachers'],
];

/** Description → the omitted paths that it covers. */
export function leftOut(
  files: ReadonlyMap<string, unknown>,
  labs: readonly string[],
  root: string,
): Map<string, string[]> {
  const left = new Map<string, string[]>();
  const allLabs = labFolders(root);
  const describeLabFile = (path: string) => {
    const folder = path.split('/')[1] ?? '';
    if (labs.includes(folder)) return `${path}, which nothing imports`;
    if (allLabs.includes(folder)) return 'files of labs that are not handed out yet';
    return 'other files in labs/, which the copy does not need';
  };
  for (const path of filesOfCourse(root).filter((it) => !files.has(it))) {
    const words = kinds.find(([pattern]) => pattern.test(path))?.[1] ?? describeLabFile(path);
    addTo(left, words, path);
  }
  return left;
}
