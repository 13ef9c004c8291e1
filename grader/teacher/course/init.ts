/** Creates a course folder. It installs no packages, so it needs no network. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { dotFiles } from '../../grading/loader/kit.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { KIT_PACKAGE, kitRoot } from '../../grading/loader/root.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { chapterFolders } from './course-file.ts';
import { COURSE_FILE } from './entries.ts';

export interface InitRequest {
  /** As the user typed it. */
  readonly folder: string;
  readonly cwd: string;
  /** A path, a tarball or a Git address. Default: wherever this kit came from. */
  readonly from?: string | undefined;
}

/**
 * Returns the dependency, as package.json has it. Existing files are kept, and an existing package.json, .gitignore,
 * .gitattributes or .npmrc is added to. Throws a UsageError.
 */
export function initCourse({ folder, cwd, from }: InitRequest, kit = kitRoot): string {
  const root = resolve(cwd, folder);
  if (existsSync(join(root, COURSE_FILE)) || existsSync(join(root, 'grader/contract')))
    throw new UsageError(`${folder} already contains a course. Choose a new folder: npx lockstep init ../my-course`);
  const dependency = dependencyOn(from === undefined ? originOf(kit) : { address: from, base: cwd }, root);

  saveOrThrow(join(root, 'package.json'), json(packageFor(root, dependency, kit)));
  for (const [name, text] of Object.entries(dotFiles)) {
    const path = join(root, name);
    const before = existsSync(path) ? `${readFileSync(path, 'utf8')}\n` : '';
    if (!before.includes(text)) saveOrThrow(path, before + text);
  }
  const files = {
    'tsconfig.json': json(tsconfig),
    'README.md': readme,
    'lectures/index.md': frontPage,
    // Last, so that an interrupted attempt can be repeated.
    [COURSE_FILE]: courseFile(labFolders(kit), chapterFolders(kit).sort()),
  };
  for (const [name, text] of Object.entries(files))
    if (!existsSync(join(root, name))) saveOrThrow(join(root, name), text);
  return dependency;
}

const json = (value: object): string => `${JSON.stringify(value, null, 2)}\n`;

/** Empty if the folder has no package.json. */
function readPackage(folder: string) {
  const path = join(folder, 'package.json');
  try {
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
  } catch {
    throw new UsageError(`${path} is not valid JSON. Correct or delete it, and run the command again.`);
  }
}

interface Origin {
  readonly address: string;
  /** The folder that a path is relative to. */
  readonly base: string;
}

/** If npm or npx has installed the kit, the package.json above it records its source. */
function originOf(kit: string): Origin {
  if (basename(dirname(kit)) !== 'node_modules') return { address: kit, base: kit };
  const base = resolve(kit, '../..');
  const { dependencies, devDependencies } = readPackage(base);
  return { address: dependencies?.lockstep ?? devDependencies?.lockstep ?? kit, base };
}

function dependencyOn({ address, base }: Origin, root: string): string {
  if (/^(git(\+\w+)?:|git@|https?:|github:|gitlab:|bitbucket:)/.test(address)) return address;
  const path = resolve(base, address.replace(/^file:/, ''));
  const isTarball = /\.(tgz|tar\.gz)$/.test(path) && existsSync(path);
  if (isTarball || existsSync(join(path, 'grader'))) return `file:${relative(root, path).replaceAll('\\', '/')}`;
  throw new UsageError(
    `"${address}" is not a folder with Lockstep, a tarball or a Git address. Pass one of those to --from. ` +
      'You cannot use a package name or version, because the package "lockstep" on npm is not this project.',
  );
}

function packageFor(root: string, dependency: string, kit: string): object {
  const before = readPackage(root);
  const { exports, imports, dependencies, overrides } = readPackage(kit);
  // Labs import the same names here as in a student copy: `#course` is the kit's export `./course`.
  const entries = Object.keys(exports)
    .map((path) => path.slice('./'.length))
    .filter((name) => `#${name}` in imports)
    .map((name) => [`#${name}`, `lockstep/${name}`]);
  // npm ignores the overrides of a dependency. "$name" stands for the version that the kit itself depends on.
  const pinned = JSON.parse(JSON.stringify(overrides), (_, value) =>
    typeof value === 'string' && value.startsWith('$') ? dependencies[value.slice(1)] : value,
  );
  return {
    ...before,
    private: true,
    type: 'module',
    imports: { ...before.imports, ...Object.fromEntries(entries), '#lab/*': imports['#lab/*'] },
    dependencies: { ...before.dependencies, lockstep: dependency },
    overrides: { ...before.overrides, ...pinned },
  };
}

const tsconfig = {
  extends: 'lockstep/tsconfig.json',
  compilerOptions: {
    rootDirs: ['labs', 'solutions'],
    // A kit that is linked by its path keeps its packages to itself.
    typeRoots: ['node_modules/@types', `${KIT_PACKAGE}/node_modules/@types`],
  },
  include: [
    'labs',
    'solutions',
    'lectures',
    // TypeScript reads the types of a JavaScript file in a package only if it is listed.
    `${KIT_PACKAGE}/grader/grading/sandbox/process/bundle-cache.mjs`,
  ],
};

const guide = `${KIT_PACKAGE}/grader/docs/course-folder.md`;

const readme = `# A course built on Lockstep

This repository is for teachers only. Students get the copy that \`npx lockstep handout ../students\` makes.

Run \`npm install\`, then \`npx lockstep list\`. \`${COURSE_FILE}\` lists the labs, and
[the guide](${guide}) explains the rest.
`;

const frontPage = `# Lecture notes

The notes, slides and labs of our course on distributed systems.

<!-- If ${COURSE_FILE} has a title, the site shows that in place of the heading above. -->
`;

function courseFile(labs: readonly string[], chapters: readonly string[]): string {
  return `# The labs of this course. See ${guide}.
# You can list your own labs, and any of Lockstep's:
${labs.map((lab) => `#   ${lab}`).join('\n')}

title: Distributed Systems # heads the site and the student copy
results: ../results # grades and feedback; keep them out of the repository

labs:
  - lab: ${shortLab(labs[0] ?? '')}
    weight: 1

# The chapters of the notes, in order. Remove or reorder them as you like, and add any of your own.
contents:
${chapters.map((chapter) => `  - ${chapter}`).join('\n')}
`;
}
