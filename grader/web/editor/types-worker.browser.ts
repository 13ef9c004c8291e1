/**
 * Type errors, warnings, completions and types for the editor. TypeScript 7 is a native program, so this is version 6,
 * the last that runs in a browser. No verdict depends on it.
 */
import * as ts from 'typescript6';
import { warningsIn } from '../../grading/diagnostics/find-warnings.ts';
import { missingTypeBehind } from '../../grading/diagnostics/missing-types.ts';
import { positionOf } from '../../grading/diagnostics/syntax.ts';
import { Types } from '../../grading/diagnostics/types.ts';
import type { Files } from '../lab/page-data.ts';
import { answerCommands } from '../page/answer.browser.ts';
import { describeCompletion, describeName } from './descriptions.browser.ts';
import type { Completions, EditorDiagnostics, TypesCommand } from './lab-data.ts';

/** By absolute path. A file's text also serves as its version. */
let declarations = new Map<string, string>();
let program = new Map<string, string>();
let options: ts.CompilerOptions = {};

const under = (folder: string, files: Files) =>
  new Map(Object.entries(files).map(([name, text]) => [new URL(name, `file:///${folder}`).pathname, text]));
const readFile = (path: string) => program.get(path) ?? declarations.get(path);

const service = ts.createLanguageService({
  getCompilationSettings: () => options,
  getScriptFileNames: () => ['/globals.d.ts', ...program.keys()],
  getScriptVersion: (path) => program.get(path) ?? '',
  getScriptSnapshot(path) {
    const text = readFile(path);
    return text === undefined ? undefined : ts.ScriptSnapshot.fromString(text);
  },
  getCurrentDirectory: () => '/',
  getDefaultLibFileName: () => '/lib.es2023.d.ts',
  fileExists: (path) => readFile(path) !== undefined,
  readFile,
});

/** The checks are written for version 7, whose syntax trees and checker otherwise work as those of version 6 do. */
const typescript6 = {
  partsOf: (type: ts.Type) => (type.isUnionOrIntersection() ? type.types : []),
  declarationOf: (symbol: ts.Symbol) => symbol.valueDeclaration,
  isDeclaredIn: (symbol: ts.Symbol, source: ts.SourceFile) => symbol.declarations?.[0]?.getSourceFile() === source,
  // TypeScript has no type guard for a reference. Its flag is what shows that the casts hold.
  typeArgumentsOf: (type: ts.Type, checker: ts.TypeChecker) =>
    (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference
      ? checker.getTypeArguments(type as ts.TypeReference)
      : [],
};

/** Gives a value of version 6 the type that it has in version 7. */
const asVersion7 = <T>(value: unknown) => value as T;

/** `names`: the student's files in `folder`. */
function diagnose(folder: string, names: readonly string[]): EditorDiagnostics {
  const whole = service.getProgram() as ts.Program; // it is missing only in a service that checks just syntax
  const files = names.toSorted().flatMap((file) => {
    const source = whole.getSourceFile(`/${folder}${file}`);
    return source === undefined ? [] : { file, source };
  });
  const sources = files.map(({ source }) => source);
  const types = new Types(asVersion7(whole.getTypeChecker()), asVersion7(sources), asVersion7(typescript6));
  return {
    typeErrors: files.flatMap(({ file, source }) =>
      [...whole.getSyntacticDiagnostics(source), ...whole.getSemanticDiagnostics(source)].map(
        ({ start = 0, length = 0, messageText }) => {
          const text = typeof messageText === 'string' ? messageText : messageText.messageText;
          const missingType = missingTypeBehind({ text, start, end: start + length }, asVersion7(source), types);
          return { file, ...positionOf(asVersion7(source), start), length, text, ...(missingType && { missingType }) };
        },
      ),
    ),
    warnings: files.flatMap(({ file, source }) => warningsIn(asVersion7(source), file, types)),
  };
}

const completionTypes: { readonly [kind: string]: string } = {
  const: 'constant',
  getter: 'property',
  string: 'text',
  alias: 'type',
  parameter: 'variable',
  let: 'variable',
  var: 'variable',
};

const completionsAt = (path: string, at: number): Completions =>
  (service.getCompletionsAtPosition(path, at, {})?.entries ?? []).map(({ name, kind, sortText }) => ({
    label: name,
    type: completionTypes[kind] ?? kind,
    boost: -(Number.parseInt(sortText, 10) || 0),
  }));

answerCommands((command: TypesCommand) => {
  if (command.kind === 'load') {
    declarations = under('', command.files);
    options = ts.convertCompilerOptionsFromJson(command.options, '/').options;
    return undefined;
  }
  const { folder, files, readOnly, question } = command;
  program = under(folder, { ...readOnly, ...files });
  if (question.kind === 'diagnose') return diagnose(folder, Object.keys(files));
  const path = `/${folder}${question.file}`;
  if (question.kind === 'completions') return completionsAt(path, question.at);
  const { at, completion } = question;
  return completion === undefined ? describeName(service, path, at) : describeCompletion(service, path, at, completion);
});
