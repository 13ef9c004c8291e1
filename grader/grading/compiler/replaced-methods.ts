/**
 * Built-in methods that the course replaces. An unsandboxed program shares its prototypes with its host, so the call is
 * rewritten instead: `f.bind(x)` becomes `standIn(f).bind(x)`. A receiver of any other type stands in for itself.
 */
import type { AnyNode } from 'acorn';
import type MagicString from 'magic-string';
import { keyName, mayEndEarly } from './syntax.ts';

const sortable = '$lockstep_sortable';

const standIns: ReadonlyMap<string | undefined, string> = new Map([
  ['bind', '$lockstep_closures.bindable'],
  ['localeCompare', '$lockstep_comparable'],
  ['sort', sortable],
  ['toSorted', sortable],
]);

export function replaceMethod(node: AnyNode, text: MagicString): void {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return;
  const { object, optional, computed } = node.callee;
  const standIn = standIns.get(keyName(node.callee));
  if (standIn === undefined || object.type === 'Super') return;
  const isInChain = mayEndEarly(object) && !optional;
  // A new chain would hide the TypeError of `a?.missing.sort()`. A graded program has the course's `sort` in any case.
  if (isInChain && standIn === sortable) return;
  // The parenthesis ends an optional chain, so a new one must start after it.
  const chain = computed ? '?.' : '?';
  text.appendRight(object.start, `${standIn}(`);
  text.prependLeft(object.end, isInChain ? `)${chain}` : ')');
}

/** For a value that is printed: see `library/listable.ts`. */
export function listIterator(node: AnyNode, text: MagicString): void {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return;
  const { object } = node.callee;
  const method = keyName(node.callee) ?? '';
  if (!['entries', 'keys', 'values'].includes(method) || object.type === 'Super' || mayEndEarly(object)) return;
  text.appendRight(object.start, '$lockstep_listable(');
  text.prependLeft(object.end, `,"${method}")`);
}
