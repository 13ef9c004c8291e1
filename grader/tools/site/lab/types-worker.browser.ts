/**
 * Type errors, completions and types for the editor. TypeScript 7 is a native program, so this is version 6, the last
 * that runs in a browser. No verdict depends on it.
 */
import ts from 'typescript6';
import type { Files } from '../../lab-page/page-data.ts';
import { answerCommands } from './answer.browser.ts';
import type { Completions, Spans, TypesCommand } from './lab-data.ts';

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

const errorsIn = (path: string): Spans =>
  [...service.getSyntacticDiagnostics(path), ...service.getSemanticDiagnostics(path)].map(
    ({ start = 0, length = 0, messageText }) => ({
      from: start,
      to: start + length,
      text: ts.flattenDiagnosticMessageText(messageText, '\n'),
    }),
  );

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

function typeAt(path: string, at: number): Spans {
  const info = service.getQuickInfoAtPosition(path, at);
  if (info === undefined) return [];
  const { start, length } = info.textSpan;
  const parts = [info.displayParts, info.documentation].map((it) => ts.displayPartsToString(it));
  return parts.filter((text) => text !== '').map((text) => ({ from: start, to: start + length, text }));
}

answerCommands((command: TypesCommand) => {
  if (command.kind === 'load') {
    declarations = under('', command.files);
    options = ts.convertCompilerOptionsFromJson(command.options, '/').options;
    return undefined;
  }
  const { kind, folder, files, file, at } = command;
  const path = `/${folder}${file}`;
  program = under(folder, files);
  return kind === 'errors' ? errorsIn(path) : kind === 'type' ? typeAt(path, at) : completionsAt(path, at);
});
