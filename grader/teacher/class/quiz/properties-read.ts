/**
 * Finds the properties that each statement reads, so that a sheet can leave out the options that cannot affect its
 * answer. No question asks about timers, so code that only sets them does not count. In any doubt, a property counts.
 */
import type { AnyNode, VariableDeclarator } from 'acorn';
import { probesIn } from '../../../grading/compiler/probes.ts';
import type { Probe } from '../../../grading/compiler/program.ts';
import { type Names, resolveNames } from '../../../grading/compiler/scope.ts';
import { readSource, type SourceFile, writtenName } from '../../../grading/compiler/source-file.ts';
import { childrenOf, isFunction, keyName, nodesIn } from '../../../grading/compiler/syntax.ts';

/** Stands for the names of all options, where code uses the object as a whole or computes a key. */
export const EVERY_OPTION = '*';

/**
 * For each probe, the names of the properties that may be read when it is reached. These include the ones outside all
 * probes, as in a field's initial value, because coverage does not say when that code runs.
 */
export async function propertiesRead(
  files: ReadonlyMap<string, string>,
  probes: readonly Pick<Probe, 'file' | 'line'>[],
): Promise<string[][]> {
  if (probes.length === 0) return [];
  const byLine = new Map(probes.map(({ file, line }) => [`${file}:${line}`, new Set<string>()]));
  const elsewhere = new Set<string>();
  for (const [name, text] of files) {
    const read = await readSource(name, text);
    if (read.kind === 'read') collect(read.source, byLine, elsewhere);
  }
  return probes.map(({ file, line }) => [...(byLine.get(`${file}:${line}`) ?? []), ...elsewhere]);
}

function collect(source: SourceFile, byLine: ReadonlyMap<string, Set<string>>, elsewhere: Set<string>): void {
  const { probes } = probesIn(source, new Set());
  const names = resolveNames(source.ast);
  const forTimers = timerCodeIn(source.ast, names);
  const variables = new Set<AnyNode>(names.references.map(({ id }) => id));
  const isOptions = (node: AnyNode) =>
    node.type === 'MemberExpression'
      ? keyName(node) === 'options'
      : node.type === 'Identifier' && variables.has(node) && writtenName(source, node) === 'options';

  const visit = (node: AnyNode, outer: Set<string>) => {
    if (forTimers.has(node)) return;
    // A function's parameters are evaluated whenever its first statement runs.
    const first = isFunction(node) && node.body.type === 'BlockStatement' ? node.body.body[0] : undefined;
    const probe = probes.get(first ?? node);
    const found = (probe && byLine.get(`${probe.file}:${probe.line}`)) ?? outer;
    for (const key of keysOf(node)) if (key !== undefined) found.add(key);
    // A probe can be `options` itself, as in `() => this.options`, so this is noted for its parent.
    if (childrenOf(node).some(isOptions) && !readsByName(node)) found.add(EVERY_OPTION);
    for (const child of childrenOf(node)) visit(child, found);
  };
  visit(source.ast, elsewhere);
}

/** The `a` of `x.a` or of `const { a } = x`. A computed key and `...rest` are undefined. */
function keysOf(node: AnyNode): (string | undefined)[] {
  if (node.type === 'MemberExpression') return [keyName(node)];
  if (node.type !== 'ObjectPattern') return [];
  return node.properties.map((it) => (it.type === 'Property' ? keyName(it) : undefined));
}

function readsByName(node: AnyNode): boolean {
  const keys = keysOf(node.type === 'VariableDeclarator' ? node.id : node);
  return keys.length > 0 && !keys.includes(undefined);
}

/** The statements that only set or cancel timers, the variables that only they use, and everything in those. */
function timerCodeIn(ast: AnyNode, names: Names): Set<AnyNode> {
  const found = new Set(nodesIn(ast).filter(onlySetsTimers).flatMap(nodesIn));
  // A variable is declared before those that are computed from it.
  for (const node of nodesIn(ast).toReversed()) {
    if (node.type !== 'VariableDeclarator' || !changesNothing(node)) continue;
    const uses = usesOf(node, names);
    if (uses.length > 0 && uses.every((it) => found.has(it))) for (const part of nodesIn(node)) found.add(part);
  }
  return found;
}

function usesOf(declarator: VariableDeclarator, { references, meanings }: Names): AnyNode[] {
  const declared = new Set<AnyNode | undefined>(nodesIn(declarator.id));
  return references.map(({ id }) => id).filter((id) => declared.has(meanings.get(id)?.id));
}

function onlySetsTimers(node: AnyNode): boolean {
  if (node.type === 'BlockStatement') return node.body.every(onlySetsTimers);
  if (node.type === 'IfStatement') {
    const branches = node.alternate ? [node.consequent, node.alternate] : [node.consequent];
    return changesNothing(node.test) && branches.every(onlySetsTimers);
  }
  if (node.type !== 'ExpressionStatement' || node.expression.type !== 'CallExpression') return false;
  const { callee } = node.expression;
  const method = callee.type === 'MemberExpression' ? keyName(callee) : undefined;
  return (method === 'setTimer' || method === 'cancelTimer') && childrenOf(node.expression).every(changesNothing);
}

const changesNothing = (root: AnyNode): boolean => !nodesIn(root).some(mayChangeState);

function mayChangeState(node: AnyNode): boolean {
  if (node.type === 'UnaryExpression') return node.operator === 'delete';
  if (node.type !== 'CallExpression') return /^(Assignment|Update|New|TaggedTemplate|Yield)Expression$/.test(node.type);
  const { callee } = node;
  if (callee.type !== 'MemberExpression') return true;
  const isMath = callee.object.type === 'Identifier' && callee.object.name === 'Math';
  return !isMath && keyName(callee) !== 'random' && keyName(callee) !== 'now';
}
