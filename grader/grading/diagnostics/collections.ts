/** Arrays, Sets and Maps that are used like Python's lists, sets and dicts. */
import * as ts from 'typescript/unstable/ast';
import { asBinary, asCall, assignedBy, isCondition, quote } from './syntax.ts';
import { type Check, isCollection, isObject } from './types.ts';

const inOperator: Check = (node, types) => {
  const it = asBinary(node, ['in']);
  if (!it) return undefined;
  const kind = types.kindOf(it.right);
  const call = (method: string) => `\`${quote(it.right, 'xs')}.${method}(${quote(it.left)})\``;
  if (kind === 'array') return `\`in\` looks at an array's indices, not at its elements. Write ${call('includes')}.`;
  if (kind === 'string') return `\`in\` does not search a string. Write ${call('includes')}.`;
  return isCollection(kind) ? `\`in\` does not look at the contents of a ${kind}. Write ${call('has')}.` : undefined;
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
  const it = asCall(node, ['sort', 'toSorted']);
  if (!it || types.kindOf(it.receiver) !== 'array') return undefined;
  const byField = `\`${it.method}((a, b) => a.x - b.x)\``;
  if (it.argument !== undefined) {
    const isKey = ts.isArrowFunction(it.argument) && it.argument.parameters.length === 1;
    return isKey ? `\`${it.method}\` takes a comparison of two elements, not a key. Write ${byField}.` : undefined;
  }
  const kind = types.elementKindOf(it.receiver);
  if (kind === 'number')
    return `\`${it.method}()\` orders numbers as strings: 1, 10, 2. Write \`${it.method}((a, b) => a - b)\`.`;
  return isObject(kind) ? `\`${it.method}()\` orders arrays and objects as strings. Write ${byField}.` : undefined;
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
  const it = asCall(node, ['keys', 'values', 'entries', 'stringify']);
  if (!it?.argument || it.argumentCount > 1 || !['Object', 'JSON'].includes(it.receiver.getText())) return undefined;
  const kind = types.kindOf(it.argument);
  if (kind !== 'Map' && kind !== 'Set') return undefined;
  const name = quote(it.argument);
  const instead = it.method === 'stringify' ? `JSON.stringify([...${name}])` : `[...${name}.${it.method}()]`;
  return `\`${it.receiver.getText()}.${it.method}\` treats every ${kind} as empty. Write \`${instead}\`.`;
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
  const it = asBinary(node, ['+', '+=']);
  if (!it || types.kindOf(it.left) !== 'array' || types.kindOf(it.right) !== 'array') return undefined;
  return (
    `\`${it.operator}\` turns two arrays into a string. ` +
    `Write \`[...${quote(it.left, 'xs')}, ...${quote(it.right, 'ys')}]\`.`
  );
};

const popWithIndex: Check = (node, types) => {
  const it = asCall(node, ['pop']);
  if (!it?.argument || types.kindOf(it.receiver) !== 'array') return undefined;
  const instead = it.argument.getText() === '0' ? 'shift()' : `splice(${quote(it.argument)}, 1)`;
  return `\`pop\` always removes the last element. Write \`${quote(it.receiver, 'xs')}.${instead}\`.`;
};

const wrongSize: Check = (node, types) => {
  if (!ts.isPropertyAccessExpression(node) || !['length', 'size'].includes(node.name.text)) return undefined;
  const kind = types.kindOf(node.expression);
  const right = kind === 'array' ? 'length' : 'size';
  if (!isCollection(kind) || node.name.text === right) return undefined;
  return `This ${kind} has no \`${node.name.text}\`. Write \`${quote(node.expression, 'xs')}.${right}\`.`;
};

const unfilledArray: Check = (node) => {
  const it = asCall(node, ['map', 'forEach']);
  if (!it || !(ts.isNewExpression(it.receiver) || ts.isCallExpression(it.receiver))) return undefined;
  if (it.receiver.expression.getText() !== 'Array' || it.receiver.arguments?.length !== 1) return undefined;
  return (
    `\`${it.method}\` skips every position of a new \`Array(n)\`. ` +
    `Write \`Array.from({ length: n }, (_, i) => …)\`.`
  );
};

const discardedCopy: Check = (node, types) => {
  const it = asCall(node, ['concat', 'filter', 'slice', 'toSorted', 'toReversed', 'toSpliced', 'with']);
  if (!it || !ts.isExpressionStatement(node.parent) || types.kindOf(it.receiver) !== 'array') return undefined;
  const list = quote(it.receiver, 'xs');
  return (
    `\`${it.method}\` returns a new array, and leaves this one as it is. ` +
    `Write \`${list} = ${list}.${it.method}(…)\`.`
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
