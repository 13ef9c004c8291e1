/** JavaScript has no integer type. A fraction is often intended, as in `votes > n / 2`, so it matters where it goes. */
import * as ts from 'typescript/ast';
import { asBinary, asCall, DEPTH_MAX, EQUALITY, isCondition, quote, quoteOperand, unwrapped } from './syntax.ts';
import type { Check, Types } from './types.ts';

/** Whether a statement such as `half = Math.floor(half)` rounds this variable. */
const isRoundedLater = (node: ts.Node): boolean => node.getSourceFile().text.includes(`${node.getText()} = Math.`);

/** The operands of a sum or product, with variables replaced by their initial values. */
function operandsOf(node: ts.Node, types: Types, depth = 0): ts.Node[] {
  const binary = asBinary(node, ['+', '-', '*']);
  const parts = binary ? [binary.left, binary.right] : [unwrapped(types.initialValueOf(node))];
  if (depth === DEPTH_MAX || parts[0] === node || isRoundedLater(node)) return [node];
  return parts.flatMap((part) => operandsOf(part, types, depth + 1));
}

/** The operands of this node that make sense only as integers. */
function integersIn(node: ts.Node): ts.Node[] {
  if (ts.isElementAccessExpression(node)) return [node.argumentExpression];
  const equality = asBinary(node, EQUALITY);
  return equality ? [equality.left, equality.right] : [];
}

const fractionAsInteger: Check = (node, types) => {
  const numbers = integersIn(node).filter((it) => types.kindOf(it) === 'number');
  const operands = numbers.flatMap((it) => operandsOf(it, types));
  const division = operands.find((it) => asBinary(it, ['/']));
  if (division)
    return `This needs an integer, but \`/\` does not round: 5 / 2 is 2.5. Write \`Math.floor(${quote(division)})\`.`;
  if (!ts.isElementAccessExpression(node) || !operands.some((it) => it.getText() === 'this.random()')) return undefined;
  return `An index must be an integer. Write \`Math.floor(${quote(node.argumentExpression)})\`.`;
};

function isRounded({ parent }: ts.Node): boolean {
  if (ts.isParenthesizedExpression(parent)) return isRounded(parent);
  return (asCall(parent, ['floor', 'ceil', 'round', 'trunc']) ?? asBinary(parent, ['|', '>>'])) !== undefined;
}

const halfPlusOne: Check = (node, types) => {
  const sum = asBinary(node, ['+']);
  if (!sum || isRounded(node)) return undefined;
  const startsWithOne = sum.left.getText() === '1';
  if (!startsWithOne && sum.right.getText() !== '1') return undefined;
  const other = startsWithOne ? sum.right : sum.left;
  const half = types.initialValueOf(other);
  if (asBinary(half, ['/'])?.right.getText() !== '2' || isRoundedLater(other)) return undefined;
  return `\`/\` does not round: 3 / 2 + 1 is 2.5. Write \`Math.floor(${quote(half)}) + 1\`.`;
};

/** Without a semicolon, `const half = n // 2` is valid code. */
const floorDivision: Check = (node) => {
  if (
    !ts.isVariableStatement(node) &&
    !ts.isExpressionStatement(node) &&
    !ts.isReturnStatement(node) &&
    !ts.isPropertyDeclaration(node)
  )
    return undefined;
  const rest = node.getSourceFile().text.slice(node.end);
  if (node.getText().endsWith(';') || !/^ *\/\/ *\d+( *[+-] *\d+)?;? *\r?\n/.test(rest)) return undefined;
  return '`//` starts a comment. Divide with `/`, and round down with `Math.floor`.';
};

const negativeRemainder: Check = (node) => {
  const binary = ts.isElementAccessExpression(node) ? asBinary(node.argumentExpression, ['%']) : undefined;
  const difference = binary && asBinary(binary.left, ['-']);
  if (!binary || !difference || difference.left.getText().includes(binary.right.getText())) return undefined;
  const size = quoteOperand(binary.right);
  return `\`%\` keeps the sign: -1 % 3 is -1, not 2. Write \`(${quote(binary.left)} + ${size}) % ${size}\`.`;
};

const indexAsCondition: Check = (node, types) => {
  if (!isCondition(node) || types.kindOf(node) !== 'number') return undefined;
  const value = types.initialValueOf(node);
  const call = asCall(value, ['indexOf', 'findIndex', 'find', 'shift', 'pop']);
  if (!call || types.kindOf(call.receiver) !== 'array') return undefined;
  return call.method === 'indexOf' || call.method === 'findIndex'
    ? `\`${call.method}\` returns -1 for "not found", which counts as true, but index 0 counts as false. ` +
        'Compare with -1.'
    : `\`${call.method}\` may return the element 0, which counts as false, just like a missing one. ` +
        `Compare with \`undefined\`.`;
};

export const numberChecks = [fractionAsInteger, halfPlusOne, floorDivision, negativeRemainder, indexAsCondition];
