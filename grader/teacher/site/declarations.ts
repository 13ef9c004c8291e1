/** What the names under a lesson's **Uses** stand for. The lab's page shows this beside the step. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readCached, writeCached } from '../../grading/judge/cache.ts';
import { hashFiles, modulesOf } from '../../grading/loader/hash.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { testModulesOf } from '../../grading/loader/own-files.ts';
import { courseRoot, kitRoot } from '../../grading/loader/root.ts';
import { shippedSkeleton } from '../../grading/loader/skeletons.ts';
import { type Declaration, findDeclarations, type LabDeclarations } from './find-declarations.ts';

export type { Declaration } from './find-declarations.ts';

interface Place {
  /** The step's hand-in file. If a name means different things in different files, this one decides. */
  readonly file?: string | undefined;
  readonly root?: string;
}

/**
 * One declaration for each name, in order. A name is the `type` of a message, request or output; a type that the lab's
 * messages.ts exports; or a path such as `this.storage.get` in a class of the skeleton. For any other name, `signature`
 * and `description` are empty. `lab`: its id. Throws a CourseError if the lab cannot be read.
 */
export function declarationsOf(lab: string, names: readonly string[], place: Place = {}): Declaration[] {
  if (names.length === 0) return [];
  const byFile = allDeclarations(lab, place.root ?? courseRoot);
  const inFile = byFile[place.file ?? ''] ?? [];
  const inLab = Object.values(byFile).flat();
  return names.map((name) => {
    const hasName = (it: Declaration) => it.name === name;
    return merged(name, (inFile.some(hasName) ? inFile : inLab).filter(hasName));
  });
}

/** A name can have several meanings, such as a request and a message with the same `type`. */
function merged(name: string, meanings: readonly Declaration[]): Declaration {
  const distinct = (texts: readonly string[]) => [...new Set(texts)].filter((text) => text !== '');
  const describe = (some: readonly Declaration[]) => distinct(some.map((it) => it.description)).join(' ');
  const signatures = distinct(meanings.map((it) => it.signature));
  if (signatures.length <= 1) return { name, signature: signatures[0] ?? '', description: describe(meanings) };
  const commented = signatures.map((signature) => {
    const description = describe(meanings.filter((it) => it.signature === signature));
    return description === '' ? signature : `// ${description}\n${signature}`;
  });
  return { name, signature: commented.join('\n\n'), description: '' };
}

/** Besides the lab's own files, the declarations depend on these. */
const kitFiles = [
  new URL('./find-declarations.ts', import.meta.url),
  join(kitRoot, 'grader/contract/index.ts'),
  join(kitRoot, 'grader/grading/course/schemas.ts'),
  join(kitRoot, 'package.json'),
];

/** The type checker takes seconds to start, so it runs only if a file has changed. */
function allDeclarations(lab: string, root: string): LabDeclarations {
  const manifest = loadManifest(lab, root);
  const folder = `labs/${lab}`;
  const given = ['messages.ts', ...testModulesOf(manifest)].filter((name) => !name.startsWith('tests/'));
  const entries = given.map((name) => `${folder}/${name}`);
  const files = modulesOf(entries, manifest, root);
  for (const name of manifest.handIn) files.set(`${folder}/${name}`, shippedSkeleton(lab, name, root));

  const key = hashFiles(new Map(files).set('kit', kitFiles.map((file) => readFileSync(file, 'utf8')).join('')));
  const cache = join(kitRoot, 'node_modules/.cache/lockstep');
  const name = `declarations-${key.slice(0, 24)}`;
  const cached = readCached<LabDeclarations>(cache, name);
  if (cached !== undefined) return cached;
  const found = findDeclarations(files, folder, manifest.handIn);
  writeCached(cache, name, found);
  return found;
}
