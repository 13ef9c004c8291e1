/** The signature and the doc comment of a name, for hovers and completions. It runs in the type checker's worker. */
import * as ts from 'typescript6';
import type { Description } from './lab-data.ts';

type Info = Pick<ts.QuickInfo, 'displayParts' | 'documentation'>;

/** The name at this offset. Null if there is none. */
export function describeName(service: ts.LanguageService, path: string, at: number): Description {
  const info = service.getQuickInfoAtPosition(path, at);
  const program = service.getProgram();
  const source = program?.getSourceFile(path);
  if (info === undefined || source === undefined) return null;
  const { start, length } = info.textSpan;
  const symbol = program?.getTypeChecker().getSymbolAtLocation(nodeAt(source, start));
  return { from: start, to: start + length, ...signatureAndText(info, symbol) };
}

/** The completion with this name, for the word that starts at this offset. */
export function describeCompletion(service: ts.LanguageService, path: string, at: number, name: string): Description {
  const info = service.getCompletionEntryDetails(path, at, name, undefined, undefined, undefined, undefined);
  if (info === undefined || info.kind === 'keyword' || info.kind === 'string') return null;
  return { from: at, to: at, ...signatureAndText(info, service.getCompletionEntrySymbol(path, at, name, undefined)) };
}

/** The innermost one. */
function nodeAt(node: ts.Node, at: number): ts.Node {
  return node.forEachChild((child) => (child.pos <= at && at < child.end ? nodeAt(child, at) : undefined)) ?? node;
}

const signatureAndText = ({ displayParts = [], documentation }: Info, symbol: ts.Symbol | undefined) => ({
  signature: declaredSignature(symbol) ?? ts.displayPartsToString(withoutOwner(displayParts)),
  text: ts.displayPartsToString(documentation),
});

/** A method of the course's interfaces, as declared. TypeScript would spell out every message that `send` takes. */
function declaredSignature(symbol: ts.Symbol | undefined): string | undefined {
  const methods = symbol?.declarations?.filter(
    (it) => ts.isMethodSignature(it) && !it.getSourceFile().isDeclarationFile,
  );
  return methods?.length ? methods.map((it) => it.getText().replace(/;$/, '')).join('\n') : undefined;
}

/** "(property) NodeMembers<…>.self: string" → "self: string". The type arguments can fill a screen. */
function withoutOwner(parts: ts.SymbolDisplayPart[]): ts.SymbolDisplayPart[] {
  const isMember = ({ kind }: ts.SymbolDisplayPart) => kind === 'propertyName' || kind === 'methodName';
  const name = parts.findIndex((part, i) => isMember(part) && parts[i - 1]?.text === '.');
  return parts.slice(Math.max(0, name));
}
