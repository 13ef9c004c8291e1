/** Patterns in TypeScript's syntax tree that several checks look for. */
import * as ts from 'typescript/ast';

export const EQUALITY = ['==', '===', '!=', '!=='];
export const ORDER = ['<', '<=', '>', '>='];

/** How many operators and variables are followed. Declarations can refer to each other in a cycle. */
export const DEPTH_MAX = 8;

/** The node and everything in it, in source order. */
export function descendantsOf(root: ts.Node): ts.Node[] {
  const found: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    found.push(node);
    node.forEachChild(visit);
  };
  visit(root);
  return found;
}

export const unwrapped = (node: ts.Node): ts.Node =>
  ts.isParenthesizedExpression(node) ? unwrapped(node.expression) : node;

/** The parts of `left OPERATOR right`, if the node is that, with one of these operators. */
export function asBinary(node: ts.Node, operators: readonly string[]) {
  if (!ts.isBinaryExpression(node)) return undefined;
  const operator = node.operatorToken.getText();
  if (!operators.includes(operator)) return undefined;
  return { operator, left: unwrapped(node.left), right: unwrapped(node.right) };
}

/** The parts of an assignment or an increment. `x += 2` has the operator `+`, as `x++` does, and `x = 2` has none. */
export function asAssignment(node: ts.Node) {
  if (ts.isPostfixUnaryExpression(node) || ts.isPrefixUnaryExpression(node)) {
    const isIncrement = node.operator === ts.SyntaxKind.PlusPlusToken;
    if (!isIncrement && node.operator !== ts.SyntaxKind.MinusMinusToken) return undefined;
    return { target: node.operand, operator: isIncrement ? '+' : '-', value: undefined };
  }
  const binary = asBinary(node, ['=', '+=', '-=', '*=', '/=', '??=', '||=']);
  return binary && { target: binary.left, operator: binary.operator.slice(0, -1), value: binary.right };
}

/** What the node assigns to or increments, if it does. */
export const assignedBy = (node: ts.Node): ts.Node | undefined => asAssignment(node)?.target;

/** The parts of `receiver.method(argument, …)`, if the node is that, with one of these methods. */
export function asCall(node: ts.Node, methods: readonly string[]) {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const { expression: receiver, name } = node.expression;
  if (!methods.includes(name.text)) return undefined;
  return { receiver, method: name.text, argument: node.arguments[0], argumentCount: node.arguments.length };
}

/** Whether the program tests the expression's value for truth. */
export function isCondition(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isIfStatement(parent) || ts.isWhileStatement(parent) || ts.isDoStatement(parent))
    return parent.expression === node;
  if (ts.isConditionalExpression(parent) || ts.isForStatement(parent)) return parent.condition === node;
  if (ts.isPrefixUnaryExpression(parent)) return parent.operator === ts.SyntaxKind.ExclamationToken;
  if (ts.isParenthesizedExpression(parent)) return isCondition(parent);
  const logical = asBinary(parent, ['&&', '||']);
  return logical !== undefined && (logical.left === unwrapped(node) || isCondition(parent));
}

/** In characters. A warning has to fit on a few lines. */
const QUOTE_MAX = 60;

/** The student's own code, for a message. If it is too long, an ellipsis stands for it, never a made-up name. */
export function quote(node: ts.Node): string {
  const text = node.getText();
  return text.length > QUOTE_MAX || text.includes('\n') ? '…' : text;
}

/** Like `quote`, with the parentheses that the expression needs before a dot or next to an operator. */
export function quoteOperand(node: ts.Node): string {
  const isLoose =
    ts.isBinaryExpression(node) ||
    ts.isConditionalExpression(node) ||
    ts.isAsExpression(node) ||
    ts.isPrefixUnaryExpression(node);
  return isLoose ? `(${quote(node)})` : quote(node);
}

/** Both count from 1. */
export function positionOf(file: ts.SourceFile, offset: number) {
  const { line, character } = file.getLineAndCharacterOfPosition(offset);
  return { line: line + 1, column: character + 1 };
}
