/**
 * State belongs in the fields of a node, where it can be seen, copied and replayed. These restrictions reject state
 * stored anywhere else, such as a variable outside the classes that a function assigns to. `constants.ts` rejects
 * changes to the values of constants and to static fields.
 */
import type { AnyNode, Class } from 'acorn';
import type { Advice } from './globals.ts';
import { loadingCodeOf } from './loading-code.ts';
import { capturedBy, type Declaration, type Names } from './scope.ts';
import { type SourceFile, writtenName } from './source-file.ts';
import { enumBody, nodesIn, unparenthesised } from './syntax.ts';

export type Report = (at: AnyNode, what: Advice) => void;

export interface Context {
  readonly source: SourceFile;
  readonly names: Names;
  readonly report: Report;
}

export function checkState(context: Context): void {
  const loading = loadingCodeOf(context.source.ast, context.names);
  checkVariables(loading, context);
  checkAssignments(context);
  for (const node of nodesIn(context.source.ast)) {
    if (node.type === 'NewExpression' && loading.has(node)) checkNew(node, context);
    if (node.type === 'ClassDeclaration' || node.type === 'ClassExpression') checkInnerClass(node, context);
  }
}

/** A variable outside all functions is as good as a constant if it stops changing once its file has loaded. */
function checkVariables(loading: ReadonlySet<AnyNode>, { names, report }: Context): void {
  for (const { id, writes } of names.references) {
    const declaration = writes && !loading.has(id) ? names.meanings.get(id) : undefined;
    if (declaration === undefined || declaration.scope.fn !== undefined || !isVariable(declaration)) continue;
    report(declaration.id, {
      text:
        `\`${declaration.kind} ${id.name}\` outside the class is state that belongs to no node, so the grader cannot ` +
        'inspect or replay it',
      fix: `Make it a field of the node (\`private ${id.name} = …\`).`,
    });
  }
}

/** An `enum` leaves a `var` behind. */
const isVariable = ({ kind, id, init }: Declaration): boolean =>
  kind === 'let' || (kind === 'var' && !enumBody(id.name, init));

/** A `namespace A` that adds to a class, function or enum becomes `(…)(A || (A = {}))`. Returns the last `A`. */
function namespaceTargetOf(statement: AnyNode): AnyNode | undefined {
  if (statement.type !== 'ExpressionStatement' || statement.expression.type !== 'CallExpression') return undefined;
  const [argument] = statement.expression.arguments;
  const fallback = argument?.type === 'LogicalExpression' ? unparenthesised(argument.right) : undefined;
  return fallback?.type === 'AssignmentExpression' ? fallback.left : undefined;
}

function checkAssignments({ source, names, report }: Context): void {
  const namespaces = new Set(source.ast.body.map(namespaceTargetOf));
  for (const { id, writes } of names.references) {
    const declaration = writes ? names.meanings.get(id) : undefined;
    if (declaration === undefined) continue;
    const { kind, scope } = declaration;
    if (namespaces.has(id) && kind !== 'const' && kind !== 'import') continue;
    const isOutside = scope.parent === undefined;
    if (isOutside ? isVariable(declaration) : kind !== 'const') continue;
    report(id, {
      text: `\`${writtenName(source, id)}\` is a constant, so it cannot be assigned to`,
      fix: isOutside ? 'Keep what changes in a field of the node.' : 'Declare it with `let` instead of `const`.',
    });
  }
}

/** An instance is saved as the name of its class and its fields, so the class must not have variables of its own. */
function checkInnerClass(node: Class, { source, names, report }: Context): void {
  const variable = capturedBy(node.body, names).find(({ id }) => id !== node.id);
  if (variable === undefined) return;
  const name = writtenName(source, variable.id);
  report(node.body, {
    text: `this class uses \`${name}\` from the code around it, which the model checker cannot save with its instances`,
    fix: `Declare the class at the top of the file, and pass \`${name}\` to its constructor.`,
  });
}

function checkNew(node: AnyNode & { type: 'NewExpression' }, { names, report }: Context): void {
  const { callee } = node;
  if (callee.type !== 'Identifier' || !/^Weak(Map|Set)$/.test(callee.name) || !names.free.has(callee)) return;
  report(node, {
    text: `\`new ${callee.name}\` outside a node is state that no node owns, and it can change even when frozen`,
    fix: 'Make it a field of the node. For a constant table, use a Map or a Set.',
  });
}
