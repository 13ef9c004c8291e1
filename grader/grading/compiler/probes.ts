/** Chooses where a build measures coverage: at each statement of a function, and at each branch of an expression. */
import type { AnyNode } from 'acorn';
import type { Probe } from './program.ts';
import { placeOf, type SourceFile } from './source-file.ts';
import { childrenOf, isFunction, keyName } from './syntax.ts';

/** `skipped`: the code that only prints, which is not where to look for a bug. */
export function probesIn(source: SourceFile, skipped: ReadonlySet<AnyNode>): Map<AnyNode, Probe> {
  const probes = new Map<AnyNode, Probe>();
  const lineAt = (offset: number) => placeOf(source, offset).line;

  const addProbes = (node: AnyNode, owner: Probe['function']) => {
    if (skipped.has(node)) return;
    for (const part of probedParts(node)) {
      if (part.type === 'BlockStatement' || skipped.has(part.type === 'ExpressionStatement' ? part.expression : part))
        continue;
      // esbuild gives the `if` of an `else if` no source position of its own.
      const line = lineAt(part.type === 'IfStatement' ? part.test.start : part.start);
      probes.set(part, { file: source.name, line, function: owner });
    }
    for (const child of childrenOf(node)) addProbes(child, owner);
  };

  const findFunctions = (node: AnyNode, outerNames: readonly string[]) => {
    const names = outerNames.concat(nameOf(node) ?? []);
    if (isFunction(node))
      addProbes(node, { name: names.join('.') || '(anonymous)', from: lineAt(node.start), to: lineAt(node.end - 1) });
    else for (const child of childrenOf(node)) findFunctions(child, names);
  };

  findFunctions(source.ast, []);
  return probes;
}

function probedParts(node: AnyNode): readonly AnyNode[] {
  switch (node.type) {
    case 'BlockStatement':
      return node.body;
    case 'SwitchCase':
      return node.consequent;
    case 'IfStatement':
    case 'ConditionalExpression':
      return node.alternate ? [node.consequent, node.alternate] : [node.consequent];
    case 'LogicalExpression':
      return [node.right];
    case 'ArrowFunctionExpression':
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
    case 'WhileStatement':
    case 'DoWhileStatement':
      return [node.body];
    default:
      return [];
  }
}

function nameOf(node: AnyNode): string | undefined {
  if ('key' in node && 'computed' in node) return keyName(node);
  return 'id' in node && node.id?.type === 'Identifier' ? node.id.name : undefined;
}
