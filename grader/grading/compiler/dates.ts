/** `Date` is only for timestamps in printed lines, and only in the forms that `library/date.ts` has. */
import type { AnyNode } from 'acorn';
import { printsIn } from './prints.ts';
import type { Problem } from './program.ts';
import { namesOf } from './scope.ts';
import { problemAt, type SourceFile } from './source-file.ts';
import { bare, keyName, nodesIn } from './syntax.ts';

const advice = {
  text: "`Date`: the machine's clock is not available: each node has its own simulated clock",
  fix: 'Use `this.now()`, in milliseconds. Inside a print, `Date.now()` and `new Date().toISOString()` work too.',
};

/** Takes the whole program, because a helper that prints may be in another file. */
export function checkDates(sources: readonly SourceFile[]): Problem[] {
  const uses = sources
    .filter(({ js }) => /\bDate\b/.test(js))
    .flatMap((source) =>
      [...namesOf(source.ast).free].filter(({ name }) => name === 'Date').map((id) => ({ source, id })),
    );
  if (uses.length === 0) return [];
  const { regions, printed } = printsIn(sources);
  const printing = [...regions, ...printed].flatMap(nodesIn);
  const allowed = new Set([...printing.map(classOfTimestamp), ...[...printed].map(classOfNew)]);
  return uses.filter(({ id }) => !allowed.has(id)).map(({ source, id }) => problemAt(source, id, advice));
}

/** The `X` of `X.now`, `new X().getTime` and `new X().toISOString`. */
function classOfTimestamp(node: AnyNode): AnyNode | undefined {
  if (node.type !== 'MemberExpression') return undefined;
  const name = keyName(node);
  if (name === 'now') return node.object;
  return name === 'getTime' || name === 'toISOString' ? classOfNew(node.object) : undefined;
}

function classOfNew(node: AnyNode): AnyNode | undefined {
  const made = bare(node);
  return made.type === 'NewExpression' && made.arguments.length <= 1 ? made.callee : undefined;
}
