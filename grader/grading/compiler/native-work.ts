/**
 * Accounts for work that the JavaScript engine does inside one call: `indexOf` on a long string, `sort`,
 * `{ ...large }`. The program's counters do not see it, so the call is charged steps in proportion to the size of its
 * input and output (`$lockstep_sized` in `wrap.ts`). This catches mistakes, not malice: bound methods, receivers behind
 * `?.` and backtracking are left to the watchdog.
 */
import type { AnyNode } from 'acorn';
import { isFunction, keyName, mayShortCircuit } from './syntax.ts';

const setMethods = 'difference intersection isDisjointFrom isSubsetOf isSupersetOf symmetricDifference union';

/**
 * Methods whose work grows with a string or array, and the steps charged per element (or per 8 characters). Methods
 * that call a function for each element are omitted, because those calls are already counted. (Measured: a step takes
 * up to 50 ns here, and 2 ns in a loop.)
 */
const stepsByMethod: ReadonlyMap<string, number> = new Map(
  Object.entries({
    'concat copyWithin fill flat from includes indexOf lastIndexOf reverse slice splice toReversed toSpliced unshift with': 1,
    'endsWith exec match matchAll padEnd padStart repeat replace replaceAll search split startsWith substring test': 1,
    'isWellFormed substr toLowerCase toUpperCase toWellFormed trim trimEnd trimLeft trimRight trimStart': 1,
    'normalize toArray': 1,
    [setMethods]: 1,
    'apply call': 1, // of any of these
    'assign entries fromEntries getOwnPropertyNames join keys ownKeys parse sort stringify toSorted toString values': 8,
  }).flatMap(([names, steps]) => names.split(' ').map((name) => [name, steps] as const)),
);

/** Calls `wrap` for each expression at `node` whose size counts. */
export function visitSized(node: AnyNode, wrap: (part: AnyNode, steps: number) => void): void {
  switch (node.type) {
    case 'ChainExpression': {
      const steps = stepsPerElement(node.expression);
      if (steps !== undefined) wrap(node, steps);
      return;
    }
    case 'CallExpression': {
      const steps = stepsPerElement(node);
      if (steps === undefined || node.callee.type !== 'MemberExpression') return;
      const { object } = node.callee;
      // a `?.` skips the rest of its chain, so part of a chain must not be wrapped in a call
      if (!mayShortCircuit(node)) wrap(node, steps);
      if (object.type !== 'Super' && !mayShortCircuit(object)) wrap(object, steps);
      return wrapArgument(node.arguments[0], (part) => wrap(part, steps));
    }
    case 'NewExpression':
      return wrapArgument(node.arguments[0], (part) => wrap(part, 8)); // of a Map or a Set
    case 'ArrayExpression':
    case 'ObjectExpression': {
      const parts: readonly (AnyNode | null)[] = node.type === 'ArrayExpression' ? node.elements : node.properties;
      if (parts.some((part) => part?.type === 'SpreadElement')) wrap(node, node.type === 'ArrayExpression' ? 1 : 8);
      return;
    }
    default:
  }
}

/** The helper of `wrap.ts` that measures this part of `node`. Most work on a Set does not grow with its size. */
export function measureOf(part: AnyNode, node: AnyNode): string {
  if (part.type === 'ObjectExpression') return '$lockstep_keyed';
  const method = node.type === 'CallExpression' && node.callee.type === 'MemberExpression' && keyName(node.callee);
  return method && setMethods.split(' ').includes(method) ? '$lockstep_setSized' : '$lockstep_sized';
}

/** Written out in the source, or counted as an expression of its own. */
const small: ReadonlySet<string> = new Set(['Literal', 'ArrayExpression', 'ObjectExpression', 'SpreadElement']);

function wrapArgument(node: AnyNode | undefined, wrap: (part: AnyNode) => void): void {
  if (node && !small.has(node.type) && !isFunction(node)) wrap(node);
}

function stepsPerElement(node: AnyNode): number | undefined {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const name = keyName(node.callee);
  return name === undefined ? 1 : stepsByMethod.get(name); // a computed name may be any of them
}
