/** Builds hand-in files into one function: read, check, instrument, bundle. Nothing here runs the student's code. */
import { missingFile } from '../loader/program.ts';
import { bundleProgram, bundlingProblems, writtenNames } from './bundle-program.ts';
import { checkConstants } from './constants.ts';
import { evade } from './evade.ts';
import { checkImports, exportsOf, importedFiles } from './imports.ts';
import { instrument, type Positions } from './instrument.ts';
import { literalsOf } from './literals.ts';
import { fieldPlaces, memberNames, usedNamesIn } from './members.ts';
import { checkPrintOnly } from './print-only.ts';
import { printsIn } from './prints.ts';
import { canBeProbed, probesIn, withoutProbes } from './probes.ts';
import type { BuildResult, Problem } from './program.ts';
import { checkRestrictions } from './restrictions.ts';
import { resolveNames } from './scope.ts';
import { Sites } from './sites.ts';
import { GAVE_UP, gaveUpOn, type ReadResult, readSource, type SourceFile } from './source-file.ts';
import { composeMaps, inlineMap, programMap } from './source-maps.ts';
import { isStateless } from './stateless.ts';
import { isDeeplyNested } from './syntax.ts';
import { wrap } from './wrap.ts';

export interface BuildInput {
  /** Path in the lab's folder → text. */
  readonly files: ReadonlyMap<string, string>;
  /** Problems found while reading the files. The files that they name are not in `files`. */
  readonly problems?: readonly Problem[] | undefined;
  /** The entries of `files` that are not handed in. No hand-in file can import them. */
  readonly given?: readonly string[] | undefined;
  /** The exports that the suite needs. A missing one is not an error here; it is `undefined` when the program runs. */
  readonly entries: readonly { readonly file: string; readonly export: string }[];
  /** Avoids checking unchanged files again. */
  readonly cache?: BuildCache | undefined;
  /** URL of the folder the files come from (`file:///…/labs/01-lamport-clock/`): adds a source map for a debugger. */
  readonly sourceRoot?: string | undefined;
  /** Adds `BuiltProgram.probed`, with probes in the files that are handed in, if every file `canBeProbed`. */
  readonly measuresCoverage?: boolean;
}

interface CheckedFile {
  readonly text: string;
  readonly read: ReadResult;
  readonly problems: readonly Problem[];
}

/** File name → the result of the last check. A new `Map` is an empty cache. */
export type BuildCache = Map<string, CheckedFile>;

async function check(name: string, text: string, cache: BuildCache): Promise<CheckedFile> {
  const known = cache.get(name);
  if (known?.text === text) return known;
  const read = await readSource(name, text);
  const problems = read.kind === 'read' ? checkRestrictions(read.source, resolveNames(read.source.ast)) : read.problems;
  const checked = { text, read, problems };
  if (problems[0]?.text !== GAVE_UP) cache.set(name, checked); // the next try may succeed
  return checked;
}

export async function buildProgram(input: BuildInput): Promise<BuildResult> {
  const cache: BuildCache = input.cache ?? new Map();
  const unread = input.problems ?? [];
  const known = new Set([...input.files.keys(), ...unread.map(({ file }) => file)]);
  const names = new Set([...known, ...input.entries.map((entry) => entry.file)]);
  const given = new Set(input.given);
  const handedIn = new Set([...names].filter((name) => !given.has(name)));
  const checked = await Promise.all(
    [...input.files].map(async ([name, text]) => [name, await check(name, text, cache)] as const),
  );
  const sources = new Map<string, SourceFile>();
  for (const [name, { read }] of checked) if (read.kind === 'read') sources.set(name, read.source);
  const problems = [
    ...unread,
    ...[...names].filter((name) => !known.has(name)).map((name) => missingFile(name)),
    ...checked.flatMap(([, file]) => file.problems),
    ...checkConstants(sources),
    ...[...sources.values()].flatMap((source) =>
      checkImports(source, sources, given.has(source.name) ? names : handedIn),
    ),
    ...checkPrintOnly([...sources.values()]),
  ];
  return linkUsable(input, sources, problems);
}

/** Links the files that `problems` leave usable. The bundler may find more, such as an ambiguous import. */
async function linkUsable(
  input: BuildInput,
  sources: ReadonlyMap<string, SourceFile>,
  problems: readonly Problem[],
): Promise<BuildResult> {
  const unusable = unusableFiles(problems, sources);
  const usable = new Map([...sources].filter(([name]) => !unusable.has(name)));
  try {
    const program = await link(input, usable);
    return problems.length === 0 ? { kind: 'built', program } : { kind: 'rejected', problems, unusable, rest: program };
  } catch (error) {
    const more = [...bundlingProblems(error, usable), ...nestingProblems(error, usable)];
    if (more.length === 0) throw error;
    return linkUsable(input, sources, [...problems, ...more]);
  }
}

/** Instrumenting makes code deeper, so a file that could be read may still overflow the stack. */
function nestingProblems(error: unknown, sources: ReadonlyMap<string, SourceFile>): Problem[] {
  if (!/stack space|call stack|too much recursion/.test(String(error))) return [];
  return [...sources.values()].filter(({ ast }) => isDeeplyNested(ast)).map(({ name }) => gaveUpOn(name));
}

/** A problem in a file also makes every file that imports a value from it unusable. */
function unusableFiles(
  problems: readonly Problem[],
  sources: ReadonlyMap<string, SourceFile>,
): ReadonlyMap<string, Problem> {
  const unusable = new Map<string, Problem>();
  for (const problem of problems) if (!unusable.has(problem.file)) unusable.set(problem.file, problem);
  const files = new Set([...sources.keys(), ...unusable.keys()]);
  // The loop also visits the files that it adds.
  for (const [file, problem] of unusable)
    for (const source of sources.values())
      if (!unusable.has(source.name) && importedFiles(source, files).includes(file)) unusable.set(source.name, problem);
  return unusable;
}

async function link(input: BuildInput, sources: ReadonlyMap<string, SourceFile>) {
  const files = [...sources.keys()];
  const positions: (readonly [file: number, line: number])[] = [];
  const modules = new Map<string, string>();
  const isOwn = (name: string) => !input.given?.includes(name);
  const imports = Object.fromEntries(
    [...sources].map(([name, source]) => [name, importedFiles(source, new Set(files))]),
  );
  // A given file that runs the student's own class, or only exports it, as a stand-in does.
  const isHost = (name: string) => !isOwn(name) && imports[name]?.some(isOwn);
  const handedIn = [...sources.values()].filter(({ name }) => isOwn(name));
  const prints = printsIn(handedIn);
  const ownMembers = new Set([...sources.values()].flatMap(memberNames));
  const isProbed = input.measuresCoverage && [...sources.values()].every(canBeProbed);
  const found = isProbed ? handedIn.map((source) => probesIn(source, prints.regions)) : [];
  const ordinary = found.flatMap((it) => [...it.probes]);
  const printing = found.flatMap((it) => [...it.prints]);
  const probes = new Map([...ordinary, ...printing].map(([node], number) => [node, number]));
  const sites = new Sites(isProbed ? handedIn : [], prints.regions);
  files.forEach((name, file) => {
    const source = sources.get(name)!; // `files` are its keys
    const instrumented = instrument(source, isHost(name) ? noPositions : positionsIn(file, positions), {
      ownMembers,
      prints,
      probes,
      sites,
      isForDebugger: input.sourceRoot !== undefined && isOwn(name),
    });
    const map = input.sourceRoot === undefined ? undefined : composeMaps(instrumented, source);
    modules.set(name, instrumented.toString() + (map === undefined ? '' : `\n${inlineMap(map)}`));
  });
  const wanted = new Map<string, string[]>();
  for (const { file, export: name } of input.entries) {
    if (!sources.has(file)) continue;
    const exported = exportsOf(file, sources);
    wanted.set(file, [...(wanted.get(file) ?? []), ...(exported.has(name) ? [name] : [])]);
  }
  const linked = await bundleProgram(modules, wanted, input.sourceRoot !== undefined);
  const { code, startLines } = wrap(
    new Map([...linked].map(([file, each]) => [file, evade(each.code)])),
    fieldPlaces(handedIn),
    writtenNames([...linked.values()], handedIn),
    new Set([...sources.values()].flatMap(({ ast }) => [...resolveNames(ast).free].map(({ name }) => name))),
  );
  const stateless = [...sources.values()].every((source) => isStateless(source.ast));
  const own = files.filter((name) => isOwn(name) || isHost(name));
  const program = {
    code: isProbed ? withoutProbes(code) : code,
    positions,
    files,
    own,
    prints: prints.offsets,
    imports,
    literals: literalsOf({ own, imports }, handedIn, prints),
    stateless,
    ...(isProbed && {
      probed: {
        code,
        probes: ordinary.map(([, it]) => it),
        prints: printing.map(([, it]) => it),
        sites: sites.list,
        usedNames: usedNamesIn([...sources.values()]),
      },
    }),
  };
  if (input.sourceRoot === undefined) return program;
  const maps = [...linked].map(([file, { map }]) => ({ map: map ?? '', line: startLines.get(file) ?? 0 }));
  const map = inlineMap(programMap(maps, input.sourceRoot, sources));
  return {
    ...program,
    code: `${code}\n//# sourceURL=${new URL('program.js', input.sourceRoot).href}\n${map}`,
  };
}

/** An error in a host is the student's, so a report must not send them to one of the host's lines. */
const noPositions: Positions = { numberOf: () => -1 };

function positionsIn(file: number, positions: (readonly [file: number, line: number])[]): Positions {
  const known = new Map<number, number>();
  return {
    numberOf(line) {
      const found = known.get(line);
      if (found !== undefined) return found;
      const number = positions.length;
      positions.push([file, line]);
      known.set(line, number);
      return number;
    },
  };
}
