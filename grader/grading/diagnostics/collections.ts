/** Arrays, Sets and Maps that are used like Python's lists, sets and dicts. */
import * as ts from 'typescript/ast';
import { asBinary, asCall, assignedBy, isCondition, quote } from './syntax.ts';
import { type Check, isCollection, isObject } from './types.ts';

const inOperator: Check = (node, types) => {
  const binary = asBinary(node, ['in']);
  if (!binary) return undefined;
  const kind = types.kindOf(binary.right);
  const instead = (method: string) => `\`${quote(binary.right, 'xs')}.${method}(${quote(binary.left)})\``;
  if (kind === 'array') return `\`in\` looks at an array's indices, not at its elements. Write ${instead('includes')}.`;
  if (kind === 'string') return `\`in\` does not search a string. Write ${instead('includes')}.`;
  return isCollection(kind) ? `\`in\` does not look at the contents of a ${kind}. Write ${instead('has')}.` : undefined;
};

const forIn: Check = (node, types) => {
  if (!ts.isForInStatement(node)) return undefined;
  const kind = types.kindOf(node.expression);
  if (!isCollection(kind)) return undefined;
  const effect = kind === 'array' ? `gives an array's indices, as strings: "0", "1", …` : `finds nothing in a ${kind}.`;
  const source = quote(node.expression, 'xs') + (kind === 'Map' ? '.keys()' : '');
  return `\`for … in\` ${effect} Write \`for (${quote(node.initializer, 'const x')} of ${source})\`.`;
};

const setOfString: Check = (node, types) => {
  const argument = ts.isNewExpression(node) && node.expression.getText() === 'Set' ? node.arguments?.[0] : undefined;
  if (!argument || types.kindOf(argument) !== 'string') return undefined;
  const text = quote(argument);
  return `\`new Set(${text})\` holds the characters of the string, not the string. Write \`new Set([${text}])\`.`;
};

const sortOrder: Check = (node, types) => {
  const call = asCall(node, ['sort', 'toSorted']);
  if (!call || types.kindOf(call.receiver) !== 'array') return undefined;
  const byField = `\`${call.method}((a, b) => a.x - b.x)\``;
  if (call.argument !== undefined) {
    const isKey = ts.isArrowFunction(call.argument) && call.argument.parameters.length === 1;
    return isKey ? `\`${call.method}\` takes a comparison of two elements, not a key. Write ${byField}.` : undefined;
  }
  const kind = types.elementKindOf(call.receiver);
  if (kind === 'number')
    return `\`${call.method}()\` orders numbers as strings: 1, 10, 2. Write \`${call.method}((a, b) => a - b)\`.`;
  return isObject(kind) ? `\`${call.method}()\` orders arrays and objects as strings. Write ${byField}.` : undefined;
};

const negativeIndex: Check = (node, types) => {
  if (!ts.isElementAccessExpression(node)) return undefined;
  const index = node.argumentExpression;
  if (!ts.isPrefixUnaryExpression(index) || index.operator !== ts.SyntaxKind.MinusToken) return undefined;
  if (!['array', 'string'].includes(types.kindOf(node.expression))) return undefined;
  const list = quote(node.expression, 'xs');
  const isAssigned = assignedBy(node.parent) === node;
  const instead = isAssigned ? `${list}[${list}.length - ${quote(index.operand)}]` : `${list}.at(${quote(index)})`;
  return `A negative index does not count from the end. Write \`${instead}\`.`;
};

const emptyIsTrue: Check = (node, types) => {
  if (!isCondition(node)) return undefined;
  const kind = types.kindOf(node);
  if (!isCollection(kind) || types.mayBeNullish(node)) return undefined;
  // `xs && xs.length > 0` is only more careful than it needs to be.
  const test = ts.isPrefixUnaryExpression(node.parent) ? node.parent : node;
  const rest = asBinary(test.parent, ['&&', '||'])?.right.getText();
  if (/^\.(length|size|has|includes|some)\b/.test(rest?.split(node.getText())[1] ?? '')) return undefined;
  // A cast or a `!` can hide that the value may be missing, and then the test makes sense.
  const value = types.initialValueOf(node);
  if (ts.isAsExpression(value) || ts.isNonNullExpression(value) || ts.isElementAccessExpression(value))
    return undefined;
  const size = `${quote(node, 'xs')}.${kind === 'array' ? 'length' : 'size'}`;
  return (
    `Even an empty ${kind} counts as true. ` +
    `Test \`${size} ${ts.isPrefixUnaryExpression(node.parent) ? '===' : '>'} 0\`.`
  );
};

const bracketsOnMap: Check = (node, types) => {
  if (!ts.isElementAccessExpression(node) || types.kindOf(node.expression) !== 'Map') return undefined;
  const map = quote(node.expression, 'map');
  const key = quote(node.argumentExpression, 'key');
  if (key === 'Symbol.iterator') return undefined;
  const isAssigned = assignedBy(node.parent) === node;
  const call = isAssigned ? `set(${key}, value)` : `${ts.isDeleteExpression(node.parent) ? 'delete' : 'get'}(${key})`;
  return `Square brackets do not work on a Map. Write \`${map}.${call}\`.`;
};

const mapAsObject: Check = (node, types) => {
  const call = asCall(node, ['keys', 'values', 'entries', 'stringify']);
  if (!call?.argument || call.argumentCount > 1 || !['Object', 'JSON'].includes(call.receiver.getText()))
    return undefined;
  const kind = types.kindOf(call.argument);
  if (kind !== 'Map' && kind !== 'Set') return undefined;
  const name = quote(call.argument);
  const instead = call.method === 'stringify' ? `JSON.stringify([...${name}])` : `[...${name}.${call.method}()]`;
  return `\`${call.receiver.getText()}.${call.method}\` treats every ${kind} as empty. Write \`${instead}\`.`;
};

const mapSpread: Check = (node, types) => {
  if (!ts.isSpreadAssignment(node) || types.kindOf(node.expression) !== 'Map') return undefined;
  const map = quote(node.expression, 'map');
  return `\`{ ...${map} }\` copies no entries. Write \`new Map(${map})\` or \`Object.fromEntries(${map})\`.`;
};

const deletedElement: Check = (node, types) => {
  if (!ts.isDeleteExpression(node) || !ts.isElementAccessExpression(node.expression)) return undefined;
  const { expression: list, argumentExpression: index } = node.expression;
  if (types.kindOf(list) !== 'array') return undefined;
  return (
    `\`delete\` leaves a gap, and the array keeps its length. ` +
    `Write \`${quote(list, 'xs')}.splice(${quote(index)}, 1)\`.`
  );
};

const arraysAdded: Check = (node, types) => {
  const binary = asBinary(node, ['+', '+=']);
  if (!binary || types.kindOf(binary.left) !== 'array' || types.kindOf(binary.right) !== 'array') return undefined;
  return (
    `\`${binary.operator}\` turns two arrays into a string. ` +
    `Write \`[...${quote(binary.left, 'xs')}, ...${quote(binary.right, 'ys')}]\`.`
  );
};

const popWithIndex: Check = (node, types) => {
  const call = asCall(node, ['pop']);
  if (!call?.argument || types.kindOf(call.receiver) !== 'array') return undefined;
  const instead = call.argument.getText() === '0' ? 'shift()' : `splice(${quote(call.argument)}, 1)`;
  return `\`pop\` always removes the last element. Write \`${quote(call.receiver, 'xs')}.${instead}\`.`;
};

const wrongSize: Check = (node, types) => {
  if (!ts.isPropertyAccessExpression(node) || !['length', 'size'].includes(node.name.text)) return undefined;
  const kind = types.kindOf(node.expression);
  const right = kind === 'array' ? 'length' : 'size';
  if (!isCollection(kind) || node.name.text === right) return undefined;
  return `This ${kind} has no \`${node.name.text}\`. Write \`${quote(node.expression, 'xs')}.${right}\`.`;
};

const unfilledArray: Check = (node) => {
  const call = asCall(node, ['map', 'forEach']);
  if (!call || !(ts.isNewExpression(call.receiver) || ts.isCallExpression(call.receiver))) return undefined;
  if (call.receiver.expression.getText() !== 'Array' || call.receiver.arguments?.length !== 1) return undefined;
  return (
    `\`${call.method}\` skips every position of a new \`Array(n)\`. ` +
    `Write \`Array.from({ length: n }, (_, i) => …)\`.`
  );
};

const discardedCopy: Check = (node, types) => {
  const call = asCall(node, ['concat', 'filter', 'slice', 'toSorted', 'toReversed', 'toSpliced', 'with']);
  if (!call || !ts.isExpressionStatement(node.parent) || types.kindOf(call.receiver) !== 'array') return undefined;
  const list = quote(call.receiver, 'xs');
  return (
    `\`${call.method}\` returns a new array, and leaves this one as it is. ` +
    `Write \`${list} = ${list}.${call.method}(…)\`.`
  );
};

export const collectionChecks = [
  inOperator,
  forIn,
  setOfString,
  sortOrder,
  negativeIndex,
  emptyIsTrue,
  bracketsOnMap,
  mapAsObject,
  mapSpread,
  deletedElement,
  arraysAdded,
  popWithIndex,
  wrongSize,
  unfilledArray,
  discardedCopy,
];
