/**
 * What a program's source may not contain. Each rejection names the line and says what to write instead. Anything that
 * is not visible in the source is left to the seal (`guest/load-sealed.ts`) and to the model checker's replays, because
 * a restriction that guesses would reject innocent programs.
 */
import type { AnyNode, Identifier, SwitchCase } from 'acorn';
import { cannotEvade } from './evade.ts';
import { type Advice, adviceForGlobal, adviceForMember, partialGlobals } from './globals.ts';
import { checkModules } from './module-restrictions.ts';
import type { Problem } from './program.ts';
import type { Names } from './scope.ts';
import { problemAt, type SourceFile, writtenName } from './source-file.ts';
import { type Context, checkState, type Report } from './state-restrictions.ts';
import { childrenOf, isFunction, keyName, nodesIn } from './syntax.ts';
import { fixesForUndeclared } from './undeclared.ts';

/** Names with this prefix are reserved for the instrumenter. */
const reservedPrefix = '$lockstep';

export function checkRestrictions(source: SourceFile, names: Names): Problem[] {
  const problems: Problem[] = [];
  const seen = new Set<string>();
  const report: Report = (at, what) => {
    const problem = problemAt(source, at, what);
    const key = `${problem.line} ${problem.text}`;
    if (!seen.has(key)) problems.push(problem);
    seen.add(key);
  };
  for (const { id } of [...names.declarations, ...names.references])
    if (id.name.startsWith(reservedPrefix)) report(id, reserved(id.name));
  checkState({ source, names, report });
  checkModules({ source, names, report });
  const fixes = fixesForUndeclared(source.ast, names);
  const allowed = new Set(nodesIn(source.ast).map(partialGlobalIn));
  for (const id of names.free)
    if (!id.name.startsWith(reservedPrefix) && !allowed.has(id)) checkFree(id, fixes, report);
  checkTree(source.ast, undefined, { source, names, report });
  return problems.sort((a, b) => a.line - b.line || a.column - b.column);
}

/** The global, if this is one of the uses that `partialGlobals` allows. */
function partialGlobalIn(node: AnyNode): AnyNode | undefined {
  const membersOf = (it: AnyNode) => (it.type === 'Identifier' ? partialGlobals.get(it.name) : undefined);
  if (node.type === 'UnaryExpression' && node.operator === 'typeof' && membersOf(node.argument)) return node.argument;
  if (node.type === 'MemberExpression' && membersOf(node.object)?.includes(keyName(node) ?? '')) return node.object;
  return undefined;
}

function checkFree(id: Identifier, fixes: ReadonlyMap<string, string>, report: Report): void {
  const advice = adviceForGlobal(id.name, fixes.get(id.name));
  if (advice !== undefined) report(id, { text: `\`${id.name}\`: ${advice.text}`, fix: advice.fix });
}

function reserved(name: string): Advice {
  return {
    text: `\`${name}\`: names that start with \`${reservedPrefix}\` are reserved for the grader`,
    fix: 'Choose another name.',
  };
}

function checkTree(node: AnyNode, fn: AnyNode | undefined, context: Context): void {
  checkNode(node, fn, context);
  // the value of a field is computed for each instance, like the body of a function
  const inner = isFunction(node) || (node.type === 'PropertyDefinition' && !node.static) ? node : fn;
  for (const child of childrenOf(node)) checkTree(child, inner, context);
}

/**
 * A jump out of `finally` swallows the current exception, even a stack overflow, whose depth differs between machines.
 */
function checkFinally(node: AnyNode, inLoop: boolean, report: Report): void {
  if (isFunction(node)) return;
  const jump =
    node.type === 'ReturnStatement' ||
    ((node.type === 'BreakStatement' || node.type === 'ContinueStatement') && (!inLoop || node.label));
  if (jump) {
    report(node, {
      text: 'a jump out of `finally` swallows the current exception',
      fix: 'Let `finally` run to completion. To continue after an exception, catch it.',
    });
  }
  const inner = inLoop || /^(For|While|DoWhile|Switch)/.test(node.type);
  for (const child of childrenOf(node)) checkFinally(child, inner, report);
}

/** esbuild turns a function that a case declares into a `let`, which is not initialised in the other cases. */
function checkCase({ consequent, start, end }: SwitchCase, { source, names, report }: Context): void {
  const variables = consequent.flatMap((it) =>
    it.type === 'VariableDeclaration' && it.kind === 'let' ? it.declarations : [],
  );
  for (const variable of variables.filter(({ init }) => init?.type === 'FunctionExpression'))
    for (const { id } of names.references)
      if (names.meanings.get(id)?.id === variable.id && (id.start < start || id.start >= end))
        report(id, {
          text: `the function \`${writtenName(source, id)}\` is declared in another case of this \`switch\``,
          fix: 'Declare it before the `switch`.',
        });
}

const atOneInstant = 'a handler runs to completion in a single instant';
const continueLater = 'Remove it. Send a message or set a timer, and continue in `onMessage` or `onTimer`.';

function checkNode(node: AnyNode, fn: AnyNode | undefined, context: Context): void {
  const { report } = context;
  switch (node.type) {
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      if (node.async) report(node, { text: `\`async\`: ${atOneInstant}`, fix: continueLater });
      return;
    case 'SwitchCase':
      return checkCase(node, context);
    case 'TryStatement':
      if (node.finalizer) checkFinally(node.finalizer, false, report);
      return;
    case 'AwaitExpression':
      if (fn === undefined) report(node, { text: `\`await\`: ${atOneInstant}`, fix: continueLater });
      return;
    case 'ForOfStatement':
      if (node.await && fn === undefined) report(node, { text: `\`for await\`: ${atOneInstant}`, fix: continueLater });
      return;
    case 'ImportExpression':
      return report(node, {
        text: '`import(…)`: code is loaded before the run, never during it',
        fix: 'Write `import { … } from …` at the top of the file.',
      });
    case 'MetaProperty':
      if (node.meta.name === 'import')
        report(node, {
          text: '`import.meta`: a program does not know where it runs',
          fix: "A node's configuration is in `this.options`.",
        });
      return;
    case 'TaggedTemplateExpression':
      if (cannotEvade(node.quasi.quasis.map((each) => each.value.raw).join('')))
        report(node, {
          text: 'a tagged template cannot contain `-->`, `<!--` or `import(`: the sandbox mistakes them for code',
          fix: 'Use an ordinary string.',
        });
      return;
    case 'MemberExpression':
      return checkMember(node, context);
    default:
  }
}

function checkMember(node: AnyNode & { type: 'MemberExpression' }, { names, report }: Context): void {
  const { object } = node;
  const member = keyName(node);
  if (object.type !== 'Identifier' || member === undefined || !names.free.has(object)) return;
  const advice = adviceForMember(object.name, member);
  if (advice !== undefined) report(node, { text: `\`${object.name}.${member}\`: ${advice.text}`, fix: advice.fix });
}
