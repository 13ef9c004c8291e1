/** How a program may use the modules that it imports. `imports.ts` checks the imports themselves. */
import type { AnyNode } from 'acorn';
import { assertModules, utilModules } from './built-in-modules.ts';
import { importOf } from './imports.ts';
import type { Context } from './state-restrictions.ts';
import { keyName, nodesIn } from './syntax.ts';

export function checkModules(context: Context): void {
  for (const node of nodesIn(context.source.ast)) {
    if (node.type === 'CallExpression') checkCallOfModule(node.callee, context);
    if (node.type === 'MemberExpression') checkAssertion(node, context);
    checkUtil(node, context);
  }
}

const importBehind = (name: AnyNode, { names, source }: Context) => importOf(names.meanings.get(name), source);

function checkCallOfModule(callee: AnyNode, context: Context): void {
  const found = importBehind(callee, context);
  if (callee.type !== 'Identifier' || found?.name !== '*') return;
  context.report(callee, {
    text: `\`import * as ${callee.name}\` gives you an object, which cannot be called`,
    fix: `Write \`import ${callee.name} from '${found.from}'\`.`,
  });
}

function checkAssertion(node: AnyNode & { type: 'MemberExpression' }, context: Context): void {
  const module = assertModules.get(importBehind(node.object, context)?.from ?? '');
  const name = keyName(node);
  if (module === undefined || name === undefined || module.exports.includes(name) || name in Function) return;
  context.report(node, {
    text: `\`assert.${name}\` is not available in a node`,
    fix: 'Use `assert(condition)`, `assert.strictEqual` or `assert.deepStrictEqual`; for exceptions, `try` and `catch`.',
  });
}

function checkUtil(node: AnyNode, context: Context): void {
  const isMember = node.type === 'MemberExpression';
  const found = importBehind(isMember ? node.object : node, context);
  const module = utilModules.get(found?.from ?? '');
  if (found === undefined || module === undefined) return;
  const isWholeModule = found.name === '*' || found.name === 'default';
  if (isMember !== isWholeModule) return;
  const name = isMember ? keyName(node) : found.name;
  if (isMember && name !== undefined && !module.exports.includes(name))
    context.report(node, {
      text: `\`util.${name}\` is not available in a node`,
      fix: 'Use `isDeepStrictEqual`, `inspect` or `format`, or write a function of your own.',
    });
  if ((name === 'inspect' || name === 'format') && !isOnlyShown(node, context))
    context.report(node, {
      text: `\`${name}\`: its text differs between versions of Node, so a program may only print it or throw it`,
      fix: 'Call it within the arguments of a print or of `new Error`. Elsewhere, use `JSON.stringify`.',
    });
}

/** Whether this is a part of a printed line or of an error, or of a constant that is used in nothing else. */
function isOnlyShown(part: AnyNode, context: Context, followed = new Set<AnyNode>()): boolean {
  const { source, names } = context;
  const around = nodesIn(source.ast).filter(({ start, end }) => start <= part.start && part.end <= end);
  if (around.some(showsArguments)) return true;
  const constant = around.findLast((it) => it.type === 'VariableDeclarator');
  if (constant === undefined) return false;
  if (followed.has(constant)) return true;
  followed.add(constant);
  const uses = names.references.filter(({ id }) => names.meanings.get(id)?.id === constant.id);
  return uses.length > 0 && uses.every(({ id }) => isOnlyShown(id, context, followed));
}

function showsArguments(node: AnyNode): boolean {
  if (node.type === 'NewExpression') return node.callee.type === 'Identifier' && node.callee.name.endsWith('Error');
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return false;
  const { object } = node.callee;
  return keyName(node.callee) === 'note' || (object.type === 'Identifier' && object.name === 'console');
}
