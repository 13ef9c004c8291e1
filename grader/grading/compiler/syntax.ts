/** Helpers for walking acorn's syntax trees. */
import type { AnyNode, ArrowFunctionExpression, FunctionDeclaration, FunctionExpression, Node } from 'acorn';

export type FunctionNode = FunctionDeclaration | FunctionExpression | ArrowFunctionExpression;

function isNode(value: unknown): value is AnyNode {
  return typeof value === 'object' && value !== null && typeof (value as Partial<Node>).type === 'string';
}

/** The direct children, in source order. */
export function childrenOf(node: AnyNode): AnyNode[] {
  const children: AnyNode[] = [];
  for (const value of Object.values(node)) {
    if (isNode(value)) children.push(value);
    else if (Array.isArray(value)) for (const item of value) if (isNode(item)) children.push(item);
  }
  return children;
}

const allNodes = new WeakMap<AnyNode, readonly AnyNode[]>();

/** `root` and everything in it, each parent before its children. */
export function nodesIn(root: AnyNode): readonly AnyNode[] {
  const known = allNodes.get(root);
  if (known !== undefined) return known;
  const nodes = [root];
  // The loop also visits the nodes that it adds.
  for (const node of nodes) for (const child of childrenOf(node)) nodes.push(child);
  allNodes.set(root, nodes);
  return nodes;
}

/** Whether the tree has more than 200 levels. It takes a few times as many to overflow the stack. */
export function isDeeplyNested(root: AnyNode): boolean {
  let level = [root];
  for (let depth = 0; depth < 200; depth++) level = level.flatMap(childrenOf);
  return level.length > 0;
}

export function isFunction(node: AnyNode): node is FunctionNode {
  return (
    node.type === 'FunctionDeclaration' || node.type === 'FunctionExpression' || node.type === 'ArrowFunctionExpression'
  );
}

export const isLoop = ({ type }: AnyNode): boolean => /^(For|ForIn|ForOf|While|DoWhile)Statement$/.test(type);

/** A node without the parentheses around it. */
export function unparenthesised(node: AnyNode): AnyNode {
  let inner = node;
  while (inner.type === 'ParenthesizedExpression') inner = inner.expression;
  return inner;
}

/** The name of a property or member, if the source shows it. */
export function keyName(node: {
  readonly key?: AnyNode;
  readonly property?: AnyNode;
  readonly computed: boolean;
}): string | undefined {
  const key = node.key ?? node.property;
  if (key === undefined) return undefined;
  if (key.type === 'PrivateIdentifier') return `#${key.name}`;
  if (key.type === 'Literal') return String(key.value);
  return key.type === 'Identifier' && !node.computed ? key.name : undefined;
}

/** Whether a `?.` in this part of a chain can skip what follows. */
export function mayShortCircuit(node: AnyNode): boolean {
  if (node.type === 'CallExpression') return node.optional || mayShortCircuit(node.callee);
  return node.type === 'MemberExpression' && (node.optional || mayShortCircuit(node.object));
}

/** esbuild turns `enum A { … }` into `var A = ((A2) => { … })(A || {})`. Undefined for any other `init`. */
export function enumBody(name: string, init: AnyNode | null | undefined) {
  if (init?.type !== 'CallExpression' || init.arguments.length !== 1) return undefined;
  const [start] = init.arguments;
  if (start?.type !== 'LogicalExpression' || start.left.type !== 'Identifier' || start.left.name !== name)
    return undefined;
  if (start.right.type !== 'ObjectExpression' || start.right.properties.length > 0) return undefined;
  const fn = unparenthesised(init.callee);
  if (fn.type !== 'ArrowFunctionExpression' || fn.body.type !== 'BlockStatement') return undefined;
  const [parameter, ...others] = fn.params;
  if (parameter?.type !== 'Identifier' || others.length > 0) return undefined;
  return { parameter: parameter.name, statements: fn.body.body };
}

/** Built-in methods that call their first argument and do not keep it. Most functions are passed to one. */
export const callingAtOnce: ReadonlySet<string> = new Set(
  'every filter find findIndex findLast findLastIndex flatMap forEach map reduce some sort toSorted'.split(' '),
);
