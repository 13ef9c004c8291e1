/** Finds programs in the files of a student copy, and hands them in. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Extracted, programsIn, textsIn } from '#dev/extract-programs';
import { solutionPath } from '../../grading/course/manifest.ts';
import type { Asked, CachedResults } from '../../grading/judge/api.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import type { Files } from '../../student/hand-in/files.ts';

export const labs = labFolders();
export const source = (path: string) => readFileSync(join(courseRoot, path), 'utf8');

/** The classes and functions that the skeletons leave to the student. */
const slots = labs.flatMap((lab) => {
  const { files } = readProgram(lab, { kind: 'skeleton' });
  return loadManifest(lab).handIn.flatMap((file) =>
    [...(files.get(file) ?? '').matchAll(/^export (class|function) (\w+)/gm)].map(([, kind, name = '']) => ({
      lab,
      file,
      name,
      isClass: kind === 'class',
    })),
  );
});
type Slot = (typeof slots)[number];

export const functions = slots.flatMap(({ name, isClass }) => (isClass ? [] : name));
export const extract = (files: Files) => programsIn(textsIn(files), functions);

export const isNode = ({ code }: Extracted) => /import \{[^}]*\bNode\b[^}]*\} from "#contract"/.test(code);
export const isSkeleton = ({ path }: Extracted) => /^labs\/[^/]+\/([^/]+\.ts$|tests\/skeleton\/)/.test(path);

/** A skeleton is tried in the other labs that have a class of its name. */
const fits = (found: Extracted, { lab, name, isClass }: Slot) =>
  isSkeleton(found)
    ? found.name === name && !found.path.includes(lab) && !found.path.includes('/skeleton/')
    : isClass
      ? isNode(found)
      : found.name === name;

type Filled = readonly (readonly [Slot, Extracted])[];

/** Each program alone in each role, and all the roles of a lab filled at once with programs named after them. */
export function handInsOf(lab: string, programs: readonly Extracted[]): Filled[] {
  const pairs = slots
    .filter((slot) => slot.lab === lab)
    .flatMap((slot) => programs.filter((it) => fits(it, slot)).map((it) => [slot, it] as const));
  const named = pairs.filter(([slot, { name, path }]) => path.includes(lab) && name.includes(slot.name));
  return [...pairs.map((pair) => [pair]), ...(named.length > 1 ? [named] : [])];
}

/** What these hand-ins earn, for those that earn anything. The other files are the skeleton's, which earns nothing. */
export async function earnings(lab: string, handIns: readonly Filled[], asked: Asked): Promise<string[]> {
  const judge = openJudge({ warm: true });
  const skeleton = readProgram(lab, { kind: 'skeleton' });
  const cached: CachedResults = new Map();
  const found: string[] = [];
  try {
    for (const filled of handIns) {
      const files = new Map(skeleton.files);
      for (const [{ file, name }, { code }] of filled) files.set(file, code.replace(/ as found\b/, ` as ${name}`));
      const program = { ...skeleton, files };
      const outcome = await judge.grade({ lab, program, cached, show: 'none', ...asked });
      if (outcome.kind !== 'graded') throw new Error(JSON.stringify(outcome));
      const points = outcome.report.points + outcome.report.bonus;
      const what = filled.map(([slot, { path }]) => `${path} as ${slot.name}`).join(', ');
      if (points > 0) found.push(`${what}: ${points}`);
    }
  } finally {
    await judge.close();
  }
  return found;
}

const membersOf = ({ code, name }: Extracted) => {
  const body = new RegExp(`^const ${name} = class.*\\n([\\s\\S]*?)^\\};`, 'm').exec(code)?.[1] ?? '';
  return [...body.matchAll(/^ {2}(?:get )?(?!constructor)(\w+)/gm)].map(([, member]) => member);
};
const solutions = labs.flatMap((lab) =>
  loadManifest(lab).handIn.map(
    (name) => [`labs/${lab}/${name}`, source(solutionPath(loadManifest(lab), name))] as const,
  ),
);
const helpers = (await programsIn(new Map(solutions), functions)).filter((it) => !isNode(it));

/** The programs that have most of the members of a solution's helper class. */
export const lookAlikes = (programs: readonly Extracted[]) =>
  programs.flatMap((found) =>
    helpers
      .filter((it) => 2 * membersOf(it).filter((name) => membersOf(found).includes(name)).length > membersOf(it).length)
      .map(({ name }) => `${found.name} is like ${name}`),
  );
