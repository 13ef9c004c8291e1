/**
 * What the students' copy holds. It begins with what a student opens or runs, and adds what that imports: a file that nothing
 * needs stays out, whatever its name. Lecture notes and the record are added in `make.ts`.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build, transform } from 'esbuild';
import { CourseError, loadManifest } from '../../course/catalogue.ts';
import { builtReference, type Selection } from '../../course/handout.ts';
import { pathOf } from '../../course/hash.ts';
import { hiddenEntry, publicEntry } from '../../course/load-suite.ts';
import type { Manifest } from '../../course/manifest.ts';
import { frontMatterOf, isShort } from '../../course/short-form.ts';
import { shippedSkeleton, skeletonPath, staleSkeletons } from '../../course/skeletons.ts';
import type { Content } from '../files.ts';
import { topFiles } from './top-files.ts';

/** What is started by its name, not imported. */
const entrances = [
  'cli/command/index.mjs',
  'cli/command/package.json',
  'contract/index.ts',
  'course/index.ts',
  'judge/editor.ts',
  'judge/workers/worker-main.ts',
  'sandbox/guest/serve.ts',
  ...['go.mod', 'go.sum', 'main.go'].map((name) => `etcd/go/${name}`),
].map((path) => `grader/${path}`);

/** Only the teacher's commands load these rooms. */
const teachers = /^grader\/(suites|bench|figures|strength|tidy|classroom\/example)\//;

/** Throws a CourseError. */
export async function courseFiles(selection: Selection, root: string): Promise<Map<string, Content>> {
  const labs = selection.labs.map((id) => loadManifest(id, root));
  const files = new Map<string, Content>(topFiles(labs, root));
  const read = (path: string) => readFileSync(join(root, path));
  /** Adds what these files name in quotes, and so on. */
  const follow = (paths: readonly string[], mayEnter: (path: string) => boolean) => {
    const found = new Set(paths);
    for (const path of found) {
      if (!files.has(path)) files.set(path, read(path));
      const named = [...String(files.get(path)).matchAll(/(['"])(\.\.?\/[^'"\n]+|#lab\/[^'"\n]+)\1/g)];
      for (const target of named.map(([, , name = '']) => pathOf(name, path)))
        if (mayEnter(target) && statSync(join(root, target), { throwIfNoEntry: false })?.isFile()) found.add(target);
    }
  };
  follow(entrances, (path) => path.startsWith('grader/') && !teachers.test(path));
  for (const lab of labs) for (const [path, content] of await labFiles(lab, selection, root)) files.set(path, content);
  // Somebody may have solved another lab in place: a hand-in file comes from its skeleton, or not at all.
  const isHandIn = (path: string) => existsSync(join(root, path.replace(/^labs/, 'solutions')));
  const sources = [...files.keys()].filter((path) => /^(labs|grader\/suites)\/.*\.[jt]s$/.test(path));
  follow(sources, (path) => path.startsWith('labs/') && !isHandIn(path));
  return files;
}

async function labFiles(lab: Manifest, selection: Selection, root: string): Promise<Map<string, Content>> {
  const { id, handIn, given = [], reference = [] } = lab;
  const files = new Map<string, Content>();
  const read = (path: string) => {
    if (existsSync(join(root, path))) return readFileSync(join(root, path));
    throw new CourseError(`${path} is missing. \`npx lockstep check ${id.slice(0, 2)}\` lists all that the lab lacks.`);
  };
  const copy = (path: string) => files.set(path, read(path));
  const [stale] = isShort(id, root) ? [] : staleSkeletons(lab, root);
  if (stale !== undefined)
    throw new CourseError(`${stale}\nIf you have tried the lab there: npx lockstep reset ${id.slice(0, 2)}`);
  const handout = frontMatterOf(read(`labs/${id}/README.md`).toString().replace(/\r\n/g, '\n')).body;
  files.set(`labs/${id}/README.md`, handout);
  for (const name of filesUnder(`labs/${id}`, root).map((path) => posix.relative(`labs/${id}`, path)))
    if (name !== 'README.md' && (name === 'rules/domain.ts' || handout.includes(`](${name})`)))
      copy(`labs/${id}/${name}`);
  for (const path of [publicEntry(id), ...given.map((name) => `labs/${id}/${name}`)]) copy(path);
  // A short lab gets here what it has left out.
  if (isShort(id, root)) files.set(`labs/${id}/lab.json`, `${JSON.stringify(lab, null, 2)}\n`);
  else copy(`labs/${id}/lab.json`);
  if (existsSync(join(root, 'labs', id, 'lab.test.ts'))) copy(`labs/${id}/lab.test.ts`);
  else files.set(`labs/${id}/lab.test.ts`, `import { editorTests } from '#editor';\n\nawait editorTests('${id}');\n`);
  for (const name of handIn) {
    for (const path of [`labs/${id}/${name}`, skeletonPath(id, name)]) files.set(path, shippedSkeleton(id, name, root));
    if (selection.solutions.includes(id)) copy(`solutions/${id}/${name}`);
  }
  if (!handIn.some((name) => /\btodo\(/.test(String(files.get(skeletonPath(id, name))))))
    throw new CourseError(`The skeleton of lab ${id} calls todo() nowhere. Has somebody solved the lab in labs/${id}?`);
  for (const name of selection.reference ? reference : [])
    files.set(builtReference(id, name), gzipSync(await minified(read(`solutions/${id}/${name}`))));
  return files.set(`grader/suites/${id}/index.js`, await builtSuite(id, root));
}

/** Statements stay as they are, so it takes the same steps as its source, and no verdict differs. */
async function minified(source: Buffer): Promise<string> {
  const options = {
    loader: 'ts',
    format: 'esm',
    legalComments: 'none',
    minifyWhitespace: true,
    minifyIdentifiers: true,
  } as const;
  return (await transform(source, options)).code;
}

/** One file, which imports the rules and the grader as its sources do. */
async function builtSuite(lab: string, root: string): Promise<string> {
  const entry = hiddenEntry(lab, root);
  if (entry === undefined) return 'export const hiddenTests=[];\n';
  const folder = join(root, 'grader/suites', lab);
  const slashed = (path: string) => path.replaceAll('\\', '/');
  const resolve = ({ path, resolveDir, kind }: { path: string; resolveDir: string; kind: string }) => {
    const target = slashed(join(resolveDir, path));
    if (kind === 'entry-point' || (path.startsWith('.') && target.startsWith(slashed(join(folder, '../')))))
      return undefined;
    return { external: true, path: path.startsWith('.') ? posix.relative(slashed(folder), target) : path };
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

const filesUnder = (folder: string, root: string): string[] =>
  (existsSync(join(root, folder)) ? readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }) : [])
    .map((path) => `${folder}/${path.replaceAll('\\', '/')}`)
    .filter((path) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile());

/** The files of the course, without what is installed or kept there. */
export const filesOfCourse = (root: string): string[] =>
  ['labs', 'solutions', 'grader', 'lectures', 'findings'].flatMap((it) => filesUnder(it, root)).sort();

/** The first that fits says what a file is. */
const kinds: readonly (readonly [pattern: RegExp, words: string])[] = [
  [/^solutions\/|^grader\/classroom\/example\//, 'solutions, other right designs and known-wrong programs'],
  [/^grader\/suites\/.*\.md$/, 'pages about the strength of the tests'],
  [/^grader\/suites\//, 'sources of hidden tests'],
  [/^grader\/explorer\/models\//, "the explorer's models of Paxos and two-phase commit"],
  [/^lectures\//, 'sources of the lecture notes, with their answers'],
  [/^(grader|findings)\//, 'tests of the kit, benchmarks, and tools for teachers'],
];

/** Words → the paths that they speak of. */
export function leftOut(
  files: ReadonlyMap<string, unknown>,
  labs: readonly string[],
  root: string,
): Map<string, string[]> {
  const left = new Map<string, string[]>();
  for (const path of filesOfCourse(root).filter((it) => !files.has(it))) {
    const isOwn = labs.includes(path.split('/')[1] ?? '');
    const otherwise = isOwn
      ? `${path}, which nothing imports`
      : "labs that are not handed out yet, and the authors' guide";
    const words = kinds.find(([pattern]) => pattern.test(path))?.[1] ?? otherwise;
    left.set(words, [...(left.get(words) ?? []), path]);
  }
  return left;
}
