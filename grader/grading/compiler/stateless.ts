/**
 * Decides whether anything outside the nodes can change. If a file declares only functions, classes and constants whose
 * values are written out (no call that could hide a variable in a closure, nothing that freezing does not reach), all
 * of it can be frozen, and one evaluation serves every boot. Any other program is evaluated again for each boot, which
 * is slower but always correct. Each form rejected below once let a program keep state across a crash.
 */
import type { AnyNode, Class, Program, VariableDeclarator } from 'acorn';
import { isPrivateMember } from './private-members.ts';
import { childrenOf, enumBody, keyName, nodesIn } from './syntax.ts';

export function isStateless(program: Program): boolean {
  if (!program.body.every(isDeclaration) || nodesIn(program).some(usesPrototypes)) return false;
  return !reassigns(program, new Set(program.body.flatMap(namesDeclared)));
}

/** A program that inspects or changes the prototypes of its classes would notice that they are frozen. */
function usesPrototypes(node: AnyNode): boolean {
  if (node.type === 'AssignmentExpression' && node.left.type === 'MemberExpression')
    return keyName(node.left) === 'constructor';
  if (node.type === 'Property') return keyName(node) === 'constructor'; // it may be for `Object.assign`
  return ['__proto__', 'getPrototypeOf', 'prototype'].includes(spellingOf(node));
}

function isDeclaration(node: AnyNode): boolean {
  switch (node.type) {
    case 'ImportDeclaration':
      // esbuild creates the object behind `* as`, and does not freeze it.
      return node.specifiers.every(({ type }) => type !== 'ImportNamespaceSpecifier');
    case 'FunctionDeclaration':
      return !node.generator; // generators have prototypes of their own
    case 'EmptyStatement':
      return true;
    case 'ClassDeclaration':
      return isSimpleClass(node);
    case 'ExportNamedDeclaration':
      return node.declaration === null || node.declaration === undefined || isDeclaration(node.declaration);
    case 'VariableDeclaration':
      if (node.kind === 'var') return node.declarations.every(isSimpleEnum);
      return (
        node.kind === 'const' &&
        node.declarations.every(({ id, init }) => id.type === 'Identifier' && isWrittenOut(init))
      );
    case 'ExpressionStatement':
      return node.expression.type === 'Literal'; // a directive
    default:
      return false;
  }
}

/** An enum whose members are all written out: `A[(A.X = 0)] = 'X'; return A;`. */
function isSimpleEnum({ id, init }: VariableDeclarator): boolean {
  const body = id.type === 'Identifier' ? enumBody(id.name, init) : undefined;
  const isMember = (node: AnyNode): boolean =>
    node.type === 'AssignmentExpression' &&
    node.operator === '=' &&
    node.left.type === 'MemberExpression' &&
    node.left.object.type === 'Identifier' &&
    node.left.object.name === body?.parameter &&
    (isPrimitive(node.left.property) || isMember(node.left.property)) &&
    isPrimitive(node.right);
  const isSimple = (node: AnyNode): boolean =>
    node.type === 'ExpressionStatement'
      ? isMember(node.expression)
      : node.type === 'ReturnStatement' && node.argument?.type === 'Identifier';
  return body?.statements.every(isSimple) ?? false;
}

/**
 * A value written out in the source: evaluating it runs none of the program's functions, and freezing reaches all of
 * it.
 */
function isWrittenOut(node: AnyNode | null | undefined): boolean {
  switch (node?.type) {
    case undefined:
    case 'Identifier':
    case 'ArrowFunctionExpression':
      return true;
    case 'FunctionExpression':
      return !node.generator;
    case 'ArrayExpression':
      return node.elements.every((element) => element?.type !== 'SpreadElement' && isWrittenOut(element));
    case 'ObjectExpression':
      return node.properties.every(
        (property) =>
          property.type === 'Property' &&
          property.kind === 'init' &&
          !property.computed &&
          spellingOf(property.key) !== '__proto__' &&
          isWrittenOut(property.value),
      );
    case 'ClassExpression':
      return isSimpleClass(node);
    default:
      return isPrimitive(node);
  }
}

/**
 * No identifiers: one may name an object with a `valueOf`. No regular expressions: they remember where they left off.
 */
function isPrimitive(node: AnyNode | null | undefined): boolean {
  switch (node?.type) {
    case 'Literal':
      return !('regex' in node) || node.regex === undefined;
    case 'TemplateLiteral':
      return node.expressions.every(isPrimitive);
    case 'UnaryExpression':
      return node.operator !== 'delete' && isPrimitive(node.argument);
    case 'BinaryExpression':
    case 'LogicalExpression':
      return isPrimitive(node.left) && isPrimitive(node.right);
    case 'ConditionalExpression':
      return isPrimitive(node.test) && isPrimitive(node.consequent) && isPrimitive(node.alternate);
    default:
      return false;
  }
}

function isSimpleClass(node: Class): boolean {
  const above = node.superClass;
  if (above !== null && above !== undefined && above.type !== 'Identifier') return false;
  return node.body.body.every((member) => {
    if (member.type === 'StaticBlock' || member.computed) return false;
    if (isPrivateMember(member)) return false; // freezing does not reach it
    if (member.type === 'MethodDefinition')
      return !member.value.generator && (!member.static || isSimpleStatic(member.key));
    return !member.static || (isSimpleStatic(member.key) && isPrimitive(member.value));
  });
}

/** Every function already has properties with these names, and hardening skips them. */
const isSimpleStatic = (key: AnyNode): boolean =>
  !['name', 'length', 'prototype', 'caller', 'arguments'].includes(spellingOf(key));

/** The name of an identifier, or the value of a literal. Empty for any other node. */
function spellingOf(node: AnyNode): string {
  if (node.type === 'Identifier') return node.name;
  return node.type === 'Literal' ? String(node.value) : '';
}

function namesDeclared(statement: AnyNode): string[] {
  switch (statement.type) {
    case 'ExportNamedDeclaration':
      return statement.declaration ? namesDeclared(statement.declaration) : [];
    case 'FunctionDeclaration':
    case 'ClassDeclaration':
      return statement.id === null ? [] : [statement.id.name];
    case 'VariableDeclaration':
      return statement.kind === 'var' ? statement.declarations.map(({ id }) => spellingOf(id)) : [];
    default:
      return [];
  }
}

/** Whether the program assigns to a function or class. Ignores scopes. */
function reassigns(node: AnyNode, fixed: ReadonlySet<string>): boolean {
  if (node.type === 'AssignmentExpression' && isReassigned(node.left, fixed)) return true;
  if (node.type === 'UpdateExpression' && isReassigned(node.argument, fixed)) return true;
  if ((node.type === 'ForInStatement' || node.type === 'ForOfStatement') && node.left.type !== 'VariableDeclaration') {
    if (isReassigned(node.left, fixed)) return true;
  }
  return childrenOf(node).some((child) => reassigns(child, fixed));
}

function isReassigned(target: AnyNode, fixed: ReadonlySet<string>): boolean {
  if (target.type === 'Identifier') return fixed.has(target.name);
  if (target.type === 'MemberExpression') return false;
  return childrenOf(target).some((child) => isReassigned(child, fixed));
}
