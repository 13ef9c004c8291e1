/** The course's own code: what students were given, and the programs in solutions/, which anyone can find. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError } from '../../../grading/course/errors.ts';
import { partOfStep } from '../../../grading/course/lesson-steps.ts';
import { givenPath, type Manifest } from '../../../grading/course/manifest.ts';
import { listLabs } from '../../../grading/loader/labs.ts';
import { loadStepEdits, loadVariants } from '../../../grading/loader/load-variants.ts';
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

/**
 * The solution as far as it is required, unless that is all of it. Nobody needs to copy the rest, and without the rest
 * a copy may have too small a share of the whole solution to be noticed.
 */
function requiredSolution(lab: Manifest, assigned: readonly string[] | undefined): Program[] {
  const last = lab.parts.findLast(({ id, bonus }) => !bonus && (assigned?.includes(id) ?? true));
  const steps = loadStepEdits(lab.id);
  const step = steps.findLast(({ id }) => partOfStep(id) === last?.id);
  if (step === undefined || step === steps.at(-1)) return [];
  const name = `the solution to lab ${shortLab(lab.id)} up to part ${partOfStep(step.id)}`;
  try {
    return [{ name, files: handInFilesOf(lab, { kind: 'after-step', id: step.id }) }];
  } catch (error) {
    // The steps may no longer fit a skeleton that the teacher has edited. `check` says so; it must not stop grading.
    if (error instanceof CourseError) return [];
    throw error;
  }
}

/** Solutions come first, then alternatives, then variants. `assigned`: the parts that count, if not all do. */
export function publicPrograms(lab: Manifest, assigned?: readonly string[]): Program[] {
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
  const shortened = family.flatMap((it) => requiredSolution(it.lab, it.lab.id === lab.id ? assigned : undefined));
  return [...solutions, ...shortened, ...alternatives, ...variants];
}

/** In characters. */
const sizeOf = ({ edits }: Variant): number => edits.reduce((sum, it) => sum + it.find.length + it.put.length, 0);
