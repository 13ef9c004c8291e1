/** How a program may use the modules that it imports. `imports.ts` checks the imports themselves. */
import type { AnyNode, CallExpression } from 'acorn';
import { assertModules, builtInModules, cryptoModules, hashAlgorithmOf, hashAlgorithms } from './built-in-modules.ts';
import { importOf } from './imports.ts';
import type { Context } from './state-restrictions.ts';
import { keyName, nodesIn } from './syntax.ts';

export function checkModules(context: Context): void {
  for (const node of nodesIn(context.source.ast)) {
    if (node.type === 'CallExpression') {
      checkCallOfModule(node.callee, context);
      checkAlgorithm(node, context);
    }
    if (node.type === 'MemberExpression') {
      checkAssertion(node, context);
      checkExport(node, exportBehind(node, context), context);
    }
    if (node.type === 'VariableDeclarator' && node.id.type === 'ObjectPattern' && node.init) {
      const found = importBehind(node.init, context);
      if (found?.name !== '*' && found?.name !== 'default') continue;
      for (const it of node.id.properties)
        if (it.type === 'Property') checkExport(it, { from: found.from, name: keyName(it) }, context);
    }
  }
}

const importBehind = (name: AnyNode, { names, source }: Pick<Context, 'names' | 'source'>) =>
  importOf(names.meanings.get(name), source);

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

/** The export that this expression names: `format` or `util.format`. */
export function exportBehind(node: AnyNode, context: Pick<Context, 'names' | 'source'>) {
  const isMember = node.type === 'MemberExpression';
  const found = importBehind(isMember ? node.object : node, context);
  if (found === undefined || isMember !== (found.name === '*' || found.name === 'default')) return undefined;
  const name = isMember ? keyName(node) : found.name;
  return name === undefined ? undefined : { from: found.from, name };
}

function checkExport(
  node: AnyNode,
  used: { from: string; name: string | undefined } | undefined,
  context: Context,
): void {
  const { from = '', name } = used ?? {};
  const module = builtInModules.get(from);
  if (module?.fix === undefined || name === undefined || module.exports.includes(name)) return;
  context.report(node, {
    text: `\`${from.replace('node:', '')}.${name}\` is not available in a node`,
    fix: module.fix,
  });
}

function checkAlgorithm({ callee, arguments: [first] }: CallExpression, context: Context): void {
  const { from = '', name = '' } = exportBehind(callee, context) ?? {};
  if (!cryptoModules.get(from)?.exports.includes(name) || first?.type !== 'Literal') return;
  if (hashAlgorithmOf(String(first.value)) !== undefined) return;
  context.report(first, {
    text: `the hash \`${first.value}\` is not available in a node`,
    fix: `Use one of ${hashAlgorithms.join(', ')}.`,
  });
}
