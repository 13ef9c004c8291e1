/** Finds the orders in which a program writes the keys of its objects, for `engine/simulator/inputs.ts`. */
import type { AnyNode, ObjectExpression } from 'acorn';
import type { Layout } from '../../engine/base/codec.ts';
import type { Literals } from '../../engine/simulator/inputs.ts';
import type { Prints } from './prints.ts';
import type { BuiltProgram } from './program.ts';
import type { SourceFile } from './source-file.ts';
import { childrenOf, keyName } from './syntax.ts';

/** Literals that are only printed do not count, because a print must not change what a node gets. */
export function literalsOf(
  { own, imports }: Pick<BuiltProgram, 'own' | 'imports'>,
  handedIn: readonly SourceFile[],
  prints: Prints,
): Literals {
  const byFile = new Map(handedIn.map(({ name, ast }) => [name, literalsIn(ast, prints)]));
  const reachedFrom = (root: string): Layout[] => {
    const files = new Set([root]);
    // The loop also visits the files that it adds.
    for (const file of files) for (const imported of imports[file] ?? []) files.add(imported);
    const all = [...files].flatMap((file) => byFile.get(file) ?? []);
    return [...new Map(all.map((layout) => [JSON.stringify(layout), layout])).values()];
  };
  return Object.fromEntries(own.map((file) => [file, reachedFrom(file)]));
}

/** In source order. */
function literalsIn(root: AnyNode, { regions, printed }: Prints): Layout[] {
  const nodes = [root];
  for (const node of nodes)
    for (const child of childrenOf(node)) if (!regions.has(child) && !printed.has(child)) nodes.push(child);
  return nodes
    .filter((node) => node.type === 'ObjectExpression')
    .sort((a, b) => a.start - b.start)
    .map(layoutOf)
    .filter(({ keys }) => keys.length > 1);
}

/** Ends at the first spread or computed key, because that may already define the keys that follow. */
function layoutOf({ properties }: ObjectExpression): Layout {
  const keys = new Set<string>();
  let type = '';
  for (const property of properties) {
    if (property.type !== 'Property') break;
    const key = keyName(property);
    if (key === undefined) break;
    keys.add(key);
    const { value } = property;
    if (key === 'type' && value.type === 'Literal' && typeof value.value === 'string') type = value.value;
  }
  return { type, keys: [...keys] };
}
