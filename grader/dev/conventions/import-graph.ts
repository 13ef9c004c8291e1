/** Reads the imports of a source tree, and finds the files and imports that break the rules of `rules.ts`. */
import { posix } from 'node:path';
import { groups, loadedFromSource, mayImport, outside, startedByName } from './rules.ts';

/** Path from the project root → text. */
export type Tree = ReadonlyMap<string, string>;

interface Import {
  readonly file: string;
  readonly specifier: string;
  readonly target: string;
  /** Undefined for `import *`, `export *` and `import()`. */
  readonly names: readonly string[] | undefined;
  readonly kind: 'value' | 'type' | 'dynamic';
}

export const isCode = (file: string): boolean => /\.(ts|mjs)$/.test(file);
export const isTest = (file: string): boolean => file.endsWith('.test.ts');
const isTestCode = (file: string): boolean => /^grader\/(dev|\w+\/tests)\//.test(file);
const isTemplate = (file: string): boolean => file.startsWith('grader/teacher/course/example/');
export const isProduct = (file: string): boolean =>
  file.startsWith('grader/') && !isTestCode(file) && !isTemplate(file);

export const withoutComments = (text: string): string =>
  text.replace(/^\s*\/\*[\s\S]*?\*\/|^\s*\/\/.*$|(?<=\s)\/\/ .*$/gm, '');

const groupOf = (file: string): string => file.split('/')[file.startsWith('grader/') ? 1 : 0] ?? '';
const moduleOf = (file: string): string => file.split('/')[2] ?? '';
const rankOf = (file: string): number => (groups as readonly string[]).indexOf(groupOf(file));

const STATIC = /^(?:import|export)\s+(type\s+)?(?:(?:\w+,\s*)?(?:\{([^}]*)\}|[\w*\s]+?)\s+from\s+)?'([^']+)'/gm;

export class ImportGraph {
  readonly imports: readonly Import[];
  private readonly tree: Tree;
  private readonly code: readonly string[];
  private readonly aliases: { readonly [alias: string]: string };
  private readonly byFile = new Map<string, readonly Import[]>();
  private readonly exports = new Map<string, Map<string, string[]>>();

  constructor(tree: Tree) {
    this.tree = tree;
    this.code = [...tree.keys()].filter(isCode);
    this.aliases = JSON.parse(tree.get('package.json') ?? '{}').imports;
    for (const file of this.code) this.byFile.set(file, this.parse(file));
    this.imports = [...this.byFile.values()].flat();
  }

  /** Imports that bypass an entry or point in the wrong direction. */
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
      'vitest.config.ts',
      'grader/dev/bench/main.ts',
      'grader/dev/tiers/main.ts',
    ]);
    const isOfLab = (file: string) => /^(labs|solutions)\/(shared\/)?[^/]+\/tests\//.test(file);
    const labs = this.reachable(
      this.code.filter(
        (file) =>
          isOfLab(file) &&
          /\/(tests\/(etcd\/)?index|tests\/(cluster|picture|playground|steps)|public\.suite|domain|lab\.test)\.ts$/.test(
            file,
          ),
      ),
    );
    const isGiven = (file: string) =>
      this.tree.get(posix.join(file, '../../lab.json'))?.includes(`"${posix.basename(file)}"`);
    return this.code.filter((file) => {
      if (isProduct(file)) return !product.has(file) && !/\.d\.ts$|^grader\/\w+\/index\.ts$/.test(file);
      return isTestCode(file) ? !tests.has(file) : isOfLab(file) && !labs.has(file) && !isGiven(file);
    });
  }

  /** Names that a group's entry offers and nothing imports. */
  unusedExports(): string[] {
    const used = new Set(this.imports.flatMap(({ specifier, names = [] }) => names.map((it) => `${specifier} ${it}`)));
    const internal = new Set(this.imports.flatMap(({ target, names = [] }) => names.map((it) => `${target} ${it}`)));
    return groups
      .slice(1)
      .flatMap((group) =>
        [...this.exportsOf(`grader/${group}/index.ts`)].flatMap(([name, via]) =>
          used.has(`#${group} ${name}`) || internal.has(`${via.at(-2)} ${name}`) ? [] : `#${group}: ${name}`,
        ),
      );
  }

  /** Files that import each other in a cycle, types included; empty if there is none. */
  cycle(): string[] {
    // Alternatives are stored as their authors wrote them.
    const left = new Set(this.code.filter((file) => !file.includes('/alternatives/')));
    const next = (file = '') => this.byFile.get(file)?.find((it) => it.kind !== 'dynamic' && left.has(it.target));
    for (let before = -1; before !== left.size; ) {
      before = left.size;
      for (const file of left) if (next(file) === undefined) left.delete(file);
    }
    const path: string[] = [];
    let [file] = left;
    for (; file !== undefined && !path.includes(file); file = next(file)?.target) path.push(file);
    return path.slice(path.indexOf(file ?? ''));
  }

  private resolve(specifier: string, file: string): string | undefined {
    const prefix = /^#(lab|dev)\//.exec(specifier)?.[0];
    const alias = prefix
      ? this.aliases[`${prefix}*`]?.replace('*', specifier.slice(prefix.length))
      : specifier.startsWith('#') && this.aliases[specifier];
    const target = alias ? posix.normalize(alias) : posix.join(posix.dirname(file), specifier);
    return this.tree.has(target) ? target : undefined;
  }

  private parse(file: string): Import[] {
    const code = withoutComments(this.tree.get(file) ?? '');
    const namesIn = (list: string | undefined) =>
      list && [...list.matchAll(/(?:^|,)\s*(?:type )?(\w+)/g)].map((it) => it[1] ?? '');
    const found = [
      ...[...code.matchAll(STATIC)].map(([, type, list, specifier = '']) => ({
        specifier,
        names: namesIn(list) || undefined,
        kind: type === undefined ? ('value' as const) : ('type' as const),
      })),
      ...[...code.matchAll(/(?<!")\bimport(?:Source|Bundle)?\(\s*'([^']+)'/g)].map(([, specifier = '']) => ({
        specifier,
        names: undefined,
        kind: 'dynamic' as const,
      })),
    ];
    return found.flatMap((it) => {
      const target = this.resolve(it.specifier, file);
      return target === undefined ? [] : { ...it, file, target };
    });
  }

  /** Name → the files that it passes through, from this index to the file that defines it. */
  private exportsOf(index: string): Map<string, string[]> {
    const known = this.exports.get(index);
    if (known !== undefined) return known;
    const exports = new Map<string, string[]>();
    this.exports.set(index, exports);
    const text = this.tree.get(index) ?? '';
    for (const { specifier, target, names } of this.byFile.get(index) ?? []) {
      const namespace = /export \* as (\w+) $/.exec(text.split(`from '${specifier}'`)[0] ?? '')?.[1];
      for (const name of names ?? (namespace ? [namespace] : [])) exports.set(name, [index, target]);
      if (names !== undefined || namespace) continue;
      for (const [name, via] of this.exportsOf(target)) exports.set(name, [index, ...via]);
    }
    return exports;
  }

  /** An import from an index reaches only the files that define the imported names. */
  private reachable(roots: readonly string[]): Set<string> {
    const found = new Set(roots);
    const indexes = new Set<string>();
    for (const file of found) {
      for (const { target, names } of this.byFile.get(file) ?? []) {
        const exports = target.endsWith('/index.ts') ? this.exportsOf(target) : undefined;
        for (const via of names?.map((name) => exports?.get(name) ?? [target]) ?? [[target]])
          for (const step of via) (step === via.at(-1) ? found : indexes).add(step);
      }
      // Files that are bundled or started by their path.
      for (const [, path = ''] of withoutComments(this.tree.get(file) ?? '')
        .replace(STATIC, '')
        .matchAll(/'([\w./-]+\.(?:ts|mjs))'/g)) {
        const target = this.resolve(path, file === 'vitest.config.ts' ? '.' : file);
        if (target !== undefined) found.add(target);
      }
    }
    return new Set([...found, ...indexes]);
  }
}

function whyForbidden({ file, specifier, target, kind }: Import): string | undefined {
  const isAlias = specifier.startsWith('#');
  if (target.startsWith('grader/') && groupOf(file) !== groupOf(target) && !isAlias)
    return `use the entry #${groupOf(target)}`;
  if (!file.startsWith('grader/')) {
    const allowed = outside.find(([files]) => files.test(file))?.[1] ?? [];
    const what = target.startsWith('grader/') ? (specifier.split('/')[0] ?? '') : groupOf(target);
    return allowed.includes(what) ? undefined : `it may import only ${allowed.join(', ')}`;
  }
  if (!isProduct(file)) return undefined;
  if (!target.startsWith('grader/')) return 'the grader knows no lab';
  if (isTestCode(target)) return 'the product must not use test code';
  if (rankOf(target) > rankOf(file)) return `${groupOf(target)} is above ${groupOf(file)}`;
  if (groupOf(file) === 'views' && groupOf(target) === 'grading' && kind !== 'type' && specifier !== '#bundle-cache')
    return 'views only present results, so they import only types from grading';
  const from = moduleOf(file);
  const to = moduleOf(target);
  if (groupOf(file) !== groupOf(target) || from === to || from.startsWith('index.')) return undefined;
  if (!mayImport[from]?.includes(to)) return `${from} may not import ${to}`;
  return from === 'cli' && kind === 'value' && loadedFromSource.includes(to)
    ? 'load it through the Context'
    : undefined;
}
