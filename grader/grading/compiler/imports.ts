/** Imports and exports of a file. Values can be imported from the program's files and `builtInModules` only. */
import type { AnyNode, Identifier, Literal } from 'acorn';
import { isProgramPath } from '../../engine/simulator/node-error-bytes.ts';
import { importTargets, isReservedPath } from '../loader/program-files.ts';
import { builtInModules } from './built-in-modules.ts';
import type { Problem } from './program.ts';
import { boundNames, type Declaration } from './scope.ts';
import { problemAt, type SourceFile } from './source-file.ts';

/** The member of `files` that an import in the file `from` refers to. */
export const resolveFile = (specifier: string, from: string, files: ReadonlySet<string>): string | undefined =>
  importTargets(specifier, from).find((path) => files.has(path));

interface Import {
  readonly at: AnyNode;
  readonly specifier: string;
  /** Imported names, each with its position; none for `export *` and `import * as`. */
  readonly names: readonly { readonly name: string; readonly at: AnyNode }[];
  readonly star: boolean;
}

function importsOf(source: SourceFile): Import[] {
  const imports: Import[] = [];
  for (const node of source.ast.body) {
    if (node.type === 'ImportDeclaration') {
      const names = node.specifiers.flatMap((each): Import['names'] => {
        if (each.type === 'ImportSpecifier') return [{ name: exportName(each.imported), at: each }];
        return each.type === 'ImportDefaultSpecifier' ? [{ name: 'default', at: each }] : [];
      });
      imports.push({ at: node, specifier: String(node.source.value), names, star: false });
    } else if (node.type === 'ExportNamedDeclaration' && node.source) {
      const names = node.specifiers.map((each) => ({ name: exportName(each.local), at: each }));
      imports.push({ at: node, specifier: String(node.source.value), names, star: false });
    } else if (node.type === 'ExportAllDeclaration') {
      imports.push({ at: node, specifier: String(node.source.value), names: [], star: node.exported === null });
    }
  }
  return imports;
}

/** What an imported name stands for. `name` is that of the export, or `*`. Undefined for any other declaration. */
export function importOf(declaration: Declaration | undefined, source: SourceFile) {
  if (declaration?.kind !== 'import') return undefined;
  for (const node of source.ast.body) {
    if (node.type !== 'ImportDeclaration') continue;
    const specifier = node.specifiers.find(({ local }) => local === declaration.id);
    if (specifier === undefined) continue;
    const from = String(node.source.value);
    if (specifier.type === 'ImportSpecifier') return { from, name: exportName(specifier.imported) };
    return { from, name: specifier.type === 'ImportDefaultSpecifier' ? 'default' : '*' };
  }
  return undefined;
}

/** The members of `files` from which `source` imports values. */
export const importedFiles = (source: SourceFile, files: ReadonlySet<string>): readonly string[] =>
  importsOf(source).flatMap(({ specifier }) => resolveFile(specifier, source.name, files) ?? []);

/** Names that a file exports, including those from `export *`. `above` guards against circular `export *`. */
export function exportsOf(
  name: string,
  sources: ReadonlyMap<string, SourceFile>,
  above: readonly string[] = [],
): Set<string> {
  const exported = new Set<string>();
  const source = sources.get(name);
  if (source === undefined || above.includes(name)) return exported;
  for (const node of source.ast.body) {
    if (node.type === 'ExportDefaultDeclaration') exported.add('default');
    else if (node.type === 'ExportAllDeclaration' && node.exported) exported.add(exportName(node.exported));
    else if (node.type === 'ExportNamedDeclaration') {
      for (const each of node.specifiers) exported.add(exportName(each.exported));
      if (node.declaration?.type === 'VariableDeclaration')
        for (const id of node.declaration.declarations.flatMap((each) => boundNames(each.id))) exported.add(id.name);
      else if (node.declaration) exported.add(node.declaration.id.name);
    }
  }
  const files = new Set(sources.keys());
  for (const { specifier, star } of importsOf(source)) {
    const target = star ? resolveFile(specifier, source.name, files) : undefined;
    if (target !== undefined)
      for (const each of exportsOf(target, sources, [...above, name])) if (each !== 'default') exported.add(each);
  }
  return exported;
}

export function checkImports(
  source: SourceFile,
  sources: ReadonlyMap<string, SourceFile>,
  handedIn: ReadonlySet<string>,
): Problem[] {
  return importsOf(source).flatMap(({ at, specifier, names }) => {
    const target = resolveFile(specifier, source.name, handedIn);
    const builtIn = builtInModules.get(specifier);
    if (builtIn === undefined && target === undefined)
      return [problemAt(source, at, whyNotImported(specifier, source.name, sources))];
    // a file that could not be read has its own problem; its exports are not known
    if (target !== undefined && !sources.has(target)) return [];
    const offered = target === undefined ? new Set(builtIn?.exports) : exportsOf(target, sources);
    const otherwise = builtIn?.fix ?? 'Types are imported with `import type`.';
    return names
      .filter(({ name }) => !offered.has(name))
      .map(({ name, at: place }) => {
        const keyword = target === undefined ? undefined : keywordOf(name, sources.get(target));
        if (keyword !== undefined)
          return problemAt(source, place, {
            text: `\`${specifier}\` does not export \`${name}\``,
            fix: `Write \`export\` before \`${keyword} ${name}\` in ${target}.`,
          });
        return problemAt(source, place, {
          text: `\`${specifier}\` has no value named \`${name}\``,
          fix: `Available: ${[...offered].join(', ') || 'nothing'}. ${otherwise}`,
        });
      });
  });
}

/** The keyword with which the file declares this name at its top level, if it does. */
function keywordOf(name: string, source: SourceFile | undefined): string | undefined {
  for (const node of source?.ast.body ?? []) {
    if (node.type === 'FunctionDeclaration' && node.id.name === name) return 'function';
    if (node.type === 'ClassDeclaration' && node.id.name === name) return 'class';
    if (node.type !== 'VariableDeclaration') continue;
    if (node.declarations.some(({ id }) => id.type === 'Identifier' && id.name === name)) return node.kind;
  }
  return undefined;
}

function whyNotImported(specifier: string, from: string, sources: ReadonlyMap<string, SourceFile>) {
  const because = (why: string, fix: string) => ({ text: `\`${specifier}\` cannot be imported: ${why}`, fix });
  const [path] = importTargets(specifier, from);
  if (path === undefined)
    return because(
      'a program is made of `#contract`, parts of `node:assert`, `node:util` and `node:crypto`, and the files you hand in',
      "Packages and other modules are not available. To import a file of your own, start with a dot: './util.ts'.",
    );
  if (path.startsWith('../'))
    return because(
      "it is outside this lab's folder, so it would not be handed in",
      "Copy the file into this lab's folder. To import only types, write `import type { … }`.",
    );
  if (isReservedPath(path))
    return because(
      'messages.ts and tests/ belong to the lab, and are not part of your program',
      'To import only types, write `import type { … }`. Put values in a file of your own, such as util.ts.',
    );
  if (sources.has(path))
    return because(`the lab's tests have a file called ${path}`, 'If you mean a file of your own, rename it.');
  if (!isProgramPath(path))
    return because(
      'a file of your own cannot have this name',
      'Name files and folders with the letters A to Z, digits, `-` and `_`.',
    );
  return because(
    `your program has no file ${path}`,
    'Check the name, including capitals and the ending .ts. When you hand in, include every file that you import.',
  );
}

/** A name in an import or export may be written as a string, as in `export { x as 'a b' }`. */
function exportName(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value);
}
