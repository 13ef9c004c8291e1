/** The members that a program's classes and objects declare. */
import { placeOf, type SourceFile } from './source-file.ts';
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
