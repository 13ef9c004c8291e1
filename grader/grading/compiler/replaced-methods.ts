/**
 * Built-in methods that the course replaces. An unsandboxed program shares its prototypes with its host, so the call is
 * rewritten instead: `f.bind(x)` becomes `standIn(f).bind(x)`. A receiver of any other type stands in for itself.
 */
import type { AnyNode, MemberExpression } from 'acorn';
import type MagicString from 'magic-string';
import { keyName, mayShortCircuit } from './syntax.ts';

const sortable = '$lockstep_sortable';

const standIns: ReadonlyMap<string | undefined, string> = new Map([
  ['bind', '$lockstep_closures.bindable'],
  ['localeCompare', '$lockstep_comparable'],
  ['sort', sortable],
  ['toLocaleLowerCase', '$lockstep_localized'],
  ['toLocaleString', '$lockstep_localized'],
  ['toLocaleUpperCase', '$lockstep_localized'],
  ['toSorted', sortable],
  ['toString', '$lockstep_numeral'],
]);

export function replaceMethod(node: AnyNode, text: MagicString): void {
  if (node.type === 'MemberExpression') return hideStack(node, text);
  const standIn = standInFor(node);
  if (standIn === undefined || node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return;
  const { object, optional, computed } = node.callee;
  surround(text, object, `${standIn}(`, ')');
  if (optional || !mayShortCircuit(object)) return;
  // The parenthesis ends an optional chain, so a new one must start after it.
  text.appendRight(object.end, computed ? '?.' : '?');
  // That chain must not hide the TypeError of `a?.missing.sort()`.
  const link = lastOptionalIn(object);
  if (link === undefined) return;
  surround(text, object, '$lockstep_receiver(', `,"${keyName(node.callee)}")`);
  surround(text, link, '$lockstep_link(', ')');
}

function standInFor(node: AnyNode): string | undefined {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const { object, optional } = node.callee;
  const name = keyName(node.callee);
  if (object.type === 'Super' || (name === 'toString' && node.arguments.length === 0)) return undefined;
  const isExact = optional || !mayShortCircuit(object) || lastOptionalIn(object) !== undefined;
  // A graded program has the course's other methods in any case.
  return isExact || /^(bind|localeCompare|toLocale)/.test(name ?? '') ? standIns.get(name) : undefined;
}

/** The `a` of `a?.b.c()`. Undefined for `a.f?.()`, where a wrapped `a.f` would lose its `this`. */
function lastOptionalIn(node: AnyNode): AnyNode | undefined {
  if (node.type === 'MemberExpression') return node.optional ? node.object : lastOptionalIn(node.object);
  if (node.type !== 'CallExpression') return undefined;
  const { callee } = node;
  if (node.optional) return callee.type === 'Identifier' || callee.type === 'CallExpression' ? callee : undefined;
  const startsNewChain = callee.type === 'MemberExpression' && standInFor(node) !== undefined;
  return startsNewChain ? callee.object : lastOptionalIn(callee);
}

function hideStack(member: MemberExpression, text: MagicString): void {
  const { object } = member;
  if (keyName(member) === 'stack' && object.type !== 'Super' && !mayShortCircuit(object))
    surround(text, object, '($lockstep_withoutStack(', '))');
}

function surround(text: MagicString, node: AnyNode, before: string, after: string): void {
  text.appendRight(node.start, before);
  text.prependLeft(node.end, after);
}

/** For a value that is printed: see `library/listable.ts`. */
export function listIterator(node: AnyNode, text: MagicString): void {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return;
  const { object } = node.callee;
  const method = keyName(node.callee) ?? '';
  if (!['entries', 'keys', 'values'].includes(method) || object.type === 'Super' || mayShortCircuit(object)) return;
  surround(text, object, '$lockstep_listable(', `,"${method}")`);
}
