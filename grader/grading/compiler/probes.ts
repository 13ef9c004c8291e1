/** Chooses where a build measures coverage: at each statement of a function, and at each branch of an expression. */
import type { AnyNode } from 'acorn';
import type { Probe } from './program.ts';
import { placeOf, type SourceFile } from './source-file.ts';
import { childrenOf, isFunction, keyName, nodesIn } from './syntax.ts';

export interface Probes {
  readonly probes: Map<AnyNode, Probe>;
  /** The calls that print. They are kept separate, because they are not where to look for a bug. */
  readonly prints: Map<AnyNode, Pick<Probe, 'file' | 'line'>>;
}

/** The name of the function that a probe calls. */
export const reach = '$lockstep_reach';

/**
 * Turns each probe into a constant, which costs nothing. No string in the code may contain `reach`. esbuild writes 1000
 * as 1e3.
 */
export const withoutProbes = (code: string): string => code.replace(/\$lockstep_reach\([\de]+\)/g, '0');

/** `printing`: the code that only prints. */
export function probesIn(source: SourceFile, printing: ReadonlySet<AnyNode>): Probes {
  const { name: file } = source;
  const found: Probes = { probes: new Map(), prints: new Map() };
  const lineAt = (offset: number) => placeOf(source, offset).line;

  const addProbes = (node: AnyNode, owner: Probe['function'], isInPrint = false) => {
    for (const part of probedParts(node)) {
      const code = part.type === 'ExpressionStatement' ? part.expression : part;
      // esbuild gives the `if` of an `else if` no source position of its own.
      const line = lineAt(part.type === 'IfStatement' ? part.test.start : part.start);
      if (printing.has(code) && code.type === 'CallExpression') found.prints.set(part, { file, line });
      if (part.type === 'BlockStatement' || isInPrint || printing.has(code)) continue;
      const end = endOfHead(part);
      const readsStorage = source.js.slice(part.start, end).includes('storage.get(');
      const isInline =
        !part.type.endsWith('Statement') && !part.type.endsWith('Declaration') && !beginsLine(part, source);
      const lastLine = Math.max(line, lineAt(end - 1));
      found.probes.set(part, {
        file,
        line,
        lastLine,
        ...(isInline && { isInline }),
        ...(readsStorage && { readsStorage }),
        function: owner,
      });
    }
    for (const child of childrenOf(node)) addProbes(child, owner, isInPrint || printing.has(child));
  };

  const findFunctions = (node: AnyNode, outerNames: readonly string[]) => {
    const names = outerNames.concat(nameOf(node) ?? []);
    if (isFunction(node))
      addProbes(node, { name: names.join('.') || '(anonymous)', from: lineAt(node.start), to: lineAt(node.end - 1) });
    else for (const child of childrenOf(node)) findFunctions(child, names);
  };

  findFunctions(source.ast, []);
  return found;
}

/** Whether only an operator precedes the node on its line of the student's source. */
function beginsLine(node: AnyNode, source: SourceFile): boolean {
  const { line, column } = placeOf(source, node.start);
  return /^[\s?:&|(]*$/.test((source.lines[line - 1] ?? '').slice(0, column - 1));
}

/** Where the code of a statement ends, or else where the first statement inside it begins. */
function endOfHead(node: AnyNode): number {
  const isNested = (it: AnyNode) => it !== node && it.type.endsWith('Statement');
  if (node.type === 'SwitchStatement') return node.discriminant.end;
  if (node.type === 'IfStatement') return node.test.end;
  const nested = nodesIn(node).filter(isNested);
  return nested.length === 0 ? node.end : Math.min(...nested.map(({ start }) => start)) + 1;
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
