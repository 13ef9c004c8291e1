/** Decides which of the kit's folders a course needs, and what their files contain. It writes nothing. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { didYouMean } from '../../engine/base/nearest.ts';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { chapterNumber, chaptersOfLab, isChapterFolder } from '../../grading/loader/chapters.ts';
import { listFolder } from '../../grading/loader/clutter.ts';
import { dependenciesOf } from '../../grading/loader/imports.ts';
import { labAmong, labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { isDraft } from '../../grading/loader/save.ts';
import { contentAt } from '../../student/hand-in/files.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { chapterAmong } from './course-file.ts';
import type { Entries, Points } from './entries.ts';
import { isOwnFolder } from './ownership.ts';

export interface PlannedFolder {
  /** Path within the folder → content. */
  readonly files: ReadonlyMap<string, Buffer>;
  /** Set if the folder is labs/NN. */
  readonly lab?: Manifest;
  readonly hasOtherPoints?: boolean;
}

/** The names in a folder, which may be missing. */
export const namesIn = (folder: string, options?: { recursive: boolean }): string[] =>
  statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? listFolder(folder, options) : [];

export const filesIn = (folder: string): string[] =>
  namesIn(folder, { recursive: true }).filter(
    (path) => !isDraft(path) && statSync(join(folder, path), { throwIfNoEntry: false })?.isFile(),
  );

/** Paths such as labs/00-warm-up, for everything at that depth. */
export const foldersOf = (root: string): string[] =>
  ['labs', 'solutions', 'lectures'].flatMap((top) => namesIn(join(root, top)).map((name) => `${top}/${name}`));

/** Maps a folder such as labs/00-warm-up to its contents. Mistakes are reported through `at`. */
export function planFolders({ given, at }: Entries, root: string, kit: string): Map<string, PlannedFolder> {
  const isOwn = (folder: string) => isOwnFolder(folder, root);
  /** The course's own labs or chapters, and those of the kit whose numbers are still free. */
  const available = (top: string, isWanted: (name: string) => boolean) => {
    const foldersIn = (base: string) => namesIn(join(base, top)).filter(isWanted);
    const own = foldersIn(root).filter((name) => isOwn(`${top}/${name}`));
    const taken = own.map(chapterNumber);
    return [...own, ...foldersIn(kit).filter((name) => !taken.includes(chapterNumber(name)))].sort();
  };
  const labs = available('labs', (name) => /^\d\d-/.test(name));
  const chapters = available('lectures', isChapterFolder);
  const listed = given.labs.map(({ lab }, index) => {
    try {
      return labAmong(lab, labs);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      at('labs', index)(error.message);
      return undefined;
    }
  });

  const planned = new Map<string, PlannedFolder>();
  /** labs/NN or lectures/NN → a folder that uses it. */
  const used = new Map<string, { by: string; refuse: (text: string) => void }>();
  const add = (folder: string, refuse: (text: string) => void) => {
    if (isOwn(folder) || !existsSync(join(kit, folder))) return undefined;
    const files = readKitFolder(join(kit, folder));
    for (const other of foldersUsedBy(folder, kit, labFolders(kit))) used.set(other, { by: folder, refuse });
    planned.set(folder, { files });
    return files;
  };

  add('labs/shared', at('labs'));
  for (const [index, id] of listed.entries()) {
    if (id === undefined || !labFolders(kit).includes(id)) continue;
    if (listed.indexOf(id) < index) continue; // a split lab has its points in its first entry
    const refuse = at('labs', index);
    const lab = loadManifest(id, kit);
    for (const chapter of chaptersOfLab(lab)) if (chapters.includes(chapter)) add(`lectures/${chapter}`, refuse);
    const files = add(`labs/${id}`, refuse);
    if (files === undefined) continue;
    add(`solutions/${id}`, refuse);
    const points = given.labs[index]?.points;
    if (points !== undefined) {
      const changed = withPoints(lab, points, (...path) => at('labs', index, 'points', ...path));
      files.set('lab.json', Buffer.from(`${JSON.stringify(changed, null, 2)}\n`));
    }
    planned.set(`labs/${id}`, { files, lab, hasOtherPoints: points !== undefined });
  }
  const named = [
    ...(given.contents ?? []).map((chapter, index) => ({ chapter, refuse: at('contents', index) })),
    ...(given.chapters ?? []).map(({ chapter }, index) => ({ chapter, refuse: at('chapters', index) })),
  ];
  for (const { chapter, refuse } of named) {
    const name = chapterAmong(chapter, chapters, refuse);
    if (name !== undefined) add(`lectures/${name}`, refuse);
  }
  const usable = [...labs.map((id) => `labs/${id}`), ...chapters.map((name) => `lectures/${name}`)];
  for (const folder of foldersOf(root).filter(isOwn))
    for (const other of foldersUsedBy(folder, root, labs))
      if (usable.includes(other)) used.set(other, { by: folder, refuse: at('labs') });
  // A chapter's figures may need a lab or a chapter that is not listed. Such a lab is installed, but not handed out.
  // The loop also visits the entries that `add` makes on the way.
  for (const [folder, { by, refuse }] of used) {
    if (planned.has(folder)) continue;
    const id = basename(folder);
    const kind = folder.startsWith('labs/') ? 'lab' : 'chapter';
    if (!usable.includes(folder)) {
      refuse(
        `${by} uses Lockstep's ${kind} ${id}, but one of your ${kind}s has its number. Give yours another number.`,
      );
      continue;
    }
    const files = add(folder, refuse);
    if (files === undefined || kind === 'chapter') continue;
    add(`solutions/${id}`, refuse);
    planned.set(folder, { files, lab: loadManifest(id, kit) });
  }
  return planned;
}

/** Leaves out the Vitest files, which run only in Lockstep's own repository. */
function readKitFolder(folder: string): Map<string, Buffer> {
  const paths = filesIn(folder).filter((path) => !path.endsWith('.test.ts'));
  return new Map(paths.map((path) => [path, readFileSync(join(folder, path))]));
}

/** How a figure names its lab: `lab: 'NN'`. A figure cannot be loaded before its imports are installed. */
const LAB_OF_FIGURE = /(?<=\blab: ['"])\d\d/g;

/** The labs and chapters whose code the folder imports, and those of `labs` that its figures run. */
function foldersUsedBy(folder: string, root: string, labs: readonly string[]): Set<string> {
  const used = new Set<string>();
  const read = (path: string) => {
    if (path.startsWith(`${folder}/`)) return contentAt(root, path)?.toString();
    const lab = /^(?:labs|solutions)\/(\d\d-[^/]+)\//.exec(path)?.[1];
    if (lab !== undefined) used.add(`labs/${lab}`);
    const chapter = /^lectures\/([^/]+)\//.exec(path)?.[1];
    if (chapter !== undefined && isChapterFolder(chapter)) used.add(`lectures/${chapter}`);
    return undefined;
  };
  const code = filesIn(join(root, folder))
    .filter((path) => /(?<!\.test)\.ts$/.test(path))
    .map((path) => `${folder}/${path}`);
  const { files } = dependenciesOf(code, read, { withTypes: true });
  if (folder.startsWith('lectures/')) {
    const numbers = [...files.values()].flatMap((text) => text.match(LAB_OF_FIGURE) ?? []);
    for (const lab of labs) if (numbers.includes(shortLab(lab))) used.add(`labs/${lab}`);
  }
  return used;
}

function withPoints(lab: Manifest, points: Points, at: Entries['at']): Manifest {
  const changed = structuredClone(lab);
  const name = `Lab ${shortLab(lab.id)}`;
  let hasUnknownName = false;
  for (const [letter, rules] of Object.entries(points)) {
    const part = changed.parts.find(({ id }) => id === letter.toUpperCase());
    if (part === undefined) {
      at(letter)(`${name} has no part "${letter}". Its parts are ${lab.parts.map(({ id }) => id).join(', ')}.`);
      hasUnknownName = true;
      continue;
    }
    const known = Object.keys(part.points);
    for (const [rule, amount] of Object.entries(rules)) {
      if (known.includes(rule)) {
        part.points[rule] = Number(amount);
        continue;
      }
      const refuse = at(letter, rule);
      refuse(`Part ${part.id} has no rule "${rule}".${didYouMean(rule, known)} Its rules are ${known.join(', ')}.`);
      hasUnknownName = true;
    }
  }
  const counted = changed.parts.filter(({ bonus }) => !bonus).flatMap((part) => Object.values(part.points));
  const total = counted.reduce((sum, amount) => sum + amount, 0);
  if (total !== 100 && !hasUnknownName)
    at()(
      `${name} now has ${total} points without its bonus parts, but must have 100. ` +
        'When you take points from one rule, give them to another.',
    );
  return changed;
}
