/** Finds the code that runs only while its file loads. It may fill a table, because constants are frozen afterwards. */
import type { AnyNode, Program } from 'acorn';
import type { Names } from './scope.ts';
import { callingAtOnce, childrenOf, isFunction, keyName, unparenthesised } from './syntax.ts';

/** Everything outside functions and fields, and the functions that only such code calls. */
export function loadingCodeOf(program: Program, { references, meanings }: Names): ReadonlySet<AnyNode> {
  const loading = new Set<AnyNode>();
  const called = new Set<AnyNode>();
  const helpers = new Map(program.body.flatMap(unexportedFunctionsOf));

  function visit(node: AnyNode): void {
    loading.add(node);
    if (isFunction(node) || (node.type === 'PropertyDefinition' && !node.static)) return;
    for (const child of childrenOf(node)) visit(child);
    if (node.type !== 'CallExpression') return;
    const { callee } = node;
    const [first, second] = node.arguments;
    visitCalled(unparenthesised(callee));
    const method = callee.type === 'MemberExpression' ? keyName(callee) : undefined;
    if (first && callingAtOnce.has(method ?? '')) visitCalled(first);
    if (second && (method === 'from' || method === 'groupBy')) visitCalled(second);
  }

  function visitCalled(callee: AnyNode): void {
    called.add(callee);
    if (isFunction(callee) && !callee.generator) visit(callee.body);
    const declaration = meanings.get(callee);
    const helper = declaration && helpers.get(declaration.id);
    if (helper && references.every(({ id }) => meanings.get(id) !== declaration || called.has(id))) visitCalled(helper);
  }

  visit(program);
  return loading;
}

function unexportedFunctionsOf(statement: AnyNode): (readonly [id: AnyNode, fn: AnyNode])[] {
  if (statement.type === 'FunctionDeclaration' && statement.id) return [[statement.id, statement]];
  if (statement.type !== 'VariableDeclaration') return [];
  return statement.declarations.flatMap(({ id, init }) => (init && isFunction(init) ? [[id, init] as const] : []));
}
