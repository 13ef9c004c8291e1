/**
 * Reduces source code to fingerprints: hashes of runs of tokens of its syntax tree (Schleimer, Wilkerson and Aiken
 * 2003), computed by Dolos. Names, types, comments, layout and the order of functions make no difference. Every file is
 * minified first, so a copy gains nothing by having been minified.
 */
import { WinnowFilter } from '@dodona/dolos-core';
import type { AnyNode } from 'acorn';
import { placeOf, readSource } from '../../../grading/compiler/source-file.ts';
import { childrenOf } from '../../../grading/compiler/syntax.ts';

/** File name → text. */
export type Sources = Iterable<readonly [name: string, text: string]>;

export interface Program {
  /** A student's name, or "the solution to lab 05". */
  readonly name: string;
  readonly files: Sources;
}

/** A function, a member of a class, or a statement at the top of a file. */
export interface Passage {
  /** "acceptor.ts:12" */
  readonly place: string;
  readonly fingerprints: readonly number[];
}

/** The tokens in a fingerprint. Programs are small, so none is winnowed out: the window is 1. */
const filter = new WinnowFilter(16, 1);

/** What a minifier or a bundler adds, removes or regroups. */
const unseen =
  /^(BlockStatement|(Parenthesized|Sequence)Expression|ExpressionStatement|(Variable|Export\w+)Declaration)$/;
const skipped = /^(ImportDeclaration|ExportSpecifier)$/;
const ownPassage = /^(MethodDefinition|PropertyDefinition|FunctionDeclaration)$/;
const topLevel = /^(Program|(Variable|Export\w+)Declaration)$/;

/** A bundler replaces constants with their values. */
const tokenOf = (node: AnyNode): string =>
  'operator' in node ? node.operator : node.type.replace(/^(Literal|PrivateIdentifier)$/, 'Identifier');

/** A file that is not valid TypeScript has no passages. */
export async function passagesOf(name: string, text: string): Promise<Passage[]> {
  // Twice, because esbuild finds more to simplify in its own output.
  const first = await readSource(name, text, { minifySyntax: true });
  if (first.kind !== 'read') return [];
  const second = await readSource(name, first.source.js, { minifySyntax: true });
  if (second.kind !== 'read') return [];
  const originalLine = ({ start }: AnyNode) => {
    const { line, column } = placeOf(second.source, start);
    return placeOf(first.source, (first.source.lineStarts[line - 1] ?? 0) + column - 1).line;
  };
  const found: { readonly root: AnyNode; readonly tokens: string[] }[] = [];
  // `tokens`: those of the enclosing passage. There is no recursion, since a tree may be very deep.
  const waiting: { node: AnyNode; tokens?: string[] | undefined }[] = [{ node: second.source.ast }];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    let { node, tokens } = next;
    if (skipped.test(node.type)) continue;
    if (tokens === undefined ? !topLevel.test(node.type) : ownPassage.test(node.type)) {
      tokens = [];
      found.push({ root: node, tokens });
    }
    if (!unseen.test(node.type)) tokens?.push(tokenOf(node));
    for (const child of childrenOf(node).reverse()) waiting.push({ node: child, tokens });
  }
  return found.flatMap(({ root, tokens }) => {
    const fingerprints = filter.fingerprints(tokens).map(({ hash }) => hash);
    return fingerprints.length === 0 ? [] : { place: `${name}:${originalLine(root)}`, fingerprints };
  });
}
