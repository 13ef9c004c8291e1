/**
 * The package.json and lock file of the student copy: the kit's own, reduced to the packages that the copy's code
 * imports. It needs no network, and every version stays the one that the teacher has.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError } from '../../grading/course/errors.ts';
import { dependenciesOf } from '../../grading/loader/imports.ts';
import { KIT_PACKAGE, kitOf } from '../../grading/loader/root.ts';
import type { Files } from '../../student/hand-in/files.ts';
import { FONT_PACKAGE } from '../../web/page/font.ts';

type Versions = Readonly<Record<string, string>>;

/** A package.json, or an entry of the lock file's `packages`. */
interface Package {
  readonly dependencies?: Versions;
  readonly devDependencies?: Versions;
  readonly optionalDependencies?: Versions;
  readonly peerDependencies?: Versions;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
  /** If true, the package is in the folder `resolved`. */
  readonly link?: boolean;
  readonly resolved?: string;
}

/** Folder → package. The course itself is ''. */
type Packages = Readonly<Record<string, Package>>;

/** Needed although nothing imports them: the types that tsconfig.json names, and the font of the reports. */
const alwaysNeeded = ['@types/node', FONT_PACKAGE];

/** The kit needs these to try out a copy. The copy grades without them, so an autograder does not install them. */
const developmentTools = ['@types/node', 'typescript', 'vitest'];

/** The copy gets its `lockstep` command from this package, which starts faster than a `bin` of its own. */
const COMMAND = 'grader/cli/command';

/** `files`: the rest of the copy. Throws a CourseError if the lock file is out of date. */
export function packageFiles(files: Files, root: string): Files {
  const kit = kitOf(root);
  // Nothing depends on the copy, so it does not need the fields of a library.
  const { bin, exports, files: packed, ...own } = readJson(kit, 'package.json');
  const command = readJson(kit, `${COMMAND}/package.json`);
  const imported = dependenciesOf(files.keys(), (path) => files.get(path)?.toString(), { withTypes: true }).packages;
  const needed = new Set([...alwaysNeeded, ...imported]);
  const only = (versions: Versions | undefined, isKept: (name: string) => boolean) =>
    Object.fromEntries(Object.entries(versions ?? {}).filter(([name]) => isKept(name)));
  const used = only(own.dependencies, (name) => needed.has(name));
  const top = {
    dependencies: { ...only(used, (name) => !developmentTools.includes(name)), [command.name]: `file:${COMMAND}` },
    devDependencies: only(used, (name) => developmentTools.includes(name)),
  };
  const { name, version, license, engines } = own;
  const entries = {
    '': { name, version, license, ...top, engines },
    [COMMAND]: { name: command.name, version: command.version, bin: command.bin },
    [`node_modules/${command.name}`]: { resolved: COMMAND, link: true },
  };
  const packages = pruned({ ...lockedPackages(root, Object.keys(used)), ...entries });
  const overrides = only(own.overrides, (name) => `node_modules/${name}` in packages);
  const json = (value: object) => `${JSON.stringify(value, null, 2)}\n`;
  return new Map([
    ['package.json', json({ ...own, scripts: { start: 'lockstep start', test: 'vitest run' }, ...top, overrides })],
    ['package-lock.json', json({ name, version, lockfileVersion: 3, requires: true, packages })],
  ]);
}

const readJson = (folder: string, name: string) => JSON.parse(readFileSync(join(folder, name), 'utf8'));

/**
 * The packages that the kit runs with. A kit from a tarball or a Git address has no lock file, so they are in the
 * course's. `names`: those that the copy depends on directly.
 */
function lockedPackages(root: string, names: readonly string[]): Packages {
  const folder = [kitOf(root), root].find((it) => existsSync(join(it, 'package-lock.json')));
  if (folder === undefined)
    throw new CourseError('package-lock.json is missing, and students need its versions. Run `npm install`.');
  const packages: Record<string, Package> = readJson(folder, 'package-lock.json').packages;
  const shadowed = names.find((name) => `${KIT_PACKAGE}/node_modules/${name}` in packages);
  if (shadowed !== undefined)
    throw new CourseError(
      `This course has a different version of ${shadowed} than Lockstep, whose version students need. If package.json ` +
        'lists it, remove it there. Then delete package-lock.json and node_modules, and run `npm install`.',
    );
  // The address of the teacher's registry may be private, and npm does not need it.
  for (const [path, { resolved, ...entry }] of Object.entries(packages))
    if (/^https?:.*\/-\//.test(resolved ?? '')) packages[path] = entry;
  return packages;
}

type Edge = 'prod' | 'dev' | 'optional' | 'peer';

/**
 * Drops the packages that the top one does not need, and recomputes the flags that `npm ci --omit` relies on. Optional
 * packages stay for every platform.
 */
function pruned(packages: Packages): Packages {
  const without = (...omitted: Edge[]) => reachable(packages, omitted);
  const all = without();
  const notDev = without('dev');
  const notOptional = without('optional');
  const neither = without('dev', 'optional');
  const notPeer = without('peer');
  const entries = Object.entries(packages).flatMap(([folder, entry]) => {
    if (!all.has(folder)) return [];
    // The lock file leaves out a flag that is false.
    const dev = !notDev.has(folder) || undefined;
    const optional = !notOptional.has(folder) || undefined;
    const peer = !notPeer.has(folder) || undefined;
    const devOptional = (!neither.has(folder) && !dev && !optional) || undefined;
    return [[folder, entry.link ? entry : { ...entry, dev, optional, devOptional, peer }] as const];
  });
  return Object.fromEntries(entries);
}

function reachable(packages: Packages, omitted: readonly Edge[]): Set<string> {
  const found = new Set(['']);
  for (const folder of found) {
    const entry = packages[folder] ?? {};
    if (entry.link && entry.resolved !== undefined) found.add(entry.resolved);
    const peers = Object.keys(entry.peerDependencies ?? {});
    const edges: [Edge, string[]][] = [
      ['prod', Object.keys(entry.dependencies ?? {})],
      ['dev', Object.keys(entry.devDependencies ?? {})],
      ['optional', Object.keys(entry.optionalDependencies ?? {})],
      ['peer', peers.filter((name) => !entry.peerDependenciesMeta?.[name]?.optional)],
    ];
    for (const [edge, names] of edges) {
      if (omitted.includes(edge)) continue;
      for (const name of names) found.add(resolvePackage(name, folder, packages));
    }
  }
  return found;
}

/** As Node resolves it: in the nearest node_modules that has it. */
function resolvePackage(name: string, from: string, packages: Packages): string {
  const parts = from.split('/').filter((it) => it !== '');
  for (let length = parts.length; length >= 0; length--) {
    const folder = [...parts.slice(0, length), 'node_modules', name].join('/');
    if (folder in packages) return folder;
  }
  throw new CourseError(`package-lock.json does not list ${name}, which students need. Run \`npm install\`.`);
}
