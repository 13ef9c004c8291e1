/** Reads the files of a program: the hand-in files, the own files that they import, and those that the lab gives. */
import { type Dirent, existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { nearest } from '../../engine/base/nearest.ts';
import { CourseError, UsageError } from '../course/errors.ts';
import { givenFiles, givenPath, type Manifest, referenceName, solutionPath } from '../course/manifest.ts';
import { carriedFile } from './carried-file.ts';
import { loadManifest } from './load-manifest.ts';
import { loadMistakes, loadStepEdits, loadVariants } from './load-variants.ts';
import { ownPathsOf } from './own-files.ts';
import type { Program } from './program.ts';
import { applyEdits, type Edit } from './program-edits.ts';
import { asProgramFile, handInOf, programFiles, withStandIns } from './program-files.ts';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';
import { shippedSkeleton } from './skeletons.ts';
import { isInCourse, isStudentCopy } from './student-copy.ts';
import { reasonOf, type TextFile } from './text-file.ts';

/** Which program of a lab to read. */
export type ProgramSource =
  | { readonly kind: 'handed-in' }
  | { readonly kind: 'skeleton' }
  | { readonly kind: 'solution' }
  | { readonly kind: 'variant'; readonly id: string }
  | { readonly kind: 'alternative'; readonly id: string }
  /** The program of a student who has followed the lesson up to this step. */
  | { readonly kind: 'before-step' | 'after-step'; readonly id: string }
  /** One of the lesson's common mistakes: `Mistake.id`. */
  | { readonly kind: 'mistake'; readonly id: string }
  /** Files that are in no folder. */
  | ({ readonly kind: 'files' } & Pick<Program, 'label' | 'files'>)
  /** A folder, as the user typed it. */
  | { readonly kind: 'folder'; readonly path: string };

/** The solution, the alternatives and the variants. */
export function knownPrograms(lab: string, root: string = courseRoot): ProgramSource[] {
  const { alternatives, variants } = loadVariants(lab, root);
  return [
    { kind: 'solution' },
    ...alternatives.map(({ id }) => ({ kind: 'alternative', id }) as const),
    ...variants.map(({ id }) => ({ kind: 'variant', id }) as const),
  ];
}

/** Reads the files as they are now. `cwd`: the folder that relative paths are resolved against. */
export function readProgram(
  lab: string,
  source: ProgramSource,
  cwd: string = process.cwd(),
  root: string = courseRoot,
): Program {
  const manifest = loadManifest(lab, root);
  return withGiven(readOwn(manifest, source, cwd, root), manifest, root);
}

/** Adds the files that the lab gives to every program. */
export function withGiven(program: Program, manifest: Manifest, root: string = courseRoot): Program {
  const given = givenFiles(manifest);
  if (given.length === 0) return program;
  const files = new Map(program.files);
  const read = (path: string) => courseFile(join(root, path), path);
  for (const name of manifest.given ?? []) files.set(name, asProgramFile(read(givenPath(manifest.id, name))));
  const { reference = [] } = manifest;
  const sourceOf = (name: string) => solutionPath(manifest, name);
  const isHandedOut = (path: string) => isInCourse(path, root) && existsSync(join(root, path));
  if (isStudentCopy(root) && !reference.map(sourceOf).every(isHandedOut))
    return withStandIns({ ...program, files, given }, manifest);
  for (const name of reference) files.set(referenceName(name), withReferenceImports(read(sourceOf(name)), manifest));
  return { ...program, files, given };
}

/** When a reference file imports another hand-in file, it gets the reference version of that file too. */
const withReferenceImports = (text: string, { reference = [] }: Manifest): string =>
  text.replace(/(?<=\b(?:from|import)\s*['"]\.\/)[\w-]+(?=(?:\.[jt]s)?['"])/g, (stem) =>
    reference.includes(`${stem}.ts`) ? referenceName(stem) : stem,
  );

function readOwn(manifest: Manifest, source: ProgramSource, cwd: string, root: string): Program {
  const lab = manifest.id;
  switch (source.kind) {
    case 'handed-in':
      return {
        label: 'handed in',
        ...readHandIn(manifest, join(root, 'labs', lab), `labs/${lab}`, root),
        folder: folderUrl(join(root, 'labs', lab)),
      };
    case 'folder':
      return {
        label: source.path,
        ...readHandIn(manifest, resolve(cwd, source.path), source.path, root),
        folder: folderUrl(resolve(cwd, source.path)),
      };
    case 'files':
      return { label: source.label, files: source.files };
    case 'skeleton':
      return {
        label: 'skeleton',
        files: new Map(manifest.handIn.map((name) => [name, shippedSkeleton(lab, name, root)])),
      };
    case 'solution':
      return {
        label: 'solution',
        files: readSolution(manifest, root),
        folder: folderUrl(join(root, 'solutions', lab)),
      };
    case 'variant':
      return { label: `variant ${source.id}`, files: readVariant(manifest, source.id, root) };
    case 'alternative':
      return { label: `alternative ${source.id}`, files: readAlternative(manifest, source.id, root) };
    case 'before-step':
      return { label: `before step ${source.id}`, files: readSteps(manifest, (step) => step < source.id, root) };
    case 'after-step':
      return { label: `after step ${source.id}`, files: readSteps(manifest, (step) => step <= source.id, root) };
    case 'mistake':
      return { label: `mistake ${source.id}`, files: readMistake(manifest, source.id, root) };
    default:
      return source satisfies never;
  }
}

const folderUrl = (folder: string): string => `${pathToFileURL(folder).href}/`;

/** Problems with a submission are part of its report. Only a path that does not exist is a usage error. */
function readHandIn(
  manifest: Manifest,
  folder: string,
  shownPath: string,
  root: string,
): Pick<Program, 'files' | 'problems'> {
  if (statSync(folder, { throwIfNoEntry: false }) === undefined)
    throw new UsageError(
      `There is no folder ${shownPath}. Specify the folder that contains ${manifest.handIn.join(', ')}.`,
    );
  return handInOf(programFilesIn(folder, manifest, root), (name) => whereMissing(manifest, folder, shownPath, name));
}

/** Path → contents, for the hand-in files and own files of the program in this folder. */
export function programFilesIn(folder: string, manifest: Manifest, root = courseRoot): Map<string, TextFile> {
  const readFile = (path: string): TextFile =>
    manifest.handIn.includes(path) || existsExactly(folder, path)
      ? readText(join(folder, path), folder)
      : { kind: 'missing' };
  return programFiles(manifest, readFile, ownPathsOf(manifest, root));
}

/** Windows and macOS would open util.ts for `./Util.ts`, and the program would then fail only for the teacher. */
function existsExactly(folder: string, path: string): boolean {
  const parts = path.split('/');
  try {
    return parts.every((part, depth) => readdirSync(join(folder, ...parts.slice(0, depth))).includes(part));
  } catch {
    return false;
  }
}

/** The most likely reason why a file is missing: another name, the wrong folder, or one level too high. */
function whereMissing(manifest: Manifest, folder: string, shownPath: string, name: string): string | undefined {
  let here: readonly Dirent[];
  try {
    here = readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    return `${shownPath} is not a readable folder: unpack it, or give yourself permission to read it.`;
  }
  const inner = here.find((entry) => entry.isDirectory() && hasSome(manifest, join(folder, entry.name)));
  const others = here.map((entry) => entry.name).filter((name) => !manifest.handIn.includes(name));
  const near = nearest(name, others);
  if (near !== undefined) return `Found ${near}: rename it to ${name}.`;
  if (inner !== undefined) return `Check ${shownPath}/${inner.name}: if that is the submission, grade that folder.`;
  return others.length === here.length
    ? `${shownPath} contains none of the files of lab ${manifest.id}. Is it the right folder, and the right lab?`
    : undefined;
}

const hasSome = (manifest: Manifest, folder: string): boolean =>
  manifest.handIn.some((name) => statSync(join(folder, name), { throwIfNoEntry: false }) !== undefined);

function assertSolutions(lab: string, root: string): void {
  if (statSync(join(root, 'solutions', lab), { throwIfNoEntry: false }) !== undefined) return;
  throw new UsageError(
    `This copy of the course has no solution for lab ${lab}: only instructors' copies do, until they release it. ` +
      'Omit options such as --solution and --from reference.',
  );
}

function courseFile(path: string, shownPath: string): string {
  const file = readText(path);
  if (file.kind === 'text') return file.text;
  throw new CourseError(`${shownPath} ${file.kind === 'missing' ? 'is missing' : reasonOf(file)}.`);
}

function readSolution(manifest: Manifest, root: string): Map<string, string> {
  assertSolutions(manifest.id, root);
  const read = (path: string) => courseFile(join(root, path), path);
  return new Map(manifest.handIn.map((name) => [name, read(solutionPath(manifest, name))]));
}

function readAlternative(manifest: Manifest, id: string, root: string): Map<string, string> {
  const files = readSolution(manifest, root);
  const { alternatives: known } = loadVariants(manifest.id, root);
  const alternative = known.find((one) => one.id === id);
  if (alternative === undefined) throw unknownProgramError('alternative', id, manifest.id, known);
  const { continues, edits } = alternative;
  if (continues !== undefined) {
    const lab = loadManifest(continues.lab, root);
    const earlierId = continues.alternative?.id;
    const earlier = earlierId === undefined ? readSolution(lab, root) : readAlternative(lab, earlierId, root);
    for (const name of alternative.files) files.set(name, earlier.get(name) ?? '');
    const prefix = earlierId === undefined ? `solutions/${lab.id}/` : `lab ${lab.id}, alternative "${earlierId}", `;
    return edited(files, edits, `alternative "${id}" of lab ${manifest.id}`, prefix);
  }
  const folder = `solutions/${manifest.id}/evidence/alternatives/${id}`;
  // In solutions/, an alternative is three folders below the solution files that it reuses. When it is graded, it is
  // next to them.
  const withLocalImports = (text: string) => text.replaceAll(/(from ')(?:\.\.\/){3}/g, '$1./');
  for (const name of alternative.files)
    if (!edits.some(({ file }) => file === name))
      files.set(name, withLocalImports(courseFile(join(root, folder, name), `${folder}/${name}`)));
  return edited(files, edits, `alternative "${id}"`, `solutions/${manifest.id}/`);
}

function readVariant(manifest: Manifest, id: string, root: string): Map<string, string> {
  assertSolutions(manifest.id, root);
  const { variants: known } = loadVariants(manifest.id, root);
  const variant = known.find((one) => one.id === id);
  if (variant === undefined) throw unknownProgramError('variant', id, manifest.id, known);
  const files = variant.of === undefined ? readSolution(manifest, root) : readAlternative(manifest, variant.of, root);
  return edited(files, variant.edits, `variant "${id}"`, `solutions/${manifest.id}/`);
}

/** What a student starts with: the skeleton, and the solution of the lab that this one continues. */
function readStart({ id, handIn, continues }: Manifest, root: string): Map<string, string> {
  const files = new Map(handIn.map((name) => [name, shippedSkeleton(id, name, root)]));
  if (continues === undefined) return files;
  const earlier = readSolution(loadManifest(continues.lab, root), root);
  for (const name of continues.files)
    files.set(name, carriedFile(continues.lab, name, earlier.get(name) ?? '', files.get(name)).text);
  return files;
}

function readSteps(manifest: Manifest, isDone: (step: string) => boolean, root: string): Map<string, string> {
  let files = readStart(manifest, root);
  for (const { id, edits } of loadStepEdits(manifest.id, root))
    if (isDone(id)) files = edited(files, edits, `step ${id} of lab ${manifest.id}`, "the previous step's ");
  return files;
}

function readMistake(manifest: Manifest, id: string, root: string): Map<string, string> {
  const known = loadMistakes(manifest.id, root);
  const mistake = known.find((one) => one.id === id);
  if (mistake === undefined) throw unknownProgramError('mistake', id, manifest.id, known);
  const files = readSteps(manifest, (step) => step <= mistake.step, root);
  return edited(files, mistake.edits, `mistake "${id}" of lab ${manifest.id}`, "that step's ");
}

/** These files with these changes. `prefix` goes before a file's name in errors. */
function edited(
  files: Map<string, string>,
  edits: readonly Edit[],
  owner: string,
  prefix: string,
): Map<string, string> {
  for (const name of new Set(edits.map(({ file }) => file)))
    files.set(name, applyEdits(owner, edits, name, files.get(name) ?? '', prefix + name));
  return files;
}

function unknownProgramError(
  kind: string,
  id: string,
  lab: string,
  known: readonly { readonly id: string }[],
): UsageError {
  const ids = known.map((one) => one.id).sort();
  const near = nearest(id, ids);
  const hint = near === undefined ? '' : ` Did you mean ${near}?`;
  const all = ids.length === 0 ? `The lab has no ${kind}s` : `Available: ${ids.join(', ')}`;
  return new UsageError(`Lab ${lab} has no ${kind} "${id}".${hint} ${all}.`);
}
