/** The members that a program's classes and objects declare. */
import { boundNames, resolveNames } from './scope.ts';
import { placeOf, type SourceFile, writtenName } from './source-file.ts';
import { keyName, nodesIn } from './syntax.ts';

/** The names of all methods, fields and properties in a file. */
export function memberNames({ ast }: SourceFile): string[] {
  return nodesIn(ast).flatMap((node) => ('key' in node && 'computed' in node ? (keyName(node) ?? []) : []));
}

/** Where each field is declared: "Client.waiting" → "client.ts:7". */
export function fieldPlaces(sources: readonly SourceFile[]): { readonly [field: string]: string } {
  const places: { [field: string]: string } = {};
  for (const source of sources) {
    for (const node of nodesIn(source.ast)) {
      if (node.type !== 'ClassDeclaration') continue;
      for (const member of node.body.body)
        if (member.type === 'PropertyDefinition')
          places[`${node.id?.name}.${keyName(member)}`] = `${source.name}:${placeOf(source, member.start).line}`;
    }
  }
  return places;
}

/** The names that the files read as members or as variables, or export. Only a computed key can reach any other. */
export function usedNamesIn(sources: readonly SourceFile[]): string[] {
  const names = sources.flatMap((source) => [
    ...resolveNames(source.ast).references.map(({ id }) => writtenName(source, id)),
    ...nodesIn(source.ast).flatMap((node) => {
      if (node.type === 'MemberExpression') return keyName(node) ?? [];
      const declaration = node.type === 'ExportNamedDeclaration' ? node.declaration : undefined;
      if (declaration?.type === 'VariableDeclaration')
        return declaration.declarations.flatMap(({ id }) => boundNames(id)).map(({ name }) => name);
      return declaration?.id.name ?? [];
    }),
  ]);
  return [...new Set(names)];
}
