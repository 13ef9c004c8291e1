/** One missing type can cause dozens of type errors. This traces an error to that cause, so that it is told once. */
import * as ts from 'typescript/ast';
import { asCall, descendantsOf, positionOf, quote } from './syntax.ts';
import type { MissingType } from './type-checker.ts';
import { type Types, unlessPanics } from './types.ts';

interface Cause {
  /** Matches the text of the type errors that it can lead to. */
  readonly symptom: RegExp;
  /** What to do, if this node is where the type is missing. */
  readonly adviceAt: (node: ts.Node) => string | undefined;
}

const untypedStorage: Cause = {
  symptom: /\bJson\b|is possibly 'null'/,
  adviceAt(node) {
    const call = asCall(node, ['log', 'get']);
    if (!call?.argument || !ts.isCallExpression(node) || node.typeArguments !== undefined) return undefined;
    if (!/\bstorage$/.test(call.receiver.getText())) return undefined;
    const name = quote(call.argument);
    return call.method === 'log'
      ? `Give the log a type with all fields of its entries. For just \`kind\`, write \`log<{ kind: string }>(${name})\`.`
      : `Give the stored value a type. For a number, write \`get<number>(${name})\`.`;
  },
};

/** For each empty collection: an example of a type, and what it is for. */
const examples = new Map([
  ['{}', 'For numbers by name, write `NAME: Record<string, number> = {}`.'],
  ['[]', 'For strings, write `NAME: string[] = []`.'],
  ['new Set()', 'For strings, write `NAME = new Set<string>()`.'],
]);

const emptyCollection: Cause = {
  symptom: /'\{\}'|\b(unknown|never)\b|'any\[\]'/,
  adviceAt(node) {
    if (!isUnannotated(node)) return undefined;
    const name = node.name.getText();
    const example = examples.get(node.initializer?.getText() ?? '')?.replace('NAME', () => name);
    return example && `Give \`${name}\` a type, because it starts empty. ${example}`;
  },
};

const isUnannotated = (node: ts.Node): node is ts.VariableDeclaration | ts.PropertyDeclaration =>
  (ts.isVariableDeclaration(node) || ts.isPropertyDeclaration(node)) && node.type === undefined;

/** The code that an error is about. An error at the name of a field is about its owner, or about its value. */
function subjectAt(source: ts.SourceFile, start: number, end: number): ts.Node | undefined {
  const around = (node: ts.Node): ts.Node =>
    node.forEachChild((child) => (child.pos <= start && end <= child.end ? around(child) : undefined)) ?? node;
  const node = around(source);
  if (node === source) return undefined;
  const { parent } = node;
  if (ts.isPropertyAccessExpression(parent) && parent.name === node) return parent.expression;
  // Nothing can be added to an array that has no type, and the error is at the argument.
  if (asCall(parent, ['push', 'unshift', 'includes', 'indexOf'])) return parent;
  if (ts.isPropertyAssignment(parent) && parent.name === node) return parent.initializer;
  return ts.isVariableDeclaration(parent) && parent.name === node ? (parent.initializer ?? node) : node;
}

/** The subject's parts, and then those of the declarations from which they get their types, the nearest first. */
function* originsOf(subject: ts.Node, types: Types): Generator<ts.Node> {
  const found = new Set(descendantsOf(subject));
  // The loop also visits the nodes that it adds.
  for (const node of found) {
    yield node;
    const declaration = types.declarationOf(node);
    if (declaration === undefined || !isUnannotated(declaration)) continue;
    const around = declaration.parent.parent;
    const value = ts.isForOfStatement(around) ? around.expression : declaration.initializer;
    if (value !== undefined) for (const it of [declaration, ...descendantsOf(value)]) found.add(it);
  }
}

/** `start` and `end`: the offsets of what the error is about. Only a cause in the same file is found. */
export function missingTypeBehind(
  { text, start, end }: { readonly text: string; readonly start: number; readonly end: number },
  source: ts.SourceFile,
  types: Types,
): MissingType | undefined {
  if (/^(Parameter|Binding element) .* implicitly has/.test(text))
    return { ...positionOf(source, start), advice: 'Give each parameter a type, after its name and a colon.' };
  const cause = [untypedStorage, emptyCollection].find(({ symptom }) => symptom.test(text));
  const subject = cause && subjectAt(source, start, end);
  if (cause === undefined || subject === undefined) return undefined;
  return unlessPanics(() => {
    for (const node of originsOf(subject, types)) {
      const advice = node.getSourceFile().fileName === source.fileName ? cause.adviceAt(node) : undefined;
      if (advice !== undefined) return { ...positionOf(source, node.getStart()), advice };
    }
    return undefined;
  });
}
