/**
 * A lab that continues another one starts from the student's earlier program. Its skeleton contains a class whose
 * last members, starting at the line `// ── New in lab NN`, are the new steps. They are added to the student's class
 * of the same name. A file without such steps is just copied, and so are the student's own files. Any todo of an
 * earlier step is labelled with its lab. Nothing here writes to disk.
 */
import { join } from 'node:path';
import { UsageError } from '../course/errors.ts';
import { withTodosOfLab } from '../course/lesson-steps.ts';
import type { Manifest } from '../course/manifest.ts';
import { loadManifest } from './load-manifest.ts';
import { ownPathsOf } from './own-files.ts';
import type { Program } from './program.ts';
import { readProgram } from './read-program.ts';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';
import { readSkeleton } from './skeletons.ts';

export interface CarriedFile {
  readonly name: string;
  readonly text: string;
  /** The file of the earlier lab. */
  readonly own: string;
  /** Undefined: the file has no new steps. */
  readonly steps?: {
    /** The line at which they start (1-based). */
    readonly line: number;
    /**
     * False: the end of the class was not found, or it has a member of the same name, so the steps were appended as a
     * comment.
     */
    readonly isInClass: boolean;
  };
}

/**
 * The files that the lab starts with; none if it does not continue another lab. Throws a UsageError if the earlier
 * program cannot be read, or if one of the files is neither the skeleton nor what an interrupted attempt has written.
 */
export function carryOver(lab: Manifest, from: 'handed-in' | 'solution', root = courseRoot): CarriedFile[] {
  const { id, continues } = lab;
  if (continues === undefined) return [];
  const earlier = readProgram(continues.lab, { kind: from }, root, root);
  const files = continues.files.map((name): CarriedFile => {
    const skeleton = readSkeleton(id, name, root);
    const own = earlier.files.get(name);
    if (own === undefined)
      throw new UsageError(
        `labs/${continues.lab}/${name} is missing or cannot be read, so nothing was changed. ` +
          `Restore it, or start from the reference solution: npx lockstep start ${id.slice(0, 2)} --from reference`,
      );
    const steps = stepsIn(skeleton);
    const text = withTodosOfLab(continues.lab.slice(0, 2), own);
    if (steps === undefined) return { name, own, text };
    return { name, own, ...withSteps(missingImports(skeleton, own, steps.text) + text, steps) };
  });
  const holds = (name: string, text: string) => {
    const present = readText(join(root, 'labs', id, name));
    return present.kind === 'missing' || (present.kind === 'text' && present.text === text);
  };
  const isSkeleton = ({ name }: CarriedFile) => holds(name, readSkeleton(id, name, root));
  const edited = files.find((it) => !isSkeleton(it) && !holds(it.name, it.text));
  if (edited === undefined) return [...files, ...ownFilesOf(earlier, loadManifest(continues.lab, root), lab, root)];
  const waiting = files.filter((it) => isSkeleton(it) && !holds(it.name, it.text)).map(({ name }) => name);
  const path = `labs/${id}/${edited.name}`;
  const number = id.slice(0, 2);
  throw new UsageError(
    `${path} no longer matches the skeleton, so nothing was changed. ` +
      (waiting.length === 0
        ? `To continue your work, run: npx lockstep watch ${number}. To start over, first run: `
        : `Not carried over yet: ${waiting.join(', ')}. To back up your work and start over, first run: `) +
      `npx lockstep reset ${number}`,
  );
}

/** Throws a UsageError if one of them cannot be read, or would replace another file. */
function ownFilesOf({ files, problems = [] }: Program, earlier: Manifest, lab: Manifest, root: string): CarriedFile[] {
  const wasOwn = ownPathsOf(earlier, root);
  const isFree = ownPathsOf(lab, root);
  const refusal = (what: string, fix: string) =>
    new UsageError(`${what}, so nothing was changed. ${fix} Then run: npx lockstep start ${lab.id.slice(0, 2)}`);
  const unread = problems.find(({ file }) => wasOwn(file));
  if (unread !== undefined) throw refusal(`labs/${earlier.id}/${unread.file}: ${unread.text}`, unread.fix);
  const carried = [...files]
    .filter(([name]) => wasOwn(name))
    .map(([name, own]) => ({ name, own, text: withTodosOfLab(earlier.id.slice(0, 2), own) }));
  for (const { name, text } of carried) {
    const source = `labs/${earlier.id}/${name}`;
    if (!isFree(name))
      throw refusal(
        `Lab ${lab.id.slice(0, 2)} comes with a file called ${name}`,
        `Rename ${source}, and update your imports.`,
      );
    const present = readText(join(root, 'labs', lab.id, name));
    if (present.kind !== 'missing' && !(present.kind === 'text' && present.text === text))
      throw refusal(`labs/${lab.id}/${name} exists and differs from ${source}`, 'Rename or delete it.');
  }
  return carried;
}

/** Describes anything that prevents `carryOver` from working with the shipped skeletons. */
export function skeletonProblems({ id, continues }: Manifest, root = courseRoot): string[] {
  const paths = continues?.files.map((name) => `labs/${id}/${name}`) ?? [];
  // A missing hand-in file is reported as such.
  const lacksSteps = (path: string) => {
    const skeleton = readText(join(root, path));
    return skeleton.kind === 'text' && stepsIn(skeleton.text) === undefined;
  };
  if (paths.length === 0 || !paths.every(lacksSteps)) return [];
  return [`No exported class in ${paths.join(', ')} has a line "// ── New in lab NN".`];
}

interface Steps {
  readonly className: string;
  readonly text: string;
}

function stepsIn(skeleton: string): Steps | undefined {
  const [, className, text] = /^export class (\w+).*?^( *\/\/ ── New in lab .*?)^\}/ms.exec(skeleton) ?? [];
  return className === undefined || text === undefined ? undefined : { className, text };
}

function withSteps(own: string, { className, text }: Steps): Omit<CarriedFile, 'name' | 'own'> {
  // Only a class whose body is indented throughout: otherwise a brace in the first column may end something else.
  const head = String.raw`^(?:export )?class ${className}\b[^{]*\{[ \t]*(?://.*)?\r?\n`;
  const body = new RegExp(String.raw`${head}(?:(?:(?:[ \t]|//).*)?\r?\n)*(?=\}\s*(?:(?![^])|\n[^\s}]))`, 'm').exec(own);
  // If two members have the same name, the later one wins, so a Todo would silently replace the student's own.
  const members = membersIn(body?.[0] ?? '');
  const found = membersIn(text).some((name) => members.includes(name)) ? null : body;
  const at = found === null ? own.length : found.index + found[0].length;
  const before = `${own.slice(0, at)}\n`;
  const added = found === null ? text.replace(/^(?=.)/gm, '// ') : text;
  const steps = { line: before.split('\n').length, isInClass: found !== null };
  return { text: before + added + own.slice(at), steps };
}

/** The names that begin a line at the indentation of the first member. */
function membersIn(body: string): string[] {
  const indent = /^[ \t]+(?=\S)/m.exec(body)?.[0] ?? '';
  const member = new RegExp(String.raw`^${indent}(?:\w+ )*(\w+) ?[(<:=?!;]`, 'gm');
  return [...body.matchAll(member)].flatMap(([, name]) => name ?? []);
}

const importsIn = (text: string) =>
  [...text.matchAll(/^import (type )?\{([^}]*)\}\s*from\s*(['"].*?['"])/gm)].map(
    ([, type = '', list = '', module]) => ({
      type,
      module,
      names: list.split(',').flatMap((name) => name.trim() || []),
    }),
  );

/** The skeleton's imports that its steps use, and that the student's file lacks. */
function missingImports(skeleton: string, own: string, steps: string): string {
  const local = (name: string) => name.split(/\s+/).at(-1) ?? name; // `type A`, `A as B`
  const known = new Set(importsIn(own).flatMap(({ names }) => names.map(local)));
  for (const [, name = ''] of own.matchAll(/^(?:export )?(?:type|interface|class|const|function) (\w+)/gm))
    known.add(name);
  const used = new Set(steps.match(/\w+/g));
  const lines = importsIn(skeleton).map(({ type, module, names }) => {
    const missing = names.filter((name) => used.has(local(name)) && !known.has(local(name)));
    return missing.length === 0 ? '' : `import ${type}{ ${missing.join(', ')} } from ${module};\n`;
  });
  return lines.join('');
}
