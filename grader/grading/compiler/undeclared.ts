/** Guesses what a name that is not declared was meant to be. */
import type { Program } from 'acorn';
import type { Names } from './scope.ts';
import { nodesIn } from './syntax.ts';

const fromPython = {
  self: "Write `this` for the node, or `this.self` for the node's id.",
  True: 'Write `true`.',
  False: 'Write `false`.',
  None: 'Write `null`.',
  len: 'Write `x.length` for an array or a string, and `x.size` for a Set or a Map.',
  min: 'Write `Math.min(a, b)`.',
  max: 'Write `Math.max(a, b)`.',
  range: 'Write `for (let i = 0; i < n; i++)`.',
};

/** Name → what to do if the file uses that name without declaring it. */
export function fixesForUndeclared(ast: Program, { declarations }: Names): Map<string, string> {
  const fixes = new Map(Object.entries(fromPython));
  for (const node of nodesIn(ast)) {
    const isMember = node.type === 'PropertyDefinition' || node.type === 'MethodDefinition';
    if (isMember && !node.static && node.key.type === 'Identifier')
      fixes.set(node.key.name, `If you mean the field or method, write \`this.${node.key.name}\`.`);
  }
  // The skeletons mark the parameters that they do not use yet with an underscore.
  for (const { kind, id } of declarations)
    if (kind === 'parameter' && id.name.startsWith('_'))
      fixes.set(id.name.slice(1), `If you mean the parameter \`${id.name}\`, remove the underscore from its name.`);
  return fixes;
}
