/** Reads the imports of a source tree, and finds the files and imports that break the rules of `rules.ts`. */
import { join, posix } from 'node:path';
import { build, type PluginBuild } from 'esbuild';
import { type ImportOptions, resolveImport, withPlainImports } from '../../grading/loader/imports.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { BUNDLE_CACHE, groups, mayImport, outside, startedByName } from './rules.ts';

/** Path from the project root → text. */
export type Tree = ReadonlyMap<string, string>;

interface Import {
  readonly file: string;
  readonly specifier: string;
  readonly target: string;
  /** A file that is named by its URL counts as `dynamic`. */
  readonly kind: 'value' | 'type' | 'dynamic';
}

export const isCode = (file: string): boolean => /\.(ts|mjs)$/.test(file);
const isTest = (file: string): boolean => file.endsWith('.test.ts');
const isTestCode = (file: string): boolean => /^grader\/(dev\/|.*\.(test|fixture)\.ts$)/.test(file);
const isTemplate = (file: string): boolean => file.startsWith('grader/teacher/course/example/');
export const isProduct = (file: string): boolean =>
  file.startsWith('grader/') && !isTestCode(file) && !isTemplate(file);

/** The public entry points that re-export. The contract and `#schemas` define their names. */
const isBarrel = (file: string): boolean => /^grader\/(?!contract\/).*\/index\.ts$/.test(file);

/** The files of a lab that the grader or Vitest finds by their names. */
const isLabEntry = (file: string): boolean =>
  /\/tests\/(index|etcd\/index|cells|cluster|exam|exam-worlds|picture|playground|stage|steps\/index)\.ts$/.test(file) ||
  /\/tests\/flawed\/[^/]+\.ts$/.test(file) ||
  /\/(public\.suite|domain|lab\.test)\.ts$/.test(file);

export const withoutComments = (text: string): string =>
  text.replace(/^\s*\/\*[\s\S]*?\*\/|^\s*\/\/.*$|(?<=\s)\/\/ .*$/gm, '');

const groupOf = (file: string): string => file.split('/')[file.startsWith('grader/') ? 1 : 0] ?? '';
const moduleOf = (file: string): string => file.split('/').slice(1, 3).join('/');
const groupNames: readonly string[] = groups;
const rankOf = (file: string): number => groupNames.indexOf(groupOf(file));

/** Each run of the bundler has a fixed cost, but its time and memory grow with the square of the number of files. */
const BATCH_SIZE = 50;

async function askBundler(tree: Tree, options: ImportOptions): Promise<Import[]> {
  const code = [...tree].filter(([path]) => isCode(path));
  const imports: Import[] = [];
  for (let from = 0; from < code.length; from += BATCH_SIZE)
    imports.push(...(await importsOfBatch(new Map(code.slice(from, from + BATCH_SIZE)), options)));
  return imports;
}

async function importsOfBatch(tree: Tree, options: ImportOptions): Promise<Import[]> {
  const setup = ({ onResolve, onLoad }: PluginBuild) => {
    onResolve({ filter: /./ }, ({ path }) => ({ path, namespace: 'tree' }));
    onLoad({ filter: /./ }, ({ path }) => ({
      contents: withPlainImports(tree.get(path) ?? '', options),
      loader: 'ts',
    }));
  };
  const { metafile } = await build({
    entryPoints: [...tree.keys()].map((path) => ({ in: path, out: path })),
    absWorkingDir: join(kitRoot, 'grader/dev'), // where no such paths exist, so that they reach the plugin as they are
    plugins: [{ name: 'tree', setup }],
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
    format: 'esm',
    outdir: 'unused',
    metafile: true,
    write: false,
    logLevel: 'silent',
  });
  return Object.values(metafile.outputs).flatMap(({ entryPoint = '', imports }) =>
    imports.flatMap(({ path: specifier, kind }): Import | [] => {
      const file = entryPoint.slice('tree:'.length);
      const target = resolveImport(specifier, file);
      return target === undefined
        ? []
        : { file, specifier, target, kind: kind === 'dynamic-import' ? 'dynamic' : 'value' };
    }),
  );
}

/** The imports of these files, except those of packages. */
export async function importsIn(tree: Tree): Promise<Import[]> {
  const atRunTime = new Set((await askBundler(tree, {})).map((it) => JSON.stringify(it)));
  const all = await askBundler(tree, { withTypes: true });
  return all.map((it) => (atRunTime.has(JSON.stringify(it)) ? it : { ...it, kind: 'type' }));
}

export class ImportGraph {
  readonly imports: readonly Import[];
  private readonly tree: Tree;
  private readonly code: readonly string[];
  private readonly byFile = new Map<string, Import[]>();

  constructor(tree: Tree, imports: readonly Import[]) {
    this.tree = tree;
    this.code = [...tree.keys()].filter(isCode);
    this.imports = imports.filter(({ target }) => tree.has(target));
    for (const file of this.code) this.byFile.set(file, []);
    for (const it of this.imports) this.byFile.get(it.file)?.push(it);
  }

  /** Imports that point in the wrong direction, or go through the wrong entry point. */
  forbiddenImports(): string[] {
    return this.imports.flatMap((it) => {
      const why = whyForbidden(it);
      return why === undefined ? [] : `${it.file} imports '${it.specifier}': ${why}`;
    });
  }

  /** Product files that the product never uses, whether or not a test does, and test support that no test uses. */
  deadFiles(): string[] {
    const ofCourse = this.code.filter((file) => /^(labs|lectures)\/|^solutions\/[^/]+\/tests\//.test(file));
    const product = this.reachable([...startedByName, ...ofCourse]);
    const tests = this.reachable([
      ...this.code.filter(isTest),
      ...this.code.filter((file) => this.tree.get('vitest.config.ts')?.includes(`'${file}'`)),
      'grader/dev/bench/main.ts',
      'grader/dev/pictures/main.ts',
      'grader/dev/mutation/main.ts',
      'grader/dev/stability/save.ts',
      'grader/dev/tiers/main.ts',
    ]);
    const isOfLab = (file: string) => /^(labs|solutions)\/(shared\/)?[^/]+\/tests\//.test(file);
    const labs = this.reachable(this.code.filter((file) => isOfLab(file) && isLabEntry(file)));
    const isGiven = (file: string) =>
      this.tree.get(posix.join(file, '../../lab.json'))?.includes(`"${posix.basename(file)}"`);
    return this.code.filter((file) => {
      if (isProduct(file)) return !product.has(file) && !file.endsWith('.d.ts');
      return isTestCode(file) ? !tests.has(file) : isOfLab(file) && !labs.has(file) && !isGiven(file);
    });
  }

  /** Files that import each other in a cycle, types included; empty if there is none. */
  cycle(): string[] {
    // Alternatives are stored as their authors wrote them.
    const left = new Set(this.code.filter((file) => !file.includes('/alternatives/')));
    const next = (file = '') => this.byFile.get(file)?.find((it) => it.kind !== 'dynamic' && left.has(it.target));
    // A file that imports none of those that are left is in no cycle.
    let sizeBefore: number;
    do {
      sizeBefore = left.size;
      for (const file of left) if (next(file) === undefined) left.delete(file);
    } while (left.size < sizeBefore);
    // Each of the rest imports another, so following their imports must lead into a cycle.
    const path: string[] = [];
    let [file] = left;
    while (file !== undefined && !path.includes(file)) {
      path.push(file);
      file = next(file)?.target;
    }
    return path.slice(path.indexOf(file ?? ''));
  }

  private reachable(roots: readonly string[]): Set<string> {
    const found = new Set(roots);
    for (const file of found) {
      for (const { target } of this.byFile.get(file) ?? []) found.add(target);
      // A page's scripts and a test's guests are listed by their paths, and bundled later.
      for (const [, path = ''] of withoutComments(this.tree.get(file) ?? '').matchAll(/'(\.[\w./-]+\.ts)'/g))
        found.add(posix.join(file, '..', path));
    }
    return found;
  }
}

function whyForbidden({ file, specifier, target, kind }: Import): string | undefined {
  if (!file.startsWith('grader/')) {
    const allowed = outside.find(([files]) => files.test(file))?.[1] ?? [];
    const isAllowed = target.startsWith('grader/')
      ? allowed.includes(specifier) || allowed.includes('grader')
      : allowed.includes(groupOf(target));
    return isAllowed ? undefined : `it may import only ${allowed.join(', ')}`;
  }
  if (!isProduct(file)) return undefined;
  if (!target.startsWith('grader/')) return 'the grader knows no lab';
  if (isTestCode(target)) return 'the product must not use test code';
  if (rankOf(target) > rankOf(file)) return `${groupOf(target)} is above ${groupOf(file)}`;
  // A dynamic import hands an entry point to the course's own code.
  if (isBarrel(target) && kind !== 'dynamic') return 'import the file that defines the name';
  if (groupOf(file) === 'views' && groupOf(target) === 'grading' && kind !== 'type')
    return 'views only present results, so they import only types from grading';
  const from = moduleOf(file);
  const to = moduleOf(target);
  if (groupOf(file) === 'cli' && from !== 'cli/teacher') {
    const isMissing = groupOf(target) === 'teacher' || (to === 'cli/teacher' && kind !== 'dynamic');
    if (isMissing) return 'the student copy does not have that file';
  }
  if (target === BUNDLE_CACHE) return undefined;
  const modules = mayImport[groupOf(file)];
  if (modules === undefined || groupOf(file) !== groupOf(target) || from === to || isBarrel(file)) return undefined;
  return modules[posix.basename(from)]?.includes(posix.basename(to)) ? undefined : `${from} may not import ${to}`;
}
