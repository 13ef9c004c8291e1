/** Chooses where a build measures coverage: at each statement of a function, and at each branch of an expression. */
import type { AnyNode } from 'acorn';
import type { PrintProbe, Probe } from './program.ts';
import { placeOf, type SourceFile } from './source-file.ts';
import { childrenOf, isDeeplyNested, isFunction, keyName, nodesIn } from './syntax.ts';

export interface Probes {
  readonly probes: Map<AnyNode, Probe>;
  /** Those in code that only prints. They are kept separate, because that is not where to look for a bug. */
  readonly prints: Map<AnyNode, PrintProbe>;
}

/** The name of the function that a probe calls, and the names of those that a site calls (`sites.ts`). */
export const reach = '$lockstep_reach';
export const siteHooks = { enter: '$lockstep_enter', begin: '$lockstep_begin', finish: '$lockstep_finish' } as const;

/**
 * Turns each probe into a constant, and each site into parentheses, which cost nothing. No string in the code may
 * contain the name of a hook. esbuild writes 1000 as 1e3.
 */
export const withoutProbes = (code: string): string =>
  code
    .replace(/\$lockstep_(?:reach|enter)\([\de]+\)/g, '0')
    .replace(/\$lockstep_finish\(\$lockstep_begin\([\de]+\),/g, '(');

/**
 * False if probes and sites could break a file that works without them. Removing them would also change a string that
 * looks like one, and their parentheses make deeply nested code much deeper.
 */
export const canBeProbed = ({ js, ast }: SourceFile): boolean =>
  ![reach, ...Object.values(siteHooks)].some((name) => js.includes(name)) && !isDeeplyNested(ast);

/** `printing`: the code that only prints. */
export function probesIn(source: SourceFile, printing: ReadonlySet<AnyNode>): Probes {
  const { name: file } = source;
  const found: Probes = { probes: new Map(), prints: new Map() };
  const lineAt = (offset: number) => placeOf(source, offset).line;

  const addProbes = (node: AnyNode, owner: Probe['function'], isInPrint = false) => {
    for (const part of probedParts(node)) {
      if (part.type === 'BlockStatement') continue;
      const code = part.type === 'ExpressionStatement' ? part.expression : part;
      const readsStorage = source.js.slice(part.start, endOfHead(part)).includes('storage.get(');
      const probe = {
        file,
        line: lineAt(startOf(part)),
        lines: ownLinesOf(part, lineAt),
        ...(readsStorage && { readsStorage }),
        function: owner,
      };
      if (isInPrint || printing.has(code))
        found.prints.set(part, { ...probe, isCall: printing.has(code) && code.type === 'CallExpression' });
      else found.probes.set(part, probe);
    }
    for (const child of childrenOf(node)) addProbes(child, owner, isInPrint || printing.has(child));
  };

  const findFunctions = (node: AnyNode, outerNames: readonly string[]) => {
    const names = outerNames.concat(declaredName(node) ?? []);
    if (isFunction(node))
      addProbes(node, { name: names.join('.') || '(anonymous)', from: lineAt(node.start), to: lineAt(node.end - 1) });
    else for (const child of childrenOf(node)) findFunctions(child, names);
  };

  findFunctions(source.ast, []);
  return found;
}

/** esbuild gives no source position to the `if` of an `else if`, nor to every opening parenthesis. */
export function startOf(node: AnyNode): number {
  if (node.type === 'IfStatement') return node.test.start;
  if (node.type === 'ParenthesizedExpression') return startOf(node.expression);
  const first = node.type.endsWith('Expression') && childrenOf(node).find(({ start }) => start === node.start);
  return first ? startOf(first) : node.start;
}

/** See `Probe.lines`. A line with nothing but brackets goes with the innermost probe around it. */
function ownLinesOf(part: AnyNode, lineAt: (offset: number) => number): number[] {
  const linesOf = (node: AnyNode, end: number) => {
    const from = lineAt(startOf(node));
    return Array.from({ length: lineAt(end - 1) - from + 1 }, (_, i) => from + i);
  };
  const own = [part];
  const nested: AnyNode[] = [];
  // The loop also visits the nodes that it adds.
  for (const node of own)
    for (const child of childrenOf(node)) {
      const mayBeSkipped = ['BlockStatement', 'SwitchCase', 'CatchClause'].includes(child.type);
      if (mayBeSkipped || probedParts(node).includes(child)) nested.push(child);
      else own.push(child);
    }
  const first = lineAt(startOf(part));
  const taken = new Set(nested.flatMap((node) => linesOf(node, node.end)));
  const free = linesOf(part, endOfHead(part)).filter((line) => !taken.has(line));
  const words = own.filter(({ type }) => type === 'Identifier' || type === 'Literal');
  const withWords = words.map(({ start }) => lineAt(start)).filter((line) => line > first);
  return [...new Set([first, ...free, ...withWords])];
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
      return [node.body];
    case 'DoWhileStatement':
      return [node.body, node.test];
    default:
      return [];
  }
}

function declaredName(node: AnyNode): string | undefined {
  if ('key' in node && 'computed' in node) return keyName(node);
  return 'id' in node && node.id?.type === 'Identifier' ? node.id.name : undefined;
}
