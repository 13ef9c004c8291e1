/** Arrays, Sets and Maps that are used like Python's lists, sets and dicts. */
import * as ts from 'typescript/ast';
import {
  asAssignment,
  asBinary,
  asCall,
  assignedBy,
  descendantsOf,
  EQUALITY,
  isCondition,
  ORDER,
  quote,
  quoteOperand,
} from './syntax.ts';
import { type Check, isCollection, isObject, type Types } from './types.ts';

const inOperator: Check = (node, types) => {
  const binary = asBinary(node, ['in']);
  if (!binary) return undefined;
  const kind = types.kindOf(binary.right);
  // A number can only be meant as an index, unless the array holds numbers.
  if (kind === 'array' && types.kindOf(binary.left) === 'number' && types.elementKindOf(binary.right) !== 'number')
    return undefined;
  const instead = (method: string) => `\`${quoteOperand(binary.right)}.${method}(${quote(binary.left)})\``;
  if (kind === 'array') return `\`in\` looks at an array's indices, not at its elements. Write ${instead('includes')}.`;
  if (kind === 'string') return `\`in\` does not search a string. Write ${instead('includes')}.`;
  return isCollection(kind) ? `\`in\` does not look at the contents of a ${kind}. Write ${instead('has')}.` : undefined;
};

/** Where the body of the loop uses its variable. */
function usesIn({ initializer, statement }: ts.ForInStatement): ts.Node[] {
  const name = descendantsOf(initializer).find(ts.isIdentifier)?.text;
  const isField = (it: ts.Node) => ts.isPropertyAccessExpression(it.parent) && it.parent.name === it;
  return descendantsOf(statement).filter((it) => ts.isIdentifier(it) && it.text === name && !isField(it));
}

/** Whether this use of a loop's variable makes sense only for an index of `array`, and not for an element. */
function needsIndex(use: ts.Node, array: ts.Node, types: Types): boolean {
  const { parent } = use;
  const elements = types.elementKindOf(array);
  if (ts.isElementAccessExpression(parent) && parent.argumentExpression === use) {
    const indexed = parent.expression;
    return indexed.getText() === array.getText() || (types.kindOf(indexed) === 'array' && elements !== 'number');
  }
  const binary = asBinary(parent, ['+', '-', '*', '%', ...ORDER, ...EQUALITY]);
  const other = binary?.left === use ? binary.right : binary?.left;
  return other !== undefined && types.kindOf(other) === 'number' && elements !== 'number';
}

const forIn: Check = (node, types) => {
  if (!ts.isForInStatement(node)) return undefined;
  const kind = types.kindOf(node.expression);
  if (!isCollection(kind)) return undefined;
  const uses = kind === 'array' ? usesIn(node) : [];
  // Whoever parses the index knows that it is a string.
  if (uses.some(({ parent }) => /^(Number\.)?parseInt\(/.test(parent.getText()))) return undefined;
  const wantsKeys = kind === 'Map' || uses.some((it) => needsIndex(it, node.expression, types));
  const effect = kind === 'array' ? `gives an array's indices, as strings: "0", "1", …` : `finds nothing in a ${kind}.`;
  const source = wantsKeys ? `${quoteOperand(node.expression)}.keys()` : quote(node.expression);
  return `\`for … in\` ${effect} Write \`for (${quote(node.initializer)} of ${source})\`.`;
};

const setOfString: Check = (node, types) => {
  const argument = ts.isNewExpression(node) && node.expression.getText() === 'Set' ? node.arguments?.[0] : undefined;
  if (!argument || types.kindOf(argument) !== 'string') return undefined;
  const text = quote(argument);
  return `\`new Set(${text})\` holds the characters of the string, not the string. Write \`new Set([${text}])\`.`;
};

const PASS_COMPARISON = 'Pass a function of two elements that returns a negative number if the first comes first.';

/** For a key such as `(it) => it.time`, whose value is a number: `.time`. */
function numericFieldOf({ parameters, body }: ts.ArrowFunction, types: Types): string | undefined {
  const [, owner, path] = /^(\w+)((?:\.\w+)+)$/.exec(body.getText()) ?? [];
  const isNumber = types.kindOf(body) === 'number' && !types.mayBeNullish(body);
  return isNumber && owner === parameters[0]?.name.getText() ? path : undefined;
}

const sortOrder: Check = (node, types) => {
  const call = asCall(node, ['sort', 'toSorted']);
  if (!call || types.kindOf(call.receiver) !== 'array') return undefined;
  const { method, argument } = call;
  const byField = (field: string) => `Write \`${method}((a, b) => a${field} - b${field})\`.`;
  if (argument !== undefined) {
    if (!ts.isArrowFunction(argument) || argument.parameters.length !== 1) return undefined;
    const field = numericFieldOf(argument, types);
    return `\`${method}\` takes a comparison, not a key. ${field === undefined ? PASS_COMPARISON : byField(field)}`;
  }
  const kind = types.elementKindOf(call.receiver);
  if (kind === 'number') return `\`${method}()\` orders numbers as strings: 1, 10, 2. ${byField('')}`;
  return isObject(kind) ? `\`${method}()\` orders arrays and objects as strings. ${PASS_COMPARISON}` : undefined;
};

const negativeIndex: Check = (node, types) => {
  if (!ts.isElementAccessExpression(node)) return undefined;
  const index = node.argumentExpression;
  if (!ts.isPrefixUnaryExpression(index) || index.operator !== ts.SyntaxKind.MinusToken) return undefined;
  if (!['array', 'string'].includes(types.kindOf(node.expression))) return undefined;
  const list = quote(node.expression);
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
  const size = `${quoteOperand(node)}.${kind === 'array' ? 'length' : 'size'}`;
  return (
    `Even an empty ${kind} counts as true. ` +
    `Test \`${size} ${ts.isPrefixUnaryExpression(node.parent) ? '===' : '>'} 0\`.`
  );
};

/** Whether the code around the expression does the right thing if its value is undefined. */
function allowsUndefined(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isPropertyAccessExpression(parent)) return parent.questionDotToken !== undefined;
  return isCondition(node) || asBinary(parent, ['??', ...EQUALITY]) !== undefined;
}

const bracketsOnMap: Check = (node, types) => {
  if (!ts.isElementAccessExpression(node) || types.kindOf(node.expression) !== 'Map') return undefined;
  const map = quote(node.expression);
  const key = quote(node.argumentExpression);
  if (key === 'Symbol.iterator') return undefined;
  const problem = 'Square brackets do not work on a Map.';
  const get = `${map}.get(${key})`;
  const isThere = ', where the ! says that the key is there';
  const assignment = asAssignment(node.parent);
  if (ts.isDeleteExpression(node.parent)) return `${problem} Write \`${map}.delete(${key})\`.`;
  if (assignment?.target !== node)
    return allowsUndefined(node) ? `${problem} Write \`${get}\`.` : `${problem} Write \`${get}!\`${isThere}.`;
  const { operator, value } = assignment;
  const set = (text: string) => `${problem} Write \`${map}.set(${key}, ${text})\``;
  if (operator === '' && value !== undefined) return `${set(quote(value))}.`;
  const rest = `${operator} ${value === undefined ? 1 : quoteOperand(value)}`;
  return operator === '??' || operator === '||' ? `${set(`${get} ${rest}`)}.` : `${set(`${get}! ${rest}`)}${isThere}.`;
};

const mapAsObject: Check = (node, types) => {
  const call = asCall(node, ['keys', 'values', 'entries', 'stringify']);
  if (!call?.argument || call.argumentCount > 1 || !['Object', 'JSON'].includes(call.receiver.getText()))
    return undefined;
  const kind = types.kindOf(call.argument);
  if (kind !== 'Map' && kind !== 'Set') return undefined;
  const name = quote(call.argument);
  const instead =
    call.method === 'stringify'
      ? `JSON.stringify([...${name}])`
      : `[...${quoteOperand(call.argument)}.${call.method}()]`;
  return `\`${call.receiver.getText()}.${call.method}\` treats every ${kind} as empty. Write \`${instead}\`.`;
};

const mapSpread: Check = (node, types) => {
  if (!ts.isSpreadAssignment(node) || types.kindOf(node.expression) !== 'Map') return undefined;
  const map = quote(node.expression);
  const isAlone = descendantsOf(node.parent).length === descendantsOf(node).length + 1;
  return isAlone
    ? `\`{ ...${map} }\` copies no entries. Write \`new Map(${map})\` or \`Object.fromEntries(${map})\`.`
    : `In an object, \`...${map}\` copies no entries. Write \`...Object.fromEntries(${map})\`.`;
};

const deletedElement: Check = (node, types) => {
  if (!ts.isDeleteExpression(node) || !ts.isElementAccessExpression(node.expression)) return undefined;
  const { expression: list, argumentExpression: index } = node.expression;
  if (types.kindOf(list) !== 'array') return undefined;
  return `\`delete\` leaves a gap, and the array keeps its length. Write \`${quote(list)}.splice(${quote(index)}, 1)\`.`;
};

const arraysAdded: Check = (node, types) => {
  const binary = asBinary(node, ['+', '+=']);
  if (!binary || types.kindOf(binary.left) !== 'array' || types.kindOf(binary.right) !== 'array') return undefined;
  const left = quote(binary.left);
  const right = quote(binary.right);
  const instead = binary.operator === '+' ? `[...${left}, ...${right}]` : `${left}.push(...${right})`;
  return `\`${binary.operator}\` turns two arrays into a string. Write \`${instead}\`.`;
};

const popWithIndex: Check = (node, types) => {
  const call = asCall(node, ['pop']);
  if (!call?.argument || types.kindOf(call.receiver) !== 'array') return undefined;
  const splice = `splice(${quote(call.argument)}, 1)${ts.isExpressionStatement(node.parent) ? '' : '[0]'}`;
  const instead = call.argument.getText() === '0' ? 'shift()' : splice;
  return `\`pop\` always removes the last element. Write \`${quote(call.receiver)}.${instead}\`.`;
};

const wrongSize: Check = (node, types) => {
  if (!ts.isPropertyAccessExpression(node) || !['length', 'size'].includes(node.name.text)) return undefined;
  const kind = types.kindOf(node.expression);
  const right = kind === 'array' ? 'length' : 'size';
  if (!isCollection(kind) || node.name.text === right) return undefined;
  const problem = `This ${kind} has no \`${node.name.text}\`.`;
  // The size of a Set or a Map cannot be assigned.
  if (kind !== 'array' && assignedBy(node.parent) === node)
    return `${problem} To empty it, write \`${quote(node.expression)}.clear()\`.`;
  return `${problem} Write \`${quote(node.expression)}.${right}\`.`;
};

const unfilledArray: Check = (node) => {
  const call = asCall(node, ['map', 'forEach']);
  if (!call || !(ts.isNewExpression(call.receiver) || ts.isCallExpression(call.receiver))) return undefined;
  if (call.receiver.expression.getText() !== 'Array' || call.receiver.arguments?.length !== 1) return undefined;
  const array = quote(call.receiver);
  return `\`${call.method}\` skips every position of a new array. Write \`[...${array}.keys()]\`, which holds 0, 1, 2, …`;
};

/** Whether it is a variable or a field that may get a new value. */
function isAssignable(node: ts.Node, types: Types): boolean {
  const declaration = types.declarationOf(node);
  if (declaration === undefined) return false;
  if (ts.isVariableDeclaration(declaration)) return !declaration.parent.getText().startsWith('const');
  const isField = ts.isPropertyDeclaration(declaration) && !/^[\w\s]*\breadonly\b/.test(declaration.getText());
  return isField || declaration.kind === ts.SyntaxKind.Parameter;
}

const discardedCopy: Check = (node, types) => {
  const call = asCall(node, ['concat', 'filter', 'slice', 'toSorted', 'toReversed', 'toSpliced', 'with']);
  if (!call || !ts.isExpressionStatement(node.parent) || types.kindOf(call.receiver) !== 'array') return undefined;
  const advice = isAssignable(call.receiver, types)
    ? `Write \`${quote(call.receiver)} = ${quote(node)}\`.`
    : 'Keep the result in a variable.';
  return `\`${call.method}\` returns a new array, and leaves this one as it is. ${advice}`;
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
