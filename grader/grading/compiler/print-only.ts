/**
 * What a program may use only in prints: clocks, and some ways to format a value. Their results are deterministic, but
 * they are not Node's.
 */
import type { AnyNode, CallExpression } from 'acorn';
import { utilModules } from './built-in-modules.ts';
import type { Advice } from './globals.ts';
import { exportBehind } from './module-restrictions.ts';
import { type Prints, printsIn } from './prints.ts';
import type { Problem } from './program.ts';
import { type Names, resolveNames } from './scope.ts';
import { problemAt, type SourceFile } from './source-file.ts';
import { isFunction, keyName, nodesIn, unparenthesised } from './syntax.ts';

/** Those of `library/date.ts`. */
const timestampMethods = ['getTime', 'toISOString', 'toLocaleString', 'toLocaleTimeString'];

/** JavaScript calls these without naming them, as in a template string. */
const implicitMethods = ['toJSON', 'toString', 'valueOf'];

interface File {
  readonly source: SourceFile;
  readonly names: Names;
  /** The syntax, in any file, that appears only to print. */
  readonly printing: ReadonlySet<AnyNode>;
}

/** Takes the whole program, because a helper that prints may be in another file. */
export function checkPrintOnly(sources: readonly SourceFile[]): Problem[] {
  const suspects = sources.filter(({ js }) => /\b(Date|performance|toLocale\w+)\b|[":]util"/.test(js));
  if (suspects.length === 0) return [];
  const prints = printsIn(sources);
  const printing = withHelpers(prints, sources);
  const clocks = new Set([...[...printing].map(classOfTimestamp), ...[...prints.printed].map(classOfNew)]);
  return suspects.flatMap((source) => {
    const file = { source, names: resolveNames(source.ast), printing };
    return nodesIn(source.ast).flatMap((node) => {
      const advice = clocks.has(node) ? undefined : (adviceForClock(node, file) ?? adviceForFormat(node, file));
      return advice === undefined ? [] : problemAt(source, node, advice);
    });
  });
}

/**
 * The syntax of the prints, and of each function that keeps no value and whose name appears only there, such as a
 * `timestamp()`.
 */
function withHelpers({ regions, printed, keptIn }: Prints, sources: readonly SourceFile[]): Set<AnyNode> {
  const printing = new Set([...regions, ...printed].flatMap(nodesIn));
  for (const node of [...printed].flatMap(keptIn).flatMap(nodesIn)) printing.delete(node);
  const nodes = sources.flatMap(({ ast }) => nodesIn(ast));
  const exported = new Set(nodes.filter(({ type }) => type === 'ExportSpecifier').flatMap(nodesIn));
  const variables = sources.flatMap(({ ast }) => resolveNames(ast).references.map(({ id }) => id));
  const members = nodes.filter((it) => it.type === 'MemberExpression');
  const usesOf = (node: AnyNode): AnyNode[] => {
    if (node.type === 'MethodDefinition')
      return implicitMethods.includes(keyName(node) ?? '') ? [] : members.filter((it) => keyName(it) === keyName(node));
    const isNamed =
      node.type === 'FunctionDeclaration' || (node.type === 'VariableDeclarator' && node.init && isFunction(node.init));
    if (!isNamed || node.id?.type !== 'Identifier') return [];
    const { name } = node.id;
    return variables.filter((it) => it.name === name && !exported.has(it));
  };
  const helpers = nodes.map((node) => ({ node, uses: usesOf(node) })).filter(({ uses }) => uses.length > 0);
  for (;;) {
    const next = helpers.find(
      ({ node, uses }) => !printing.has(node) && uses.every((it) => printing.has(it)) && keptIn(node).length === 0,
    );
    if (next === undefined) return printing;
    for (const node of nodesIn(next.node)) printing.add(node);
  }
}

function adviceForClock(node: AnyNode, { names }: File): Advice | undefined {
  if (node.type !== 'Identifier' || !names.free.has(node) || !['Date', 'performance'].includes(node.name))
    return undefined;
  return {
    text: `\`${node.name}\`: the machine's clock is not available: each node has its own simulated clock`,
    fix:
      'Use `this.now()`, in milliseconds. Inside a print, `Date.now()`, `performance.now()` and ' +
      '`new Date().toISOString()` work too.',
  };
}

function adviceForFormat(node: AnyNode, file: File): Advice | undefined {
  if (node.type === 'CallExpression') return adviceForLocale(node, file);
  const { from = '', name } = exportBehind(node, file) ?? {};
  if (!utilModules.has(from) || (name !== 'inspect' && name !== 'format') || isOnlyPrintedOrThrown(node, file))
    return undefined;
  return {
    text: `\`${name}\`: its text differs between versions of Node, so a program may only print it or throw it`,
    fix: 'Call it within the arguments of a print or of `new Error`. Elsewhere, use `JSON.stringify`.',
  };
}

function adviceForLocale(call: CallExpression, file: File): Advice | undefined {
  const name = call.callee.type === 'MemberExpression' ? keyName(call.callee) : undefined;
  if (!name?.match(/^toLocale(String|LowerCase|UpperCase)$/)) return undefined;
  const isExact = call.arguments.every((it) => it.type === 'Literal' && (it.value === 'en-US' || it.value === 'en'));
  if (isExact || isOnlyPrintedOrThrown(call, file)) return undefined;
  return {
    text: `\`.${name}()\`: outside a print, it takes no options, and no locale but 'en-US'`,
    fix: `Remove the arguments, or use \`${name.replace('Locale', '')}()\` or a template string.`,
  };
}

/** The `X` of `X.now`, `new X().getTime` and the like. */
function classOfTimestamp(node: AnyNode): AnyNode | undefined {
  if (node.type !== 'MemberExpression') return undefined;
  const name = keyName(node);
  if (name === 'now') return node.object;
  return timestampMethods.includes(name ?? '') ? classOfNew(node.object) : undefined;
}

function classOfNew(node: AnyNode): AnyNode | undefined {
  const made = unparenthesised(node);
  return made.type === 'NewExpression' && made.arguments.length <= 1 ? made.callee : undefined;
}

/** Whether this is a part of a printed line or of an error, or of a constant that is used in nothing else. */
function isOnlyPrintedOrThrown(part: AnyNode, context: File, followed = new Set<AnyNode>()): boolean {
  const { source, names, printing } = context;
  if (printing.has(part)) return true;
  const around = nodesIn(source.ast).filter(({ start, end }) => start <= part.start && part.end <= end);
  if (around.some(isNewError)) return true;
  const constant = around.findLast((it) => it.type === 'VariableDeclarator');
  if (constant === undefined) return false;
  if (followed.has(constant)) return true;
  followed.add(constant);
  const uses = names.references.filter(({ id }) => names.meanings.get(id)?.id === constant.id);
  return uses.length > 0 && uses.every(({ id }) => isOnlyPrintedOrThrown(id, context, followed));
}

const isNewError = (node: AnyNode): boolean =>
  node.type === 'NewExpression' && node.callee.type === 'Identifier' && node.callee.name.endsWith('Error');
