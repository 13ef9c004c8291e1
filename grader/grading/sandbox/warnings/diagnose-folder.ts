/**
 * Finds type errors and warnings with one run of the compiler. `diagnoseAll` runs this in a process of its own, because
 * TypeScript's API blocks and cannot be cancelled.
 *
 * A warning is about code that means something different in Python or Java. To add one, write a `Check` in one of the
 * files below, and give it a wrong and a right example in `warnings.test.ts`.
 */
import { join, relative } from 'node:path';
import type { Node, SourceFile } from 'typescript/unstable/ast';
import { API, type Project } from 'typescript/unstable/sync';
import type { Diagnostics, TypeProblem, Warning } from '../build/type-checker.ts';
import { collectionChecks } from './collections.ts';
import { numberChecks } from './numbers.ts';
import { objectChecks } from './objects.ts';
import { statementChecks } from './statements.ts';
import { descendantsOf, positionOf } from './syntax.ts';
import { type Check, Types } from './types.ts';

const checks = [...collectionChecks, ...objectChecks, ...numberChecks, ...statementChecks];

/** A comment that turns off the warning for its line. */
const INTENDED = /\/\/ *lockstep-ignore\b/;

/** TypeScript 7.0's API reports an internal error for a few types. That must cost only this warning. */
function messageOf(check: Check, node: Node, types: Types): string | undefined {
  try {
    return check(node, types);
  } catch (error) {
    if (error instanceof Error && error.message.startsWith('panic:')) return undefined;
    throw error;
  }
}

/** At most one for each line. */
function warningsIn(source: SourceFile, file: string, types: Types): Warning[] {
  const lines = source.text.split('\n');
  const byLine = new Map<number, Warning>();
  for (const node of descendantsOf(source).slice(1)) {
    for (const check of checks) {
      const message = messageOf(check, node, types);
      if (message === undefined) continue;
      const { line, column } = positionOf(source, node.getStart());
      if (!byLine.has(line) && !INTENDED.test(lines[line - 1] ?? '')) byLine.set(line, { file, line, column, message });
    }
  }
  return [...byLine.values()];
}

const typeErrorsIn = (source: SourceFile, file: string, { program }: Project): TypeProblem[] =>
  [...program.getSyntacticDiagnostics(source.fileName), ...program.getSemanticDiagnostics(source.fileName)].map(
    ({ pos, text }) => ({ file, ...positionOf(source, pos), text }),
  );

/** `binary`: the compiler. `folder` has a tsconfig.json; if that is not valid, this throws. */
export function diagnoseFolder(binary: string, folder: string, warns: boolean): Diagnostics {
  const api = new API({ tsserverPath: binary, cwd: folder });
  try {
    const [project] = api.updateSnapshot({ openProjects: [join(folder, 'tsconfig.json')] }).getProjects();
    if (project === undefined) throw new Error(`TypeScript found no project in ${folder}.`);
    const [mistake] = project.program.getConfigFileParsingDiagnostics();
    if (mistake !== undefined) throw new Error(`tsconfig.json: ${mistake.text}`);
    const sources = project.rootFiles.toSorted().flatMap((path) => project.program.getSourceFile(path) ?? []);
    const nameOf = ({ fileName }: SourceFile) => relative(folder, fileName).replaceAll('\\', '/');
    const types = new Types(project.checker, sources);
    return {
      typeErrors: sources.flatMap((source) => typeErrorsIn(source, nameOf(source), project)),
      warnings: warns ? sources.flatMap((source) => warningsIn(source, nameOf(source), types)) : [],
    };
  } finally {
    api.close();
  }
}
