/**
 * Equal objects can have different JSON texts. The tests write an object's keys as the program's literals do
 * (`engine/simulator/inputs.ts`), so these checks look for the cases in which the literals give no single order.
 */
import * as ts from 'typescript/ast';
import { asBinary, asCall, descendantsOf, EQUALITY, positionOf, quote, quoteOperand } from './syntax.ts';
import type { Check, Types } from './types.ts';

function argumentOf(node: ts.Node, global: string, methods: readonly string[]): ts.Node | undefined {
  const call = asCall(node, methods);
  return call?.receiver.getText() === global && call.argumentCount === 1 ? call.argument : undefined;
}

/** Whether the value only ends up in a print or an error, or is parsed again. */
function isOnlyShown(node: ts.Node): boolean {
  for (let at = node.parent; !ts.isSourceFile(at); at = at.parent) {
    if (ts.isThrowStatement(at)) return true;
    if (ts.isCallExpression(at) && /^console\.|(^|\.)(note|log|debug)$/.test(at.expression.getText())) return true;
  }
  return argumentOf(node.parent, 'JSON', ['parse']) !== undefined;
}

function fileAndLineOf(node: ts.Node): string {
  const source = node.getSourceFile();
  return `${source.fileName.replace(/.*[\\/]/, '')}:${positionOf(source, node.getStart()).line}`;
}

const haveSameMembers = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((key) => b.includes(key));

/** Undefined if it has a spread. */
function keysIn({ properties }: ts.ObjectLiteralExpression): string[] | undefined {
  const keys = [...properties].flatMap((it) => (ts.isSpreadAssignment(it) ? [] : it.name.getText()));
  return keys.length === properties.length ? keys.map((key) => key.replace(/['"]/g, '')) : undefined;
}

/** Whether the literal's keys get their order from several places. `{ ...old, x }` keeps that of `old`. */
function isAssembled(literal: ts.ObjectLiteralExpression, types: Types): boolean {
  const [first, second, ...others] = literal.properties;
  if (first === undefined || keysIn(literal) !== undefined) return false;
  if (ts.isSpreadAssignment(first))
    return !haveSameMembers(types.propertiesOf(first.expression), types.propertiesOf(literal));
  // The tests also write `{ type, ...fields }` like this.
  return first.name.getText() !== 'type' || second === undefined || others.length > 0;
}

/** Why two equal objects of one of these types may differ in their order. */
function doubtAbout(shapes: ReturnType<Types['shapesIn']>, types: Types): string | undefined {
  if (shapes.length === 0) return undefined;
  const literals = types.sources.flatMap(descendantsOf).filter(ts.isObjectLiteralExpression);
  for (const { keys, required } of shapes) {
    const orders = new Map<string, ts.Node>();
    for (const literal of literals) {
      const own = keysIn(literal) ?? types.propertiesOf(literal);
      const fits = own.length > 1 && own.every((it) => keys.includes(it)) && required.every((it) => own.includes(it));
      if (!fits || isOnlyShown(literal)) continue;
      if (isAssembled(literal, types))
        return `an equal object may have another order than at ${fileAndLineOf(literal)}`;
      if (keysIn(literal) !== undefined) orders.set(own.filter((it) => required.includes(it)).join(), literal);
    }
    const [one, other] = orders.values();
    if (one && other) return `${fileAndLineOf(one)} and ${fileAndLineOf(other)} write them in different orders`;
  }
  return undefined;
}

const orderInDoubt: Check = (node, types) => {
  const serialised = argumentOf(node, 'JSON', ['stringify']);
  const isJoined = ts.isPropertyAccessExpression(node.parent) && node.parent.name.text === 'join';
  const value = serialised ?? (isJoined ? argumentOf(node, 'Object', ['keys', 'values', 'entries']) : undefined);
  if (value === undefined || isOnlyShown(node)) return undefined;
  const doubt = doubtAbout(types.shapesIn(value), types);
  return doubt && `This string depends on the order of keys, and ${doubt}. List the fields yourself, in an array.`;
};

const dictionariesCompared: Check = (node, types) => {
  const comparison = asBinary(node, EQUALITY);
  const [value] = [comparison?.left, comparison?.right].flatMap(
    (side) => (side && argumentOf(side, 'JSON', ['stringify'])) ?? [],
  );
  if (!value || types.kindOf(value) !== 'object' || types.propertiesOf(value).length > 0) return undefined;
  if (comparison && ts.isStringLiteral(comparison.right)) return undefined; // as in `=== '{}'`
  return (
    'Equal objects have different JSON if their keys were added in different orders. ' +
    `In place of \`${quote(value)}\`, write \`Object.keys(${quote(value)}).sort().map((key) => [key, ${quoteOperand(value)}[key]])\`, ` +
    'and sort the other side too.'
  );
};

export const keyOrderChecks = [orderInDoubt, dictionariesCompared];
