/** Signs that a program means to ask whether two objects are the very same one. */
import * as ts from 'typescript/ast';
import { asCall, assignedBy, DEPTH_MAX, descendantsOf } from './syntax.ts';
import type { Types } from './types.ts';

/** These return elements of their collection, or pass them to a callback. */
const SELECTING = [
  'at',
  'get',
  'values',
  'find',
  'findLast',
  'findIndex',
  'filter',
  'slice',
  'map',
  'some',
  'every',
  'forEach',
  'sort',
  'toSorted',
];

/** The collection, variable or field that this value was taken from, if the code shows that. */
function sourceOf(node: ts.Node, types: Types): ts.Node | undefined {
  if (ts.isElementAccessExpression(node) || ts.isNonNullExpression(node)) return node.expression;
  if (!ts.isIdentifier(node)) return asCall(node, SELECTING)?.receiver ?? searchedBy(node, types);
  const declaration = types.declarationOf(node);
  if (declaration === undefined) return undefined;
  const around = declaration.parent.parent;
  if (declaration.kind === ts.SyntaxKind.Parameter) return asCall(around, SELECTING)?.receiver;
  if (!ts.isVariableDeclaration(declaration)) return undefined;
  return ts.isForOfStatement(around) ? around.expression : declaration.initializer;
}

/** For a call such as `this.findRow(id)`: the collection that this method searches, if it does nothing else. */
function searchedBy(node: ts.Node, types: Types): ts.Node | undefined {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const { expression: receiver, name } = node.expression;
  const method = receiver.kind === ts.SyntaxKind.ThisKeyword ? types.declarationOf(name) : undefined;
  const first = method && ts.isMethodDeclaration(method) ? method.body?.statements[0] : undefined;
  const returned = first && ts.isReturnStatement(first) ? first.expression : undefined;
  return returned && asCall(returned, SELECTING)?.receiver;
}

function originOf(node: ts.Node, types: Types, depth = 0): ts.Node {
  const source = depth < DEPTH_MAX ? sourceOf(node, types) : undefined;
  return source === undefined ? node : originOf(source, types, depth + 1);
}

/** For example, one was found in the list that the other is an element of. */
export function haveSameOrigin(a: ts.Node, b: ts.Node, types: Types): boolean {
  const first = originOf(a, types);
  const second = originOf(b, types);
  const name = accessPathOf(first, types);
  return first === second || (name !== undefined && name === accessPathOf(second, types));
}

/** Undefined unless it is a variable or a field. After `const { x } = this`, the name of `x` is `this.x`. */
function accessPathOf(node: ts.Node, types: Types): string | undefined {
  if (ts.isPropertyAccessExpression(node)) return node.getText();
  if (!ts.isIdentifier(node)) return undefined;
  const declaration = types.declarationOf(node);
  const whole = declaration && ts.isBindingElement(declaration) ? declaration.parent.parent : undefined;
  const owner = whole && ts.isVariableDeclaration(whole) ? whole.initializer : undefined;
  return owner === undefined ? node.text : `${owner.getText()}.${node.text}`;
}

/**
 * Whether the program updates objects of this type in place, like the rows of a table. Their contents change, so only
 * their identity tells them apart.
 */
export function isUpdatedInPlace(node: ts.Node, types: Types): boolean {
  if (types.kindOf(node) !== 'object' || !types.hasOwnType(node) || ts.isNewExpression(node)) return false;
  return descendantsOf(node.getSourceFile()).some((descendant) => {
    const target = assignedBy(descendant);
    return target !== undefined && ts.isPropertyAccessExpression(target) && types.haveSameType(target.expression, node);
  });
}
