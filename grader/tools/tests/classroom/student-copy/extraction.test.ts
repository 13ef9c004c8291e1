/**
 * Hands in every program that can be found in the student copy. The long form tries each in every role of every lab,
 * and also searches the notes and the challenges. The short form grades only those that are new, and those of two labs.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { transformSync } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { started } from '#dev/commands';
import { type Extracted, programsIn, textsIn } from '#dev/extract-programs';
import { isLong } from '#dev/form';
import type { CachedResults } from '#grading';
import { courseRoot, labFolders, loadManifest, makeTempFolder, openJudge, readProgram } from '#grading';
import type { Files } from '../../../classroom/files.ts';
import { courseFiles } from '../../../classroom/student-copy/contents.ts';
import { graphFiles } from '../../../playground/index.ts';

const labs = labFolders();
const source = (path: string) => readFileSync(join(courseRoot, path), 'utf8');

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

async function siteFiles(): Promise<Files> {
  const out = makeTempFolder();
  const code = await started(courseRoot, ['lectures', 'build', '--out', out]).ended;
  if (code !== 0) throw new Error('The notes cannot be built.');
  const pages = readdirSync(out, { recursive: true, encoding: 'utf8' }).filter((it) => /\.(html|js|json)$/.test(it));
  return new Map(pages.map((it) => [`lectures/${it.replaceAll('\\', '/')}`, readFileSync(join(out, it))]));
}

const functions = slots.flatMap(({ name, isClass }) => (isClass ? [] : name));
const extract = (files: Files) => programsIn(textsIn(files), functions);
const extracted = await extract(
  new Map([
    ...(await courseFiles({ labs, solutions: [] }, courseRoot)),
    ...(isLong ? [...(await graphFiles(labs)), ...(await siteFiles())] : []),
  ]),
);

const isNode = ({ code }: Extracted) => /import \{[^}]*\bNode\b[^}]*\} from "#contract"/.test(code);
const isSkeleton = ({ path }: Extracted) => /^labs\/[^/]+\/([^/]+\.ts$|tests\/skeleton\/)/.test(path);

/** A skeleton is tried in the other labs that have a class of its name. */
const fits = (found: Extracted, { lab, name, isClass }: Slot) =>
  isSkeleton(found)
    ? found.name === name && !found.path.includes(lab) && !found.path.includes('/skeleton/')
    : isClass
      ? isNode(found)
      : found.name === name;

type Filled = readonly (readonly [Slot, Extracted])[];

/** Each program alone in each role, and all the roles of a lab filled at once with programs named after them. */
function handInsOf(lab: string, programs: readonly Extracted[]): Filled[] {
  const pairs = slots
    .filter((slot) => slot.lab === lab)
    .flatMap((slot) => programs.filter((it) => fits(it, slot)).map((it) => [slot, it] as const));
  const named = pairs.filter(([slot, { name, path }]) => path.includes(lab) && name.includes(slot.name));
  return [...pairs.map((pair) => [pair]), ...(named.length > 1 ? [named] : [])];
}

/** What these hand-ins earn, for those that earn anything. The other files are the skeleton's, which earns nothing. */
async function earnings(lab: string, handIns: readonly Filled[], part?: string): Promise<string[]> {
  const judge = openJudge({ warm: true });
  const skeleton = readProgram(lab, { kind: 'skeleton' });
  const cached: CachedResults = new Map();
  const found: string[] = [];
  try {
    for (const filled of handIns) {
      const files = new Map(skeleton.files);
      for (const [{ file, name }, { code }] of filled) files.set(file, code.replace(/ as found\b/, ` as ${name}`));
      const program = { ...skeleton, files };
      const outcome = await judge.grade({ lab, program, part, cached, quick: !isLong, show: 'none' });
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

/** The programs that the long form has graded. */
const known = [
  /^labs\/\d\d-[^/]+\/tests\/(scripted|plain-server|played|played-coordinator|played-participant)\.ts$/,
  /^labs\/shared\/raft\/tests\/rules\/configurations\.ts$/,
];

describe('no program in the copy earns points', () => {
  test.each(labs)('in lab %s', { timeout: 900_000 }, async (lab) => {
    const isNew = (it: Extracted) => !isSkeleton(it) && !known.some((pattern) => pattern.test(it.path));
    const isSampled = (it: Extracted) => /^0[04]-/.test(lab) && it.path.includes(lab);
    const handIns = handInsOf(lab, isLong ? extracted : extracted.filter((it) => isNew(it) || isSampled(it)));
    expect(await earnings(lab, handIns)).toEqual([]);
  });

  test('a packed solution would be found', async () => {
    const lab = '04-single-decree-paxos';
    const path = 'labs/04-single-decree-paxos/tests/more/a.js';
    const { code } = transformSync(source(`solutions/${lab}/acceptor.ts`), { loader: 'ts', minify: true });
    const programs = await extract(new Map([[`${path}.gz`, gzipSync(code)]]));
    expect(await earnings(lab, handInsOf(lab, programs), 'A')).toEqual([`${path} as Acceptor: 20`]);
  });
});

describe("no class in the copy has the members of one of a solution's helpers", async () => {
  const membersOf = ({ code, name }: Extracted) => {
    const body = new RegExp(`^const ${name} = class.*\\n([\\s\\S]*?)^\\};`, 'm').exec(code)?.[1] ?? '';
    return [...body.matchAll(/^ {2}(?:get )?(?!constructor)(\w+)/gm)].map(([, member]) => member);
  };
  const solutions = labs.flatMap((lab) =>
    loadManifest(lab).handIn.map((name) => [`labs/${lab}/${name}`, source(`solutions/${lab}/${name}`)] as const),
  );
  const helpers = (await programsIn(new Map(solutions), functions)).filter((it) => !isNode(it));
  const lookAlikes = (programs: readonly Extracted[]) =>
    programs.flatMap((found) =>
      helpers
        .filter(
          (it) => 2 * membersOf(it).filter((name) => membersOf(found).includes(name)).length > membersOf(it).length,
        )
        .map(({ name }) => `${found.name} is like ${name}`),
    );

  test('as it is', () => expect(lookAlikes(extracted)).toEqual([]));

  test("a renamed copy of lab 06's store would be found", async () => {
    const renamed = source('solutions/06-raft-replication/store.ts').replace('class Store', 'class StateMachine');
    const programs = await extract(new Map([['labs/06-raft-replication/tests/rules/model.ts', renamed]]));
    expect(lookAlikes(programs)).toContain('StateMachine is like Store');
  });
});
