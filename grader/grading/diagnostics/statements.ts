/** Code that is valid, but does not run when or how it appears to. */
import * as ts from 'typescript/ast';
import { nearest } from '../../engine/base/nearest.ts';
import {
  asBinary,
  asCall,
  descendantsOf,
  EQUALITY,
  isCondition,
  ORDER,
  positionOf,
  quote,
  quoteOperand,
} from './syntax.ts';
import type { Check } from './types.ts';

const notCalled: Check = (node, types) => {
  if (!ts.isPropertyAccessExpression(node) && !ts.isIdentifier(node)) return undefined;
  const { parent } = node;
  const needsResult =
    ts.isExpressionStatement(parent) || isCondition(node) || asBinary(parent, [...ORDER, '+', '-', '*', '/']);
  if (!needsResult || types.kindOf(node) !== 'function' || types.mayBeNullish(node)) return undefined;
  const advice = types.hasParameters(node) ? 'Add its arguments, in parentheses.' : `Write \`${quote(node)}()\`.`;
  return `This names the function, but does not call it. ${advice}`;
};

const NEED_RESULTS = ['filter', 'find', 'findIndex', 'findLast', 'some', 'every', 'map', 'flatMap', 'sort', 'toSorted'];

const unboundMethod: Check = (node, types) => {
  const call = asCall(node, [...NEED_RESULTS, 'forEach']);
  if (!call?.argument || call.argumentCount > 1) return undefined;
  const method = types.declarationOf(call.argument);
  if (!method || !ts.isMethodDeclaration(method)) return undefined;
  if (!descendantsOf(method).some(({ kind }) => kind === ts.SyntaxKind.ThisKeyword)) return undefined;
  if (node.getSourceFile().text.includes(`${call.argument.getText()}.bind(`)) return undefined;
  const name = quote(call.argument);
  const parameters = `(${Array.from(method.parameters, (it) => quote(it.name)).join(', ')})`;
  const arePlain = [...method.parameters].every((it) => ts.isIdentifier(it.name) && it.dotDotDotToken === undefined);
  const owner = ts.isPropertyAccessExpression(call.argument) ? quote(call.argument.expression) : 'this';
  const instead = arePlain ? `${parameters} => ${name}${parameters}` : `${name}.bind(${owner})`;
  return `A method that is passed as a value loses its \`this\`. Pass \`${instead}\`.`;
};

const missingReturn: Check = (node) => {
  const call = asCall(node, NEED_RESULTS);
  if (!call?.argument || !ts.isArrowFunction(call.argument) || !ts.isBlock(call.argument.body)) return undefined;
  const isLoop = call.method === 'map' && ts.isExpressionStatement(node.parent);
  if (isLoop || descendantsOf(call.argument.body).some(ts.isReturnStatement)) return undefined;
  return `The function given to \`${call.method}\` returns nothing. After \`=> {\`, you have to write \`return\`.`;
};

const unusedComparison: Check = (node) => {
  const binary = asBinary(node, ['==', '===']);
  if (!binary || !ts.isExpressionStatement(node.parent)) return undefined;
  return `\`${binary.operator}\` compares, and nothing uses the result. To assign, write \`=\`.`;
};

/** The names of the fields of the class that the node is in. */
function fieldsAround(node: ts.Node): string[] {
  if (ts.isSourceFile(node)) return [];
  if (!ts.isClassDeclaration(node)) return fieldsAround(node.parent);
  return [...node.members].flatMap((it) => (ts.isPropertyDeclaration(it) ? it.name.getText() : []));
}

const selfAssignment: Check = (node) => {
  const binary = asBinary(node, ['=']);
  if (!binary || !ts.isIdentifier(binary.left) || binary.left.getText() !== binary.right.getText()) return undefined;
  const name = quote(binary.left);
  const advice = fieldsAround(node).includes(name) ? ` To set the field, write \`this.${name} = ${name}\`.` : '';
  return `This assigns a variable to itself.${advice}`;
};

const assignmentAsCondition: Check = (node) => {
  // By convention, an extra pair of parentheses says that the assignment is intended.
  if (!asBinary(node, ['=']) || !isCondition(node) || ts.isParenthesizedExpression(node.parent)) return undefined;
  return '`=` assigns, even in a condition. To compare, write `===`.';
};

const bareAlternative: Check = (node) => {
  const binary = asBinary(node, ['||']);
  const comparison = binary && asBinary(binary.left, EQUALITY);
  if (!binary || !comparison || !ts.isStringLiteral(binary.right) || !isCondition(node)) return undefined;
  const instead = `${quoteOperand(comparison.left)} ${comparison.operator} ${quote(binary.right)}`;
  const joint = comparison.operator.startsWith('!') ? '&&' : '||';
  return `A string on its own always counts as true. Write \`${joint} ${instead}\`.`;
};

const chainedComparison: Check = (node) => {
  if (!ts.isBinaryExpression(node) || !asBinary(node, ORDER)) return undefined;
  const { left, operatorToken, right } = node;
  if (!ts.isBinaryExpression(left) || !asBinary(left, ORDER)) return undefined;
  return (
    `Comparisons do not chain: this compares true or false with \`${quote(right)}\`. ` +
    `Write \`${quote(left)} && ${quote(left.right)} ${operatorToken.getText()} ${quote(right)}\`.`
  );
};

/** The statement that ends an `if` or a loop. */
function bodyOf(node: ts.Node): ts.Node | undefined {
  if (ts.isIfStatement(node)) {
    const last = node.elseStatement ?? node.thenStatement;
    return ts.isIfStatement(last) ? bodyOf(last) : last;
  }
  return ts.isForOfStatement(node) || ts.isForStatement(node) || ts.isWhileStatement(node) ? node.statement : undefined;
}

const indentedBlock: Check = (node) => {
  const body = bodyOf(node);
  const { parent } = node;
  if (!body || ts.isBlock(body) || !(ts.isBlock(parent) || ts.isCaseClause(parent))) return undefined;
  const next = Array.from(parent.statements).find(({ pos }) => pos >= node.end);
  const startOf = (it: ts.Node) => positionOf(it.getSourceFile(), it.getStart());
  const { column } = startOf(body);
  if (!next || startOf(next).column !== column || column <= startOf(node).column) return undefined;
  return (
    `Indentation does not make a block, so line ${startOf(next).line} is not part of this statement. ` +
    `Add \`{\` and \`}\`.`
  );
};

const placeholderInQuotes: Check = (node) => {
  if (!ts.isStringLiteral(node) || !/\$\{[^}]+\}/.test(node.text)) return undefined;
  return 'Values are filled in only between backticks. Replace the quotes around this string with backticks.';
};

const HANDLERS = ['onStart', 'onRequest', 'onMessage', 'onTimer'];

const misspeltHandler: Check = (node) => {
  if (!ts.isMethodDeclaration(node)) return undefined;
  const name = node.name.getText();
  if (node.getSourceFile().text.includes(`.${name}`)) return undefined;
  const plain = name.replaceAll('_', '').toLowerCase();
  const meant = name === '__init__' ? 'constructor' : HANDLERS.find((it) => it.toLowerCase() === plain);
  return meant === undefined || meant === name ? undefined : `Nothing calls \`${name}\`. Name it \`${meant}\`.`;
};

const misspeltTimer: Check = (node) => {
  const name = asCall(node, ['setTimer', 'cancelTimer'])?.argument;
  if (!name || !ts.isStringLiteral(name)) return undefined;
  const handler = descendantsOf(node.getSourceFile()).find(
    (it) => ts.isMethodDeclaration(it) && it.name.getText() === 'onTimer',
  );
  const handled = (handler ? descendantsOf(handler) : [])
    .filter(ts.isStringLiteral)
    .filter(({ parent }) => ts.isCaseClause(parent) || asBinary(parent, EQUALITY))
    .map(({ text }) => text);
  // Names that differ in a digit are numbered, and the last of them may be left to an `else`.
  const meant = handled.includes(name.text) || /\d/.test(name.text) ? undefined : nearest(name.text, handled);
  return meant && `This timer is called '${name.text}', but \`onTimer\` looks for '${meant}'.`;
};

export const statementChecks = [
  notCalled,
  unboundMethod,
  missingReturn,
  unusedComparison,
  selfAssignment,
  assignmentAsCondition,
  bareAlternative,
  chainedComparison,
  indentedBlock,
  placeholderInQuotes,
  misspeltHandler,
  misspeltTimer,
];
