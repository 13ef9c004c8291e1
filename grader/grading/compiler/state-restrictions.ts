/**
 * State belongs in the fields of a node, where it can be seen, copied and replayed. These restrictions reject state
 * stored anywhere else: variables and containers outside the classes, static fields, constants that a function changes.
 */
import type { AnyNode, Class, Identifier, PropertyDefinition } from 'acorn';
import type { Advice } from './globals.ts';
import { capturedBy, type Declaration, type Names } from './scope.ts';
import { placeOf, type SourceFile } from './source-file.ts';
import { bare, childrenOf, enumBody, isFunction, keyName } from './syntax.ts';

export type Report = (at: AnyNode, what: Advice) => void;

export interface Context {
  readonly source: SourceFile;
  readonly names: Names;
  readonly report: Report;
}

export function checkState(context: Context): void {
  for (const declaration of context.names.declarations) checkDeclaration(declaration, context);
  checkCaptured(context);
  checkAssignments(context);
  checkTree(context.source.ast, false, context);
}

function checkDeclaration({ kind, id, scope, init }: Declaration, { source, report }: Context): void {
  if (scope.parent !== undefined || (kind !== 'let' && kind !== 'var')) return;
  if (kind === 'var' && enumBody(id.name, init)) return; // `enum` leaves a `var` behind; its values are frozen
  if (/^(export\s+)?(namespace|module)\b/.test(lineOf(id, source)))
    return report(id, {
      text: 'a `namespace` can hide state outside the nodes',
      fix: 'Export functions and constants from the file itself.',
    });
  report(id, {
    text:
      `\`${kind} ${id.name}\` outside the class is state that belongs to no node, so the grader cannot ` +
      'inspect or replay it',
    fix: `Make it a field of the node (\`private ${id.name} = …\`), or \`const\` if it never changes.`,
  });
}

/** A variable in a block outside all functions, used by a function: the same hidden state one level deeper. */
function checkCaptured({ names, report }: Context): void {
  for (const { id, scope } of names.references) {
    const declaration = names.meanings.get(id);
    if (declaration === undefined || declaration.scope.parent === undefined || declaration.scope.fn !== undefined)
      continue;
    if (scope.fn === undefined || (declaration.kind !== 'let' && declaration.kind !== 'var')) continue;
    report(declaration.id, {
      text:
        `\`${id.name}\` is declared in a block outside the class and captured by a function, so it is state ` +
        'that no node owns',
      fix: 'Make it a field of the node, or `const` if it never changes.',
    });
  }
}

function checkAssignments({ names, report }: Context): void {
  for (const { id, writes } of names.references) {
    const declaration = writes ? names.meanings.get(id) : undefined;
    if (declaration === undefined) continue;
    const { kind, scope, init } = declaration;
    const isOutside = scope.parent === undefined;
    const isVariable = kind === 'let' || (kind === 'var' && !enumBody(id.name, init));
    if (isOutside ? isVariable : kind !== 'const') continue; // `checkDeclaration` reports variables outside
    report(id, {
      text: `\`${id.name}\` is a constant, so it cannot be assigned to`,
      fix: isOutside ? 'Keep what changes in a field of the node.' : 'Declare it with `let` instead of `const`.',
    });
  }
}

/** An instance is saved as the name of its class and its fields, so the class must not have variables of its own. */
function checkInnerClass(node: Class, { names, report }: Context): void {
  // `checkCaptured` reports the variables of blocks outside all functions.
  const variable = capturedBy(node.body, names).find(
    ({ id, kind, scope }) => id !== node.id && (scope.fn !== undefined || (kind !== 'let' && kind !== 'var')),
  );
  if (variable === undefined) return;
  const { name } = variable.id;
  report(node.body, {
    text: `this class uses \`${name}\` from the code around it, which the model checker cannot save with its instances`,
    fix: `Declare the class at the top of the file, and pass \`${name}\` to its constructor.`,
  });
}

/** `inside`: in a function, or in the value of a field, which is computed for each instance. */
function checkTree(node: AnyNode, inside: boolean, context: Context): void {
  if (node.type === 'NewExpression' && !inside) checkNew(node, context);
  if (node.type === 'PropertyDefinition' && node.static) checkStatic(node, context);
  if (node.type === 'ClassDeclaration' || node.type === 'ClassExpression') checkInnerClass(node, context);
  if (inside) checkChange(node, context);
  const within = inside || isFunction(node) || (node.type === 'PropertyDefinition' && !node.static);
  for (const child of childrenOf(node)) checkTree(child, within, context);
}

const containers = new Set(['Map', 'Set', 'WeakMap', 'WeakSet']);

function checkNew(node: AnyNode & { type: 'NewExpression' }, { names, report }: Context): void {
  const { callee } = node;
  if (callee.type !== 'Identifier' || !containers.has(callee.name) || !names.free.has(callee)) return;
  report(node, {
    text: `\`new ${callee.name}\` outside a node is state that no node owns, and it can change even when frozen`,
    fix: `Make it a field of the node, or write a constant table as an object or array literal: those are frozen.`,
  });
}

function checkStatic(member: PropertyDefinition, { source, report }: Context): void {
  if (isReadonly(member, source)) return;
  const name = keyName(member) ?? 'field';
  report(member, {
    text:
      `static \`${name}\` can change and belongs to no node: ` +
      'the grader cannot inspect or replay state outside the nodes',
    fix:
      `Write \`static readonly ${name}\` if it never changes (its value is frozen); ` +
      'otherwise make it an ordinary field.',
  });
}

const mutators = new Set(['push', 'pop', 'shift', 'unshift', 'splice', 'sort', 'reverse', 'fill', 'copyWithin']);

/** Values outside the classes are frozen, so changing one would throw: reject it before the program runs. */
function checkChange(node: AnyNode, context: Context): void {
  if (node.type === 'AssignmentExpression') refuseChange(node.left, context);
  if (node.type === 'UpdateExpression' || (node.type === 'UnaryExpression' && node.operator === 'delete'))
    refuseChange(node.argument, context);
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return;
  const { callee } = node;
  const list = callee.object.type === 'Identifier' ? context.names.meanings.get(callee.object) : undefined;
  if (list?.init?.type === 'ArrayExpression' && mutators.has(keyName(callee) ?? '')) refuseChange(callee, context);
}

function refuseChange(target: AnyNode, { names, report }: Context): void {
  const member = bare(target);
  // `lastIndex` of a regular expression is reset before every handler
  if (member.type !== 'MemberExpression' || keyName(member) === 'lastIndex') return;
  let root: AnyNode = member;
  while (root.type === 'MemberExpression' || root.type === 'ParenthesizedExpression' || root.type === 'ChainExpression')
    root = root.type === 'MemberExpression' ? root.object : root.expression;
  const declaration = names.meanings.get(root);
  if (declaration === undefined || declaration.scope.parent !== undefined) return;
  const { name } = declaration.id;
  report(member, {
    text: `\`${name}\` is declared outside the nodes and is frozen, so a node cannot store anything in it`,
    fix: `Keep mutable state in a field of the node; \`${name}\` is read-only.`,
  });
}

/** TypeScript's `readonly` leaves no trace in JavaScript: look for it in the source, between member start and name. */
function isReadonly(member: PropertyDefinition, source: SourceFile): boolean {
  const from = placeOf(source, member.start);
  const to = placeOf(source, member.key.start);
  const lines = source.lines.slice(from.line - 1, to.line);
  const last = lines.length - 1;
  const text = lines
    .map((line, i) => line.slice(i === 0 ? from.column - 1 : 0, i === last ? to.column - 1 : undefined))
    .join('\n');
  return /\breadonly\b/.test(text);
}

function lineOf(id: Identifier, source: SourceFile): string {
  return (source.lines[placeOf(source, id.start).line - 1] ?? '').trim();
}
