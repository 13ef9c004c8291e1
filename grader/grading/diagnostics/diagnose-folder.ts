/**
 * Finds type errors and warnings with one run of the compiler. This runs in a process of its own
 * (`checker-process.ts`), because TypeScript's API blocks and cannot be cancelled.
 */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { SourceFile } from 'typescript/ast';
import { API, type Project } from 'typescript/sync';
import { warningsIn } from './find-warnings.ts';
import { missingTypeBehind } from './missing-types.ts';
import { positionOf } from './syntax.ts';
import type { Diagnostics, TypeProblem } from './type-checker.ts';
import { type Dialect, Types } from './types.ts';

const typescript7: Dialect = {
  partsOf: (type) => (type.isUnionType() || type.isIntersectionType() ? type.getTypes() : []),
  declarationOf: (symbol) => symbol.valueDeclaration?.resolve(),
  isDeclaredIn: (symbol, source) => symbol.declarations[0]?.path === source.path,
  typeArgumentsOf: (type, checker) => (type.isTypeReference() ? checker.getTypeArguments(type) : []),
};

/** Without `types`, no error is traced to a missing type. */
const typeErrorsIn = (source: SourceFile, file: string, { program }: Project, types?: Types): TypeProblem[] =>
  [...program.getSyntacticDiagnostics(source.fileName), ...program.getSemanticDiagnostics(source.fileName)].map(
    ({ pos, end, text }) => {
      const missingType = types && missingTypeBehind({ text, start: pos, end }, source, types);
      return { file, ...positionOf(source, pos), text, ...(missingType && { missingType }) };
    },
  );

/** `binary`: the compiler. `folder` has a folder for each program, and a tsconfig.json. Throws if that is invalid. */
export function diagnoseFolder(binary: string, folder: string, warns: boolean): Diagnostics {
  // TypeScript would find this out from its own `import.meta.url`, which a bundle lacks.
  const useCaseSensitiveFileNames = !existsSync(join(folder, 'TSCONFIG.JSON'));
  const api = new API({ tsserverPath: binary, cwd: folder, useCaseSensitiveFileNames });
  try {
    const [project] = api.createSnapshot({ openProjects: [join(folder, 'tsconfig.json')] }).getProjects();
    if (project === undefined) throw new Error(`TypeScript found no project in ${folder}.`);
    const [mistake] = project.program.getConfigFileParsingDiagnostics();
    if (mistake !== undefined) throw new Error(`tsconfig.json: ${mistake.text}`);
    const sources = project.parsedCommandLine.fileNames
      .toSorted()
      .flatMap((path) => project.program.getSourceFile(path) ?? []);
    const relativePathOf = ({ fileName }: SourceFile) => relative(folder, fileName).replaceAll('\\', '/');
    const programOf = (source: SourceFile) => relativePathOf(source).split('/')[0];
    const found = [...new Set(sources.map(programOf))].flatMap((program) => {
      const own = sources.filter((source) => programOf(source) === program);
      const types = warns ? new Types(project.checker, own, typescript7) : undefined;
      return own.map((source) => ({
        typeErrors: typeErrorsIn(source, relativePathOf(source), project, types),
        warnings: types === undefined ? [] : warningsIn(source, relativePathOf(source), types),
      }));
    });
    return { typeErrors: found.flatMap((it) => it.typeErrors), warnings: found.flatMap((it) => it.warnings) };
  } finally {
    api.close();
  }
}
