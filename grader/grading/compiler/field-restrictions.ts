/**
 * Rejects a field that is given a value which nothing can read from outside, such as a running generator. The model
 * checker would refuse it too, but only once a test gets that far. It still does where the source is less plain.
 */
import type { AnyNode, CallExpression } from 'acorn';
import type { Advice } from './globals.ts';
import type { Context } from './state-restrictions.ts';
import { bare, isFunction, keyName, nodesIn } from './syntax.ts';

export function checkFields(context: Context): void {
  for (const node of nodesIn(context.source.ast)) {
    for (const value of storedBy(node, context).flatMap(partsOf)) {
      const advice = adviceFor(initialValue(value, context), context);
      if (advice !== undefined) context.report(value, advice);
    }
  }
}

const storingMethods: ReadonlySet<string | undefined> = new Set(['add', 'push', 'set', 'unshift']);
const iteratorMethods: ReadonlySet<string | undefined> = new Set(['entries', 'keys', 'values']);

/** The values that `node` puts into a field, or into a collection in a field. */
function storedBy(node: AnyNode, context: Context): readonly AnyNode[] {
  if (node.type === 'PropertyDefinition') return node.value && !node.static ? [node.value] : [];
  if (node.type === 'AssignmentExpression') return isField(node.left) ? [node.right] : [];
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return [];
  return storingMethods.has(keyName(node.callee)) && isOwnMember(node.callee.object, isCollection, context)
    ? node.arguments
    : [];
}

function isField(node: AnyNode): boolean {
  return node.type === 'MemberExpression' && (node.object.type === 'ThisExpression' || isField(node.object));
}

function partsOf(value: AnyNode): readonly AnyNode[] {
  if (value.type === 'ArrayExpression') return value.elements.flatMap((it) => (it ? partsOf(it) : []));
  if (value.type === 'ObjectExpression') return value.properties.flatMap(partsOf);
  return value.type === 'Property' ? partsOf(value.value) : [bare(value)];
}

/** What a constant or a declared function stands for. Any other expression stands for itself. */
function initialValue(value: AnyNode, { names, source }: Context): AnyNode {
  const declaration = names.meanings.get(value);
  if (declaration?.kind !== 'const' && declaration?.kind !== 'function') return value;
  const node = nodesIn(source.ast).find((it) => 'id' in it && it.id === declaration.id); // none in a pattern
  return (node?.type === 'VariableDeclarator' ? node.init : node) ?? value;
}

function adviceFor(value: AnyNode, context: Context): Advice | undefined {
  const cannotSave = (what: string) => `the model checker must save a node's fields, and it cannot save ${what}`;
  if (value.type === 'CallExpression' && returnsIterator(value, context))
    return {
      text: cannotSave('a running generator or an iterator'),
      fix: 'Store a counter, or an array (`[...values]`) and an index. Within one handler, generators are fine.',
    };
  if (value.type !== 'NewExpression') return undefined;
  const made = bare(value.callee);
  const declaration = context.names.meanings.get(made);
  if (made.type === 'Identifier' && declaration === undefined && /^Weak(Map|Set)$/.test(made.name))
    return { text: cannotSave(`a ${made.name}`), fix: `Use a \`${made.name.replace('Weak', '')}\`.` };
  if (made.type === 'ClassExpression' || (declaration?.kind === 'class' && declaration.scope.fn !== undefined))
    return {
      text: cannotSave('an instance of a class that is declared anew each time this code runs'),
      fix: 'Declare the class at the top of the file.',
    };
  return undefined;
}

function returnsIterator({ callee }: CallExpression, context: Context): boolean {
  const isGenerator = (node: AnyNode | null | undefined) => !!node && isFunction(node) && node.generator;
  if (callee.type !== 'MemberExpression') return isGenerator(initialValue(bare(callee), context));
  if (iteratorMethods.has(keyName(callee)) && isOwnMember(callee.object, isCollection, context)) return true;
  return isOwnMember(callee, isGenerator, context);
}

function isCollection(node: AnyNode | null | undefined): boolean {
  if (node?.type !== 'NewExpression') return node?.type === 'ArrayExpression';
  return node.callee.type === 'Identifier' && /^(Map|Set)$/.test(node.callee.name);
}

/** Whether `node` is `this.name`, and the value of every member of that name in this file passes the test. */
function isOwnMember(
  node: AnyNode,
  test: (value: AnyNode | null | undefined) => boolean,
  { source }: Context,
): boolean {
  if (node.type !== 'MemberExpression' || node.object.type !== 'ThisExpression' || node.computed) return false;
  const members = nodesIn(source.ast)
    .filter((it) => it.type === 'MethodDefinition' || it.type === 'PropertyDefinition')
    .filter((it) => keyName(it) === keyName(node));
  return members.length > 0 && members.every(({ value }) => test(value));
}
