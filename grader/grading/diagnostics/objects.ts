/** Python and Java can compare, hash and print an object by its contents. JavaScript does none of these. */
import * as ts from 'typescript/ast';
import { haveSameOrigin, isUpdatedInPlace } from './identity.ts';
import { asBinary, asCall, EQUALITY, ORDER, quote } from './syntax.ts';
import { type Check, isObject, type Types } from './types.ts';

const FIELDS_MAX = 3;

/** What to compare, for a value like this one. A field may be an object itself, so this gives no code. */
function comparison(node: ts.Node, types: Types): string {
  if (types.kindOf(node) !== 'object') return 'the number of elements, and each element';
  const fields = types.propertiesOf(node).map((it) => `\`${it}\``);
  if (fields.length === 0) return 'the fields';
  return `the fields one by one: ${fields.slice(0, FIELDS_MAX).join(', ')}${fields.length > FIELDS_MAX ? ' and so on' : ''}`;
}

const objectsCompared: Check = (node, types) => {
  const binary = asBinary(node, EQUALITY);
  if (!binary || !isObject(types.kindOf(binary.right)) || !isObject(types.kindOf(binary.left))) return undefined;
  if (haveSameOrigin(binary.left, binary.right, types)) return undefined;
  if (isUpdatedInPlace(binary.left, types) && isUpdatedInPlace(binary.right, types)) return undefined;
  return (
    `With \`${binary.operator}\`, an object is equal only to itself, never to a copy. ` +
    `Compare ${comparison(binary.left, types)}.`
  );
};

const objectsOrdered: Check = (node, types) => {
  const binary = asBinary(node, ORDER);
  if (!binary || !isObject(types.kindOf(binary.left)) || types.propertiesOf(binary.left).includes('valueOf'))
    return undefined;
  return (
    `\`${binary.operator}\` turns arrays and objects into strings, so [10] < [9]. ` +
    'Compare one number at a time, and go on to the next only if they are equal.'
  );
};

const objectSearchedFor: Check = (node, types) => {
  const call = asCall(node, ['includes', 'indexOf', 'lastIndexOf']);
  if (!call?.argument || types.kindOf(call.receiver) !== 'array' || !isObject(types.kindOf(call.argument)))
    return undefined;
  if (haveSameOrigin(call.receiver, call.argument, types) || isUpdatedInPlace(call.argument, types)) return undefined;
  return (
    `\`${call.method}\` finds only the very same object, never a copy. ` +
    `Use \`${call.method === 'includes' ? 'some' : 'findIndex'}\`, and compare ${comparison(call.argument, types)}.`
  );
};

const objectAsKey: Check = (node, types) => {
  const call = asCall(node, ['add', 'has', 'get', 'set', 'delete']);
  if (!call?.argument || !isObject(types.kindOf(call.argument))) return undefined;
  const kind = types.kindOf(call.receiver);
  if (kind !== 'Set' && kind !== 'Map') return undefined;
  if (haveSameOrigin(call.receiver, call.argument, types) || isUpdatedInPlace(call.argument, types)) return undefined;
  return (
    `A ${kind} treats two objects or arrays with equal contents as different ${kind === 'Set' ? 'members' : 'keys'}. ` +
    'Use a string made from the contents, for example with `join`.'
  );
};

const objectAsString: Check = (node, types) => {
  const { parent } = node;
  const sum = asBinary(parent, ['+']);
  const isConverted =
    (ts.isTemplateSpan(parent) && parent.expression === node) ||
    (ts.isElementAccessExpression(parent) && parent.argumentExpression === node) ||
    (ts.isCallExpression(parent) && parent.arguments[0] === node && parent.expression.getText() === 'String') ||
    (ts.isPropertyAccessExpression(parent) && parent.expression === node && parent.name.text === 'toString') ||
    sum?.left === node ||
    sum?.right === node;
  if (!isConverted) return undefined;
  const kind = types.kindOf(node);
  if (kind === 'Set' || kind === 'Map')
    return `As a string, every ${kind} is "[object ${kind}]". Write \`[...${quote(node)}].join()\`.`;
  // An Error has a `stack`, and a string form that its type does not mention.
  if (kind !== 'object' || types.propertiesOf(node).some((it) => it === 'toString' || it === 'stack')) return undefined;
  return `As a string, \`${quote(node)}\` is "[object Object]", whatever it contains. Use its fields instead.`;
};

const sharedFill: Check = (node, types) => {
  const call = asCall(node, ['fill']);
  if (!call?.argument || types.kindOf(call.receiver) !== 'array' || !isObject(types.kindOf(call.argument)))
    return undefined;
  const problem = '`fill` puts the same object in every position, so changing one changes all.';
  const { receiver, argument } = call;
  const isFresh =
    ts.isObjectLiteralExpression(argument) || ts.isArrayLiteralExpression(argument) || ts.isNewExpression(argument);
  // The suggestion makes another array, so it would not change one that exists already.
  if (!isFresh || !/^(new )?Array\b/.test(receiver.getText())) return `${problem} Make a new one for each position.`;
  const value = ts.isObjectLiteralExpression(argument) ? `(${quote(argument)})` : quote(argument);
  return `${problem} Write \`Array.from(${quote(receiver)}, () => ${value})\`.`;
};

export const objectChecks = [
  objectsCompared,
  objectsOrdered,
  objectSearchedFor,
  objectAsKey,
  objectAsString,
  sharedFill,
];
