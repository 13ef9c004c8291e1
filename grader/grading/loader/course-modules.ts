/**
 * Loads the course's own TypeScript, such as a lab's tests, into this thread. It is bundled without the kit, and gets
 * the kit's entry points from the running program, so each class of the kit (`Violation`) exists only once.
 */
import { createRequire } from 'node:module';
import { join, relative, resolve } from 'node:path';
import { compileFunction } from 'node:vm';
import type { BuildFailure } from 'esbuild';
import { PORTING_ADVICE } from '../../engine/base/porting.ts';
import { CourseError, errorMessage } from '../course/errors.ts';
import { cachedBundle } from '../sandbox/process/bundle-cache.mjs';
import { kitRoot } from './root.ts';

export type Exports = { readonly [name: string]: unknown };

/** The name of a public entry point, without its `#` → a function that imports it. */
export type EntryPoints = { readonly [name: string]: () => Promise<object> };

const forTests: EntryPoints = {
  contract: () => import('#contract'),
  course: () => import('#course'),
  engine: () => import('#engine'),
  schemas: () => import('#schemas'),
};

export interface CourseBundle {
  readonly code: string;
  /** Evaluates one of the modules, the first time that it is asked for. Throws what the module throws. */
  readonly load: (path: string) => Exports;
}

/** A module of the course does not compile. */
export class CompileError extends CourseError {
  /** `file` is relative to the course. */
  readonly problem: { readonly file: string; readonly line: number; readonly text: string };
  constructor(problem: CompileError['problem']) {
    super(`${problem.file}:${problem.line} cannot be compiled: ${problem.text}`);
    this.problem = problem;
  }
}

/**
 * Bundles these modules as they are now. They share what they import with each other, but not with another bundle.
 * `paths` are relative to `root`. `more`: entry points besides those that tests use. Throws a CompileError.
 */
export async function bundleCourse(paths: readonly string[], root: string, more?: EntryPoints): Promise<CourseBundle> {
  const shared = new Map<string, object>();
  for (const [name, importEntry] of Object.entries({ ...forTests, ...more })) {
    const exports = { ...(await importEntry()) }; // plain fields are faster than a module's getters
    shared.set(`#${name}`, exports).set(`lockstep/${name}`, exports);
  }
  const rows = paths.map((path) => `${JSON.stringify(path)}: () => require(${JSON.stringify(`./${path}`)})`);
  const { code, file } = await cachedBundle({
    entry: `module.exports = { ${rows.join(', ')} };`,
    resolveDir: root,
    outFile: 'course.cjs',
    external: [...shared.keys()],
  }).catch((error: Partial<BuildFailure>) => {
    const [first] = error.errors ?? [];
    if (!first?.location) throw error;
    const file = relative(root, resolve(kitRoot, first.location.file)).replaceAll('\\', '/');
    throw new CompileError({ file, line: first.location.line, text: first.text });
  });
  const requireBuiltIn = createRequire(join(kitRoot, 'package.json'));
  const module: { exports: Record<string, () => Exports> } = { exports: {} };
  const evaluate = compileFunction(code, ['module', 'require'], { filename: file ?? 'course.cjs' });
  evaluate(module, (name: string) => shared.get(name) ?? requireBuiltIn(name));
  return { code, load: (path) => module.exports[path]?.() ?? {} };
}

const imported = new Map<string, Promise<Exports[]>>();

/**
 * The exports of each of these modules. Like `import`, it loads them once per process, but it tries again after an
 * error. Throws a CourseError.
 */
export function importFromCourse(paths: readonly string[], root: string, more?: EntryPoints): Promise<Exports[]> {
  const key = JSON.stringify([root, paths]);
  let modules = imported.get(key);
  if (modules === undefined) {
    modules = bundleCourse(paths, root, more).then((bundle) => paths.map((path) => loadFrom(bundle, path)));
    imported.set(key, modules);
    modules.catch(() => imported.delete(key));
  }
  return modules;
}

/** One module. `T` is not checked. Throws a CourseError. */
export const importModule = async <T>(path: string, root: string, more?: EntryPoints): Promise<T> =>
  (await importFromCourse([path], root, more))[0] as T;

function loadFrom({ load }: CourseBundle, path: string): Exports {
  try {
    return load(path);
  } catch (error) {
    if (error instanceof CourseError) throw error;
    // A name that the kit no longer exports is undefined, so using it throws a TypeError.
    const advice = error instanceof TypeError ? `\n${PORTING_ADVICE}` : '';
    throw new CourseError(`${path} cannot be loaded: ${errorMessage(error)}${advice}`);
  }
}
