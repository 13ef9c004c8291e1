/** The course's own code: what students were given, and the programs in solutions/, which anyone can find. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { givenPath, type Manifest } from '../../../grading/course/manifest.ts';
import { listLabs } from '../../../grading/loader/labs.ts';
import { loadVariants } from '../../../grading/loader/load-variants.ts';
import { ownPathsOf } from '../../../grading/loader/own-files.ts';
import { type ProgramSource, readProgram } from '../../../grading/loader/read-program.ts';
import { readText } from '../../../grading/loader/read-text.ts';
import { courseRoot, rootFor } from '../../../grading/loader/root.ts';
import type { Variant } from '../../../grading/loader/variants.ts';
import { shortLab } from '../../../views/reports/commands.ts';
import type { Program, Sources } from './fingerprints.ts';

/** The lab, those that it continues, and those that continue it, in the order of the course. */
function familyOf(lab: Manifest): Manifest[] {
  const labs = listLabs();
  const firstOf = ({ id, continues }: Manifest): string => {
    const earlier = labs.find((it) => it.id === continues?.lab && it.id < id);
    return earlier === undefined ? id : firstOf(earlier);
  };
  return labs.filter((it) => firstOf(it) === firstOf(lab));
}

export const earlierLabsOf = (lab: Manifest): Manifest[] => familyOf(lab).filter(({ id }) => id < lab.id);

export const handInFilesOf = ({ id, handIn }: Manifest, source: ProgramSource): (readonly [string, string])[] =>
  [...readProgram(id, source).files].filter(([name]) => handIn.includes(name));

/** Skeletons, given files, the code in lessons, and the solutions to the labs whose ids are in `released`. */
export function handedOut(lab: Manifest, released: readonly string[]): Sources {
  const soFar = [...earlierLabsOf(lab), lab];
  const solved = soFar.filter(({ id }) => released.includes(id));
  const readCourseFile = (path: string) => {
    const file = readText(join(rootFor(path, courseRoot), path));
    return file.kind === 'text' ? file.text : '';
  };
  const paths = soFar.flatMap((it) => {
    const { id, handIn, given = [] } = it;
    // The teacher may have copied a student's files into the lab, to try them.
    const isOwnPath = ownPathsOf(it);
    const names = readdirSync(join(courseRoot, 'labs', id)).filter(
      (name) => !handIn.includes(name) && !isOwnPath(name),
    );
    return [...given.map((name) => givenPath(id, name)), ...names.map((name) => `labs/${id}/${name}`)];
  });
  const lessons = ['labs/README.md', 'labs/typescript.md', ...paths.filter((path) => path.endsWith('.md'))];
  return [
    ...soFar.flatMap((it) => handInFilesOf(it, { kind: 'skeleton' })),
    ...solved.flatMap((it) => handInFilesOf(it, { kind: 'solution' })),
    ...paths.filter((path) => path.endsWith('.ts')).map((path) => [path, readCourseFile(path)] as const),
    ...lessons.flatMap((path) => codeBlocksIn(readCourseFile(path)).map((code) => ['lesson.ts', code] as const)),
  ];
}

/** Each block of code in a page, also as the body of a class and of a method, since it may be a fragment. */
export const codeBlocksIn = (markdown: string): string[] =>
  [...markdown.matchAll(/^\s*(`{3,}|~{3,})(?:[jt]s|(?:java|type)script)\b.*\n([\s\S]*?)^\s*\1/gm)].flatMap(
    ([, , code = '']) => [code, `class A {\n${code}}`, `export class A { a() {\n${code}} }`],
  );

/**
 * A variant that changes less than this share of a file is left out: there are hundreds, and a copy of one is found as
 * a copy of the program that it changes.
 */
const EDIT_MIN = 0.05;

/** Solutions come first, then alternatives, then variants. */
export function publicPrograms(lab: Manifest): Program[] {
  const family = familyOf(lab).map((it) => ({ lab: it, number: shortLab(it.id), ...loadVariants(it.id) }));
  const solutions = family.map(({ lab, number }) => ({
    name: `the solution to lab ${number}`,
    files: handInFilesOf(lab, { kind: 'solution' }),
  }));
  const alternatives = family.flatMap(({ lab, number, alternatives }) =>
    alternatives.map(({ id }) => ({
      name: `the alternative ${id} of lab ${number}`,
      files: handInFilesOf(lab, { kind: 'alternative', id }),
    })),
  );
  const variants = family.flatMap(({ lab, number, variants }, place) => {
    const size = solutions[place]?.files.reduce((sum, [, text]) => sum + text.length, 0) ?? 0;
    return variants
      .filter((it) => sizeOf(it) >= EDIT_MIN * size)
      .map(({ id }) => ({
        name: `the variant ${id} of lab ${number}`,
        files: handInFilesOf(lab, { kind: 'variant', id }),
      }));
  });
  return [...solutions, ...alternatives, ...variants];
}

/** In characters. */
const sizeOf = ({ edits }: Variant): number => edits.reduce((sum, it) => sum + it.find.length + it.put.length, 0);
