/** Reads a hand-in file: from TypeScript to a JavaScript syntax tree whose positions map back to the student's text. */
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { type AnyNode, type Program as Ast, type Identifier, parse } from 'acorn';
import { type Message, type TransformFailure, transform } from 'esbuild';
import { wholeFile } from '../loader/program.ts';
import { CompilerGaveUp, inTurn } from './compiler.ts';
import type { Problem } from './program.ts';

export interface SourceFile {
  readonly name: string;
  /** What the student wrote. */
  readonly text: string;
  readonly lines: readonly string[];
  /** `text` without types. */
  readonly js: string;
  readonly ast: Ast;
  readonly map: TraceMap;
  /** Offset in `js` at which each line starts. */
  readonly lineStarts: readonly number[];
}

export type ReadResult =
  | { readonly kind: 'read'; readonly source: SourceFile }
  | { readonly kind: 'unreadable'; readonly problems: readonly Problem[] };

const tsconfigRaw = { compilerOptions: { target: 'es2022', useDefineForClassFields: true } } as const;

export async function readSource(name: string, text: string, { minifySyntax = false } = {}): Promise<ReadResult> {
  let output: { readonly code: string; readonly map: string };
  try {
    output = await inTurn(() =>
      transform(text, {
        loader: 'ts',
        // esbuild then rewrites no newer syntax, so acorn sees what the student wrote, and reports the exact position
        // of anything newer than the course's language (ES2022, which every supported Node runs).
        target: 'esnext',
        sourcemap: 'external',
        sourcefile: name,
        sourcesContent: false,
        legalComments: 'none',
        logLevel: 'silent',
        minifySyntax,
        tsconfigRaw,
      }),
    );
  } catch (error) {
    if (error instanceof CompilerGaveUp) return tooIntricate(name);
    const errors = (error as Partial<TransformFailure>).errors;
    if (errors === undefined) throw error;
    return { kind: 'unreadable', problems: errors.map((message) => syntaxProblem(name, text, message)) };
  }
  const lines = text.split(/\r\n|[\n\r\u2028\u2029]/);
  const map = new TraceMap(output.map);
  const lineStarts = [0];
  for (let at = output.code.indexOf('\n'); at !== -1; at = output.code.indexOf('\n', at + 1)) lineStarts.push(at + 1);
  const at = { name, text, lines, js: output.code, map, lineStarts };
  try {
    const ast = parse(output.code, { ecmaVersion: 2022, sourceType: 'module', preserveParens: true });
    return { kind: 'read', source: { ...at, ast } };
  } catch (error) {
    const offset = (error as { readonly pos?: number }).pos;
    if (offset === undefined) throw error;
    if (String(error).includes('stack space')) return tooIntricate(name);
    const newer = 'this syntax is newer than the course allows (TypeScript over ES2022), or is not valid in a module';
    const fix =
      'Use ordinary classes and functions: no decorators, no `using`, no `accessor`, no `await` outside a function.';
    return { kind: 'unreadable', problems: [problemAt(at, offset, { text: newer, fix })] };
  }
}

/** The text of the only problem that depends on the machine. */
export const GAVE_UP = 'the compiler gave up on this file';

export const gaveUpOn = (file: string): Problem =>
  wholeFile(file, GAVE_UP, 'Look for an expression or a block that is nested hundreds of levels deep.');

const tooIntricate = (file: string): ReadResult => ({ kind: 'unreadable', problems: [gaveUpOn(file)] });

function syntaxProblem(file: string, text: string, message: Message): Problem {
  const fix = 'Look for a missing bracket, comma or quote, on this line or the one before.';
  const place = message.location;
  if (place === null) return { file, line: 0, column: 0, text: message.text, fix, source: '' };
  // esbuild counts columns in bytes of UTF-8
  const before = new TextDecoder().decode(new TextEncoder().encode(place.lineText).subarray(0, place.column));
  const source = text.split('\n')[place.line - 1]?.replace(/\r$/, '') ?? place.lineText;
  return {
    file,
    line: place.line,
    column: before.length + 1,
    text: `not valid TypeScript: ${message.text}`,
    fix,
    source,
  };
}

/** Converts an offset in `js` to line and column (both from 1) in the student's text. */
export function placeOf(
  source: Pick<SourceFile, 'map' | 'lineStarts'>,
  offset: number,
): { readonly line: number; readonly column: number } {
  const found = originalPosition(source, offset);
  return { line: found.line ?? 1, column: (found.column ?? 0) + 1 };
}

/** The name that the student wrote. In `js`, a variable that shadows another has a number appended. */
export function writtenName(source: SourceFile, id: Identifier): string {
  const { name } = originalPosition(source, id.start);
  return name !== null && id.name.startsWith(name) ? name : id.name;
}

function originalPosition(source: Pick<SourceFile, 'map' | 'lineStarts'>, offset: number) {
  let low = 0;
  let high = source.lineStarts.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (source.lineStarts[middle]! <= offset)
      low = middle; // `middle` is between the two bounds, so it exists
    else high = middle - 1;
  }
  return originalPositionFor(source.map, { line: low + 1, column: offset - source.lineStarts[low]! });
}

export function problemAt(
  source: Pick<SourceFile, 'name' | 'lines' | 'map' | 'lineStarts'>,
  at: AnyNode | number,
  what: { readonly text: string; readonly fix: string },
): Problem {
  const { line, column } = placeOf(source, typeof at === 'number' ? at : at.start);
  return { file: source.name, line, column, text: what.text, fix: what.fix, source: source.lines[line - 1] ?? '' };
}
