/** Reads and builds the public program of a challenge. */
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { buildProgram } from '../../../grading/compiler/build-program.ts';
import { CourseError } from '../../../grading/course/errors.ts';
import type { ChallengeWorld } from '../../../grading/course/playground.ts';
import { buildInputOf, excerptOf, type FlawedProgram, flawedRange, type MarkedProgram } from './flawed-program.ts';
import type { Compiled } from './page-data.ts';

/** Types are not needed to run a program, so the files that they come from stay behind. */
const VALUE_IMPORTS = /^(?:import|export) (?!type )[^;]*? from ['"](\.[^'"]*)['"]/gm;

/** `folder`: the one that holds flawed/, from the course's root. Throws a CourseError. */
export function readFlawed(root: string, folder: string, { id, nodes, protocol }: ChallengeWorld): FlawedProgram {
  const main = `${folder}/flawed/${id}.ts`;
  const files: { [path: string]: string } = {};
  const paths = new Set([main]);
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    if (!/^(labs|lectures)\//.test(path))
      throw new CourseError(`${main} is published, so it must not import ${path}, which is not public.`);
    if (!existsSync(join(root, path))) throw new CourseError(`The challenge "${id}" needs the file ${path}.`);
    // A chapter's nodes may also run in its figures, which get the same base class under another name.
    const text = readFileSync(join(root, path), 'utf8').replace(/(?<= from ['"])#figure(?=['"])/g, '#contract');
    files[path] = text;
    for (const [, specifier = ''] of text.matchAll(VALUE_IMPORTS)) paths.add(posix.join(path, '..', specifier));
  }
  const classes = [...new Set(nodes.flatMap(({ role }) => protocol.roles[role]?.export ?? []))];
  const program = { main, classes, files };
  excerptOf(program);
  return program;
}

/** `replacement` takes the place of the flawed lines. */
export async function compileFlawed(program: FlawedProgram, replacement?: string): Promise<Compiled> {
  const result = await buildProgram(buildInputOf(program, replacement));
  const lines = flawedRange(program, replacement);
  return result.kind === 'built'
    ? { built: result.program, lines, problems: [] }
    : { built: result.rest, lines, problems: result.problems };
}

/** The same, for lines that must compile. Throws a CourseError. */
export async function buildFlawed(program: FlawedProgram, replacement?: string): Promise<MarkedProgram> {
  const { problems, ...marked } = await compileFlawed(program, replacement);
  if (problems.length === 0) return marked;
  throw new CourseError(problems.map(({ file, line, text }) => `${file}:${line}: ${text}`).join('\n'));
}
