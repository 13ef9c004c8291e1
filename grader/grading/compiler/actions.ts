/** What a piece of code may do, so that a report can point to the branch that skipped it. See `Action`. */
import type { AnyNode } from 'acorn';
import { type Action, mutators } from '../../engine/tracer/sites.ts';
import { childrenOf, isFunction, isLoop, keyName, unparenthesised } from './syntax.ts';

/**
 * The methods of `#contract` that have an effect. `set` and `delete` have one only if their receiver is the storage.
 */
const effects: ReadonlyMap<string, Action> = new Map([
  ['send', 'send'],
  ['broadcast', 'send'],
  ['output', 'output'],
  ['setTimer', 'set-timer'],
  ['cancelTimer', 'cancel-timer'],
  ['append', 'store'],
  ['truncateFrom', 'store'],
  ['discardBefore', 'store'],
  ['put', 'store'],
]);

/** A longer list keeps the actions that come first. Without a limit, a program's sites could grow quadratically. */
const ACTIONS_MAX = 64;

const known = new WeakMap<AnyNode, readonly Action[]>();

export const joined = (lists: readonly (readonly Action[])[]): Action[] =>
  [...new Set(lists.flat())].slice(0, ACTIONS_MAX);

export function actionsIn(node: AnyNode | null | undefined): readonly Action[] {
  if (!node) return [];
  const actions = known.get(node) ?? joined([ownActionsOf(node), ...childrenOf(node).map(actionsIn)]);
  known.set(node, actions);
  return actions;
}

function ownActionsOf(node: AnyNode): Action[] {
  const writes = (names: readonly string[]) => names.map((name) => `write:${name}`);
  switch (node.type) {
    case 'AssignmentExpression':
      return writes(namesIn(node.left));
    case 'UpdateExpression':
      return writes(namesIn(node.argument));
    case 'UnaryExpression':
      return node.operator === 'delete' ? writes(namesIn(node.argument)) : [];
    case 'Property':
      return keyName(node) === 'type' && node.value.type === 'Literal' ? [`type:${node.value.value}`] : [];
    case 'CallExpression': {
      const receivers = namesIn(node.callee);
      const name = lastNameOf(receivers.pop() ?? '');
      const effect = mutators.has(name) && receivers.map(lastNameOf).includes('storage') ? 'store' : effects.get(name);
      const changes = mutators.has(name) || effect === 'store';
      return [`call:${name}`, ...(effect ? [effect] : []), ...(changes ? writes(receivers) : [])];
    }
    default:
      return [];
  }
}

const lastNameOf = (name: string): string => name.slice(name.indexOf('.') + 1);

/** `this.votes.get(term).add` → `this.votes`, `.get`, `.add`. */
function namesIn(given: AnyNode): string[] {
  const node = unparenthesised(given);
  if (node.type === 'Identifier') return [node.name];
  if (node.type === 'ChainExpression') return namesIn(node.expression);
  if (node.type === 'CallExpression') return namesIn(node.callee);
  if (node.type !== 'MemberExpression') return [];
  const name = keyName(node);
  const owner = node.object.type === 'ThisExpression' ? 'this' : '';
  return [...namesIn(node.object), ...(name === undefined ? [] : [`${owner}.${name}`])];
}

/** Whether the statement may skip those that follow it. */
export function mayJump(node: AnyNode | null | undefined, isInLoop = false): boolean {
  if (!node || isFunction(node)) return false;
  if (node.type === 'ReturnStatement' || node.type === 'ThrowStatement') return true;
  if (node.type === 'BreakStatement' || node.type === 'ContinueStatement') return !isInLoop;
  const isInside = isInLoop || isLoop(node) || node.type === 'SwitchStatement';
  return childrenOf(node).some((child) => !child.type.endsWith('Expression') && mayJump(child, isInside));
}

export type Jump = 'return' | 'break' | 'continue';

/** The jump with which a statement always ends. A `throw` does not count, because the function may catch it. */
export function jumpOf(node: AnyNode | null | undefined): Jump | undefined {
  if (node?.type === 'BlockStatement') return jumpOf(node.body.at(-1));
  if (node?.type === 'ReturnStatement') return 'return';
  if (node?.type === 'BreakStatement') return 'break';
  return node?.type === 'ContinueStatement' ? 'continue' : undefined;
}
